import { printable } from "../base/text.ts";
import type { Clock, TimeLeft } from "../base/time.ts";
import { type RowReading, shareReads } from "../dynamodb/read-row.ts";
import type { QueueMessage } from "../messages/attributes.ts";
import { type Preparing, prepare } from "./prepare.ts";

/** The API invokes the consumer with this to check a corrected dead letter. */
export interface DryRunRequest {
  readonly todokeDryRun: QueueMessage;
}

export const isDryRun = (event: unknown): event is DryRunRequest =>
  typeof event === "object" && event !== null && "todokeDryRun" in event;

/** The operator waits for the answer. */
const LOAD_MILLISECONDS = 3_000;

/**
 * Runs the schema and the definition on a message, including `load()`. It writes and publishes
 * nothing, so it cannot see what depends on a transaction, such as `row_missing`. An event that would
 * be retried counts as valid.
 */
export async function dryRun(
  { todokeDryRun }: DryRunRequest,
  timeLeft: TimeLeft,
  consumer: Preparing & RowReading & { readonly clock: Clock },
) {
  const attributes = { ApproximateReceiveCount: "1" };
  const record = { ...todokeDryRun, messageId: "dry-run", eventSourceARN: "", attributes };
  const readRow = shareReads(consumer, timeLeft);
  const events = prepare(record, consumer.clock(), consumer).map(async ({ content }) => {
    if (content.kind === "ignored") return { result: "ignored" };
    const { eventId, eventType } = "event" in content ? content.event : content;
    const names = { event_id: eventId, event_type: eventType };
    const final =
      content.kind === "unloaded"
        ? (await content.load(readRow, LOAD_MILLISECONDS)).result
        : content;
    if (final.kind !== "refused") return { result: "valid", ...names };
    const detail = printable(final.detail, 1_000);
    return { result: "refused", ...names, reason: final.reason, detail };
  });
  return { events: await Promise.all(events) };
}
