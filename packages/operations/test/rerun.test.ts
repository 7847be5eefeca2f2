import { isoTime } from "@todoke/core/base/time";
import { subscriberInbox } from "@todoke/core/dynamodb/tables";
import { receiptKey } from "@todoke/core/inbox/receipt";
import type { QueueRecord } from "@todoke/core/messages/message";
import { kinds } from "@todoke/core/ops/kinds";
import { toOpsTable } from "@todoke/core/ops/table";
import { createRecorder } from "@todoke/core/recording/record";
import { withSql } from "@todoke/core/recording/sql";
import { claimNotification } from "@todoke/core/subscriber/claim";
import type { Handler } from "@todoke/core/subscriber/dispatch";
import { handleNotification } from "@todoke/core/subscriber/subscriber";
import { createProgressReporter } from "@todoke/core/telemetry/progress";
import { createTables } from "@todoke/local/engines/tables";
import { pass } from "@todoke/local/faults/gateway";
import { createErrorResponse } from "@todoke/local/faults/wire";
import { startDeadLetterWorld } from "@todoke/testing/dead-letter-world";
import {
  buildRowWithoutNotification,
  buildSentRow,
  buildUndelivered,
  putFailures,
  putRows,
} from "@todoke/testing/fill";
import { subscribe } from "@todoke/testing/subscriber-queue";
import { useWorld } from "@todoke/testing/use-world";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";

const DAY = 86_400_000;
const PLACED = "order.placed";
const ALL = { event_types: [PLACED] };

const world = useWorld(startDeadLetterWorld);
beforeAll(() => createTables(world.direct, { Points: subscriberInbox }));

const record = (...ids: string[]) =>
  putRows(
    world.direct,
    "ProcessedEvents",
    ids.map((id) => buildSentRow(id, "C-42", world.clock() - 1_000)),
  );

/** A subscriber whose receipts are written by the real code. */
async function deploy(name = "Mail", report = {}, tags = {}) {
  const queue = await subscribe(world, name, tags);
  await queue.storeName(report);
  const inbox = {
    ...world.host,
    clock: world.clock,
    dynamodb: world.direct,
    tableName: queue.inbox,
    random: Math.random,
  };
  const subscriber = { ...inbox, name: "mail", recorder: withSql(createRecorder(inbox), inbox) };
  const named = (eventId: string, eventType = PLACED) => ({
    eventId,
    eventType,
    subject: undefined,
    body: {},
  });
  async function run(id: string, handler: Handler = async () => {}, type = PLACED) {
    world.time.ahead += 1;
    return (await handleNotification(named(id, type), handler, () => 10_000, subscriber)).kind;
  }
  return {
    ...queue,
    run,
    item: (id: string) => world.rows.get(queue.inbox, { event_id: `mail/${id}` }),
    async crash(id: string) {
      await claimNotification("mail", named(id), () => 10_000, inbox);
      world.time.ahead += 11_000;
    },
  };
}

const request = (events: object, more = {}) => ({
  action: "subscriber.rerun",
  subscriber: "Mail",
  events,
  rate_per_second: 200,
  ...more,
});
const rerun = (events: object = ALL, more = {}) => world.post("/jobs", request(events, more));
const preview = (events: object = ALL, more = {}) =>
  world.post("/job-preview", request(events, more));
const REPLAY = { action: "subscriber.replay" };

const counts = (items: Record<string, string>[]) =>
  Object.fromEntries(items.map((one) => [one.forecast ?? one.detail ?? one.outcome, one.count]));

const deliveryOf = async (id: string) =>
  (await world.get(`/events/${id}/deliveries`)).items.find(
    ({ subscriber }: Record<string, string>) => subscriber === "Mail",
  );

const addPoint: Handler = ({ eventId }, { once }) =>
  once([
    {
      Update: {
        TableName: "Points",
        Key: { event_id: eventId },
        UpdateExpression: "ADD points :one",
        ExpressionAttributeValues: { ":one": 1 },
      },
    },
  ]);
