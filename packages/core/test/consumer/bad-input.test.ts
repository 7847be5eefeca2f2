import { randomBytes } from "node:crypto";
import { gunzipSync } from "node:zlib";
import { buildMessage, buildOrder, buildProbeBody } from "@todoke/testing/domain";
import { useWorld } from "@todoke/testing/use-world";
import { startWorld, toOutcomeKinds } from "@todoke/testing/world";
import { describe, expect, test } from "vitest";

const world = useWorld(startWorld);

const removed = {
  eventSource: "aws:s3",
  eventName: "ObjectRemoved:Delete",
  s3: { bucket: { name: "orders" }, object: { key: "secret.csv" } },
};
const malformed = {
  ...removed,
  eventName: "ObjectCreated:Put",
  s3: { bucket: { name: "orders" }, object: { key: "100%", sequencer: "1" } },
};

/** Text in these bodies that may appear only in the dead letter's body. */
const secret = "secret";

describe("an invalid event becomes a dead letter with its reason, and the others are recorded", () => {
  test.each([
    ["text", "not_json", "secret text", "is not JSON"],
    ["a list", "not_an_object", '["secret"]', "not an object"],
    [
      "an S3 key that cannot be decoded",
      "schema_failed",
      { Records: [malformed] },
      "s3.object.key: ",
    ],
    ["an unknown type", "unknown_type", { type: "gift", data: { to: secret } }, '"gift"'],
    ["a deleted object", "unknown_type", { Records: [removed] }, '"s3.ObjectRemoved"'],
    [
      "a payload that the schema refuses",
      "schema_failed",
      buildOrder("bad", { freight: secret }),
      "freight: ",
    ],
    ["no event id", "invalid_event_id", buildProbeBody({ note: secret }), "returned no text"],
    [
      "an empty event id",
      "invalid_event_id",
      buildProbeBody({ id: "", note: secret }),
      "returned no text",
    ],
    [
      "an event id over 1 KB",
      "invalid_event_id",
      buildProbeBody({ id: "注".repeat(342) }),
      "1026 bytes",
    ],
    ["two lines as event id", "invalid_event_id", buildProbeBody({ id: "a\nb" }), "U+000A"],
    [
      "a lone surrogate as event id",
      "invalid_event_id",
      buildProbeBody({ id: "\ud800" }),
      "lone surrogate",
    ],
    [
      "a lone surrogate in the payload",
      "invalid_text",
      buildProbeBody({ id: "p-1", note: "\udc00" }),
      "urrogate",
    ],
    [
      "a number too large for a double",
      "schema_failed",
      '{"type":"probe","data":{"id":"p-2","bodySize":1e999}}',
      "bodySize: expected a number, got a string",
    ],
    [
      "nesting deeper than the stack",
      "invalid_text",
      `{"type":"probe","data":{"id":"p-3","extra":${"[".repeat(9_999)}${"]".repeat(9_999)}}}`,
      "nested too deeply",
    ],
    [
      "nesting deeper than the stack beside another fault",
      "schema_failed",
      `{"type":"probe","data":{"subject":1,"extra":${"[".repeat(9_999)}${"]".repeat(9_999)}}}`,
      "subject: ",
    ],
    [
      "a subject of two lines",
      "notification_refused",
      buildProbeBody({ id: "p-4", subject: "a\nb" }),
      "subject",
    ],
    [
      "an empty notification",
      "notification_refused",
      buildProbeBody({ id: "p-5", bodySize: 0 }),
      "empty",
    ],
    [
      "a notification over 256 KiB",
      "notification_too_large",
      buildProbeBody({ id: "p-6", bodySize: 262_145 }),
      "262144",
    ],
    [
      "a row over 400 KB",
      "row_too_large",
      buildProbeBody({ id: "p-7", rowSize: 409_600 }),
      "409600",
    ],
    [
      "eventId() throws",
      "definition_failed",
      buildProbeBody({ breaks: "eventId", note: secret }),
      "eventId() failed: Error: cannot do …",
    ],
    [
      "notify() throws",
      "definition_failed",
      buildProbeBody({ id: "p-8", breaks: "notify", note: secret }),
      "notify() failed: Error: cannot do …",
    ],
    [
      "write() throws",
      "definition_failed",
      buildProbeBody({ id: "p-9", breaks: "write", note: secret }),
      "write() failed: Error: cannot do …",
    ],
    [
      "params() throws",
      "definition_failed",
      buildProbeBody({ id: "p-10", breaks: "params", note: secret }),
      "write() failed: Error: cannot do …",
    ],
    [
      "a date in a row",
      "definition_failed",
      buildProbeBody({ id: "p-11", at: "2026-05-20" }),
      "Orders.at is a Date",
    ],
    [
      "an emoji in an attribute",
      "notification_refused",
      buildProbeBody({ id: "p-14", city: "東京🗼" }),
      '"city" holds U+1F5FC',
    ],
    [
      "a line break in an attribute, which filters would never let through",
      "notification_refused",
      buildProbeBody({ id: "p-15", city: "a\nb" }),
      '"city" holds the control character U+000A',
    ],
    [
      "a row that is written twice",
      "definition_failed",
      buildProbeBody({ id: "p-12", twice: true }),
      "one row twice",
    ],
    [
      "a key that only DynamoDB refuses",
      "write_refused",
      buildProbeBody({ id: "p-13", orderId: "" }),
      "ValidationException",
    ],
  ])("%s: %s", async (_, reason, body, detail) => {
    const bad = buildMessage(body);
    const neighbours = [`${bad.messageId}-a`, `${bad.messageId}-b`] as const;
    const result = await world.process([
      buildMessage(buildOrder(neighbours[0])),
      bad,
      buildMessage(buildOrder(neighbours[1])),
    ]);
    expect(result.events[1]?.outcome).toEqual({
      kind: "dead-lettered",
      reason,
      detail: expect.stringContaining(detail),
    });
    expect(result.failedMessageIds).toEqual([]);
    expect(JSON.stringify(result)).not.toContain(secret);
    expect(await world.deadLetters()).toMatchObject([
      { body: bad.body, reason, detail: expect.stringContaining(detail), attributes: {} },
    ]);
    expect((await world.published()).map(({ eventId }) => eventId).sort()).toEqual(neighbours);
    for (const id of neighbours) {
      expect(await world.rows.inbox(id)).toMatchObject({ status: "sent" });
    }
  });
});

