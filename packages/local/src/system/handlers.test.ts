import { expect, test } from "vitest";
import { watchHandlers } from "./handlers.ts";

const consumerOf = (type: string) => ({
  from: "consumer",
  definitions: [{ type, aliases: [], has_notification: true }],
});
const book = { from: "subscriber-Book", handlers: ["placed"] };

function watch() {
  const lines: string[] = [];
  const subscribers = { Book: { module: "book.ts" } };
  return { lines, ...watchHandlers("consumer", subscribers, (line) => lines.push(line)) };
}

test("nothing is compared if the consumer's file also creates another component's consumer", () => {
  const { lines, onStart, onDeploy } = watch();
  for (const line of [consumerOf("placed"), consumerOf("booked"), book]) onStart(line);
  onDeploy();
  for (const line of [book, consumerOf("booked"), consumerOf("placed")]) onStart(line);
  expect(lines).toEqual([]);
});

test("a second process and a deploy do not look like a second consumer", () => {
  const { lines, onStart, onDeploy } = watch();
  for (const line of [consumerOf("placed"), consumerOf("placed"), book]) onStart(line);
  onDeploy();
  for (const line of [consumerOf("booked"), book]) onStart(line);
  expect(lines).toEqual([
    "Note: subscriber Book: It has a handler for placed, which is never published.",
  ]);
});
