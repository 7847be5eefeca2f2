// The file of lost events that `todoke recover find` writes, and that `forget` and `check` read.
import { readFileSync, writeFileSync } from "node:fs";
import { parseJson } from "@todoke/core/base/json";
import { asObject } from "@todoke/core/base/object";
import { UsageError } from "@todoke/local/base/usage-error";
import { z } from "zod";

/** Strict, so that a misspelled `unsure` cannot make an event look certain. */
const LostEvent = z.strictObject({
  event_id: z.string(),
  event_type: z.string(),
  /** From the receipt in DynamoDB. It changes when the event is applied again. */
  recorded_at: z.iso.datetime(),
  /**
   * Why the event may have been applied after all.
   *
   * - `expired`, `erased`: only its inbox row could show that it wrote nothing to DynamoDB.
   * - `before_first`, `after_last`: it is outside the period in which Postgres has receipts of its
   *   type.
   * - `subscriber`: a subscriber's receipt does not show to which database it has written.
   */
  unsure: z.enum(["expired", "erased", "before_first", "after_last", "subscriber"]).optional(),
  subscriber: z.string().optional(),
  /**
   * The subscriber has committed the rows, but its handler has not finished. Its next attempt
   * writes them again. `recorded_at` is then the time of the event.
   */
  unfinished: z.literal(true).optional(),
  /** In the subscriber's inbox, if it is not `SUBSCRIBER/EVENT_ID`. */
  key: z.string().optional(),
  /** The DynamoDB table that has the receipt. */
  table: z.string(),
  /** As in `todoke_receipts`. */
  component: z.string(),
  /** Only for the operator: forgetting an event deletes its stored notification. */
  notification: z.unknown().optional(),
});

/** An event that has a receipt in DynamoDB and none in Postgres. It is one line of the list. */
export type LostEvent = z.infer<typeof LostEvent>;

/** The event's id in the inbox that has its receipt. */
export const toInboxKey = ({
  subscriber,
  event_id,
  key,
}: Pick<LostEvent, "subscriber" | "event_id" | "key">): string =>
  key ?? (subscriber === undefined ? event_id : `${subscriber}/${event_id}`);

/** Never replaces a file: the list is the only record of the events that were forgotten. */
export function writeList(file: string, events: readonly LostEvent[]): void {
  const text = events.map((event) => `${JSON.stringify(event)}\n`).join("");
  try {
    writeFileSync(file, text, { flag: "wx", mode: 0o600, flush: true });
  } catch (error) {
    if (asObject(error).code !== "EEXIST") throw error;
    throw new UsageError(
      `${file} exists, and may list forgotten events. Keep it, and use another name`,
    );
  }
}

export function readList(file: string): LostEvent[] {
  return readFileSync(file, "utf8")
    .split("\n")
    .flatMap((line, index) => {
      if (line.trim() === "") return [];
      const { data } = LostEvent.safeParse(parseJson(line));
      if (data) return data;
      throw new UsageError(
        `Line ${index + 1} of ${file} is not from todoke recover find. Nothing was changed`,
      );
    });
}
