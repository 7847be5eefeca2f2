// Opens the data that version 0.2 has stored, with the example app. README.md lists it.

import { hash } from "node:crypto";
import { afterAll, beforeAll, expect, test } from "vitest";
import { useFolder } from "../harness/app.ts";
import { type Fields, frozenJson, type Json } from "../harness/frozen.ts";
import { expectLetters, pick, readActivity, readJobs } from "../harness/read.ts";
import { unpackState } from "../harness/stored.ts";
import { createSystem } from "../harness/system.ts";
import { until } from "../harness/until.ts";

const app = useFolder("0.2");
const system = createSystem(app);
const { call, get, post, listAll, change, dynamodb, resultOf } = system;
const expected = frozenJson("0.2", "expected.json");
const reason = "opened by a later version";

const idsIn = (...states: string[]) =>
  Object.keys(expected.events).filter((id) => states.includes(expected.events[id].state));
const idOf = (event_id: string) =>
  Object.keys(expected.letters).find((id) => expected.letters[id].event_id === event_id);

/** An event as the API shows it. An expired one has only `receipt`. */
async function readEvent(event_id: string) {
  const path = { event_id };
  const { event, receipt, payload } = await get("/events/{event_id}", {
    path,
    query: { include: "receipt" },
  });
  const { items } = await get("/events/{event_id}/deliveries", { path });
  return {
    ...pick(event, "event_type recorded_at sent_at parked_at sent_by message_id ttl"),
    state: event?.state.replace("stale", "pending") ?? "expired",
    ...(!event && { receipt }),
    ...(event && {
      notification: { ...payload.notification, body: JSON.parse(payload.notification.body) },
    }),
    subscriber: items.find((one) => one.subscriber === "Subscriber")?.state,
  };
}

/** Dead letters and undelivered notifications of every status, by id. Bodies are hashed. */
async function readLetters() {
  const letters: Fields = {};
  for (const kind of ["dead_letter", "undelivered"]) {
    for (const status of ["open", "resolved", "discarded"]) {
      for (const { message_id } of await listAll("/dead-letters/list", { kind, status })) {
        const path = { message_id };
        const one = await get("/dead-letters/{message_id}", { path });
        const original = await get("/dead-letters/{message_id}/original", { path });
        letters[message_id] = {
          ...pick(
            one,
            "kind status reason detail event_id event_type subscriber corrected sent_at failed_at closed_at attributes",
          ),
          bytes: Buffer.byteLength(one.body ?? ""),
          body: hash("sha256", one.body ?? ""),
          original: hash("sha256", original.body),
          history: one.history.map((entry) => pick(entry, "at action actor reason job_id")),
        };
      }
    }
  }
  return letters;
}

/** Each order has one piece of a product of its own, so its row counts how often the subscriber applied it. */
const order = (orderId: string) => ({
  orderId,
  customerId: "C-1",
  orderedAt: "2026-05-20T00:00:00.000Z",
  currency: "JPY",
  shipTo: { city: "神戸市", region: null, country: "JP" },
  lines: [{ productId: orderId, quantity: 1, unitPrice: 19.99 }],
});

/** It writes no row, so nothing but its receipt can recognise it. */
const upload = (key: string, size = 1) => ({
  Records: [
    {
      eventSource: "aws:s3",
      eventName: "ObjectCreated:Put",
      s3: { bucket: { name: "b" }, object: { key, size, sequencer: "1" } },
    },
  ],
});

beforeAll(async () => {
  await unpackState(app);
  await system.startExample();
  await change({ demo_events: false });
});
afterAll(system.stop);

test("events: sent, pending, stopped, expired", async () => {
  for (const [id, { subscriber, ...event }] of Object.entries<Json>(expected.events)) {
    // `not_seen` says that nothing is stored, and a later version may know more.
    expect(await readEvent(id), id).toHaveFields({
      ...event,
      ...(subscriber !== "not_seen" && { subscriber }),
    });
  }
});

