import { expect, test } from "vitest";
import { withErrorFacts } from "../upgrades/stored-errors.ts";
import { guessEventId, normalizeError, placeOfError, searchableText } from "./text.ts";

test.each([
  [
    "schema_failed",
    "lines.0.quantity: too small; lines.12.quantity: too small; and 3 more",
    "lines.#.quantity: too small",
  ],
  [
    "definition_failed",
    "Error: no price for SKU-42 or … at 2026-05-20T00:00:00.000Z",
    "Error: no price for # or # at #",
  ],
  [
    "definition_failed",
    "Error: 注文10532は taro@example.jp のものです",
    "Error: 注文#は # のものです",
  ],
  [
    "definition_failed",
    'writes one row twice: Orders {"pk":"ALFKI"}',
    "writes one row twice: Orders {#}",
  ],
  [
    "definition_failed",
    "TypeError: undefined (reading 'city')",
    "TypeError: undefined (reading 'city')",
  ],
  [
    "unknown_type",
    '"order.v2" is not registered. Registered types: a',
    '"order.v2" is not registered',
  ],
])("an error loses its ids and numbers, and keeps its cause: %s %s", (reason, detail, expected) => {
  expect(normalizeError(reason, detail)).toBe(expected);
});

test.each([
  [
    "definition_failed",
    "the schema or eventId() failed: OutOfStock: tea (green) (at src/a.ts:7)",
    "the schema or eventId() failed: OutOfStock (at src/a.ts:7)",
  ],
  ["subscriber_failed", "Error: Sato has no mailbox (src/mail.ts:3)", "Error (at src/mail.ts:3)"],
  ["not_yet", "Sato is not a customer yet (at src/a.ts:9)", "NotYet (at src/a.ts:9)"],
  ["definition_failed", "notify() failed: it returned a promise (at src/a.ts:7)", undefined],
  ["subscriber_failed", "Error: no mailbox (sato@example.jp)", undefined],
  ["schema_failed", "name: is too long (at src/a.ts:7)", undefined],
])("the place of an error has nothing of its message: %s %s", (reason, detail, expected) => {
  const { error_facts = {} } = withErrorFacts({ reason, error_facts: undefined }, detail);
  expect(placeOfError(reason, error_facts)).toBe(expected);
});

test("a search sees values as people write them, also inside an envelope", () => {
  const Message = '{"id":9007199254740993,"city":"\\u672d\\u5e4c","code":"ＡＢ１"}';
  expect(searchableText(JSON.stringify({ Message }))).toBe("9007199254740993\n札幌\nab1");
  expect(searchableText(`${"[".repeat(100_000)}1${"]".repeat(100_000)}`)).toBe("1");
});

test.each([
  ['{"type":"x","data":{"customer_id":"C-1","id":7}}', "7"],
  ['{"orderId":"O-1","lines":[{', "O-1"],
  ['{"id":""}', undefined],
  ['{"id":"\\ud800"}', undefined],
])("the event id of %s is guessed as %s", (body, expected) => {
  expect(guessEventId({ body, messageAttributes: {} })).toBe(expected);
});
