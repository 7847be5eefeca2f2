import { storeFailures } from "@todoke/core/dead-letters/store";
import { createRecorder } from "@todoke/core/recording/record";
import { withSql } from "@todoke/core/recording/sql";
import { handleNotification, readNotification } from "@todoke/core/subscriber/subscriber";
import type { JobPreview } from "@todoke/operations/contract";
import { startDeadLetterWorld } from "@todoke/testing/dead-letter-world";
import { buildOrder } from "@todoke/testing/domain";
import {
  buildRowWithoutNotification,
  buildSentRow,
  buildUndelivered,
  putFailures,
  putRows,
} from "@todoke/testing/fill";
import { subscribe, type World } from "@todoke/testing/subscriber-queue";
import { useWorld } from "@todoke/testing/use-world";
import { describe, expect, test } from "vitest";

type Queue = Awaited<ReturnType<typeof subscribe>>;

/** Follows the steps of a preview. @returns its counts, such as `{ "Mail gets": 2, sent: 2 }` */
async function preview(world: World, request: object) {
  const counts: Record<string, number> = {};
  let cursor: string | undefined;
  do {
    const { status, body } = await world.ask("POST /job-preview", { body: { ...request, cursor } });
    expect(status, JSON.stringify(body)).toBe(200);
    const answer: JobPreview = body;
    for (const { subscriber, forecast, count } of answer.items) {
      const name = subscriber ? `${subscriber} ${forecast}` : forecast;
      counts[name] = (counts[name] ?? 0) + count;
    }
    cursor = answer.next_cursor;
  } while (cursor !== undefined);
  // The shared world has a queue of its own on the topic.
  const isOwn = ([name]: [string, number]) => !name.startsWith(world.messaging.notifications.name);
  return Object.fromEntries(Object.entries(counts).filter(isOwn));
}

/** Runs the job. @returns its outcomes, by detail if they have one */
async function run(world: World, request: object) {
  const body = { ...request, reason: "a test", rate_per_second: 200 };
  const { outcomes } = (await world.ask("POST /jobs", { body })).body;
  return Object.fromEntries(
    outcomes.map((one: Record<string, string>) => [one.detail ?? one.outcome, one.count]),
  );
}

/** Handles the queue with a subscriber's own code. @returns the event ids by outcome */
async function work(world: World, queue: Queue) {
  const inbox = {
    ...world.host,
    dynamodb: world.direct,
    tableName: queue.inbox,
    random: Math.random,
  };
  const subscriber = { ...inbox, name: "mail", recorder: withSql(createRecorder(inbox), inbox) };
  const ids: Record<string, string[]> = {};
  for (const { Body = "" } of await queue.take()) {
    const notification = readNotification(Body, {});
    if (notification === undefined) throw new Error(`No notification: ${Body}`);
    const { kind } = await handleNotification(
      notification,
      async () => {},
      () => 10_000,
      subscriber,
    );
    ids[kind] = [...(ids[kind] ?? []), notification.eventId].toSorted();
  }
  return ids;
}

const toAll = (events: object, force = true) => ({ action: "event.republish", events, force });
const toMail = (events: object) => ({ action: "subscriber.replay", subscriber: "Mail", events });

