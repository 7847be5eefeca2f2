// What missed-model.long.test.ts does not reach. The check runs on the local engines, with the sweeper's role.
import { isoTime } from "@todoke/core/base/time";
import { kinds } from "@todoke/core/ops/kinds";
import { queryOpsRows } from "@todoke/core/ops/store";
import { createFunctionClients } from "@todoke/local/base/clients";
import { pass } from "@todoke/local/faults/gateway";
import { createErrorResponse } from "@todoke/local/faults/wire";
import { noCache } from "@todoke/operations/base/cache";
import type { HealthContext } from "@todoke/operations/base/context";
import type * as c from "@todoke/operations/contract";
import { readGroups } from "@todoke/operations/dead-letters/groups";
import { type Facts, NOT_PROBED } from "@todoke/operations/health/facts";
import { createOverviewMemory } from "@todoke/operations/health/memory";
import type { Sources } from "@todoke/operations/health/read/sources";
import { readTopic } from "@todoke/operations/health/read/subscribers";
import { judgeOverview } from "@todoke/operations/health/rules/judge";
import { findMissedNotifications, type Reading } from "@todoke/operations/missed/check";
import { readAllRetries } from "@todoke/operations/retrying/rows";
import { createScheduledOverview } from "@todoke/sweeper/tasks/overview";
import { startDeadLetterWorld } from "@todoke/testing/dead-letter-world";
import { buildFacts, buildQueueFacts, buildSweepRun } from "@todoke/testing/facts";
import { buildSentRow, buildUndelivered, putFailures, putRows } from "@todoke/testing/fill";
import { subscribe } from "@todoke/testing/subscriber-queue";
import { useWorld } from "@todoke/testing/use-world";
import { expect, onTestFinished, test } from "vitest";

const MINUTE = 60_000;
const PLACED = { event_type: "order.placed" };

const world = useWorld(async () => {
  const started = await startDeadLetterWorld();
  return { ...started, sweeper: createFunctionClients(started.gateway.endpointFor("sweeper"), 1) };
});

/** Reads only the subscribers, which takes far fewer calls than the overview. */
async function readQuickly(context: HealthContext = world.context): Promise<Reading> {
  const now = world.clock();
  const sources: Sources = {
    probe: async () => NOT_PROBED,
    openMemory: createOverviewMemory(context, { savesIdle: false }),
    cache: noCache,
    readRetries: (reader) => readAllRetries(reader, noCache, context),
  };
  const groups = readGroups("undelivered", noCache, context);
  const { topic, queues } = await readTopic(groups, sources, context);
  const sweeper = { flag: undefined, runs: [buildSweepRun(now - MINUTE)], intervalSeconds: 60 };
  const facts: Facts = {
    ...buildFacts(now),
    topic,
    queues: [buildQueueFacts(now), ...queues],
    sweeper,
  };
  return { facts, overview: judgeOverview(facts, {}).overview };
}

async function sweepAfter(
  minutes: number,
  { read = readQuickly, timeLeft = (): number => 50_000 } = {},
) {
  world.time.ahead += minutes * MINUTE;
  const startedAt = world.clock();
  await findMissedNotifications(await read(), {
    ...world.context,
    ...world.sweeper,
    startedAt,
    timeLeft,
  });
}

/** A miss needs two looks at the queue. */
async function settle(read = readQuickly): Promise<void> {
  await sweepAfter(22, { read });
  await sweepAfter(5, { read });
}

/** A subscriber that has run, and whose check has begun. */
async function deploy(name: string, report = {}) {
  const one = await subscribe(world, name);
  await world.rows.put("Ops", { kind: "subscriber_inbox", id: one.inbox });
  await one.storeName({ handlers: ["order.placed"], handlers_at: world.clock(), ...report });
  await sweepAfter(0);
  return one;
}

/** Stores sent events, a millisecond apart, that have reached no queue. */
function lose(...events: (string | [id: string, columns: object])[]): Promise<void> {
  const rows = events.map((event) => {
    const [id, columns] = typeof event === "string" ? [event] : event;
    world.time.ahead += 1;
    return { ...buildSentRow(id, "C-42", world.clock()), ...columns };
  });
  return putRows(world.direct, "ProcessedEvents", rows);
}

/** Oldest first. */
const missed = async () =>
  (await world.eventIds("kind=undelivered&reason=missed&limit=100")).toReversed();

