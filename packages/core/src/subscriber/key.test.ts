import { expect, test } from "vitest";
import { buildSubscriberKeys, parseSubscriberEventId } from "./key.ts";

test.each(["I-1", "甲/1", "I-1#type=refund"])("both keys of %s lead back to it", (eventId) => {
  const ids = buildSubscriberKeys("mail", { eventId, eventType: "注文 paid" }).map((S) =>
    parseSubscriberEventId({ event_id: { S }, event_type: { S: "注文 paid" } }),
  );
  expect(ids).toEqual([eventId, eventId]);
});
