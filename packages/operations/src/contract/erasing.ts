// The API's schemas for finding stored content by a value, such as an email address, and for
// erasing it.
import { z } from "@hono/zod-openapi";
import { IdIsGuessed, Instant, nextCursor, Reason, toCursorSchema, Whole } from "./common.ts";
import { markPayload, PayloadText } from "./visibility.ts";

const Value = z
  .string()
  .trim()
  .min(1)
  .max(1_000)
  .describe("For example an email address. It is neither stored nor logged.");

const Kind = z
  .enum(["event", "dead_letter", "undelivered", "note", "remembered", "refusal", "timer"])
  .describe(
    "`note`: a reason, an error or a guessed id in Activity, a job or a failure report, or the texts of a retrying event. `remembered`: a result of a subscriber's `remember`. `refusal`: the refusals of `once` that a subscriber has stored for one notification. `timer`: a timer that has not fired.",
  );

const name = { kind: Kind, id: markPayload(z.string().min(1).max(4_000)) };

export const ContentQuery = z
  .object({ value: Value, cursor: toCursorSchema(z.string().max(10_000)) })
  .openapi("ContentQuery");
export type ContentQuery = z.infer<typeof ContentQuery>;

export const ContentHit = z
  .object({
    ...name,
    revision: Whole.optional().describe("Of a dead letter or an undelivered notification."),
    state: z
      .enum(["finished", "unfinished", "queued", "retrying", "erased"])
      .describe(
        "`unfinished`: pending, open, or a timer, so erasing needs `force`. `queued`: being redriven, so it cannot be erased yet. `retrying`: it can be erased, but its message may still be in SQS, and the next attempt then stores the text again. `erased`: only its event id is left.",
      ),
    event_id: PayloadText.optional(),
    event_id_guessed: IdIsGuessed,
    at: Instant.optional(),
    excerpt: PayloadText.describe("The text around the value, in lower case."),
    in_event_id: z.boolean().describe("The event id holds the value, and an id stays."),
  })
  .openapi("ContentHit");
export type ContentHit = z.infer<typeof ContentHit>;

export const ContentHits = z
  .object({ items: z.array(ContentHit), next_cursor: nextCursor })
  .openapi("ContentHits");
export type ContentHits = z.infer<typeof ContentHits>;

const EraseItem = z.object({
  ...name,
  revision: Whole.optional().describe("As it was found. Another revision is a `conflict`."),
  force: z
    .boolean()
    .default(false)
    .describe("Erase it although it is unfinished. It is then never published or processed."),
});
export type EraseItem = z.infer<typeof EraseItem>;

export const EraseBody = z
  .object({
    items: z.array(EraseItem).min(1).max(25),
    reason: Reason.describe("It must not contain `value`, because Activity keeps it."),
    value: Value.optional().describe(
      "The value that was searched for. Only a `note` needs it. It is neither stored nor logged.",
    ),
  })
  .refine(({ items, value }) => value !== undefined || items.every(({ kind }) => kind !== "note"), {
    path: ["value"],
    message: "is needed to erase a note",
  })
  .openapi("EraseBody");
export type EraseBody = z.infer<typeof EraseBody>;

export const EraseOutcome = z
  .enum(["erased", "already_erased", "not_found", "unfinished", "queued", "conflict"])
  .describe(
    "`erased`: this request erased it. No other outcome has changed anything. " +
      "`already_erased`: nothing was left to erase. A repeated request gets this, and needs no `Idempotency-Key`. " +
      "`not_found`: it does not exist, or has expired. " +
      "`unfinished`: it needs `force`. " +
      "`queued`: it is being redriven. Try again later. " +
      "`conflict`: it has changed. Search again.",
  );
export type EraseOutcome = z.infer<typeof EraseOutcome>;

export const Erased = z
  .object({ items: z.array(z.object({ ...name, outcome: EraseOutcome })) })
  .openapi("Erased");
export type Erased = z.infer<typeof Erased>;
