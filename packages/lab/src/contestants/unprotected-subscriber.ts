import { oneByOne, write } from "./contestant.ts";

export const handler = oneByOne(write);
