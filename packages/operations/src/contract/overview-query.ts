import { z } from "@hono/zod-openapi";

export const OverviewQuery = z.object({
  counts: z
    .literal("cached")
    .optional()
    .describe(
      "For polling: the counts of a large backlog may be 5 seconds old per 1,000 events, and a minute at most.",
    ),
});
export type OverviewQuery = z.infer<typeof OverviewQuery>;
