// `Object()` hides each mistake from the compiler, as JavaScript or a spread would.
import { defineEvent } from "@todoke/core";
import { expect, onTestFinished, test, vi } from "vitest";
import * as z from "zod";
import { createConsumer } from "./create-consumer.ts";
import { createSubscriber } from "./create-subscriber.ts";
import { webhook } from "./webhook.ts";

/** @returns each warning that `run` logs, as `code: text`, with `HERE` for a line of this file */
function warningsOf(run: () => unknown): string[] {
  const write = vi.spyOn(process.stdout, "write").mockImplementation(() => true);
  onTestFinished(() => write.mockRestore());
  run();
  return write.mock.calls.map(([line]) => {
    const { warning_code, warning } = JSON.parse(String(line));
    return `${warning_code}: ${warning.replace(/\S+options\.test\.ts:\d+/, "HERE")}`;
  });
}

const onerror = () => {};
const mail = { name: "mail", inbox: "MailInbox", on: {} };

const paid = { type: "paid", schema: z.object({}), eventId: () => "p-1" };

test.each<[string, object]>([
  ["does not use: onerror (did you mean onError?), colour", { events: [], onerror, colour: "red" }],
  ["does not use: event (did you mean events?)", { event: [] }],
  ["needs the option events", {}],
  ["events[0] of createConsumer() is undefined", { events: [undefined] }],
  ["events[1] is not a result of defineEvent()", { events: [defineEvent(paid), paid] }],
  ["ignore is a text", { events: [], ignore: "ping" }],
])("createConsumer throws: %s", (text, options) => {
  expect(() => createConsumer(Object(options))).toThrow(text);
});

test.each<[string, object]>([
  ["has keys that Todoke does not use: writes (did you mean write?)", { writes: () => [] }],
  ["has a text as aliases", { aliases: "settled" }],
])("createConsumer throws, and defineEvent does not, if a definition %s", (text, mistake) => {
  const events = [defineEvent({ ...paid, ...mistake })];
  expect(() => createConsumer({ events })).toThrow(`The definition of paid ${text}`);
  expect(() => createConsumer({ events })).toThrow(/options\.test\.ts:\d+\)$/);
});

test.each<[string, object]>([
  ["does not use: onerror (did you mean onError?)", { ...mail, onerror }],
  ["does not use: nmae (did you mean name?)", { nmae: "a", inbox: "A", on: {} }],
  ["does not use: On (did you mean on?)", { name: "a", inbox: "A", On: {} }],
  ["needs the option on", { name: "a", inbox: "A" }],
])("createSubscriber throws: %s", (text, options) => {
  expect(() => createSubscriber(Object(options))).toThrow(text);
});

test("webhook only warns of an unknown option, because a provider may not retry", () => {
  expect(warningsOf(() => webhook("stripe", Object({ secret: "s", provder: "github" })))).toEqual([
    "unknown_options: webhook() has options that Todoke does not use: provder (did you mean provider?). Check their spelling (at HERE)",
  ]);
});

test("an unknown key whose value is undefined is accepted", () => {
  const unset: object = { colour: undefined };
  const warnings = warningsOf(() => {
    createConsumer({ events: [defineEvent({ ...paid, ...unset })], ...unset });
    createSubscriber({ ...mail, ...unset });
  });
  expect(warnings).toEqual([]);
});

test("known options get no warning", () => {
  const warnings = warningsOf(() => {
    const events = [defineEvent({ ...paid, aliases: ["settled"], write: () => [] })];
    createConsumer({ events, onError: onerror, ignore: ["ping"] });
    createSubscriber({ ...mail, onError: onerror });
    webhook("shop", { secret: "s", provider: "github", to: "Todoke" });
  });
  expect(warnings).toEqual([]);
});

const toGetters = (exports: object) =>
  Object.entries(exports).map(([name, value]) => [name, { get: () => value, enumerable: true }]);

test.each<[string, (exports: object) => object]>([
  ["of Node", (exports) => ({ ...exports, [Symbol.toStringTag]: "Module" })],
  ["in a bundle", (exports) => Object.defineProperties({}, Object.fromEntries(toGetters(exports)))],
])("a module %s may have other exports, unless one is near an absent option", (_, toModule) => {
  const exports = { events: [], orderEvents: [], Balance: {} };
  expect(warningsOf(() => createConsumer(Object(toModule(exports))))).toEqual([]);
  expect(() => createConsumer(Object(toModule({ ...exports, typeof: () => "a" })))).toThrow(
    "does not use: typeof (did you mean typeOf?). ",
  );
});

test("a subscriber with an inbox and no option name is not created", () => {
  expect(() => createSubscriber(Object({ inbox: "Inbox", on: {} }))).toThrow(
    /needs the option name.*name: "undefined"/,
  );
});
