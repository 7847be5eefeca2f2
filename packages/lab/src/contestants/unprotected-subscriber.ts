// A subscriber without deduplication, which the matrix compares with Todoke's.
import { createSequentialHandler, write } from "./contestant.ts";

export const handler = createSequentialHandler(write);