test("dead letters and undelivered notifications, with bodies and histories", async () => {
  const letters = await readLetters();
  expectLetters(letters, expected.letters);
  for (const kind of ["dead_letter", "undelivered"]) {
    const count = Object.values<Json>(expected.letters).filter(
      (one) => one.kind === kind && one.status === "open",
    ).length;
    expect(
      await get("/dead-letters/groups", { query: { kind } }),
      `groups of ${kind}`,
    ).toMatchObject({ count });
  }
  const { letters: found } = await get("/search", { query: { text: "large" } });
  expect(found).toHaveItems([{ message_id: idOf("large") }]);
});

test("jobs, activity and pauses", async () => {
  expect(await readJobs(system)).toHaveFields(expected.jobs);
  expect(await readActivity(system)).toHaveFields(expected.activity);
  for (const name of ["consumer", "sweeper"])
    expect(await call(`GET /api/v1/${name}`), name).toMatchObject({ state: "paused" });
});

const job = (action: string, ...ids: string[]) =>
  post("/jobs", { action, letters: { message_ids: ids.map(idOf) }, reason });
const isAppliedOnce = async (...ids: string[]) => {
  for (const id of ids) {
    await resultOf("subscriber", id);
    const { Item } = await dynamodb("GetItem", {
      TableName: "Stock",
      Key: { product_id: { S: id } },
    });
    expect(Item, `the stock of ${id}`).toMatchObject({ reserved: { N: "1" } });
  }
};

test("receipts: a duplicate is skipped, also after its row has expired", async () => {
  await post("/consumer/resume", { reason });
  const same = {
    ...Object.fromEntries(
      ["expired-1", "expired-2", "sent-1", "sent-𠮷/2", "corrected"].map((id) => [id, order(id)]),
    ),
    ...Object.fromEntries(
      ["expired-1", "期限切れ", "sent-1"].map((key) => [`s3://b/${key}#1`, upload(key)]),
    ),
  };
  // Formatted, so that the fingerprints decide and not the bytes.
  const messages = [...Object.values(same), upload("expired-2", 2)].map((body) =>
    JSON.stringify(body, undefined, 1),
  );
  await post("/sandbox/messages", { messages });
  for (const id of Object.keys(same))
    expect(await resultOf("consumer", id), id).toMatchObject({ outcome: "skipped" });
  expect(await resultOf("consumer", "s3://b/expired-2#1")).toMatchObject({
    reason: "payload_mismatch",
  });
});

test("the subscriber's receipts: a republished event is not applied again", async () => {
  const event_ids = ["sent-1", "sent-𠮷/2"];
  await post("/jobs", { action: "event.republish", events: { event_ids }, force: true, reason });
  await isAppliedOnce(...event_ids);
});

test("dead letters can be restored, redriven and corrected", async () => {
  await job("dead_letters.restore", "discarded");
  await job("dead_letters.redrive", "open", "discarded", "large");
  const body = JSON.stringify([order("element")]);
  await post(
    "/dead-letters/{message_id}/correct",
    { body, reason },
    { path: { message_id: idOf("element") } },
  );
  for (const id of ["open", "discarded", "large", "element"]) {
    await isAppliedOnce(id);
    const letter = () => get("/dead-letters/{message_id}", { path: { message_id: idOf(id) } });
    await until(`${id} is resolved`, letter, ({ status }) => status === "resolved");
  }
});

test("an undelivered notification can be sent again", async () => {
  await job("undelivered.resend", "undelivered");
  await isAppliedOnce("undelivered");
});

test("pending and stopped events are published", async () => {
  for (const event_id of idsIn("parked"))
    await post("/events/{event_id}/unpark", { reason }, { path: { event_id } });
  await post("/sweeper/resume", { reason });
  await post("/sandbox/clock", { seconds: 120 });
  await post("/sweeper/run", { reason });
  for (const id of idsIn("pending", "parked"))
    await until(
      `${id} is sent`,
      () => readEvent(id),
      (one) => one.state === "sent",
    );
  await isAppliedOnce("pending-1", "pending-2");
});
