// When `npm run prove` removes its stage, the logs and tables are deleted. So after a failure,
// their errors are collected first, and the report quotes them.
import { errorText } from "@todoke/core/base/errors";
import { plan, planned } from "./plan.ts";
import { takeSnapshot } from "./snapshot.ts";
import type { Stage } from "./stage.ts";

const LINES_PER_SOURCE = 8;
const LINE_LENGTH = 500;

/** Log lines that the proof causes on purpose: the errors that its app throws. */
const ON_PURPOSE = /The proof has|RetryAfter/;

/** It does not throw. @returns a paragraph for each function or table that has errors */
export async function collectErrors(stage: Stage): Promise<string[]> {
  const sources = [
    ["Errors in the tables", () => readTables(stage)] as const,
    ...Object.entries(stage.outputs.logs).map(
      ([name, group]) => [`Log of ${name}`, () => stage.readErrors(group)] as const,
    ),
  ];
  const paragraphs: string[] = [];
  // One at a time, because CloudWatch Logs allows only a few such calls a second.
  for (const [title, read] of sources) {
    const lines = await read().catch((error: unknown) => [`Not read: ${errorText(error)}`]);
    const chosen = selectDistinctLines(lines.filter((line) => !ON_PURPOSE.test(line)));
    if (chosen.length > 0) paragraphs.push([`${title}:`, ...chosen].join("\n  "));
  }
  return paragraphs;
}

async function readTables(stage: Stage): Promise<string[]> {
  const { inbox, deadLetters } = await takeSnapshot(stage);
  const plannedEvents = [
    ...planned,
    ...plan.mismatches,
    ...plan.settingTimers.refused,
    plan.loop.refused,
    plan.redrivenLoop.refused,
  ];
  return [
    ...deadLetters
      .filter(
        (deadLetter) =>
          !plannedEvents.some(
            (event) => event.id === deadLetter.event_id && event.refusal === deadLetter.reason,
          ),
      )
      .map(
        ({ event_id, reason, detail = "" }) => `${event_id} is a dead letter, ${reason}: ${detail}`,
      ),
    ...[...inbox.values()].flatMap(({ event_id, status, last_error }) =>
      status === "pending" && last_error ? `${event_id} is pending: ${last_error}` : [],
    ),
  ];
}

/** Lines that differ only in ids, numbers and times count as one. Errors come before warnings. */
function selectDistinctLines(lines: readonly string[]): string[] {
  const isError = (line: string) => Number(/ERROR|Runtime\./.test(line));
  const byShape = new Map(
    lines.map((line) => [line.replace(/[\w-]*\d[\w-]*|(standard|fifo)-[\w-]+/g, ""), line]),
  );
  return [...byShape.values()]
    .toSorted((a, b) => isError(b) - isError(a))
    .slice(0, LINES_PER_SOURCE)
    .map((line) => line.replace(/"(timestamp|xray_trace_id|version)":"[^"]*",?/g, ""))
    .map((line) => line.replace(/\s+/g, " ").trim().slice(0, LINE_LENGTH));
}