describe("on standard queues", () => {
  const world = useWorld(startDeadLetterWorld);
  const event_ids = [
    "new",
    "handled",
    "viewed",
    "pending",
    "erased",
    "silent",
    "expired",
    "unknown",
    "new",
  ];

  /** Mail takes only orders, and has handled one of them. */
  async function prepare() {
    const mail = await subscribe(world, "Mail", { "todoke:types": "1" });
    await mail.filter(["order.placed"]);
    await mail.storeName({ handlers: null });
    const row = (id: string, more = {}) => ({
      ...buildSentRow(id, "C-42", world.clock() - 9),
      ...more,
    });
    const { recorded_at } = row("");
    await putRows(world.direct, "ProcessedEvents", [
      ...["new", "handled", "expired"].map((id) => row(id)),
      row("viewed", { event_type: "order.viewed" }),
      row("pending", {
        status: "pending",
        sent_at: undefined,
        ttl: undefined,
        due_at: recorded_at,
      }),
      row("erased", { erased_at: recorded_at, notification: undefined }),
      { ...buildRowWithoutNotification("silent"), recorded_at },
    ]);
    await mail.handle("mail/handled");
    await mail.handle("mail/expired");
    await world.rows.expire("expired");
    return mail;
  }

  test("to all: each subscriber does what the preview has said", async () => {
    const mail = await prepare();
    const unnamed = await subscribe(world, "Unnamed");
    const theirs = await subscribe(world, "Theirs", { "todoke:ops": "TheirOps" });
    const rest = { erased: 1, no_notification: 1, not_found: 2 };
    expect(await preview(world, toAll({ event_ids }, false))).toEqual({
      "Mail gets": 1,
      "Theirs unchecked": 1,
      "Unnamed unchecked": 1,
      sent: 1,
      already_sent: 3,
      ...rest,
    });
    expect(await preview(world, toAll({ event_ids }))).toEqual({
      "Mail gets": 2,
      "Mail handled": 1,
      "Mail filtered": 1,
      "Theirs unchecked": 4,
      "Unnamed unchecked": 4,
      sent: 4,
      ...rest,
    });
    expect([await mail.take(), (await world.get("/activity")).items]).toEqual([[], []]);

    expect(await run(world, toAll({ event_ids }))).toEqual({
      sent: 4,
      nothing_to_publish: 2,
      not_found: 2,
    });
    expect(await work(world, mail)).toEqual({ done: ["new", "pending"], skipped: ["handled"] });
    expect([(await theirs.take()).length, (await unnamed.take()).length]).toEqual([4, 4]);
    expect(await world.rows.all(mail.inbox)).toHaveLength(4);
    expect(await preview(world, toAll({ event_ids }))).toMatchObject({ "Mail handled": 3 });
  });

  test.each([
    ["ids", { event_ids }, { not_found: 2 }],
    ["a filter", { from: "2020-01-01T00:00:00.000Z" }, {}],
  ])(
    "to one, with %s: the job sends and skips what the preview has said",
    async (_, events, missing) => {
      const mail = await prepare();
      const other = await subscribe(world, "Other");
      const rest = { sent: 1, pending: 1, erased: 1, no_notification: 1, ...missing };
      expect(await preview(world, toMail(events))).toEqual({
        "Mail gets": 1,
        "Mail handled": 1,
        "Mail filtered": 1,
        left_out: 2,
        ...rest,
      });
      expect(await run(world, toMail(events))).toEqual({ handled: 1, filtered: 1, ...rest });
      expect([await work(world, mail), await other.take()]).toEqual([{ done: ["new"] }, []]);
      expect(await world.rows.all(mail.inbox)).toHaveLength(3);
    },
  );

  test("undelivered notifications are previewed for their own subscriber, also after the event has expired", async () => {
    const mail = await subscribe(world, "Mail");
    await mail.storeName({ handlers: null });
    await world.process(buildOrder("lost"), buildOrder("late"));
    const bodies = new Map(
      (await mail.take()).map(({ Body = "" }) => [readNotification(Body, {})?.eventId, Body]),
    );
    const failure = (id: string, eventId: string, subscriber = "Mail") =>
      ({
        id,
        sourceMessageId: id,
        eventId,
        eventType: "order.placed",
        subscriber,
        kind: "undelivered",
        reason: "subscriber_failed",
        detail: "Error",
        receiveCount: 1,
        at: world.clock() - 9,
        message: { body: bodies.get(eventId) ?? "", messageAttributes: {} },
      }) as const;
    const failures = [
      failure("m-1", "lost"),
      failure("m-2", "late"),
      failure("m-3", "late", "Gone"),
    ];
    await storeFailures(failures, () => 60_000, world.owner);
    await mail.handle("mail/late");
    await world.rows.expire("lost");

    const { body } = await world.ask("POST /job-preview", { body: toAll({ event_ids: ["lost"] }) });
    expect(body).toMatchObject({
      recipients: [{ subscriber: "Mail", message_ids: ["m-1"] }],
      only_undelivered_to: "Mail",
    });
    const resend = (letters: object) => ({ action: "undelivered.resend", letters });
    expect(await preview(world, resend({ message_ids: ["m-1", "m-9"] }))).toEqual({
      "Mail gets": 1,
      sent: 1,
      closed: 1,
    });
    expect(await preview(world, resend({}))).toEqual({
      "Mail gets": 1,
      "Mail handled": 1,
      "Gone no_queue": 1,
      sent: 2,
      left_out: 1,
    });
    expect(await run(world, resend({}))).toEqual({ sent: 2, no_queue: 1 });
    expect(await work(world, mail)).toEqual({ done: ["lost"], skipped: ["late"] });
  });

  test("several events are sent to the subscriber that did not get them, as one is", async () => {
    await subscribe(world, "Mail");
    await world.process(buildOrder("U-1"), buildOrder("U-2"), buildOrder("fine"));
    await putFailures(
      world.direct,
      ["U-1", "U-2"].map((id) => ({
        ...buildUndelivered(id),
        id: `m-${id}`,
        eventType: "order.placed",
        subscriber: "Mail",
      })),
    );
    const ask = async (event_ids: string[], force = false) => {
      const body = { action: "event.republish", events: { event_ids }, force };
      const { recipients, only_undelivered_to } = (await world.ask("POST /job-preview", { body }))
        .body;
      return [only_undelivered_to, recipients];
    };
    expect(await ask(["U-1", "U-2"])).toEqual([
      "Mail",
      [{ subscriber: "Mail", message_ids: ["m-U-1", "m-U-2"] }],
    ]);
    // Without `message_ids` it is a replay, which also checks the third.
    expect(await ask(["U-1", "U-2", "fine"])).toEqual(["Mail", [{ subscriber: "Mail" }]]);
    expect(await ask(["U-1", "fine"], true)).toEqual([undefined, [{ subscriber: "Mail" }]]);
  });

  test("it says that a subscriber handles an event only if that is certain", async () => {
    const mail = await subscribe(world, "Mail");
    await world.process(buildOrder("O-1"));
    const request = toMail({ event_ids: ["O-1"] });
    await mail.storeName({ handlers: ["refund"] });
    expect(await preview(world, request)).toEqual({ "Mail no_handler": 1, sent: 1 });
    // Its name has changed, and it has handled the event under the new one.
    await mail.storeName({ names: new Set([`${mail.inbox}/old`, `${mail.inbox}/mail`]) });
    expect(await work(world, mail)).toEqual({ done: ["O-1"] });
    expect(await preview(world, request)).toEqual({ "Mail unchecked": 1, sent: 1 });
  });

  test("a large selection takes several steps, and leaves out what came after the count", async () => {
    const mail = await subscribe(world, "Mail");
    await mail.storeName();
    const start = world.clock() - 10_000;
    const ids = Array.from({ length: 300 }, (_, index) => `O-${index}`);
    await putRows(
      world.direct,
      "ProcessedEvents",
      ids.map((id, index) => buildSentRow(id, "C-42", start + index)),
    );
    const confirmed = { at: new Date(start + 279).toISOString() };
    expect(await preview(world, { ...toMail({ state: "sent" }), confirmed })).toEqual({
      "Mail gets": 280,
      sent: 280,
    });
    const unknown = Array.from({ length: 1_900 }, (_, index) => `U-${index}`);
    expect(await preview(world, toMail({ event_ids: [...unknown, ...ids] }))).toEqual({
      "Mail gets": 300,
      sent: 300,
      not_found: 1_900,
    });
    expect(await preview(world, toAll({ from: "2999-01-01T00:00:00.000Z" }))).toEqual({});
  });

  test("it refuses an unknown subscriber and a cursor of another route", async () => {
    const codeOf = async (body: object) =>
      (await world.ask("POST /job-preview", { body })).body.code;
    expect(await codeOf(toMail({ event_ids }))).toBe("not_found");
    expect(await codeOf({ ...toAll({ event_ids }), cursor: "other" })).toBe("invalid_request");
  });
});

