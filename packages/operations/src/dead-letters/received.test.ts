import { localTableNames } from "@todoke/core/dynamodb/tables";
import { expect, test } from "vitest";
import { classifyDeadLetterMessage } from "./received.ts";

const FAILED_AT = "2026-05-20T12:00:00.000Z";
const row = { message_id: "row", failed_at: FAILED_AT, history: [] };
const corrected = { ...row, history: [{ at: FAILED_AT, action: "corrected" as const }] };
const named = { message_id: "row" };
const left = { ...named, store_in: "TodokeDeadLetters" };

interface Given {
  readonly label?: object;
  readonly row?: Parameters<typeof classifyDeadLetterMessage>[1];
  readonly movedFrom?: string;
  readonly isSupplied?: boolean;
  readonly isEdited?: boolean;
  readonly isLater?: boolean;
}

test.each<[string, string, Given]>([
  ["moved from another queue", "foreign", { movedFrom: "other", label: named, row }],
  ["moved from the event queue", "moved", { movedFrom: "events", isSupplied: true }],
  ["moved before it had a row", "moved_without_row", { movedFrom: "events", label: left }],
  ["moved after it got a row", "moved", { movedFrom: "events", label: left, row }],
  ["without a label", "moved", {}],
  ["without a label in the app's queue", "foreign", { isSupplied: true }],
  ["that names an unknown row", "foreign", { label: named }],
  ["left to another sweeper", "foreign", { label: { ...named, store_in: "Other" } }],
  ["that a job has redriven", "moved", { label: { ...named, job_id: "job" }, row }],
  ["that names no row", "unnamed_row", { label: {}, isSupplied: true }],
  ["left to the sweeper", "without_row", { label: left }],
  ["that the sweeper has stored", "copy", { label: left, row }],
  [
    "left again after a redrive",
    "new_failure",
    { label: { ...left, job_id: "job" }, row, isLater: true },
  ],
  ["with the body of its row", "copy", { label: named, row, isLater: true }],
  ["with an edited body", "new_failure", { label: named, row, isEdited: true }],
  ["with an earlier correction", "copy", { label: named, row: corrected, isEdited: true }],
])("a message %s is %s", (_, expected, given) => {
  const StringValue = JSON.stringify({ source_message_id: "source", ...given.label });
  const message = {
    MessageAttributes: given.label ? { letter: { DataType: "String", StringValue } } : {},
    Attributes: {
      SentTimestamp: String(Date.parse(FAILED_AT) - (given.isLater ? 0 : 1)),
      ...(given.movedFrom && { DeadLetterQueueSourceArn: `arn:aws:sqs:r:0:${given.movedFrom}` }),
    },
  };
  const queues = {
    events: "0/events",
    deadLetters: "0/dead",
    deadLettersSupplied: given.isSupplied,
  };
  const context = { queues, tables: localTableNames };
  expect(
    classifyDeadLetterMessage(message, given.row, given.isEdited ? "row.2" : "row", context),
  ).toBe(expected);
});
