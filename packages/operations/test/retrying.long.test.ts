import { PurgeQueueCommand } from "@aws-sdk/client-sqs";
import { isoTime } from "@todoke/core/base/time";
import type { RetryColumns } from "@todoke/core/ops/columns";
import type { RetryUpdate } from "@todoke/core/retrying/rows";
import type { Event, RetryingEvent } from "@todoke/operations/contract";
import { createRetryCleaner } from "@todoke/sweeper/tasks/retry-rows";
import { buildOrder } from "@todoke/testing/domain";
import { startErasingWorld } from "@todoke/testing/erasing-world";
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

const world = useWorld(startErasingWorld);
beforeEach(() => world.reset());

const MINUTE = 60_000;
const EMAIL = "hanako@example.com";
const NOT_YET = { reason: "not_yet", error: "NotYet: No …", waits_for: `No ${EMAIL}` } as const;

const save = (...retries: RetryUpdate[]) => putRetries(world.direct, retries);
const ago = (minutes: number) => ({ at: world.clock() - minutes * MINUTE });
const mailerUrl = () => world.messaging.events.url.replace(/[^/]+$/, "mailer");
const inMailer = (id: string, changes: Partial<RetryColumns> = {}, minutesAgo = 0) =>
  buildRetry(
    id,
    { reason: "handler_failed", error: "RangeError: The mailbox is full", ...changes },
    {
      reader: { queueArn: world.messaging.events.arn.replace(/[^:]+$/, "mailer") },
      ...ago(minutesAgo),
    },
  );
const idsOf = (items: readonly RetryingEvent[]) => items.map(({ event_id }) => event_id);
const listed = async (query = "") => idsOf((await world.get(`/retrying?${query}`)).items);
const many = <T>(length: number, make: (index: number) => T) =>
  Array.from({ length }, (_, index) => make(index));

test.each([0, 400])(
  "lists and searches mark what a subscriber retries, beside %i others",
  async (others) => {
    const failing = many(8, (index) => `e-fails-${index}`);
    const ids = [
      ...failing,
      "e-fine",
      "e-waits",
      "e-copy",
      "e-type",
      "e-old",
      "e-handled",
      "e-consumer",
    ];
    await putRows(
      world.direct,
      "ProcessedEvents",
      ids.map((id) => buildSentRow(id, "C-42", ago(1).at)),
    );
    await save(
      ...[...failing, ...many(others, String), "e-handled"].map((id) => inMailer(id)),
      inMailer("e-waits", NOT_YET),
      inMailer("e-copy", { reason: "claimed" }),
      inMailer("e-type", { event_type: "refund.made" }),
      inMailer("e-old", {}, 11),
      buildRetry("e-consumer"),
    );
    await world.rows.put("MailerInbox", { event_id: "mailer/e-handled", done_at: world.clock() });
    async function marks(path: string): Promise<string[]> {
      const answer = await world.get(path, "viewer");
      const events: Event[] = answer.items ?? answer.events;
      return events
        .flatMap((one) => (one.retried_by ? `${one.event_id} ${one.retried_by}` : []))
        .toSorted();
    }
    for (const path of [
      "/events?include=undelivered,retrying",
      "/search?text=e-",
      "/search/events?text=e-",
    ])
      expect(await marks(path), path).toEqual(failing.map((id) => `${id} Mailer`));
    expect(await marks("/events?include=undelivered")).toEqual([]);
  },
);