test("an invalid event leaves one dead letter, however often its message is redelivered", async () => {
  const good = { ...malformed, s3: { object: { key: "good.csv", sequencer: "2" } } };
  const both = buildMessage({ Records: [malformed, good] });
  world.faults.add({ service: "dynamodb", fault: { kind: "refuse" } });
  for (let delivery = 1; delivery <= 3; delivery++) {
    expect((await world.process([both])).failedMessageIds).toEqual([both.messageId]);
  }
  expect(await world.deadLetters()).toEqual([]);
  world.faults.clear();
  expect((await world.process([both])).failedMessageIds).toEqual([]);
  expect(await world.deadLetters()).toMatchObject([{ reason: "schema_failed" }]);
  expect(await world.published()).toMatchObject([{ eventId: "good.csv#2" }]);
});

test("a producer's own attribute named letter does no harm", async () => {
  const letter = '{"source_message_id":1,"attributes":{"x":null}}';
  const result = await world.process([
    buildMessage(buildOrder("lettered"), { attributes: { letter } }),
  ]);
  expect(toOutcomeKinds(result)).toEqual({ lettered: "sent" });
});

test("a batch of invalid events becomes dead letters, and nothing is published", async () => {
  const bad = Array.from({ length: 12 }, (_, index) => buildMessage(`bad ${index}`));
  const result = await world.process(bad);
  expect(result.failedMessageIds).toEqual([]);
  expect(world.asked).toEqual([]);
  expect((await world.deadLetters()).map(({ body }) => body).sort()).toEqual(
    bad.map(({ body }) => body).sort(),
  );
});

describe("a body of 1 MiB", () => {
  test("is dead-lettered compressed, and can be sent again as it is", async () => {
    const body = JSON.stringify({ type: "gift", filler: "x".repeat(1_048_576 - 27) });
    expect(Buffer.byteLength(body)).toBe(1_048_576);
    const result = await world.process([
      buildMessage(body),
      buildMessage(buildOrder("large-neighbour")),
    ]);
    expect(result.failedMessageIds).toEqual([]);
    const [letter] = await world.deadLetters();
    expect(letter?.reason).toBe("unknown_type");
    expect(letter?.attributes).toEqual({ content_encoding: "gzip+base64" });
    expect(gunzipSync(Buffer.from(letter?.body ?? "", "base64")).toString() === body).toBe(true);
  });

  test("that cannot be compressed is a dead letter too, and its neighbour is sent", async () => {
    const body = randomBytes(786_432).toString("base64");
    const result = await world.process([
      buildMessage(body, { messageId: "dense" }),
      buildMessage(buildOrder("dense-neighbour")),
    ]);
    expect(result.failedMessageIds).toEqual([]);
    expect(toOutcomeKinds(result)).toEqual({ dense: "dead-lettered", "dense-neighbour": "sent" });
    expect(await world.deadLetters()).toMatchObject([{ reason: "not_json" }]);
  });
});