const fail = async () => {
  throw new Error("503");
};
const failSends = () =>
  world.faults.add({
    operation: "SendMessageBatch",
    times: 1,
    fault: { kind: "fail-entries", entries: () => true },
  });

test("only a notification whose handler has called neither once nor remember runs again", async () => {
  const mail = await deploy();
  const twice = async (id: string, first: Handler) =>
    expect([await mail.run(id, first), await mail.run(id)]).toEqual(["given-back", "done"]);
  await record(
    "plain",
    "retried",
    "once",
    "refused",
    "remember",
    "remember-threw",
    "remembered-before",
    "crashed",
    "old",
    "new",
    "failing",
  );
  await mail.run("plain");
  await twice("retried", fail);
  await mail.run("once", addPoint);
  const Put = {
    TableName: "Points",
    Item: { event_id: "once" },
    ConditionExpression: "attribute_not_exists(event_id)",
  };
  await mail.run("refused", (_, { once }) => once([{ Put }]).catch(() => {}));
  await mail.run("remember", (_, { remember }) => remember(() => {}));
  await twice("remember-threw", (_, { remember }) => remember(fail));
  await twice("remembered-before", (_, { remember }) => remember(() => 1).then(fail));
  await mail.crash("crashed");
  await twice("crashed", fail);
  await mail.handle("mail/old", { event_type: PLACED, attempts: 1 });
  await mail.run("failing", fail);
  const silent = {
    ...buildRowWithoutNotification("silent"),
    event_type: PLACED,
    recorded_at: isoTime(world.clock()),
  };
  await putRows(world.direct, "ProcessedEvents", [silent]);

  const expected = {
    sent: 2,
    used_once: 2,
    used_remember: 3,
    steps_unknown: 2,
    not_handled: 2,
    no_notification: 1,
  };
  expect(counts((await preview()).items)).toEqual({ ...expected, runs_again: 2, left_out: 9 });
  const deliveries = await Promise.all(["plain", "once", "remember", "old"].map(deliveryOf));
  expect(deliveries.map(({ used_step }) => used_step)).toEqual([
    "none",
    "once",
    "remember",
    "unknown",
  ]);
  expect(counts((await rerun()).outcomes)).toEqual(expected);
  expect((await mail.takeIds()).toSorted()).toEqual(["plain", "retried"]);
  expect(await mail.run("once", addPoint)).toBe("skipped");
});

test("it is an admin's job with one audit entry, and runs the handler once with the same key", async () => {
  const [mail, other] = [await deploy(), await deploy("Other")];
  await record("A");
  const keys: string[] = [];
  const handler: Handler = async (_, { idempotencyUuid }) => void keys.push(idempotencyUuid);
  await Promise.all([mail.run("A", handler), other.run("A")]);
  const body = { ...request(ALL), reason: "swallowed" };
  expect((await world.ask("POST /jobs", { as: "operator", body })).status).toBe(403);
  expect(counts((await rerun(ALL, { ...REPLAY, force: true })).outcomes)).toEqual({ handled: 1 });
  expect(await mail.take()).toEqual([]);

  const job = await rerun({ event_ids: ["A"] }, { reason: "swallowed" });
  expect(job).toMatchObject({ kind: "subscriber.rerun", state: "done", total: 1 });
  const ofRerun = (all: { action?: string }[]) =>
    all.filter(({ action }) => action === "subscriber.rerun");
  expect(ofRerun((await world.get("/activity")).items)).toMatchObject([
    { job: { id: job.id }, reason: "swallowed" },
  ]);
  expect(ofRerun((await world.get("/events/A")).timeline)).toMatchObject([
    { job_id: job.id, subscriber: "Mail" },
  ]);
  expect(await deliveryOf("A")).toMatchObject({ state: "not_seen", reason: "reopened" });
  // With this attribute, a subscriber without the handler makes it undelivered.
  expect(await mail.take()).toMatchObject([{ MessageAttributes: { todoke_resent: {} } }]);
  expect([await mail.run("A", handler), await mail.run("A", handler)]).toEqual(["done", "skipped"]);
  expect(keys).toEqual([keys[0], keys[0]]);
  expect([await other.take(), await other.run("A")]).toEqual([[], "skipped"]);
});