describe("the list", () => {
  test("has the consumer's and the subscribers' events, the longest wait first", async () => {
    const first = buildRetry("A", NOT_YET, ago(5));
    await save(
      buildRetry("C", {}, ago(1)),
      first,
      inMailer("B", {}, 3),
      buildRetry("expired", {}, ago(11)),
    );
    // Another attempt does not move an event.
    await save(buildRetry("A", { ...NOT_YET, message_id: first.columns.message_id, attempts: 2 }));
    const { items, ...rest } = await world.get("/retrying");
    expect(items).toMatchObject([
      { event_id: "A", reader: "consumer", attempts: 2, first_at: first.columns.last_at },
      { event_id: "B", reader: "subscriber:Mailer", reason: "handler_failed" },
      { event_id: "C", event_type: "order.placed", holds_group: false },
    ]);
    const empty = { waiting: 0, in_flight: 0, capped: false, has_unlisted: false };
    expect(rest).toEqual({
      total: 3,
      scanned: 4,
      subscribers_unknown: false,
      queues: [
        { reader: "consumer", retrying: 2, ...empty },
        { reader: "subscriber:Mailer", retrying: 1, ...empty },
      ],
    });
  });

  test("shows the end of a long delay as the next attempt, and not the early delivery", async () => {
    const now = world.clock();
    const inHours = (hours: number) => isoTime(now + hours * 60 * MINUTE);
    const hidden = { next_at: inHours(11), paused_until: inHours(11), expires_at: inHours(12) };
    await save(buildRetry("A", { ...hidden, granted_until: inHours(24) }));
    expect((await world.get("/retrying")).items).toMatchObject([{ next_at: inHours(24) }]);
  });

  test("is filtered by reader, reason, type, group and a part of the id", async () => {
    await save(
      buildRetry("order-10532", NOT_YET),
      buildRetry("注文-B", { event_type: "order.paid & more" }),
      inMailer("C", { message_group_id: "K-1" }),
    );
    expect(await listed("reader=subscriber:Mailer")).toEqual(["C"]);
    expect(await listed("reader=subscriber:Other")).toEqual([]);
    expect(await listed("reader=consumer&reason=load_failed")).toEqual(["注文-B"]);
    expect(await listed("type=order.paid+%26+more")).toEqual(["注文-B"]);
    expect(await listed("group=K-1")).toEqual(["C"]);
    expect(await listed("text=%23053")).toEqual(["order-10532"]);
    expect(await listed(`text=${encodeURIComponent("注文-ｂ")}`)).toEqual(["注文-B"]);
    for (const query of ["reader=Mailer", "reason=tired", "cursor=wrong"]) {
      expect((await world.ask(`GET /retrying?${query}`)).status, query).toBe(400);
    }
  });

  test("is filtered by the first attempt, and to all subscribers", async () => {
    await save(buildRetry("A", {}, ago(5)), inMailer("B", {}, 3), buildRetry("C", {}, ago(1)));
    const time = (minutes: number) => new Date(ago(minutes).at).toISOString();
    expect(await listed("reader=subscribers")).toEqual(["B"]);
    expect(await listed(`from=${time(4)}`)).toEqual(["B", "C"]);
    expect(await listed(`to=${time(2)}`)).toEqual(["A", "B"]);
  });

  test("has each event once in its pages, also if all failed in one millisecond", async () => {
    const now = ago(0);
    await save(...many(25, (index) => buildRetry(`A-${index}`, {}, now)));
    const pages = await world.allPages("/retrying?limit=10");
    expect(pages.map(({ items, total }) => `${items.length}/${total}`).join()).toBe(
      "10/25,10/25,5/25",
    );
    expect(new Set(idsOf(pages.flatMap(({ items }) => items))).size).toBe(25);
  });

  test("names the event that holds back a group, of the same reader", async () => {
    const behind = { reason: "behind_a_failure", message_group_id: "K-1" } as const;
    await save(
      buildRetry("first", { ...NOT_YET, message_group_id: "K-1" }, ago(3)),
      buildRetry("second", behind, ago(2)),
      inMailer("third", behind, 1),
    );
    const [first] = (await world.get("/retrying")).items;
    expect(first).toMatchObject({ holds_group: true, message_group_id: "K-1" });
    const { items } = await world.get("/retrying?reason=behind_a_failure");
    expect(items.map((one: RetryingEvent) => [one.holds_group, one.behind_event_id])).toEqual([
      [false, "first"],
      [false, undefined],
    ]);
  });

  test("shows viewers no text of the app", async () => {
    await save(
      buildRetry("A", { ...NOT_YET, message_group_id: "K-0815" }, ago(2)),
      buildRetry("A", {}, ago(1)),
      inMailer("A"),
    );
    const errorsOf = (items: RetryingEvent[]) => items.map(({ error }) => error);
    expect(errorsOf((await world.get("/retrying", "viewer")).items)).toEqual([
      undefined,
      "load() failed: TypeError",
      "RangeError",
    ]);
    const texts = /hanako|K-0815|price API|mailbox/g;
    for (const path of ["/retrying", "/events/A/retrying", "/search?text=A"]) {
      expect(JSON.stringify(await world.get(path)).match(texts), path).toHaveLength(4);
      expect(JSON.stringify(await world.get(path, "viewer")), path).not.toMatch(texts);
    }
    expect((await world.ask("GET /retrying?group=K-0815", { as: "viewer" })).status).toBe(403);
  });

  test("says when SQS has clearly more messages in flight", async () => {
    const { url } = world.messaging.events;
    await Promise.all(many(60, () => world.put(url, "{}")));
    while ((await world.receive(url, 600)).length > 0);
    const queue = async () => (await world.get("/retrying?reader=consumer")).queues[0];
    expect(await queue()).toMatchObject({ retrying: 0, in_flight: 60, has_unlisted: true });
    await save(...many(20, (index) => buildRetry(`A-${index}`)));
    expect(await queue()).toMatchObject({ retrying: 20, in_flight: 60, has_unlisted: false });
  });

  test("reads a bounded part of too many rows, and shares that read for a while", async () => {
    const { columns, row } = buildRetry("one");
    const one = { ...columns, first_at: columns.last_at, kind: row.kind };
    await putRows(
      world.direct,
      "Ops",
      many(3_001, (index) => ({ ...one, id: `copy-${index}` })),
    );
    const readAt = world.clock();
    const first = await world.get("/retrying?reader=consumer");
    expect(first).toMatchObject({ total: 3_000, queues: [{ capped: true }] });

    const other = many(20, (index) => buildRetry(`new-${index}`)).filter(
      (it) => it.row.kind !== row.kind,
    );
    await save(...other);
    // The read is shared for six seconds. On a busy machine, the calls above could use them up.
    const spent = world.clock() - readAt;
    world.time.ahead -= spent;
    expect(await listed("text=new-")).toEqual([]);
    world.time.ahead += spent;
    expect(
      idsOf((await world.get(`/events/${other[0]?.columns.event_id}/retrying`)).items),
    ).toHaveLength(1);
    await world.pass(6_000);
    expect(await listed("text=new-")).toHaveLength(other.length);
  });

  test("has the events of one batch in the order in which they were sent", async () => {
    const sent = (id: string, order: number) =>
      buildRetry(id, { sent_at: isoTime(world.clock() - MINUTE + order) }, ago(0));
    await save(sent("c", 1), sent("a", 2), sent("b", 3));
    expect(await listed()).toEqual(["c", "a", "b"]);
  });

  test("leaves out an event after its last attempt, but not a wait at its deadline", async () => {
    const deadline = isoTime(world.clock() - 1);
    await save(inMailer("moved", { deadline }), buildRetry("waits", { ...NOT_YET, deadline }));
    expect(await listed()).toEqual(["waits"]);
    expect((await world.get("/events/moved/retrying")).items).toEqual([]);
  });

  test("has the consumer's events while SNS and SQS are unavailable", async () => {
    await save(buildRetry("A"), inMailer("B"));
    world.faults.add({ service: "sns", fault: { kind: "unavailable" } });
    world.faults.add({ service: "sqs", fault: { kind: "unavailable" } });
    const { items, queues, subscribers_unknown } = await world.get("/retrying");
    expect([idsOf(items), subscribers_unknown]).toEqual([["A"], true]);
    expect(queues).toEqual([
      { reader: "consumer", retrying: 1, capped: false, has_unlisted: false },
    ]);
  });
});