async function checkOf(name: string): Promise<c.MissedCheck | undefined> {
  const items: c.Subscriber[] = (await world.get("/subscribers", "viewer")).items;
  return items.find((one) => one.name === name)?.check;
}
const stateOf = async (name = "Mail") => (await checkOf(name))?.state;
const sendAgain = () => world.job("undelivered.resend", { subscriber: "Mail" });

/** @returns the function that allows the sweeper these calls again */
function deny(service: "sns" | "dynamodb", call: string, code: string, text = ""): () => void {
  const answer = createErrorResponse(service, { status: 403, code, message: "Denied" });
  const allow = world.gateway.onCall(({ caller, phase, operation, body }) =>
    caller === "sweeper" && phase === "request" && operation === call && body.includes(text)
      ? { kind: "answer", answer }
      : pass,
  );
  onTestFinished(allow);
  return allow;
}

test("the list of subscribers says up to when each is checked, and what the check waits for", async () => {
  const started_at = isoTime(world.clock());
  const mail = await deploy("Mail");
  expect(await checkOf("Mail")).toEqual({ state: "starting", started_at });
  await lose(["A", { status: "pending" }]);
  const recorded_at = isoTime(world.clock());
  await sweepAfter(22);
  expect(await checkOf("Mail")).toEqual({ state: "pending", started_at, checked_to: recorded_at });
  await lose(["A", { recorded_at }]);
  await sweepAfter(2);
  expect(await stateOf()).toBe("queue");
  await mail.handle("mail/A");
  await sweepAfter(1);
  const checked_to = isoTime(world.clock() - 20 * MINUTE + 1);
  expect(await checkOf("Mail")).toEqual({ state: "checked", started_at, checked_to });
  world.time.ahead += 40 * MINUTE;
  expect(await stateOf()).toBe("behind");
});

test("a subscriber that cannot be checked has the reason, and no missed notification", async () => {
  await deploy("New", { names_as_of: null });
  await deploy("Renamed", { names: new Set(["Inbox/old", "Inbox/new"]) });
  await deploy("Moved", { names: new Set(["OtherInbox/mail"]) });
  await deploy("Left", { created: ["OtherInbox/mail"] });
  const twins = await deploy("Twins");
  const created = [`${twins.inbox}/twins`, `${twins.inbox}/twins`];
  await twins.storeName({ handlers: [], handlers_at: 1, names: new Set(created), created });
  await subscribe(world, "Other", { "todoke:ops": "OtherOps" });
  await lose("A");
  await settle();
  const items: c.Subscriber[] = (await world.get("/subscribers")).items;
  expect(Object.fromEntries(items.map(({ name, check }) => [name, check?.state]))).toMatchObject({
    New: "not_run",
    Renamed: "several_names",
    Moved: "other_inbox",
    Left: "other_inbox",
    Twins: "several_names",
    Other: "external",
  });
  expect(await missed()).toEqual([]);
});

test.each([
  { days: 6, expected: ["A"] },
  { days: 8, expected: [] },
])("an app's own filter holds the check. Removed after $days days: $expected", async (story) => {
  const mail = await deploy("Mail");
  await mail.filter(["refund"]);
  await lose("A");
  await settle();
  expect([await stateOf(), await missed()]).toEqual(["own_filter", []]);
  await mail.filter(undefined);
  await sweepAfter(story.days * 24 * 60);
  await sweepAfter(22);
  expect([await stateOf(), await missed()]).toEqual(["checked", story.expected]);
  const guessed = story.expected.map(() => ({ error_case: "handler_back" }));
  expect(await world.list("kind=undelivered")).toMatchObject(guessed);
});

test("the check waits while it may not read the filter", async () => {
  await deploy("Mail");
  const allow = deny("sns", "GetSubscriptionAttributes", "AuthorizationError");
  await lose("A");
  await settle();
  expect([await stateOf(), await missed()]).toEqual(["filter_denied", []]);
  allow();
  await sweepAfter(8 * 24 * 60);
  expect(await missed()).toEqual(["A"]);
});