test("rows that were missing are written by the second run, and by no third", async () => {
  const mail = await deploy();
  await record("missing");
  await mail.run("missing");
  for (const outcomes of [{ sent: 1 }, { used_once: 1 }]) {
    expect(counts((await rerun()).outcomes)).toEqual(outcomes);
    await mail.run("missing", addPoint);
  }
  expect(await world.rows.get("Points", { event_id: "missing" })).toMatchObject({ points: 1 });
});

test("a job that continues sends what it has reopened, and reopens nothing a second time", async () => {
  const mail = await deploy();
  await record("waits", "handled", "other-job");
  for (const id of ["waits", "handled", "other-job"]) await mail.run(id);
  failSends();
  const { id, state } = await rerun();
  expect(state).toBe("running");
  // The clock of this function is behind, so its receipt looks older than the job.
  world.time.ahead -= 500;
  await mail.run("handled");
  await mail.run("other-job");
  await rerun({ event_ids: ["other-job"] });
  await mail.run("other-job");
  await mail.take();
  world.time.ahead += 1_000;
  await world.continueJobs();
  expect(counts((await world.get(`/jobs/${id}`)).outcomes)).toEqual({ sent: 3 });
  expect(await mail.takeIds()).toEqual(["waits"]);
});

test("two admins who have seen the same preview run it one time", async () => {
  const mail = await deploy();
  await record("A");
  await mail.run("A");
  const confirmed = { at: (await preview()).at };
  const outcomes = async () => counts((await rerun(ALL, { confirmed })).outcomes);
  expect([await outcomes(), await outcomes()]).toEqual([{ sent: 1 }, { not_handled: 1 }]);
  await mail.run("A");
  expect(await outcomes()).toEqual({ handled_later: 1 });
  expect(counts((await preview()).items)).toEqual({ repeats_rerun: 1, sent: 1 });
});

test("a notification whose handler was running during the preview is not run again", async () => {
  const mail = await deploy();
  await record("A");
  const confirmed = { at: "" };
  await mail.run("A", async () => {
    confirmed.at = (await preview()).at;
    world.time.ahead += 1;
  });
  expect(counts((await rerun(ALL, { confirmed })).outcomes)).toEqual({ handled_later: 1 });
});

test("a job runs nothing that its preview has left out", async () => {
  const mail = await deploy("Mail", { handlers: [PLACED] });
  const row = (id: string, more = {}) =>
    world.rows.putInbox({ ...buildSentRow(id, "C-42", world.clock() - 1_000), ...more });
  await Promise.all([
    row("A"),
    row("pending", { status: "pending" }),
    row("refund", { event_type: "refund" }),
  ]);
  await Promise.all([mail.run("A"), mail.run("pending"), mail.run("refund", undefined, "refund")]);
  const events = { event_ids: ["A", "pending", "refund"] };
  const { at, items } = await preview(events);
  expect(counts(items)).toMatchObject({ runs_again: 1, pending: 1, handler_gone: 1 });
  world.time.ahead += 1;
  await row("pending", { sent_at: isoTime(world.clock()) });
  await mail.storeName({ handlers: [PLACED, "refund"] });
  const { outcomes } = await rerun(events, { confirmed: { at, event_types: [PLACED] } });
  expect(counts(outcomes)).toEqual({ sent: 1, not_confirmed: 2 });
});

test("a receipt stays if the handler is gone", async () => {
  const mail = await deploy("Mail", { handlers: ["other"] });
  await record("A");
  await mail.run("A");
  expect(counts((await rerun()).outcomes)).toEqual({ handler_gone: 1 });
  expect(await mail.run("A")).toBe("skipped");
});

