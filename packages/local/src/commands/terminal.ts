// What the `start` command prints while it runs: progress, and the failures, warnings and output of
// the functions.
import { stripVTControlCharacters } from "node:util";
import type { AlertMessage } from "@todoke/sweeper/alerts/message";
import type { EventOutcome, LoggedWarning, Output } from "../lambda/function-log.ts";
import { isConsumer, isSubscriber, toDeclaredName } from "../lambda/functions.ts";
import { InitFailed } from "../lambda/lambda.ts";

const CLEAR_LINE = "\r\u001b[2K";

/** Prints a line, replacing the progress line if there is one. */
export function print(line: string, stream: NodeJS.WriteStream = process.stderr): void {
  stream.write(`${stream.isTTY ? CLEAR_LINE : ""}${line}\n`);
}

export type Row = readonly [name: string, value: string];

export const formatRows = (rows: readonly (Row | false)[]): string =>
  rows.flatMap((row) => (row ? `  ${row[0].padEnd(13)} ${row[1]}` : [])).join("\n");

/** Shows how far a command is. */
export type Progress = (line: string) => void;

/** A terminal gets one line that is rewritten. A file or pipe gets a line every five seconds. */
export function createProgress(stream: NodeJS.WriteStream): Progress {
  const everyMilliseconds = stream.isTTY ? 100 : 5_000;
  let last = Date.now();
  let shown = "";
  return (line) => {
    if (line === shown || Date.now() - last < everyMilliseconds) return;
    last = Date.now();
    shown = line;
    // A line that wraps cannot be rewritten.
    stream.write(stream.isTTY ? `${CLEAR_LINE}${line.slice(0, stream.columns - 1)}` : `${line}\n`);
  };
}

const MAX_FAILURES = 20;
const WINDOW_MILLISECONDS = 30_000;

/**
 * Prints each problem of a function's start only once in 30 seconds, because Lambda retries the
 * start many times a minute.
 */
export function createProblemPrinter(): (problem: string, error?: unknown) => void {
  const printedAt = new Map<string, number>();
  return (problem, error) => {
    // A deploy can bring the same error back, and the user must see that.
    if (!(error instanceof InitFailed)) printedAt.clear();
    else {
      if (Date.now() - (printedAt.get(problem) ?? 0) < WINDOW_MILLISECONDS) return;
      printedAt.set(problem, Date.now());
    }
    print(problem);
  };
}

const ROLLED_BACK = "the consumer's database has no commit of its transaction, so it is dropped";

/**
 * Prints rollbacks, and the cause of dead letters, retries and a subscriber's `GiveUp`, with the file
 * and line that the function logged. Within 30 seconds each cause is printed once, and at most 20
 * causes in all.
 */
export function createFailurePrinter(logFile: string): (outcome: EventOutcome) => void {
  const printed = new Set<string>();
  let windowStart = 0;
  return (line) => {
    const { from, service, outcome, event_id, event_type, reason, detail, why, error } = line;
    const source = service === "consumer" ? "The consumer" : `Subscriber ${service}`;
    const headings = new Map([
      ["dead-lettered", "Dead letter"],
      ["rolled-back", "Rolled back"],
      ["given-up", `${source} gave up`],
      ["given-back", why === "not_yet" ? "Waiting" : `${source} will retry`],
    ]);
    const heading = headings.get(outcome);
    const isRolledBack = outcome === "rolled-back";
    // A retry that only waits for another process is routine: a row has changed, another process
    // has claimed the notification, or two transactions have conflicted.
    const isFailure =
      why !== "row_changed" && error && !line.claimed && !error.includes("TransactionConflict");
    if (heading === undefined || (outcome === "given-back" && !isFailure)) return;
    if (Date.now() - windowStart > WINDOW_MILLISECONDS) {
      printed.clear();
      windowStart = Date.now();
    }
    const cause = isRolledBack ? ROLLED_BACK : [reason, detail ?? error].filter(Boolean).join(": ");
    const key = `${from} ${service} ${event_type} ${cause}`;
    if (printed.has(key) || printed.size > MAX_FAILURES) return;
    printed.add(key);
    if (printed.size > MAX_FAILURES) return print(`More failures are in ${logFile}`);
    const subject = [heading, event_type, event_id].filter(Boolean).join(" ");
    // With several components, the consumer's name says which one.
    const where = isConsumer(from) && from !== "consumer" ? `[${from}] ` : "";
    printLogged(`${where}${subject}: ${cause}`);
  };
}

/**
 * Prints logged text without its control characters, because a producer's text must not control the
 * terminal.
 */
export const printLogged = (text: string): void => print(text.replace(/\p{Cc}+/gu, " "));

/** Prints the app's own output with its function's name, and each thrown error once in 30 seconds. */
export function createOutputPrinter(
  nameOf: (functionName: string) => string,
): (output: Output) => void {
  const printedAt = new Map<string, number>();
  return ({ from, text, isFailure }) => {
    const line = `[${nameOf(from)}] ${stripVTControlCharacters(text)}`;
    if (isFailure) {
      if (Date.now() - (printedAt.get(line) ?? 0) < WINDOW_MILLISECONDS) return;
      printedAt.set(line, Date.now());
    }
    printLogged(line);
  };
}

/** Warns once of two subscribers that have one name. */
export function createNameClashPrinter(): (outcome: EventOutcome) => void {
  const printed = new Set<string>();
  const firstWithName = new Map<string, string>();
  return ({ from, service, event_type }) => {
    if (!isSubscriber(from) || !event_type) return;
    const first = firstWithName.get(service) ?? from;
    firstWithName.set(service, first);
    if (first === from) return;
    const both = [first, from].map(toDeclaredName).sort().join(" and ");
    const text = `Warning: ${both} both have the name "${service}" in createSubscriber. They get the same idempotency keys, and in Postgres only one writes its rows. Give each its own name`;
    if (!printed.has(text)) printLogged(text);
    printed.add(text);
  };
}

/** @param url the dashboard's */
export const createAlertPrinter =
  (url: string) =>
  ({ heading, lines, path }: AlertMessage): void =>
    print([`Alert (not sent): ${heading}`, ...lines, new URL(path, url).href].join("\n  "));

const MAX_WARNINGS = 100;

/** Prints each warning only once, although every instance of a function logs it. */
export function createWarningPrinter(logFile: string): (warning: LoggedWarning) => void {
  const printed = new Set<string>();
  return ({ from, service, event_type, event_id, warning, warning_code }) => {
    const key = `${isConsumer(from) ? from : service} ${event_type} ${warning}`;
    if (printed.has(key) || printed.size > MAX_WARNINGS) return;
    printed.add(key);
    if (printed.size > MAX_WARNINGS) return print(`More warnings are in ${logFile}`);
    const functionLabel = from !== "consumer" && toDeclaredName(from);
    const source = isSubscriber(from) ? `subscriber ${service}` : functionLabel;
    const parts = ["Warning", source, event_id && `${event_type} ${event_id}`, warning];
    printLogged(parts.filter(Boolean).join(": ") + (warning_code ? ` [${warning_code}]` : ""));
  };
}
