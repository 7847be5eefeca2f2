import { printable } from "../base/text.ts";
import type { QueueMessage } from "../messages/attributes.ts";
import { type Preparing, prepare } from "./prepare.ts";

/** The API invokes the consumer with this to check a corrected dead letter. */
export interface DryRunRequest {
  readonly todokeDryRun: QueueMessage;
}

export const isDryRun = (event: unknown): event is DryRunRequest =>
  typeof event === "object" && event !== null && "todokeDryRun" in event;

/**
 * Runs the schema and the definition on a message. It writes and publishes nothing, so it cannot
 * see what depends on stored rows, such as `row_missing`.
 *
 * @param now epoch milliseconds
 */
export function dryRun({ todokeDryRun }: DryRunRequest, now: number, preparing: Preparing) {
  const attributes = { ApproximateReceiveCount: "1" };
  const record = { ...todokeDryRun, messageId: "dry-run", eventSourceARN: "", attributes };
  const events = prepare(record, now, preparing).map(({ content }) => {
    if (content.kind === "ignored") return { result: "ignored" };
    const { eventId, eventType } = content.kind === "prepared" ? content.event : content;
    const names = { event_id: eventId, event_type: eventType };
    if (content.kind !== "refused") return { result: "valid", ...names };
    const detail = printable(content.detail, 1_000);
    return { result: "refused", ...names, reason: content.reason, detail };
  });
  return { events };
}
