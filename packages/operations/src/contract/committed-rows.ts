import { z } from "@hono/zod-openapi";

/** What a subscriber's inbox says now about a notification that its handler has not finished. */
export const CommittedRows = z.object({
  stored_rows: z
    .enum(["committed", "maybe_committed"])
    .optional()
    .describe(
      "Of a subscriber's unfinished notification. " +
        "`committed`: the rows of its `once` are committed, and no retry writes them again. " +
        "`maybe_committed`: its transaction in Postgres has started, and the result is not known, as after a crash. A retry asks Postgres. " +
        "Absent also if the subscriber's inbox cannot be read.",
    ),
  once_repeated: z
    .literal(true)
    .optional()
    .describe(
      "Its handler has called `once` again after a commit. The second call has written nothing, and the notification can only be discarded.",
    ),
});
export type CommittedRows = z.infer<typeof CommittedRows>;
