// The overview, and the pages behind it, never call a failure done.

import { isoTime } from "@todoke/core/base/time";
import type { FailedMessage } from "@todoke/core/dead-letters/store";
import type * as c from "@todoke/operations/contract";
import type { Facts } from "@todoke/operations/health/facts";
import { judgeOverview } from "@todoke/operations/health/rules/judge";
import type { Memory } from "@todoke/operations/health/rules/parts";
import { importQueues } from "@todoke/sweeper/tasks/dead-letters/import";
import { createScheduledOverview } from "@todoke/sweeper/tasks/overview";
import { startErasingWorld } from "@todoke/testing/erasing-world";
import { buildFacts, buildMinute, buildQueueFacts, createAlerts } from "@todoke/testing/facts";
import {
  buildRetry,
  buildSentRow,
  buildUndelivered,
  putFailures,
  putRetries,
  putRows,
} from "@todoke/testing/fill";
import { useWorld } from "@todoke/testing/use-world";
import { beforeEach, describe, expect, test } from "vitest";

const MINUTE = 60_000;
const many = <T>(length: number, make: (index: number) => T) =>
  Array.from({ length }, (_, index) => make(index));

describe("giving up", () => {
  const START = Date.parse("2027-01-15T08:00:00Z");

  /** One run of the sweeper in each minute. @returns the last overview, and all alerts */
  function watch(minutes: number, factsOf: (now: number, minute: number) => Facts) {
    const alertsOf = createAlerts();
    let memory: Memory = {};
    const runs = many(minutes, (minute) => {
      const now = START + minute * MINUTE;
      const judged = judgeOverview(factsOf(now, minute), memory);
      memory = judged.memory;
      return { ...judged.overview, alerts: alertsOf(judged.overview, now) };
    });
    const alerts = runs.flatMap((run) => run.alerts).map((one) => `${one.kind} ${one.subject}`);
    return { ...runs.at(-1), mail: runs.at(-1)?.subscribers?.[0]?.progress, alerts };
  }

  function withUndelivered(facts: Facts, reason: string, at = facts.now): Facts {
    const groups: c.DeadLetterGroup[] = [
      {
        id: "g",
        kind: "undelivered",
        reason,
        subscriber: "Mail",
        count: 11,
        first_at: isoTime(START),
        last_at: isoTime(at),
        ongoing: true,
        latest_message_id: "m",
      },
    ];
    const { subscriptions = [], inboxes = [] } = facts.topic ?? {};
    return {
      ...facts,
      groups,
      undelivered: { stored: 11, queued: 0 },
      topic: {
        inboxes,
        subscriptions: subscriptions.map((one) => ({ ...one, groups, undelivered: 11 })),
      },
    };
  }

  test.each([
    { givenUp: 11, done: 0, flag: true },
    { givenUp: 3, done: 8, flag: undefined },
  ])("Mail gives up $givenUp of 11 a minute, with one alert", ({ givenUp, done, flag }) => {
    const { mail, causes, alerts } = watch(10, (now, minute) => {
      const report = {
        finished: 11 * minute,
        given_up: givenUp * minute,
        finished_at: now,
        gave_up_at: now,
      };
      const mail = buildQueueFacts(now, { in_flight: 2 }, { report });
      return withUndelivered(buildFacts(now, { mail }), "subscriber_gave_up");
    });
    expect(mail).toMatchObject({
      finished_per_minute: done,
      given_up_per_minute: givenUp,
      arriving_per_minute: 11,
    });
    expect(mail?.giving_up).toBe(flag);
    expect(causes).toMatchObject([{ code: "undelivered" }]);
    expect(alerts).toEqual(["problem group g"]);
  });

  test("one dead letter does not keep the alert of a pause open", () => {
    const { alerts } = watch(8, (now, minute) => ({
      ...buildFacts(now),
      consumer: { state: minute < 3 ? "paused" : "running" },
      minutes: [buildMinute(now, { dead_lettered: Number(minute === 3) })],
    }));
    expect(alerts).toEqual(["problem consumer#paused", "over consumer#paused"]);
  });

  test("the consumer's dead letters are not done", () => {
    const { pipeline } = watch(3, (now) => ({
      ...buildFacts(now),
      minutes: [buildMinute(now - MINUTE, { dead_lettered: 11 }), buildMinute(now)],
    }));
    expect(pipeline?.consumer).toMatchObject({
      giving_up: true,
      finished_per_minute: 0,
      given_up_per_minute: 11,
    });
  });

  test.each([
    { what: "fails", report: { finished: 1, finished_at: START - 60 * MINUTE } },
    { what: "has never started", report: undefined },
  ])("if Mail $what, its alert is not over when SQS moves the message away", ({ report }) => {
    const { alerts } = watch(12, (now, minute) => {
      const since = START - 30 * MINUTE;
      const { columns } = buildRetry("A", { reason: "handler_failed" }, { at: now });
      const row = { ...columns, id: "A", first_at: isoTime(since), failing_since: isoTime(since) };
      const stuck = report
        ? { rows: [row] }
        : { in_flight: 1, oldest: { at: since, ageSeconds: 1_800 } };
      const facts = buildFacts(now, {
        mail: buildQueueFacts(now, minute < 4 ? stuck : {}, { report }),
      });
      // The overview of the importing run does not have the row yet.
      return minute < 5 ? facts : withUndelivered(facts, "subscriber_failed", START + 4 * MINUTE);
    });
    expect(alerts).toEqual([expect.stringMatching(/^problem subscriber Mail/), "problem group g"]);
  });
});

