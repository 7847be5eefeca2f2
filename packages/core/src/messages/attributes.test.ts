import { gzipSync } from "node:zlib";
import { toStringAttribute } from "@todoke/testing/queue-record";
import { expect, test } from "vitest";
import { fitWithLabel, messageBytes, originalMessage, readLabel, withLabel } from "./attributes.ts";

const LIMIT = 1_048_576;
const label = { source_message_id: "m-1", message_id: "m-1" };
const cause = { reason: "schema_failed", detail: "total: is missing" };
const plain = (body: string) => ({ body, messageAttributes: {} });

test("a copy has the reason, the error and the id of its row", () => {
  expect(withLabel(plain("{}"), label, cause).messageAttributes).toEqual({
    reason: toStringAttribute("schema_failed"),
    detail: toStringAttribute("total: is missing"),
    letter: toStringAttribute('{"source_message_id":"m-1","message_id":"m-1"}'),
  });
});

test.each([
  ["", "none"],
  ["a\u0000\nb", "a b"],
  ["注".repeat(600), `${"注".repeat(499)}…`],
])("any error becomes an attribute that SQS accepts (%#)", (detail, expected) => {
  const { messageAttributes } = withLabel(plain("{}"), label, { ...cause, detail });
  expect(messageAttributes.detail?.stringValue).toBe(expected);
});

test("all ten attributes of a producer survive, also one that is named like ours", () => {
  const names = ["reason", "b", "c", "d", "e", "f", "g", "h", "event_type"];
  const messageAttributes = {
    ...Object.fromEntries(names.map((name) => [name, toStringAttribute(`my ${name}`)])),
    seal: { dataType: "Binary", binaryValue: "MTEwMA==" },
  };
  const copy = withLabel({ body: "{}", messageAttributes }, label, cause);
  expect(Object.keys(copy.messageAttributes)).toHaveLength(9);
  expect(copy.messageAttributes.event_type?.stringValue).toBe("my event_type");
  expect(originalMessage(copy)).toEqual({ body: "{}", messageAttributes });
});

test("a body is compressed only if it leaves no room for the attributes", () => {
  // Name, type and value of `reason`, `detail` and `letter`.
  const room = LIMIT - (6 + 6 + 13) - (6 + 6 + 17) - (6 + 6 + 46);
  expect(messageBytes(fitWithLabel(plain("x".repeat(room)), "hash", label, cause))).toBe(LIMIT);
  const compressed = fitWithLabel(plain("x".repeat(room + 1)), "hash", label, cause);
  expect(compressed.messageAttributes.content_encoding?.stringValue).toBe("gzip+base64");
  expect(originalMessage(compressed)).toEqual(plain("x".repeat(room + 1)));
});

test("a compressed body that cannot be read is kept as it is", () => {
  const messageAttributes = { content_encoding: toStringAttribute("gzip+base64") };
  const bomb = { body: gzipSync("x".repeat(4 * LIMIT + 1)).toString("base64"), messageAttributes };
  expect(originalMessage(bomb)).toEqual(bomb);
});

test("a producer's own attribute `letter` names no row", () => {
  expect(readLabel({ letter: toStringAttribute("A") })).toBeUndefined();
  const tooLong = JSON.stringify({ source_message_id: 1, message_id: "x".repeat(5_000) });
  expect(readLabel({ letter: toStringAttribute(tooLong) })?.message_id).toBeUndefined();
});
