import { PutItemCommand } from "@aws-sdk/client-dynamodb";
import { receiptOf } from "@todoke/core/inbox/receipt";
import { createNoNotificationFlag } from "@todoke/core/telemetry/no-notification";
import { pass } from "@todoke/local/faults/gateway";
import type { Role } from "@todoke/operations/contract";
import { startApiWorld } from "@todoke/testing/api-world";
import { buildOrder } from "@todoke/testing/domain";
import { buildRowWithoutNotification, buildStoppedRow, putRows } from "@todoke/testing/fill";
import { useWorld } from "@todoke/testing/use-world";
import { expect, onTestFinished, test } from "vitest";

const world = useWorld(startApiWorld);

const because = { reason: "the shop asks for it" };
const republish = (id: string, options = {}) =>
  world.ask(`POST /events/${id}/republish`, { body: { ...because, force: true }, ...options });

test("a republished event keeps its history and names the operator", async () => {
  await world.process(buildOrder("again-1"));
  const before = await world.get("/events/again-1");
  expect(before.event).toMatchObject({ state: "sent", sent_by: "consumer", attempts: 1 });
  expect(await republish("again-1", { body: because })).toMatchObject({
    status: 409,
    body: { code: "already_sent" },
  });

  expect((await republish("again-1")).body).toEqual({ outcome: "sent" });

  const { event, timeline } = await world.get("/events/again-1", "viewer");
  expect(event).toMatchObject({ state: "sent", sent_by: "operator" });
  expect(timeline).toMatchObject([
    { kind: "received", envelope: "plain", receive_count: 1 },
    { kind: "recorded" },
    {
      kind: "sent",
      at: before.event.sent_at,
      sent_by: "consumer",
      message_id: before.event.message_id,
    },
    { kind: "action", action: "event.republish", actor: "operator@example.jp", ...because },
    { kind: "sent", at: event.sent_at, sent_by: "operator" },
    { kind: "expires" },
  ]);
  const published = (await world.published()).filter(({ eventId }) => eventId === "again-1");
  expect(published.map(({ body }) => body)).toEqual([published[0]?.body, published[0]?.body]);
  const { items } = await world.get("/activity");
  expect(items).toMatchObject([{ action: "event.republish", event_id: "again-1", ...because }]);
});

test("a job that skips a sent event does not appear in its timeline", async () => {
  await world.process(buildOrder("skipped-1"));
  const body = { action: "event.republish", events: { event_ids: ["skipped-1"] }, ...because };
  const { outcomes } = (await world.ask("POST /jobs", { body })).body;
  expect(outcomes).toEqual([{ outcome: "already_sent", count: 1 }]);
  const { timeline } = await world.get("/events/skipped-1");
  expect(timeline).not.toContainEqual(expect.objectContaining({ kind: "action" }));
});

test("if two operators republish one event at once, one gets a conflict", async () => {
  await world.process(buildOrder("both-1"));
  // Both have read the row before either claims it. A later request would be a second republish.
  const bothHaveRead = Promise.withResolvers<void>();
  let claims = 0;
  const stopHolding = world.gateway.onCall(async ({ phase, operation }) => {
    if (phase !== "request" || operation !== "TransactWriteItems") return pass;
    claims += 1;
    if (claims === 2) bothHaveRead.resolve();
    return bothHaveRead.promise.then(() => pass);
  });
  onTestFinished(stopHolding);
  const both = await Promise.all([republish("both-1"), republish("both-1", { as: "admin" })]);
  expect(both.map(({ status }) => status).toSorted()).toEqual([200, 409]);
  const { timeline } = await world.get("/events/both-1");
  expect(timeline.filter(({ kind }: { kind: string }) => kind === "action")).toHaveLength(1);
});

test("a retry with the same key does nothing twice, even when the first answer was lost", async () => {
  await world.process(buildOrder("retry-1"));
  const headers = { "idempotency-key": "a-click-of-taro" };
  const isAudited = { operation: "TransactWriteItems", caller: "api" };
  world.faults.add({ ...isAudited, times: 1, fault: { kind: "drop-response" } });
  expect((await republish("retry-1", { headers })).status).toBe(200);
  expect(await republish("retry-1", { headers })).toMatchObject({
    status: 409,
    body: { code: "repeated" },
  });
  const { timeline } = await world.get("/events/retry-1");
  expect(timeline.filter(({ kind }: { kind: string }) => kind === "action")).toHaveLength(1);
});