describe("at the routes", () => {
  const world = useWorld(startErasingWorld);
  const queueArn = () => world.messaging.events.arn.replace(/[^:]+$/, "mailer");
  const report = (columns = {}) =>
    world.rows.put("Ops", {
      kind: "subscriber progress",
      id: queueArn(),
      names: new Set(["MailerInbox/mail"]),
      names_as_of: 0,
      ...columns,
    });
  const receipt = (key: string, columns = {}) =>
    world.rows.put("MailerInbox", {
      event_id: key,
      event_type: "order.placed",
      done_at: world.clock(),
      attempts: 1,
      ...columns,
    });
  const fail = (ids: readonly string[], change: Partial<FailedMessage> = {}) =>
    putFailures(
      world.direct,
      ids.map((eventId) => ({
        ...buildUndelivered(eventId),
        eventId,
        eventType: "order.placed",
        at: world.clock() - MINUTE,
        ...change,
      })),
    );
  const open = async () => (await world.eventIds("kind=undelivered")).toSorted();
  const readOverview = () =>
    createScheduledOverview({ ...world.context, settings: { sweepIntervalSeconds: 60 } })().then(
      ({ overview }) => overview,
    );
  const codes = async () => (await readOverview()).causes.map(({ code }) => code);
  const takeFromMailer = () => world.take(world.messaging.events.url.replace(/[^/]+$/, "mailer"));

  async function replay(ids: readonly string[]) {
    await putRows(
      world.direct,
      "ProcessedEvents",
      ids.map((id) => buildSentRow(id, "C-42", world.clock() - MINUTE)),
    );
    const events = { event_types: ["order.placed"] };
    const body = { action: "subscriber.replay", subscriber: "Mailer", events, reason: "a test" };
    await world.ask("POST /jobs", { body });
    world.time.meanwhile = async () => undefined;
    expect(await takeFromMailer()).toHaveLength(ids.length);
  }

  beforeEach(async () => {
    await world.reset();
    await report();
  });

  test("undelivered notifications are closed when they are handled, not when they are replayed", async () => {
    const alertsOf = createAlerts();
    const sweep = async () => {
      expect((await world.runImport()).error).toBeUndefined();
      return alertsOf(await readOverview(), world.clock()).map(({ kind }) => kind);
    };
    const ids = many(8, (index) => `O-${index}`);
    await fail(ids);
    await replay(ids);
    expect([await sweep(), await sweep(), await open()]).toEqual([[], ["problem"], ids]);
    for (const id of ids) await receipt(`mail/${id}`);
    await Promise.all([world.runImport(), world.runImport()]);
    expect([await sweep(), await sweep(), await open()]).toEqual([[], ["over"], []]);
    expect(await readOverview()).toMatchObject({ causes: [], undelivered: 0, groups: [] });
    const [one] = await world.list("kind=undelivered&status=resolved");
    expect((await world.get(`/dead-letters/${one?.message_id}`)).history).toMatchObject([
      { action: "failed" },
      { action: "handled" },
    ]);
  });

  test("only the subscriber's own receipt for this handling closes one", async () => {
    const stay = [
      "claimed",
      "earlier",
      "long-ago",
      "of-points",
      "other-type",
      "retried",
      "untyped",
    ];
    await fail([...stay, "second-type"]);
    await fail(["copy"], { reason: "delivery_failed" });
    await fail(["without-inbox"], { subscriber: "example.com" });
    const done_at = world.clock() - 2 * MINUTE;
    await receipt("mail/claimed", { done_at: undefined, claimed_until: 0, attempts: 2 });
    await receipt("mail/earlier", { done_at });
    await receipt("mail/long-ago", { done_at: 1, attempts: 2 });
    await receipt("points/of-points");
    await receipt("mail/other-type", { event_type: "refund" });
    await receipt("mail/untyped", { done_at, attempts: 2, event_type: undefined });
    await receipt("mail/without-inbox");
    await receipt("mail/retried", { done_at, attempts: 4 });
    await receipt("mail/second-type#type=order.placed");
    await receipt("mail/copy", { done_at });

    await report({ names: new Set(["MailerInbox/mail", "MailerInbox/sms"]) });
    expect((await world.runImport()).undelivered).toBe(10);
    await report();
    await world.runImport();
    expect(await open()).toEqual([...stay, "without-inbox"]);
  });

  test("an inbox that hangs does not stop the import", async () => {
    await fail(["A"]);
    const real = world.context.dynamodb;
    const send = (command: never, options: never) =>
      Object(command).input.RequestItems?.MailerInbox
        ? new Promise(() => {})
        : real.send(command, options);
    const dynamodb = Object.create(real, { send: { value: send } });
    expect(await importQueues({ ...world.context, dynamodb }, () => 50_000)).toMatchObject({
      undelivered: 1,
      error: expect.any(String),
    });
  });

  test("a run checks a part of a long list, and each row gets its turn", async () => {
    await fail(["oldest"], { at: world.clock() - 2 * MINUTE });
    await fail(many(500, (index) => `O-${index}`));
    await receipt("mail/oldest");
    const left = async () => (await world.runImport()).undelivered;
    expect(await left()).toBe(501);
    await receipt("mail/O-7");
    expect([await left(), await left()]).toEqual([500, 499]);
  });

  test("operators find what Retrying shows, and a viewer cannot test a guess", async () => {
    await world.put(world.messaging.events.url, "{}");
    await putRetries(world.direct, [
      buildRetry("pay", { reason: "not_yet", waits_for: "No booking BK-77", error: "NotYet" }),
      buildRetry(
        "mail",
        { reason: "handler_failed", error: "Error: Box X-9 is full", message_group_id: "K-15" },
        { reader: { queueArn: queueArn() } },
      ),
    ]);
    expect((await world.get("/overview")).causes).toContainEqual(
      expect.objectContaining({ error: "No booking BK-77" }),
    );
    for (const [text, event_id] of Object.entries({
      "booking+bk-77": "pay",
      "X-9": "mail",
      "K-15": "mail",
    })) {
      expect((await world.get(`/search?text=${text}`)).retrying).toMatchObject([{ event_id }]);
      expect((await world.get(`/retrying?text=${text}`)).items).toMatchObject([{ event_id }]);
      for (const path of ["/search?text=", "/retrying?text="])
        expect(await world.get(path + text, "viewer")).toEqual(
          await world.get(`${path}wrong`, "viewer"),
        );
    }
  });

  test("a long list is searched in its rows, because its snapshot has no texts", async () => {
    const rows = many(1_000, (index) => {
      const { row, columns } = buildRetry(`pay-${index}`, {
        reason: "not_yet",
        waits_for: `No BK-${index}`,
      });
      return { ...columns, first_at: columns.last_at, kind: row.kind, id: row.id };
    });
    await putRows(world.direct, "Ops", rows);
    await world.put(world.messaging.events.url, "{}");
    expect(await codes()).toContain("not_yet");
    expect((await world.get("/search?text=BK-777")).retrying_incomplete).toBe(true);
    expect((await world.get("/retrying?text=BK-777")).items).toMatchObject([
      { event_id: "pay-777" },
    ]);
  });

  test.each([
    { before: ["refund"], after: ["refund"], detail: "no_handler" },
    { before: undefined, after: ["refund"], detail: "no_handler" },
    { before: ["refund"], after: undefined, detail: "handler_unknown" },
    { before: ["refund"], after: ["order.placed"], detail: undefined },
    { before: undefined, after: undefined, detail: undefined },
  ])(
    "a replay to the handlers $before, then $after, says $detail",
    async ({ before, after, detail }) => {
      const ids = ["A", "B", "C", "D"];
      await fail(ids);
      if (before) await report({ handlers: before, handlers_at: world.clock() - MINUTE });
      if (after)
        world.time.meanwhile = async () =>
          void (await report({ handlers: after, handlers_at: world.clock() }));
      await replay(ids);
      const [job] = (await world.get("/jobs")).items;
      expect(job).toMatchObject({ kind: "subscriber.replay", action: "undelivered.resend" });
      expect(job.outcomes).toEqual([{ outcome: "sent", detail, count: 4 }]);
      expect((await world.get("/activity")).items).toMatchObject([{ job }]);
      expect((await world.get("/replay-count?subscriber=Mailer")).items).toEqual([
        { event_type: "order.placed", count: 4, had_no_handler: detail && true },
      ]);
      await world.runImport();
      expect(await codes()).toEqual(["undelivered"]);
    },
  );
});