describe("one event", () => {
  test("is found while it is retrying, and is still not a recorded event", async () => {
    await save(
      buildRetry("10532"),
      buildRetry("10532", {}, ago(11)),
      inMailer("10532"),
      buildRetry("other"),
    );
    const expected = [{ reader: "consumer" }, { reader: "subscriber:Mailer" }];
    expect((await world.get("/events/10532/retrying")).items).toMatchObject(expected);
    expect(await world.get("/search?text=order+10532")).toMatchObject({
      exact: false,
      retrying: expected,
    });
    expect((await world.ask("GET /events/10532?include=receipt")).status).toBe(404);
  });

  test("keeps its timeline, however many copies are retrying", async () => {
    await world.process(buildOrder("A"));
    await world.ask("POST /events/A/republish", { body: { reason: "a test", force: true } });
    const { timeline } = await world.get("/events/A");
    expect(timeline).toContainEqual(expect.objectContaining({ action: "event.republish" }));
    // These ids sort after those of audit rows.
    await save(...many(60, (index) => inMailer("A", { message_id: `f-${index}` })));
    expect((await world.get("/events/A")).timeline).toEqual(timeline);
  });
});

describe("erasing", () => {
  const holding = async () => (await world.scanTables()).filter((item) => item.includes(EMAIL));

  test("removes the texts, keeps id and reason, and says that they can return", async () => {
    const waits = buildRetry(EMAIL, NOT_YET, ago(2));
    await save(waits, inMailer("B", { error: `No ${EMAIL}`, message_group_id: EMAIL }, 1));
    const hits = await world.search(EMAIL);
    expect(hits.toSorted((a, b) => a.id.localeCompare(b.id))).toMatchObject([
      { kind: "note", state: "retrying", event_id: EMAIL, in_event_id: true },
      { kind: "note", state: "retrying", event_id: "B", in_event_id: false },
    ]);
    expect(await world.erase(hits, { value: EMAIL })).toEqual(["erased", "erased"]);
    expect(await world.search(EMAIL)).toEqual([]);
    expect((await world.get("/retrying")).items).toMatchObject([
      { event_id: EMAIL, reason: "not_yet", waits_for: "…", error: "NotYet: No …" },
      { event_id: "B", error: "…", holds_group: false },
    ]);
    expect(await world.search("not_yet")).toEqual([]);

    await save(waits);
    expect(await world.search(EMAIL)).toHaveLength(1);
  });

  test("an undelivered notification erases the row that its subscriber has left", async () => {
    const failure = buildUndelivered("A");
    await putFailures(world.direct, [failure]);
    await save(inMailer("A", { message_id: failure.id, error: EMAIL }), buildRetry("A"));
    const item = { kind: "undelivered", id: failure.id, force: true } as const;
    expect(await world.erase([item])).toEqual(["erased"]);
    expect(await holding()).toEqual([]);
    expect((await world.get("/retrying?reader=consumer")).items[0].error).toContain("price API");
  });
});

