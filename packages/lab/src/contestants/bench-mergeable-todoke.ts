// Todoke's consumer with a `mergeable` update, for `bench/busy-row/measured.ts`.
import { createConsumer } from "@todoke/lambda/create-consumer";
import { defineCounter } from "./bench-mergeable-event.ts";

export const handler = createConsumer({ events: [defineCounter({ isMarked: true })] });
