import { createSequentialHandler, publish, write } from "./contestant.ts";

// A consumer without deduplication, which the matrix and the bench compare with Todoke's. It
// writes, then publishes.

export const handler = createSequentialHandler(async (record) => {
  await write(record);
  await publish(record);
});