describe("the sweeper", () => {
  const stored = async () =>
    (await world.rows.all("Ops")).flatMap(({ event_id }) => event_id ?? []).toSorted();
  const clean = async (step = createRetryCleaner(world.context), isDue = true) =>
    expect(await step(() => 50_000)).toBe(isDue);

  test("removes expired rows, but none that a message in SQS may still need", async () => {
    await save(
      buildRetry("current"),
      buildRetry("just-expired", {}, ago(15)),
      buildRetry("failed", {}, ago(60)),
      buildRetry("waited", { ...NOT_YET, waits: 3 }, ago(60)),
      buildRetry("delayed", { not_before: isoTime(world.clock() + MINUTE) }, ago(60)),
      buildRetry("was-delayed", { not_before: isoTime(world.clock() - 60 * MINUTE) }, ago(60)),
      inMailer("mail", {}, 60),
    );
    const purge = (QueueUrl: string) => world.owner.sqs.send(new PurgeQueueCommand({ QueueUrl }));
    await world.put(world.messaging.events.url, "{}");
    await world.put(mailerUrl(), "{}");
    await clean();
    expect(await stored()).toEqual(["current", "delayed", "just-expired", "mail", "waited"]);

    await purge(world.messaging.events.url);
    await purge(mailerUrl());
    await world.put(world.messaging.undelivered.url, "{}");
    await clean();
    expect(await stored()).toEqual(["current", "just-expired", "mail"]);

    await world.runImport();
    await clean();
    expect(await stored()).toEqual(["current", "just-expired"]);
  });

  test("keeps a row that an attempt renews meanwhile", async () => {
    const old = buildRetry("A", {}, ago(60));
    await save(old);
    const stop = world.gateway.onCall(async ({ phase, operation }) => {
      if (phase === "request" && operation === "DeleteItem") {
        await save(buildRetry("A", { message_id: old.columns.message_id }));
      }
      return { kind: "pass" };
    });
    await clean();
    stop();
    expect(await stored()).toEqual(["A"]);
  });

  test("continues a long partition in its next run, and then makes no call for 15 minutes", async () => {
    const { row } = buildRetry("");
    const rowOf = (id: string, minutes: number) => {
      return { kind: row.kind, id, expires_at: isoTime(world.clock() + minutes * MINUTE) };
    };
    const last = { ...rowOf("z", -60), event_id: "last" };
    await putRows(world.direct, "Ops", [...many(500, (index) => rowOf(`a-${index}`, 60)), last]);
    const step = createRetryCleaner(world.context);
    await clean(step);
    expect(await stored()).toEqual(["last"]);
    await clean(step);
    expect(await stored()).toEqual([]);

    let calls = 0;
    const stop = world.gateway.onCall(() => {
      calls++;
      return { kind: "pass" };
    });
    world.time.ahead += 14 * MINUTE;
    await clean(step, false);
    expect(calls).toBe(0);
    world.time.ahead += MINUTE;
    await clean(step);
    stop();
    expect(calls).toBeGreaterThan(0);
  });
});