test("an inbox that cannot be read stops only its own subscriber, and skips nothing", async () => {
  const { inbox } = await deploy("Fax");
  await deploy("Mail");
  await lose("A");
  await sweepAfter(22);
  const allow = deny("dynamodb", "BatchGetItem", "AccessDeniedException", inbox);
  await expect(sweepAfter(2)).rejects.toThrow("Denied");
  expect([await stateOf("Fax"), await stateOf("Mail")]).toEqual(["failed", "checked"]);
  expect(await missed()).toEqual(["A"]);
  allow();
  await sweepAfter(1);
  expect(await missed()).toEqual(["A", "A"]);
});

test("the check waits at 10,000 open missed notifications", async () => {
  await deploy("Mail");
  const key = { pk: "groups undelivered", sk: "many 0" };
  const first = { at: isoTime(world.clock()), message_id: "first" };
  const group = { group: "many", shard: 0, reason: "missed", subscriber: "Mail" };
  const counter = { ...key, ...group, first, latest: first, count: 9_998 };
  await world.rows.put("TodokeDeadLetters", counter);
  await lose("A", "B", "C");
  await settle();
  expect([await stateOf(), await missed()]).toEqual(["too_many", ["A", "B"]]);
  await world.rows.delete("TodokeDeadLetters", key);
  await sweepAfter(1);
  expect([await stateOf(), await missed()]).toEqual(["checked", ["A", "B", "C"]]);
});

test("a check without time says so, skips nothing, and keeps the order of a FIFO group", async () => {
  await deploy("Mail");
  const ids = Array.from({ length: 23 }, (_, index) => `E-${index}`);
  const recorded_at = isoTime(world.clock() + 1);
  const sourceOf = (index: number) => ({ group_id: "C-42", sequence: String(index) });
  await lose(...ids.map((id, at): [string, object] => [id, { recorded_at, source: sourceOf(at) }]));
  await sweepAfter(22);
  let left = 50_000;
  onTestFinished(
    world.gateway.onCall(({ operation }) => {
      if (operation !== "TransactWriteItems") return pass;
      left = 7_900;
      world.time.ahead += 1;
      return pass;
    }),
  );
  await sweepAfter(2, { timeLeft: () => left });
  expect([await stateOf(), await missed()]).toEqual(["behind", ids.slice(0, 10)]);
  await sweepAfter(1);
  expect([await stateOf(), await missed()]).toEqual(["checked", ids]);
  const rows = (await world.rows.all("TodokeDeadLetters")).filter(({ sk }) => sk === "row");
  expect(new Set(rows.map((row) => row.message_group_id))).toEqual(new Set(["C-42"]));
});

test("no event is skipped between two pages, and each has the time of its recording", async () => {
  await deploy("Mail");
  // A check that has waited for the queue begins with a page of at most 80 events.
  const ids = Array.from({ length: 90 }, (_, index) => `E-${index}`);
  await lose(...ids);
  const recorded_at = isoTime(world.clock());
  await settle();
  expect((await missed()).toSorted()).toEqual(ids.toSorted());
  expect(await world.list("kind=undelivered&limit=100")).toContainEqual(
    expect.objectContaining({ event_id: "E-89", recorded_at }),
  );
});

test("an idle minute takes two calls, and an event whose counters were lost is still checked", async () => {
  const read = createScheduledOverview(world.context);
  await deploy("Mail");
  await lose("A");
  const calls: string[] = [];
  onTestFinished(
    world.gateway.onCall(({ caller, phase, operation }) => {
      if (caller === "sweeper" && phase === "request") calls.push(operation);
      return pass;
    }),
  );
  await sweepAfter(30, { read });
  expect(calls).toEqual(["Query", "Query"]);
  await settle(read);
  expect(await missed()).toEqual(["A"]);
});

test("a notification that is sent again and missed again reopens", async () => {
  const mail = await deploy("Mail");
  const fail = (...ids: string[]) =>
    putFailures(
      world.direct,
      ids.map((id) => ({
        ...buildUndelivered(id),
        ...(id === "unwanted" && { eventType: "refund" }),
        subscriber: "Mail",
        at: world.clock(),
      })),
    );
  await lose("lost", "handled", "fails");
  // A function that cannot start also fails for a type that it does not want, and leaves no claim.
  await fail("unstarted");
  world.time.ahead += 1;
  await fail("claimed", "unwanted");
  await world.rows.put(mail.inbox, { event_id: "mail/claimed", ...PLACED });
  await settle();
  expect(await mail.take()).toEqual([]);
  await sendAgain();
  expect(await mail.takeIds()).toEqual(expect.arrayContaining(["lost", "handled", "fails"]));
  expect(await missed()).toEqual([]);
  await mail.handle("mail/handled", PLACED);
  await fail("fails");
  await settle();
  expect(await world.list("kind=undelivered")).toMatchObject([
    { event_id: "fails", reason: "subscriber_failed" },
    { event_id: "lost", reason: "missed", error_case: "missed_again" },
    { event_id: "claimed", reason: "missed", error_case: "missed_again" },
    { event_id: "unstarted", reason: "missed", error_case: "missed_again" },
  ]);
});