describe("on FIFO queues", () => {
  const world = useWorld(() => startDeadLetterWorld({ fifo: true }));

  const because = { reason: "a test" };

  test("copies within the topic's five minutes arrive, as the preview says", async () => {
    const mail = await subscribe(world, "Mail");
    await mail.storeName({ handlers: null });
    await world.process(buildOrder("recent"));
    const [first] = await mail.take();
    const events = { event_ids: ["recent"] };
    expect(await preview(world, toAll(events))).toEqual({ "Mail gets": 1, sent: 1 });
    const contentOf = ({ Body = "" } = {}) => {
      const { Message, MessageAttributes } = JSON.parse(Body);
      return { Message, MessageAttributes };
    };
    for (const request of [toAll, toAll, toMail, toMail]) {
      await run(world, request(events));
      expect((await mail.take()).map(contentOf)).toEqual([contentOf(first)]);
    }
  });

  test.each([
    ["SNS has refused it", { service: "sns", fault: { kind: "unavailable" } }],
    ["it was not marked", { operation: "BatchExecuteStatement", fault: { kind: "unavailable" } }],
  ] as const)("a republish arrives once if %s, and the sweeper takes over", async (id, rule) => {
    const mail = await subscribe(world, "Mail");
    await world.process(buildOrder(id));
    await mail.take();
    const fault = world.faults.add(rule);
    const body = { ...because, force: true };
    const answer = await world.ask(`POST /events/${encodeURIComponent(id)}/republish`, { body });
    fault.remove();
    expect(answer.body.outcome).toBe("still_pending");
    // The topic has the machine's clock, so its five minutes are not over.
    world.time.ahead += 91_000;
    expect((await world.ask("POST /sweeper/run", { body: because })).body.sent).toBe(1);
    expect(await mail.takeIds()).toEqual([id]);
  });

  test("a republish arrives if a redelivery of the event takes over", async () => {
    const mail = await subscribe(world, "Mail");
    await world.process(buildOrder("redelivered"));
    await mail.take();
    const fault = world.faults.add({ service: "sns", fault: { kind: "unavailable" } });
    await world.ask("POST /events/redelivered/republish", { body: { ...because, force: true } });
    fault.remove();
    expect((await world.get("/events/redelivered")).event.message_id).toBeUndefined();
    await world.process(buildOrder("redelivered"));
    expect(await mail.takeIds()).toEqual(["redelivered"]);
  });
});
