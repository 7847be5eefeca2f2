// A subscriber without deduplication, which the matrix compares with Todoke's.
import { oneByOne, write } from "./contestant.ts";

export const handler = oneByOne(write);