test("only sent events count, and only a receipt or a row of their own type", async () => {
  const mail = await deploy("Mail", { handlers: ["order.placed", "__proto__"] });
  const at = isoTime(world.clock());
  await lose(
    ["stopped", { status: "pending", parked_at: at }],
    ["erased", { erased_at: at, notification: undefined }],
    ["silent", { no_notification: true, notification: undefined }],
    ["odd-type", { event_type: "__proto__" }],
    ["odd-unwanted", { event_type: "constructor" }],
    ...["other-receipt", "both-receipts", "other-row"],
  );
  await mail.handle("mail/other-receipt", { event_type: "refund" });
  await mail.handle("mail/both-receipts", { event_type: "refund" });
  await mail.handle("mail/both-receipts#type=order.placed", PLACED);
  const other = { ...buildUndelivered("other-row"), subscriber: "Mail", eventType: "refund" };
  await putFailures(world.direct, [other]);
  await settle();
  expect(await missed()).toEqual(["odd-type", "other-receipt", "other-row"]);
});

test("a receipt closes a missed notification, and an erased one does not return", async () => {
  const mail = await deploy("Mail");
  await lose("A", "B");
  await sweepAfter(22);
  const key = { kind: "missed_check", id: `Mail ${mail.inbox}` };
  const before = await world.rows.get("Ops", key);
  await sweepAfter(2);
  // It was written between the check's read and its row.
  await mail.handle("mail/A", PLACED);
  await world.runImport();
  expect(await missed()).toEqual(["B"]);

  const [row] = await world.list("kind=undelivered");
  const items = [{ kind: "undelivered", id: row?.message_id, force: true }];
  expect((await world.post("/erase", { items })).items).toMatchObject([{ outcome: "erased" }]);
  // As after a crash before the check was saved.
  await world.rows.put("Ops", { ...before });
  await sweepAfter(1);
  expect([await stateOf(), await missed()]).toEqual(["checked", []]);
});

test("events before the first check, or while the inbox is not registered, are not missed", async () => {
  await lose("handled", "before");
  const done_at = world.clock() - 1;
  world.time.ahead += 5 * MINUTE;
  const mail = await deploy("Mail", { handlers_at: done_at });
  await mail.handle("mail/handled", { done_at });
  await lose("A");
  await settle();
  const registered = { kind: "subscriber_inbox", id: mail.inbox };
  await world.rows.delete("Ops", registered);
  await lose("skipped");
  await sweepAfter(1);
  await world.rows.put("Ops", registered);
  await sweepAfter(5);
  await lose("B");
  await settle();
  expect(await missed()).toEqual(["A", "B"]);
});

test("a queue that is never empty is checked if CloudWatch's age is 0, and not if it is high or missing", async () => {
  const mail = await deploy("Mail");
  await lose("A");
  await world.put(mail.url, "new");
  await world.receive(mail.url, 30);
  const progress = { state: "flowing", caught_up: true, finished_per_minute: 60 } as const;
  const readWith = (oldestMessage: HealthContext["oldestMessage"]) => async () => {
    const { facts, overview } = await readQuickly({ ...world.context, oldestMessage });
    const subscribers = overview.subscribers?.map((one) => ({ ...one, progress }));
    return { facts, overview: { ...overview, subscribers } };
  };
  for (const oldest of [{ at: world.clock(), ageSeconds: 1_200 }, undefined]) {
    await settle(readWith(async () => oldest));
    expect([await stateOf(), await missed()]).toEqual(["queue", []]);
  }
  await settle(readWith(async () => ({ at: world.clock() - MINUTE, ageSeconds: 0 })));
  expect(await missed()).toEqual(["A"]);
});

const MARKED = { ...PLACED, used_step: "none", attempts: 1, plain_attempts: 1 };
const runAgain = (...event_ids: string[]) =>
  world.post("/jobs", { action: "subscriber.rerun", subscriber: "Mail", events: { event_ids } });

