import { pass } from "@todoke/local/faults/gateway";
import { createErrorResponse } from "@todoke/local/faults/wire";
import { startDeadLetterWorld } from "@todoke/testing/dead-letter-world";
import { buildCountedBody, buildOrder } from "@todoke/testing/domain";
import { buildRowWithoutNotification, buildSentRow, putRows } from "@todoke/testing/fill";
import { subscribe, type World } from "@todoke/testing/subscriber-queue";
import { useWorld } from "@todoke/testing/use-world";
import { describe, expect, onTestFinished, test } from "vitest";

const TUESDAY = Date.parse("2026-05-19T00:00:00.000Z");
const tuesday = { from: "2026-05-19T00:00:00.000Z", to: "2026-05-19T23:59:59.999Z" };
const ALL = { from: "2020-01-01T00:00:00.000Z" };

async function replay(world: World, events: object, more = {}, headers = {}) {
  const what = { action: "subscriber.replay", subscriber: "Mail", events };
  const body = { ...what, reason: "a new subscriber", rate_per_second: 200, ...more };
  return (await world.ask("POST /jobs", { body, headers })).body;
}

/** Sent orders, one in each second of Tuesday. */
async function fill(world: World, count: number) {
  const ids = Array.from({ length: count }, (_, index) => `O-${100 + index}`);
  const rows = ids.map((id, index) => buildSentRow(id, "C-42", TUESDAY + index * 1_000));
  await putRows(world.direct, "ProcessedEvents", rows);
  return ids;
}

const failSend = (world: World, id: string) =>
  world.faults.add({
    operation: "SendMessageBatch",
    times: 1,
    match: ({ body }) => body.includes(id),
    fault: { kind: "fail-entries", entries: ({ message }) => message.includes(id) },
  });

