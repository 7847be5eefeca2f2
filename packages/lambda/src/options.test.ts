// `Object()` hides each mistake from the compiler, as JavaScript or a spread would.
import { expect, onTestFinished, test, vi } from "vitest";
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

const unknown = (call: string, names: string) =>
  `unknown_options: ${call}() has options that Todoke does not use: ${names}. Check their spelling (at HERE)`;
const onerror = () => {};
const mail = { name: "mail", inbox: "MailInbox", on: {} };

test.each<[string, string, () => unknown]>([
  [
    "createConsumer",
    "onerror (did you mean onError?), colour",
    () => createConsumer(Object({ events: [], onerror, colour: "red" })),
  ],
  [
    "createSubscriber",
    "onerror (did you mean onError?)",
    () => createSubscriber(Object({ ...mail, onerror })),
  ],
  [
    "webhook",
    "provder (did you mean provider?)",
    () => webhook("stripe", Object({ secret: "s", provder: "github" })),
  ],
])("%s warns of an unknown option when it is called", (call, names, run) => {
  expect(warningsOf(run)).toEqual([unknown(call, names)]);
});

test("known options get no warning", () => {
  const warnings = warningsOf(() => {
    createConsumer({ events: [], onError: onerror, ignore: [] });
    createSubscriber({ ...mail, onError: onerror });
    webhook("shop", { secret: "s", provider: "github", to: "Todoke" });
  });
  expect(warnings).toEqual([]);
});

const exported = { events: [], orderEvents: [], Balance: {}, typeof: () => "a" };
const getters = Object.entries(exported).map(([name, value]) => [
  name,
  { get: () => value, enumerable: true },
]);

test.each([
  ["of Node", { ...exported, [Symbol.toStringTag]: "Module" }],
  ["in a bundle", Object.defineProperties({}, Object.fromEntries(getters))],
])("a module %s may have other exports, unless one is near an absent option", (_, module) => {
  expect(warningsOf(() => createConsumer(Object(module)))).toEqual([
    unknown("createConsumer", "typeof (did you mean typeOf?)"),
  ]);
});

test("a missing events or on is an error that names the misspelled option", () => {
  expect(() => createConsumer(Object({ event: [] }))).toThrow(
    "createConsumer() needs the option events, a list of definitions. It does not use: event (did you mean events?)",
  );
  expect(() => createConsumer(Object({ events: [undefined] }))).toThrow(
    "events[0] of createConsumer() is undefined",
  );
  expect(() => createSubscriber(Object({ name: "a", inbox: "A", On: {} }))).toThrow(
    "createSubscriber() needs the option on, a handler or handlers by event type. It does not use: On (did you mean on?)",
  );
});

test("a subscriber without a name or an inbox is still created", () => {
  expect(
    warningsOf(() => createSubscriber(Object({ nmae: "a", inbox: { name: "A" }, on: {} }))),
  ).toEqual([
    unknown("createSubscriber", "nmae (did you mean name?)"),
    expect.stringMatching(/^subscriber_without_name: .*\(at HERE\)$/),
    expect.stringMatching(/^subscriber_without_inbox: .*\(at HERE\)$/),
  ]);
});
