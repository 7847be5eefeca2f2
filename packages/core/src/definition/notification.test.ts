import { describe, expect, test } from "vitest";
import {
  buildNotification,
  messageAttributes,
  notificationBytes,
  preflight,
} from "./notification.ts";

const event = { eventId: "A-1", eventType: "order.placed" };
/** event_id + String + A-1, and event_type + String + order.placed. */
const attributeBytes = 8 + 6 + 3 + (10 + 6 + 12);

const build = (content: Parameters<typeof buildNotification>[1]) =>
  buildNotification(event, content);
const refusalOf = (content: Parameters<typeof buildNotification>[1]) =>
  preflight(event, build(content));

describe("what is built", () => {
  test("has id and type first, then what the event type adds", () => {
    expect(build({ body: { total: 5 } }).body).toBe(
      '{"event_id":"A-1","event_type":"order.placed","total":5}',
    );
  });

  test("has id and type when the event type adds nothing", () => {
    expect(build({})).toEqual({ body: '{"event_id":"A-1","event_type":"order.placed"}' });
  });

  test("sends a text as it is", () => {
    expect(build({ subject: "Hi", body: "text", attributes: { currency: "JPY" } })).toEqual({
      subject: "Hi",
      body: "text",
      attributes: { currency: "JPY" },
    });
  });

  test("always carries id and type as attributes, which nothing overrides", () => {
    const content = { body: "b", attributes: { currency: "JPY", event_id: "forged" } };
    expect(messageAttributes(event, build(content))).toEqual({
      currency: "JPY",
      event_id: "A-1",
      event_type: "order.placed",
    });
  });
});

describe("size", () => {
  test("counts the body, the subject and each attribute's name, type and value, in UTF-8", () => {
    const content = { body: "注文", subject: "é", attributes: { n: "茶" } };
    expect(notificationBytes(event, build(content))).toBe(6 + 2 + (1 + 6 + 3) + attributeBytes);
  });

  test("fits an inbox row at 390 KiB, and not at one byte more", () => {
    const room = 399_360 - attributeBytes;
    expect(refusalOf({ body: "x".repeat(room) })).toBeUndefined();
    expect(refusalOf({ body: "x".repeat(room + 1) })?.reason).toBe("notification_too_large");
  });
});

test.each([
  ["between words", `${"word ".repeat(19)}1234567890`, `${"word ".repeat(18)}word…`],
  ["in Japanese", "注文".repeat(60), `${"注文".repeat(49)}…`],
  ["between emoji", `a${"🇯🇵".repeat(30)}`, `a${"🇯🇵".repeat(24)}…`],
  ["inside a first word that is too long", `${"x".repeat(120)} y`, `${"x".repeat(98)}…`],
])("shortens a long subject %s", (_, subject, shortened) => {
  expect(build({ subject }).subject).toBe(shortened);
  expect(refusalOf({ subject })).toBeUndefined();
});

describe("refused before anything is written", () => {
  test.each([
    ["an empty body", { body: "" }, "The notification's body is empty"],
    [
      "a body with a null",
      { body: "a\u0000" },
      "The notification's body holds U+0000, which SNS refuses",
    ],
    [
      "a body with a lone surrogate",
      { body: "\ud800" },
      "The notification's body holds a lone surrogate",
    ],
    ["an empty subject", { subject: "" }, "The subject is empty. Leave it out, or give it a text"],
    [
      "a subject that is one word of 101 characters",
      { subject: "s".repeat(101) },
      "The subject is a single word of more than 100 characters. Shorten it in notify()",
    ],
    [
      "a subject of two lines",
      { subject: "a\nb" },
      "The subject holds the control character U+000A",
    ],
    [
      "its own event_id",
      { attributes: { event_id: "x" } },
      "The attributes event_id and event_type are set by Todoke; leave them out of notify()",
    ],
    [
      "its own event_type",
      { attributes: { event_type: "x" } },
      "The attributes event_id and event_type are set by Todoke; leave them out of notify()",
    ],
    ["an empty attribute", { attributes: { a: "" } }, 'The message attribute "a" is empty'],
    [
      "an attribute with a forbidden character",
      { attributes: { a: "\u0001" } },
      'The message attribute "a" holds the control character U+0001',
    ],
  ])("%s", (_, content, detail) => {
    expect(refusalOf(content)).toMatchObject({ reason: "notification_refused", detail });
  });

  test.each(["", ".a", "a.", "a..b", "a b", "注文", "AWS.x", "amazon.x", "a\n", "x".repeat(257)])(
    "an attribute named %j",
    (name) => {
      expect(refusalOf({ attributes: { [name]: "v" } })).toMatchObject({
        reason: "notification_refused",
        detail: `The message attribute ${JSON.stringify(name)} has a name that SNS refuses`,
      });
    },
  );
});

test("encodes every id as a distinct attribute that SNS accepts", () => {
  const attributeOf = (eventId: string) =>
    messageAttributes({ ...event, eventId }, { body: "b" }).event_id;
  expect(attributeOf("注文 A-1")).toBe("注文 A-1");
  expect(attributeOf("𠮷野家😀.pdf")).toBe("%F0%A0%AE%B7野家%F0%9F%98%80.pdf");
  expect(attributeOf("100%")).toBe("100%25");
  for (const id of ["𠮷", "%F0%A0%AE%B7", "%25F0", "a"]) {
    expect(decodeURIComponent(attributeOf(id) ?? "")).toBe(id);
  }
});

test.each([
  ["a subject of 100 characters", { subject: "s".repeat(100) }],
  ["a subject in Japanese", { subject: "注文が入りました" }],
  ["several lines in the body", { body: "a\nb\r\n\tc" }],
  ["attribute names of every legal character", { attributes: { "a.B-9_z": "v", awsome: "v" } }],
  ["an attribute name of 256 characters", { attributes: { ["x".repeat(256)]: "v" } }],
])("accepts %s", (_, content) => {
  expect(refusalOf(content)).toBeUndefined();
});