describe("on standard queues", () => {
  const world = useWorld(startDeadLetterWorld);

  test("one subscriber gets what SNS has delivered, and no other subscription gets a copy", async () => {
    const mail = await subscribe(world, "Mail");
    const points = await subscribe(world, "Points");
    const foreign = await subscribe(world, "Theirs", { "todoke:ops": "TheirOps" });
    await world.process(buildOrder("注文 𠮷%1", { customerId: '"札幌"\\' }));
    const [fromSns] = await mail.take();
    await Promise.all([points.take(), foreign.take(), world.published()]);
    const row = await world.rows.inbox("注文 𠮷%1");

    const job = await replay(world, ALL);
    expect(job).toMatchObject({
      state: "done",
      total: 1,
      outcomes: [{ outcome: "sent", count: 1 }],
    });
    const copies = await mail.take();
    const { Type, MessageId, TopicArn, Subject, Message, MessageAttributes } = JSON.parse(
      fromSns?.Body ?? "",
    );
    expect(copies.map(({ Body = "" }) => JSON.parse(Body))).toEqual([
      { Type, MessageId, TopicArn, Subject, Message, MessageAttributes, Timestamp: row?.sent_at },
    ]);
    expect(copies[0]?.Attributes?.MessageGroupId).toBe(fromSns?.Attributes?.MessageGroupId);
    expect([await points.take(), await foreign.take(), await world.published()]).toEqual([
      [],
      [],
      [],
    ]);
    expect(await world.rows.inbox("注文 𠮷%1")).toEqual(row);
  });

  test("a replay keeps to the subscriber's types, and is refused if it may not read them", async () => {
    const mail = await subscribe(world, "Mail", { "todoke:types": "1" });
    await mail.filter(["order.placed"]);
    const at = (id: string) => buildSentRow(id, "C-42", TUESDAY + 5);
    const rows = [at("wanted"), { ...at("viewed"), event_type: "order.viewed" }];
    await putRows(world.direct, "ProcessedEvents", rows);
    expect((await replay(world, tuesday)).outcomes).toContainEqual(
      expect.objectContaining({ detail: "filtered", count: 1 }),
    );
    expect(await mail.takeIds()).toEqual(["wanted"]);

    const other = await subscribe(world, "Other", { "todoke:types": "1" });
    let isDenied = true;
    onTestFinished(() => {
      isDenied = false;
    });
    world.gateway.onCall((call) =>
      isDenied && call.operation === "GetSubscriptionAttributes" && call.phase === "request"
        ? {
            kind: "answer",
            answer: createErrorResponse("sns", {
              status: 403,
              code: "AuthorizationError",
              message: "Denied",
            }),
          }
        : pass,
    );
    const refused = await replay(world, tuesday, { subscriber: "Other" });
    expect(refused.detail).toContain("sns:GetSubscriptionAttributes");
    expect(await other.takeIds()).toEqual([]);
  });

  test("the count and the job agree on what is sent, and on why the rest is skipped", async () => {
    const mail = await subscribe(world, "Mail");
    const at = (id: string, more = {}) => ({ ...buildSentRow(id, "C-42", TUESDAY + 5), ...more });
    const { recorded_at } = at("");
    await putRows(world.direct, "ProcessedEvents", [
      ...["new", "handled", "handled-by-0.1", "failed", "same-id"].map((id) => at(id)),
      at("pending", { status: "pending" }),
      at("erased", { erased_at: recorded_at, notification: undefined }),
      { ...buildRowWithoutNotification("silent"), event_type: "order.placed", recorded_at },
      buildSentRow("monday", "C-42", TUESDAY - 1),
      buildSentRow("wednesday", "C-42", TUESDAY + 86_400_000),
    ]);
    await mail.storeName();
    await mail.handle("mail/handled", { event_type: "order.placed" });
    await mail.handle("mail/handled-by-0.1");
    await world.rows.put(mail.inbox, { event_id: "mail/failed", claimed_until: 0 });
    // Of another component on the topic.
    await mail.handle("mail/same-id", { event_type: "refund" });

    const query = new URLSearchParams({ subscriber: "Mail", ...tuesday });
    const count = await world.get(`/replay-count?${query}`, "viewer");
    expect(count).toMatchObject({ oldest_at: "2026-05-18T23:59:59.999Z", retention_days: 30 });
    const byCause = (items: Record<string, string>[]) =>
      Object.fromEntries(items.map((one) => [one.skip ?? one.detail ?? "sent", one.count]));
    const expected = {
      sent: 3,
      handled: 2,
      pending: 1,
      erased: 1,
      no_notification: 1,
    };
    expect(byCause(count.items)).toEqual(expected);

    const job = await replay(world, tuesday);
    expect([job.total, byCause(job.outcomes)]).toEqual([8, expected]);
    expect((await mail.takeIds()).toSorted()).toEqual(["failed", "new", "same-id"]);
    expect((await world.get(`/jobs/${job.id}/results`, "viewer")).items).toContainEqual(
      expect.objectContaining({ event_id: "handled", outcome: "ignored", detail: "handled" }),
    );
    const actions = async (id: string) =>
      (await world.get(`/events/${id}`)).timeline.filter(
        ({ action }: { action?: string }) => action,
      );
    expect(await actions("handled")).toEqual([]);
    expect(await actions("new")).toMatchObject([
      { action: "subscriber.replay", subscriber: "Mail", job_id: job.id },
    ]);
  });

  test("it takes only the chosen types, and no more than was confirmed", async () => {
    const mail = await subscribe(world, "Mail");
    await world.process(buildCountedBody("count-1", "counter", 1));
    await fill(world, 3);
    await mail.take();
    await replay(world, { event_types: ["counted"] });
    expect(await mail.takeIds()).toEqual(["count-1"]);
    await replay(world, ALL, { confirmed: { at: tuesday.to, count: 2 } });
    expect((await mail.takeIds()).toSorted()).toEqual(["O-100", "O-101"]);
    await replay(world, ALL, { confirmed: { at: tuesday.from } });
    expect(await mail.takeIds()).toEqual(["O-100"]);
  });

  test("it takes given ids, or the filter of a list", async () => {
    const mail = await subscribe(world, "Mail");
    await world.process(buildCountedBody("count-1", "counter", 1));
    await fill(world, 3);
    await world.rows.putInbox({ ...buildSentRow("pending", "C-42", TUESDAY), status: "pending" });
    await mail.take();
    const cases = [
      [{ event_ids: ["O-102", "O-100", "O-102", "unknown"] }, 3, ["O-100", "O-102"]],
      [{ event_type: "counted" }, 1, ["count-1"]],
      [{ state: "sent", to: "2026-05-19T00:00:01.000Z" }, 2, ["O-100", "O-101"]],
      [{ state: "pending" }, 1, []],
    ] as const;
    for (const [events, total, ids] of cases) {
      const job = await replay(world, events);
      expect([job.state, job.total, (await mail.takeIds()).toSorted()]).toEqual([
        "done",
        total,
        ids,
      ]);
    }
  });

  test("a replay skips an event only on the subscriber's own receipt", async () => {
    const mail = await subscribe(world, "Mail");
    await fill(world, 2);
    await mail.handle("points/O-100");
    await replay(world, ALL);
    expect((await mail.takeIds()).toSorted()).toEqual(["O-100", "O-101"]);
    await mail.storeName();
    await mail.handle("mail/O-101");
    await replay(world, ALL);
    expect(await mail.takeIds()).toEqual(["O-100"]);
  });

  test("a type that a deploy has just added is replayed", async () => {
    const mail = await subscribe(world, "Mail", { "todoke:types": "1" });
    await mail.filter(["refund"]);
    await fill(world, 1);
    await world.get("/subscribers");
    await mail.filter(["refund", "order.placed"]);
    await replay(world, ALL);
    expect(await mail.takeIds()).toEqual(["O-100"]);
  });

  test("it has one audit row, and is not repeated", async () => {
    const mail = await subscribe(world, "Mail");
    await fill(world, 2);
    const once = { "idempotency-key": "tuesday-1" };
    const { id } = await replay(world, tuesday, {}, once);
    expect((await replay(world, tuesday, {}, once)).code).toBe("repeated");
    expect(await mail.take()).toHaveLength(2);
    expect((await world.get("/activity")).items).toMatchObject([
      {
        action: "subscriber.replay",
        actor: "operator@example.jp",
        reason: "a new subscriber",
        job: { id, action: "undelivered.resend", replay: { subscriber: "Mail", ...tuesday } },
      },
    ]);
  });

  test("only a subscriber of this component can be chosen, and only with a condition", async () => {
    await subscribe(world, "Mail");
    await subscribe(world, "Theirs", { "todoke:ops": "TheirOps" });
    const confirmed = { at: tuesday.to, count: 1 };
    for (const subscriber of ["Theirs", "Unknown", world.messaging.notifications.name]) {
      expect((await replay(world, ALL, { subscriber, confirmed })).code).toBe("not_found");
    }
    for (const events of [
      {},
      { type: "order.placed" },
      { event_types: [] },
      { event_ids: [] },
      { event_ids: ["O-100"], ...ALL },
    ]) {
      expect((await replay(world, events)).code).toBe("invalid_request");
    }
    expect((await world.get("/activity")).items).toEqual([]);
  });

  test("after a failed entry, only that event is sent again, and a refused one blocks no other", async () => {
    const mail = await subscribe(world, "Mail", {}, { MaximumMessageSize: "1024" });
    const ids = await fill(world, 14);
    await world.rows.putInbox(buildSentRow("large", "x".repeat(2_000), TUESDAY + 1));
    failSend(world, "O-103");
    const job = await replay(world, tuesday);
    expect(job).toMatchObject({ state: "running", error: expect.stringContaining("O-103") });
    await world.continueJobs();
    expect((await mail.takeIds()).toSorted()).toEqual(ids);
    expect((await world.get(`/jobs/${job.id}`)).outcomes).toEqual([
      { outcome: "sent", count: 14 },
      { outcome: "not_sent", detail: "refused", count: 1 },
    ]);
  });

  test("a job waits for a missing permission and for SQS, and says why", async () => {
    const mail = await subscribe(world, "Mail");
    await fill(world, 2);
    await mail.storeName();
    await mail.handle("mail/O-100");
    const allow = world.gateway.onCall((call) =>
      call.operation === "BatchGetItem" && call.body.includes(mail.inbox)
        ? {
            kind: "answer",
            answer: createErrorResponse("dynamodb", {
              status: 400,
              code: "AccessDeniedException",
              message: "",
            }),
          }
        : pass,
    );
    const job = await replay(world, tuesday, { confirmed: { at: tuesday.to, count: 2 } });
    allow();
    expect(job).toMatchObject({ state: "running", error: expect.stringContaining("may not read") });
    world.faults.add({ operation: "SendMessageBatch", times: 1, fault: { kind: "unavailable" } });
    await world.continueJobs();
    expect((await world.get(`/jobs/${job.id}`)).state).toBe("running");
    await world.continueJobs();
    expect((await world.get(`/jobs/${job.id}`)).state).toBe("done");
    expect(await mail.takeIds()).toEqual(["O-101"]);
  });

  test("a slow job does not send what was erased or has expired meanwhile, and can be stopped", async () => {
    const mail = await subscribe(world, "Mail");
    await mail.storeName({ handlers: null });
    await fill(world, 6);
    const steps = [
      () =>
        world.rows.putInbox({
          ...buildSentRow("O-101", "C-42", TUESDAY + 1_000),
          erased_at: "now",
        }),
      () => world.rows.expire("O-102"),
      async () => undefined,
      async () => {
        const [{ id }] = (await world.get("/jobs")).items;
        await world.ask(`POST /jobs/${id}/stop`, { body: { reason: "enough" } });
      },
    ];
    world.time.meanwhile = async () => steps.shift()?.();
    const job = await replay(world, tuesday, { rate_per_second: 0.3 });
    await world.continueJobs();
    expect(job.state).toBe("stopped");
    expect((await world.get(`/jobs/${job.id}`)).events).toMatchObject([
      { event_id: "O-100", outcome: "sent" },
      { event_id: "O-101", outcome: "ignored", detail: "erased" },
      { event_id: "O-102", outcome: "not_found" },
      { event_id: "O-103", outcome: "sent" },
    ]);
    expect((await mail.takeIds()).toSorted()).toEqual(["O-100", "O-103"]);
  });
});

