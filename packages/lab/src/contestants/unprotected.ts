import { oneByOne, publish, write } from "./contestant.ts";

// No deduplication: write, then publish.

export const handler = oneByOne(async (record) => {
  await write(record);
  await publish(record);
});