test("a reopened notification is missed only when its new message is gone", async () => {
  const mail = await deploy("Mail");
  await lose("lost", "handled");
  for (const id of ["lost", "handled"]) await mail.handle(`mail/${id}`, MARKED);
  // The check is about to reach these events, and has seen an empty queue.
  await sweepAfter(19);
  await runAgain("lost", "handled");
  // SQS's counts can miss a new message.
  await mail.take();
  for (const minutes of [3, 3, 3]) await sweepAfter(minutes);
  expect(await missed()).toEqual([]);
  await mail.handle("mail/handled", PLACED);
  await settle();
  expect(await world.list("kind=undelivered")).toMatchObject([
    { event_id: "lost", error_case: "rerun_missed" },
  ]);
  await sendAgain();
  expect(await mail.takeIds()).toEqual(["lost"]);
  const { rows } = await queryOpsRows(kinds.reopened, world.context);
  expect(rows).toEqual([]);
});

test("a stopped job forgets nothing, even if the event expires and the subscriber is not checked", async () => {
  const mail = await deploy("Mail");
  const created = [`${mail.inbox}/mail`];
  await mail.storeName({
    handlers: null,
    handlers_at: 1,
    names: new Set([...created, `${mail.inbox}/old`]),
    created,
  });
  await lose("kept", ["expires", { ttl: Math.floor(world.clock() / 1_000) + 60 }]);
  for (const id of ["kept", "expires"]) await mail.handle(`mail/${id}`, MARKED);
  const fault = { kind: "fail-entries", entries: () => true } as const;
  world.faults.add({ operation: "SendMessageBatch", times: 1, fault });
  const { id } = await runAgain("kept", "expires");
  expect(await world.post(`/jobs/${id}/stop`, {})).toMatchObject({ state: "stopped" });
  await world.pass(2 * MINUTE);
  await settle();
  expect([await stateOf(), await missed()]).toEqual(["several_names", ["kept", "expires"]]);
  expect((await sendAgain()).outcomes).toContainEqual({
    outcome: "not_sent",
    detail: "event_expired",
    count: 1,
  });
  expect(await mail.takeIds()).toEqual(["kept"]);
  expect(await world.list("kind=undelivered")).toMatchObject([{ error_case: "rerun_expired" }]);
});

test("each subscriber's reopened notifications are checked, however many another one has", async () => {
  const [busy, mail] = [await deploy("Busy"), await deploy("Mail")];
  await world.put(busy.url, "It waits, and has an unknown age");
  const at = world.clock();
  for (const [subscriber, inbox, count] of [
    ["Busy", busy.inbox, 26],
    ["Mail", mail.inbox, 26],
    ["Removed", "Gone", 1],
  ] as const) {
    const batch = (index: number) => {
      const { kind, id } = kinds.reopened.row(subscriber, isoTime(at), String(index));
      return { kind, id, subscriber, inbox, at, events: [] };
    };
    await putRows(
      world.direct,
      "Ops",
      Array.from({ length: count }, (_, index) => batch(index)),
    );
  }
  await lose("A");
  await mail.handle("mail/A", MARKED);
  await runAgain("A");
  await mail.take();
  await settle();
  expect(await missed()).toEqual(["A"]);
  const { rows } = await queryOpsRows(kinds.reopened, world.context);
  expect(rows.map(({ subscriber }) => subscriber)).toEqual(Array(26).fill("Busy"));
});

test("committed rows are no receipt: without a message, their notification is missed", async () => {
  const mail = await deploy("Mail");
  await lose("killed", "started", "finished");
  const held = { ...PLACED, held_until: 1, attempts: 1 };
  await world.rows.put(mail.inbox, { event_id: "mail/killed", ...held, once_committed: true });
  await world.rows.put(mail.inbox, { event_id: "mail/started", ...held, sql_call: 1 });
  await mail.handle("mail/finished");
  await settle();
  expect((await world.list("kind=undelivered")).toReversed()).toMatchObject([
    { event_id: "killed", reason: "missed", stored_rows: "committed" },
    { event_id: "started", reason: "missed", stored_rows: "maybe_committed" },
  ]);
  await sendAgain();
  expect(await mail.takeIds()).toHaveLength(2);
});