describe("on FIFO queues", () => {
  const world = useWorld(() => startDeadLetterWorld({ fifo: true }));

  test("a group keeps its order after a failed entry, and a lost answer doubles nothing", async () => {
    const mail = await subscribe(world, "Mail");
    const ids = ["g", "c", "k", "a", "e", "l", "b", "j", "d", "h", "f", "i"].map((id) => `O-${id}`);
    await world.process(
      ...ids.slice(0, 7).map((id) => buildOrder(id)),
      ids.slice(7).map((id) => buildOrder(id)),
    );
    const [fromSns] = await mail.take();
    failSend(world, "O-a");
    const match = ({ body }: { body: Buffer }) => body.includes("O-j");
    world.faults.add({
      operation: "SendMessageBatch",
      match,
      times: 1,
      fault: { kind: "drop-response" },
    });
    const { id } = await replay(world, ALL);
    await world.continueJobs();
    await world.continueJobs();
    expect((await world.get(`/jobs/${id}`)).outcomes).toEqual([{ outcome: "sent", count: 12 }]);
    expect(await mail.takeIds()).toEqual(ids);

    // SQS does not take a second replay for a duplicate.
    await replay(world, ALL);
    const groups = (await mail.take()).map(({ Attributes }) => Attributes?.MessageGroupId);
    expect(groups).toEqual(Array(12).fill(fromSns?.Attributes?.MessageGroupId));
  });

  test("given ids are sent in the order of recording, across pages and workers", async () => {
    const mail = await subscribe(world, "Mail");
    const ids = await fill(world, 410);
    await mail.storeName({ handlers: null });
    const receipts = ids.slice(2, -3).map((id) => ({ event_id: `mail/${id}`, done_at: 1 }));
    await putRows(world.direct, mail.inbox, receipts);
    failSend(world, "O-508");
    const job = await replay(world, { event_ids: ids.toReversed() });
    expect(job.state).toBe("running");
    await world.continueJobs();
    expect(await mail.takeIds()).toEqual(["O-100", "O-101", "O-507", "O-508", "O-509"]);
    expect((await world.get(`/jobs/${job.id}`)).outcomes).toEqual([
      { outcome: "ignored", detail: "handled", count: 405 },
      { outcome: "sent", count: 5 },
    ]);
  });

  test("no event passes one that the queue refuses", async () => {
    const mail = await subscribe(world, "Mail", {}, { MaximumMessageSize: "1024" });
    await fill(world, 3);
    await world.rows.putInbox(buildSentRow("large", "x".repeat(2_000), TUESDAY + 1));
    expect((await replay(world, ALL)).error).toContain("(event large)");
    expect(await mail.takeIds()).toEqual(["O-100"]);
  });

  test("the order holds across pages, also if one millisecond fills a page", async () => {
    const mail = await subscribe(world, "Mail");
    // All in one shard, whose page has 25 keys. Sequence numbers grow from one digit to two.
    const rows = Array.from({ length: 70 }, (_, index) => ({
      ...buildSentRow(`O-${(index * 37) % 70}`, "C-42", TUESDAY + Math.max(0, index - 39)),
      shard: "00",
      source: { group_id: "C-42", sequence: String(index) },
    }));
    await putRows(world.direct, "ProcessedEvents", rows);
    // The API's time ends in the second page.
    const job = await replay(world, tuesday, { rate_per_second: 2.5 });
    expect(job).toMatchObject({ state: "running", total: 70 });
    await world.continueJobs();
    expect(await mail.takeIds()).toEqual(rows.map(({ event_id }) => event_id));
    expect((await world.get(`/jobs/${job.id}`)).outcomes).toEqual([{ outcome: "sent", count: 70 }]);
  });
});