test("a retry gets `repeated` although its own effect has changed the state", async () => {
  await world.process(buildOrder("retry-2"));
  const headers = { "idempotency-key": "another-click" };
  const ask = (path: string, as: Role = "operator") =>
    world.ask(path, { as, body: because, headers });
  const isAccepted = async (as: Role) =>
    (await world.ask("GET /activity/requests/another-click", { as })).body.accepted;
  expect((await ask("POST /events/retry-2/republish")).body.code).toBe("already_sent");
  expect(await isAccepted("operator")).toBe(false);

  await putRows(world.direct, "ProcessedEvents", [buildStoppedRow("retry-3")]);
  expect((await ask("POST /events/retry-3/unpark")).status).toBe(200);
  expect((await ask("POST /events/retry-3/unpark")).body.code).toBe("repeated");
  expect(await isAccepted("operator")).toBe(true);
  expect((await ask("POST /events/typo/unpark")).body.code).toBe("not_found");
  // A key belongs to its caller.
  expect(await isAccepted("admin")).toBe(false);
  expect((await ask("POST /events/retry-3/unpark", "admin")).body.code).toBe("not_parked");
  await ask("POST /sweeper/run", "admin");
});

test("a republish that SNS refuses stays pending with its error, and the sweeper retries", async () => {
  await world.process(buildOrder("refused-1"));
  const fault = world.faults.add({ service: "sns", fault: { kind: "unavailable" } });
  expect((await republish("refused-1")).body).toMatchObject({ outcome: "still_pending" });
  fault.remove();
  expect((await world.get("/events?state=pending")).items).toMatchObject([
    { event_id: "refused-1", attempts: 1, last_error: expect.stringContaining("Unavailable") },
  ]);
  // Its lease is 90 seconds.
  world.time.ahead += 91_000;
  expect((await world.ask("POST /sweeper/run", { body: because })).body).toMatchObject({
    trigger: "operator",
    status: "done",
    sent: 1,
  });
  expect((await world.get("/events/refused-1")).event.sent_by).toBe("sweeper");
});

test("restarting a stopped event resets its attempts and keeps its error in the timeline", async () => {
  await world.rows.putInbox({
    event_id: "parked-1",
    status: "pending",
    event_type: "order.placed",
    attempts: 10,
    recorded_at: "2026-05-20T00:00:00.000Z",
    parked_at: "2026-05-20T02:00:00.000Z",
    last_error: "10 publish attempts failed",
    due_at: "2026-05-20T01:00:00.000Z",
    shard: "08",
    pending_shard: "parked-08",
    notification: { body: "{}" },
  });
  world.time.ahead += 3 * 3_600_000;
  expect((await world.get("/events?state=parked")).items).toMatchObject([
    { event_id: "parked-1", state: "parked" },
  ]);
  expect((await world.ask("POST /events/parked-1/unpark", { body: because })).status).toBe(200);
  expect(await world.ask("POST /events/parked-1/unpark", { body: because })).toMatchObject({
    body: { code: "not_parked" },
  });
  const { event, timeline } = await world.get("/events/parked-1");
  expect(event).toMatchObject({ state: "stale", attempts: 0 });
  expect(timeline).toMatchObject([
    { kind: "recorded" },
    { kind: "parked", last_error: "10 publish attempts failed", attempts: 10 },
    { kind: "action", action: "event.unpark" },
    { kind: "due" },
  ]);
});

test("a business row is shown with all digits of its decimals", async () => {
  await world.process(buildOrder("long-rate"));
  const Item = { order_id: { S: "long-rate" }, rate: { N: "0.123456789012345678901" } };
  await world.direct.send(new PutItemCommand({ TableName: "Orders", Item }));
  const { payload } = await world.get("/events/long-rate");
  expect(payload.rows[0].item).toContain('"rate": 0.123456789012345678901');
});

test("operators see payloads with every digit, and viewers see none", async () => {
  const secret = { customerId: "C-高橋", shipTo: { city: "札幌市", country: "JP" } };
  await world.process(
    JSON.stringify(buildOrder("big-1", secret)).replace(
      '"freight":550',
      '"freight":9007199254740993',
    ),
  );
  await world.process(buildOrder("seen-1", secret));
  const { payload } = await world.get("/events/seen-1");
  expect(payload.notification).toMatchObject({
    subject: "Order placed",
    attributes: { currency: "JPY" },
  });
  expect(JSON.parse(payload.notification.body)).toMatchObject({ customer_id: "C-高橋" });
  expect(payload.rows).toMatchObject([{ table: "Orders", key: "seen-1" }]);
  expect(JSON.parse(payload.rows[0].item)).toMatchObject({ ship_to: { city: "札幌市" } });
  // A double cannot hold this number. The schema refuses it, and the dead letter keeps its digits.
  const { letters } = (await world.ask("POST /dead-letters/look", { body: {} })).body;
  expect(letters).toMatchObject([{ event_id: "big-1", reason: "schema_failed" }]);
  expect(letters[0].body).toContain('"freight": 9007199254740993');

  const row = await world.rows.inbox("seen-1");
  for (const path of [
    "/events/seen-1",
    "/events",
    "/search?text=seen-1",
    "/overview",
    "/activity",
  ]) {
    const { status, body } = await world.ask(`GET ${path}`, { as: "viewer" });
    expect(status).toBe(200);
    const json = JSON.stringify(body);
    for (const value of ["C-高橋", "札幌市", "JPY", String(row?.fingerprint)])
      expect(json).not.toContain(value);
  }
  expect((await world.get("/search?text=C-高橋", "viewer")).events).toEqual([]);
});

