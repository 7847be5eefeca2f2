import { createWriteStream } from "node:fs";
import { isJsonObject, parseJson } from "@todoke/core/base/json";
import { version } from "@todoke/core/base/version";
import type { ProbeAnswer } from "@todoke/core/telemetry/probe";
import type { AlertMessage } from "@todoke/sweeper/alerts/message";

/** What happened to one event of a message: a log line of the consumer or of a subscriber. */
export interface EventOutcome {
  /** "consumer", or the name that a subscriber passed to `createSubscriber`. */
  readonly service: string;
  /** The function that has logged it, such as `subscriber-Stock`. */
  readonly from: string;
  /** See `Outcome` in the core package. A subscriber also has `no-handler`. */
  readonly outcome: string;
  readonly message_id: string;
  readonly receive_count: number;
  /** Undefined if the event failed before its id was known. */
  readonly event_id?: string;
  readonly event_type?: string;
  /** The reason of a dead letter. */
  readonly reason?: string;
  /** The explanation of a dead letter. */
  readonly detail?: string;
  /** Why the event is retried, or left to the sweeper. */
  readonly why?: string;
  readonly error?: string;
  /** Another process of the subscriber is handling this notification. */
  readonly claimed?: boolean;
  readonly warning?: string;
}

/** The line that the consumer and each subscriber log when they start. */
export interface Started extends Pick<ProbeAnswer, "definitions" | "topicUse" | "handlers"> {
  /** The function, such as `subscriber-Stock`. */
  readonly from: string;
}

/** A line that is meant for the app's developer. */
export interface Output {
  /** The function, such as `subscriber-Stock`. */
  readonly from: string;
  readonly text: string;
  /** The handler has thrown. Each retry repeats such a line. */
  readonly isFailure?: boolean;
}

/** A warning about the app's code, or about one event. */
export interface LoggedWarning
  extends Pick<EventOutcome, "service" | "from" | "event_id" | "event_type"> {
  readonly warning: string;
  /** See docs/warnings.md. A line of the app's own code has none. */
  readonly warning_code?: string;
}

/** @param from the sweeper that has logged it */
type AlertListener = (alert: AlertMessage, from: string) => void;

const LEVELS = ["TRACE", "DEBUG", "INFO", "WARN", "ERROR", "FATAL"];
const RFC_3339 = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)$/i;

/**
 * Whether Lambda sends a line of a function's output to CloudWatch. A line counts as INFO unless it
 * is JSON with a valid `level` and `timestamp`.
 *
 * @param lowest the function's application log level, if it has one
 * @see https://docs.aws.amazon.com/lambda/latest/dg/monitoring-cloudwatchlogs-log-level.html
 */
export function passesLogLevel(line: string, lowest: string | undefined): boolean {
  if (lowest === undefined) return true;
  const parsed = parseJson(line);
  const hasTime = isJsonObject(parsed) && RFC_3339.test(String(parsed.timestamp));
  const stated = hasTime ? String(parsed.level).toUpperCase() : "";
  const level = LEVELS.includes(stated) ? stated : "INFO";
  return LEVELS.indexOf(level) >= LEVELS.indexOf(lowest.toUpperCase());
}

/** The output of all functions, as CloudWatch Logs would collect it. */
export type FunctionLog = ReturnType<typeof openFunctionLog>;

/** Replaces the file of the previous run, so that logs do not fill the disk over time. */
export function openFunctionLog(path: string) {
  const file = createWriteStream(path);
  const outcomeListeners = new Set<(outcome: EventOutcome) => void>();
  const warningListeners: ((warning: LoggedWarning) => void)[] = [];
  const alertListeners: AlertListener[] = [];
  const startListeners: ((started: Started) => void)[] = [];
  const outputListeners: ((output: Output) => void)[] = [];
  const show = (output: Output) => {
    for (const listener of outputListeners) listener(output);
  };
  return {
    /** @param from the function, unless the line is the local system's own */
    write(line: string, from = "") {
      file.write(`${line}\n`);
      const json: unknown = line.startsWith("{") ? parseJson(line) : undefined;
      const parsed = isJsonObject(json) ? { ...json, from } : undefined;
      if (isOutcome(parsed)) for (const listener of outcomeListeners) listener(parsed);
      if (isWarning(parsed)) for (const listener of warningListeners) listener(parsed);
      if (isAlert(parsed)) for (const listener of alertListeners) listener(parsed.alert, from);
      if (isStart(parsed)) for (const listener of startListeners) listener(parsed);
      const text = from === "" ? undefined : extractOutput(line, json);
      if (text !== undefined) show({ from, text });
    },
    /** Lambda logs such a line too. */
    writeFailure(error: string, from: string) {
      const text = `Invoke Error: ${error}`;
      file.write(`${text}\n`);
      show({ from, text, isFailure: true });
    },
    onOutput: (listener: (output: Output) => void) => outputListeners.push(listener),
    onStart: (listener: (started: Started) => void) => startListeners.push(listener),
    onAlert: (listener: AlertListener) => alertListeners.push(listener),
    onWarning: (listener: (warning: LoggedWarning) => void) => warningListeners.push(listener),
    /** @returns a function that removes the listener */
    onOutcome(listener: (outcome: EventOutcome) => void): () => void {
      outcomeListeners.add(listener);
      return () => outcomeListeners.delete(listener);
    },
    stop: () => new Promise<void>((closed) => file.end(closed)),
  };
}

/** @returns the app's own line, why a webhook was not accepted, or undefined for Todoke's other lines */
function extractOutput(line: string, json: unknown): string | undefined {
  if (!isJsonObject(json)) return line;
  // `_aws` marks a metric line. A line of Todoke has its version and a `service`.
  if ("_aws" in json) return undefined;
  if (json.version !== version || typeof json.service !== "string") return line;
  const { webhook, message, why, error, advice, uncounted } = json;
  if (json.service !== "webhook" || webhook === undefined) return undefined;
  const text = [`Webhook ${webhook}: ${message}`, why, error, advice].filter(Boolean).join(": ");
  return uncounted ? `${text}. The dashboard cannot show this, because ${uncounted}` : text;
}

/** Whether a line says that the app has thrown `GiveUp`. */
export function isGiveUp(line: string): boolean {
  const json: unknown = parseJson(line);
  return isOutcome(json) && (json.outcome === "given-up" || json.reason === "given_up");
}

/** The app's own code writes to the same log, and may use the word "outcome" too. */
const isOutcome = (line: unknown): line is EventOutcome =>
  isJsonObject(line) && typeof line.service === "string" && typeof line.outcome === "string";

const isStart = (line: unknown): line is Started =>
  isJsonObject(line) && line.message === "started" && line.version === version;

const isAlert = (line: unknown): line is { readonly alert: AlertMessage } =>
  isJsonObject(line) && line.service === "sweeper" && isJsonObject(line.alert);

const isWarning = (line: unknown): line is LoggedWarning =>
  isJsonObject(line) && typeof line.service === "string" && typeof line.warning === "string";