test("a receipt of an attempt that has not noted its steps has no valid mark", async () => {
  const mail = await deploy();
  await record("reopened", "failed", "forgotten");
  await mail.run("reopened");
  await rerun();
  await mail.run("failed", fail);
  for (const id of ["reopened", "failed"])
    expect(await mail.item(id)).not.toHaveProperty("used_step");
  // `todoke recover forget` removes only `done_at`.
  await mail.run("forgotten");
  for (const id of ["reopened", "failed", "forgotten"]) {
    // It counts its attempt, and keeps the columns that it does not know.
    const { claim, claimed_until, ...kept } = (await mail.item(id)) ?? {};
    await mail.handle(`mail/${id}`, { ...kept, attempts: 2 });
  }
  expect(counts((await rerun()).outcomes)).toEqual({ steps_unknown: 3 });
});

test("it reopens only the receipt of this type, and only under a name that is certain", async () => {
  const mail = await deploy();
  await record("A", "B");
  await mail.run("A", undefined, "refund");
  for (const id of ["A", "B"]) await mail.run(id);
  await world.rows.put(mail.inbox, {
    event_id: "earlier/B",
    used_step: "remember",
    claimed_until: 0,
  });
  const [name, earlier] = [`${mail.inbox}/mail`, `${mail.inbox}/earlier`];
  const names = new Set([name, earlier]);
  for (const report of [
    { names },
    { names, created: [name, earlier] },
    { names_as_of: null },
    { names: new Set(["Other/mail"]) },
  ]) {
    await mail.storeName(report);
    expect(counts((await rerun()).outcomes)).toEqual({ receipts_unknown: 2 });
  }
  await mail.storeName({ names, created: [name] });
  expect(counts((await rerun()).outcomes)).toEqual({ sent: 1, used_remember: 1 });
  expect([await mail.run("A", undefined, "refund"), await mail.run("A")]).toEqual([
    "skipped",
    "done",
  ]);
});

test("no receipt is removed unless the sweeper can check its new run", async () => {
  const mail = await deploy();
  await record("A");
  await mail.run("A");
  const answer = createErrorResponse("dynamodb", {
    status: 403,
    code: "AccessDeniedException",
    message: "Denied",
  });
  onTestFinished(
    world.gateway.onCall(({ phase, operation, body }) =>
      phase === "request" && operation === "PutItem" && body.includes('"reopened"')
        ? { kind: "answer", answer }
        : pass,
    ),
  );
  expect((await rerun()).error).toContain("AccessDenied");
  expect([await mail.takeIds(), await mail.run("A")]).toEqual([[], "skipped"]);
});

test("sending undelivered notifications warns of a moved handler, even after their events have expired", async () => {
  const mail = await deploy();
  const points = await deploy("Points", { handlers: ["other"] });
  const ids = ["moved", "moved", "by both", "by neither"];
  for (const id of ["moved", "by both"]) await points.run(id);
  await mail.run("by both");
  const recorded_at = isoTime(world.clock());
  await world.rows.put("ProcessedEvents", {
    event_id: receiptKey("moved"),
    event_type: PLACED,
    recorded_at,
  });
  world.time.ahead += DAY;
  await putFailures(
    world.direct,
    ids.map((id, index) => ({
      ...buildUndelivered(id),
      id: `m-${index}`,
      subscriber: "Mail",
      at: world.clock(),
    })),
  );
  const former = async (letters: object) =>
    (await world.post("/job-preview", { action: "undelivered.resend", letters }))
      .former_subscribers;
  const warning = [{ subscriber: "Points", event_type: PLACED, evidence: "receipts", count: 1 }];
  expect([await former({}), await former({ message_ids: ["m-0"] })]).toEqual([warning, warning]);
  expect(await former({ message_ids: ["m-2", "m-3"] })).toBeUndefined();

  await points.storeName({ handlers: [PLACED], finished_at: Date.parse(recorded_at) });
  expect(await former({})).toBeUndefined();
  await points.unsubscribe();
  expect(await former({})).toMatchObject([{ evidence: "removed", count: 1 }]);
});