test("an expired event still shows when it was recorded, and its manual actions", async () => {
  await world.process(buildOrder("gone-1"));
  await republish("gone-1");
  await world.rows.expire("gone-1");
  const { body } = await world.ask("GET /events/gone-1?include=receipt");
  expect(body.event).toBeUndefined();
  expect(body.timeline).toMatchObject([
    { kind: "recorded", at: expect.any(String) },
    { kind: "sent", sent_by: "consumer" },
    { kind: "action" },
  ]);
  expect((await world.ask("GET /events/never-1")).status).toBe(404);
});

test("an event without a notification is final, and is never shown or counted as sent", async () => {
  world.gateway.resetCounts();
  const sent = await world.get("/event-count?state=sent");
  // Until the app has such an event, the count reads only the flag and the index.
  expect(world.gateway.counts().BatchGetItem).toBe(1);
  const row = buildRowWithoutNotification("silent-1");
  await Promise.all([row, receiptOf(row)].map(world.rows.putInbox));
  await createNoNotificationFlag(world.context)(() => 10_000);
  const event = { event_id: "silent-1", state: "no_notification", ttl: row.ttl };
  expect(await world.get("/events/silent-1")).toMatchObject({
    event,
    timeline: ["received", "recorded", "no_notification", "expires"].map((kind) => ({ kind })),
  });
  expect((await world.get("/events?state=no_notification")).items).toMatchObject([event]);
  expect((await world.get("/search?text=silent-1")).events).toMatchObject([event]);
  expect(JSON.stringify(await world.get("/events?state=sent"))).not.toContain("silent-1");
  expect(await world.get("/event-count?state=sent")).toEqual(sent);
  expect(await world.get("/event-count?state=no_notification")).toEqual({
    count: 1,
    capped: false,
  });
  expect(await world.get("/events/silent-1/deliveries")).toEqual({ items: [] });

  await world.process(buildOrder("silent-1", { currency: "yen" }));
  const { dead_letters } = await world.get("/events/silent-1");
  expect(dead_letters).toMatchObject([{ state: "no_notification" }]);

  await world.rows.expire("silent-1");
  expect((await world.get("/events/silent-1?include=receipt")).dead_letters).toMatchObject([
    { state: "no_notification" },
  ]);
  expect(await world.get("/events/silent-1/deliveries")).toEqual({ items: [] });
  await world.rows.putInbox(row);
});

test("republishing an event without a notification changes nothing, alone or in a job", async () => {
  await world.rows.putInbox(buildRowWithoutNotification("silent-2"));
  const read = () =>
    Promise.all([world.rows.inbox("silent-2"), world.get("/events/silent-2", "viewer")]);
  const before = await read();
  for (const force of [false, true]) {
    expect(await republish("silent-2", { body: { ...because, force } })).toMatchObject({
      status: 409,
      body: {
        code: "nothing_to_publish",
        detail: expect.stringContaining("without a notification"),
      },
    });
    const events = { event_ids: ["silent-2"] };
    const body = { action: "event.republish", events, force, ...because };
    const { outcomes } = (await world.ask("POST /jobs", { body })).body;
    expect(outcomes).toEqual([{ outcome: "nothing_to_publish", count: 1 }]);
  }
  expect(await read()).toEqual(before);
});

test("pages of a list reach each event once, however many share a millisecond", async () => {
  const ids = Array.from({ length: 45 }, (_, index) => `page-${index}`);
  await world.process(
    ...ids.map((id) => (id.endsWith("7") ? { type: "probe", data: { id } } : buildOrder(id))),
  );
  const walk = async (filter: string) => {
    const pages = await world.allPages(`/events?limit=10${filter}`);
    const seen = pages.flatMap(({ items }) => items).map(({ event_id }) => event_id);
    return seen.filter((id) => id.startsWith("page-"));
  };
  expect((await walk("")).toSorted()).toEqual(ids.toSorted());
  expect((await walk("&state=sent&event_type=probe")).toSorted()).toEqual([
    ...["page-17", "page-27", "page-37", "page-7"],
  ]);
  expect(await world.get("/event-count?event_type=probe")).toEqual({
    count: 4,
    capped: false,
  });
  // A time without milliseconds is accepted too.
  const { recorded_at } = (await world.get("/events/page-7")).event;
  const second = `${recorded_at.slice(0, 19)}Z`;
  expect(await walk(`&from=${second}`)).toContain("page-7");
  expect((await world.get("/event-types")).event_types).toEqual([
    "order.placed",
    "probe",
    "stock.counted",
  ]);
});
