import { createConsumer } from "@todoke/functions/create-consumer";
import { defineCounter } from "./bench-mergeable-event.ts";

export const handler = createConsumer({ events: [defineCounter({ isMarked: true })] });