test.each([
  ["reported it", () => deploy("Mail", { handlers: ["other"] })],
  ["run", () => subscribe(world, "Mail")],
])(
  "sending to all warns of a moved handler before its new subscriber has %s",
  async (_, addMail) => {
    await addMail();
    const loyalty = await deploy("Loyalty", { handlers: ["other"] });
    await record("A");
    await loyalty.run("A");
    const body = { action: "event.republish", events: { event_ids: ["A"] }, force: true };
    expect((await world.ask("POST /job-preview", { body })).body.former_subscribers).toEqual([
      { subscriber: "Loyalty", event_type: PLACED, evidence: "receipts", count: 1 },
    ]);
  },
);

describe.each(["subscriber.replay", "subscriber.rerun"])("%s", (action) => {
  const former = async (events: object = ALL) =>
    (await preview(events, { action })).former_subscribers;

  test("the preview names a subscriber that has handled the events and has lost the handler", async () => {
    await deploy();
    const loyalty = await deploy("Loyalty", { handlers: [PLACED] }, { "todoke:types": "1" });
    await record("A", "B", "in-the-gap");
    for (const id of ["A", "B"]) await loyalty.run(id);
    await loyalty.run("in-the-gap", fail);
    expect(await former()).toBeUndefined();

    const warning = [{ subscriber: "Loyalty", event_type: PLACED, evidence: "receipts", count: 2 }];
    // Neither a reopened receipt nor a changed `name` hides it.
    await rerun({ event_ids: ["A"] }, { subscriber: "Loyalty" });
    const created = [`${loyalty.inbox}/new`];
    await loyalty.storeName({
      handlers: ["other"],
      created,
      names: new Set([...created, `${loyalty.inbox}/mail`]),
    });
    expect([await former(), await former({ event_ids: ["in-the-gap"] })]).toEqual([
      warning,
      undefined,
    ]);
    // An idle subscriber still reports the handler.
    await loyalty.storeName({ handlers: [PLACED] });
    await loyalty.filter(["other"]);
    expect(await former()).toEqual(warning);

    // As in a merge, it runs without the handler before it is removed.
    for (const handlers of [[PLACED], []]) {
      const report = createProgressReporter({
        ...toOpsTable(world.direct, "Ops"),
        clock: world.clock,
      });
      const finished = [{ eventSourceARN: loyalty.arn, attributes: {} } as QueueRecord];
      await report(
        kinds.subscriberProgress.row(loyalty.arn),
        { finished, handlers, retrySeconds: 30 },
        () => 10_000,
      );
    }
    await loyalty.unsubscribe();
    world.time.ahead += DAY;
    await record("after-its-removal");
    expect(await former()).toMatchObject([{ evidence: "removed", count: 3 }]);
  });

  test("a subscriber's own earlier queue is no former subscriber", async () => {
    const mail = await deploy();
    await record("A");
    const names = new Set([`${mail.inbox}/mail`]);
    await world.rows.put("Ops", {
      kind: "subscriber progress",
      id: "arn:standard",
      names,
      finished_at: world.clock(),
    });
    expect(await former()).toBeUndefined();
  });

  test("the preview and the result say if the selection begins before the retention", async () => {
    await deploy();
    const daysAgo = (days: number) => ({ from: isoTime(world.clock() - days * DAY) });
    for (const [events, days] of [
      [daysAgo(57), 30],
      [ALL, 30],
      [daysAgo(29)],
      [{ event_ids: ["A"] }],
    ] as const) {
      const { id } = await rerun(events, { action });
      for (const { expired_before } of [
        await preview(events, { action }),
        await world.get(`/jobs/${id}`),
      ])
        expect(
          expired_before && Math.round((world.clock() - Date.parse(expired_before)) / DAY),
        ).toBe(days);
    }
  });
});

test("a republish names the end of the retention only if it takes sent events", async () => {
  const says = async (events: object, force: boolean) =>
    "expired_before" in (await preview(events, { action: "event.republish", force }));
  const old = { from: isoTime(world.clock() - 57 * DAY) };
  expect([
    await says(old, true),
    await says(old, false),
    await says({ state: "pending" }, true),
  ]).toEqual([true, false, false]);
});
