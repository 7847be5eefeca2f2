import { readFileSync } from "node:fs";
import { SendMessageCommand } from "@aws-sdk/client-sqs";
import { NotYet } from "@todoke/core/base/errors";
import { subscriberInbox } from "@todoke/core/dynamodb/tables";
import { receiptKey } from "@todoke/core/inbox/receipt";
import { createTables } from "@todoke/local/engines/tables";
import { buildOrder, buildProbeBody } from "@todoke/testing/domain";
import { startErasingWorld } from "@todoke/testing/erasing-world";
import {
  buildFailure,
  buildSentRow,
  buildUndelivered,
  putFailures,
  putRows,
} from "@todoke/testing/fill";
import { useWorld } from "@todoke/testing/use-world";
import { describe, expect, test, vi } from "vitest";

const world = useWorld(startErasingWorld);

const EMAIL = "Hanako@Example.com";
const MINUTE = 60_000;
const hers = (id: string, changes: object = {}) =>
  buildOrder(id, { customerId: EMAIL, ...changes });
const event = (id: string, force = false) => ({ kind: "event", id, force }) as const;
const forced = <Hit extends object>(hits: readonly Hit[]) =>
  hits.map((hit) => ({ ...hit, force: true }));
const holding = async (value: string) =>
  (await world.scanTables()).filter((item) => item.includes(value.toLowerCase()));
const idOf = async (eventId: string): Promise<string> =>
  (await world.list()).find(({ event_id }) => event_id === eventId)?.message_id ?? "";
const republish = (id: string) =>
  world.ask(`POST /events/${id}/republish`, { body: { reason: "a test", force: true } });

async function leavePending(body: object): Promise<void> {
  world.faults.add({ service: "sns", operation: "PublishBatch", fault: { kind: "unavailable" } });
  await world.process(body);
  world.faults.clear();
  world.asked.length = 0;
}

test("after an erase, none of Todoke's tables holds the value", async () => {
  // Events: in the body, the subject, an attribute, a business key, and an error.
  await world.process(hers("A-1"), buildOrder("other"), buildOrder("other-2", { currency: "yen" }));
  await world.process(
    buildProbeBody({ id: "A-2", subject: EMAIL }),
    buildProbeBody({ id: "A-3", city: EMAIL }),
  );
  await world.process(buildProbeBody({ id: "A-4", orderId: EMAIL }));
  await leavePending(hers("A-5"));
  await putRows(world.direct, "ProcessedEvents", [{ ...buildSentRow("A-6"), last_error: EMAIL }]);
  await republish("A-6");
  // Dead letters: open, discarded, a guessed id, an unknown type, an attribute, and too long for the index.
  const invalid = (id: string) => hers(id, { currency: "yen" });
  await world.process(
    ...["D-1", "D-2", "D-3"].map(invalid),
    { id: EMAIL },
    { type: EMAIL, data: {} },
  );
  await world.process({ filler: "x".repeat(2_000), ...invalid("D-4") });
  await world.put(world.messaging.events.url, "not JSON", { sender: EMAIL });
  await world.process(buildOrder("D-5", { currency: "yen" }));
  await world.job("dead_letters.redrive", {});
  await world.post("/jobs", {
    action: "dead_letters.discard",
    letters: { message_ids: [await idOf("D-2")] },
    reason: `${EMAIL} has cancelled`,
  });
  // Corrections: the value only in the original, and only in the correction.
  const correct = async (id: string, body: object) =>
    world.post(`/dead-letters/${await idOf(id)}/correct`, { body: JSON.stringify(body) });
  await correct("D-3", buildOrder("D-3"));
  await correct("D-5", invalid("D-5"));
  // Errors that were not redacted. The two dead letters share a group, and one of them stays.
  const thrown = (id: string, address: string) => ({
    ...buildFailure(id),
    reason: "definition_failed",
    detail: `write() failed: Error: no account for ${address} (at src/events.ts:7)`,
  });
  const notification = { ...buildUndelivered("A-1", EMAIL), messageGroupId: EMAIL };
  await putFailures(world.direct, [
    thrown("D-6", EMAIL),
    thrown("D-7", "taro@example.com"),
    notification,
  ]);
  // As a subscriber of version 0.3 writes them.
  const note = (id: string) => ({ kind: "subscriber failure", id, error: EMAIL });
  await putRows(world.owner.dynamodb, "Ops", [
    note(notification.id),
    note("handled-later"),
    { kind: "subscriber signal", id: "mailer", error: EMAIL },
  ]);
  await world.deliver("A-1", async ({ remember }) => {
    await remember(() => ({ to: EMAIL }));
    throw new Error("The mailbox is full");
  });
  const others = async () => [
    await world.rows.inbox("other"),
    await world.get(`/dead-letters/${await idOf("D-7")}`),
  ];
  const before = await others();

  const hits = await world.search("ｈａｎａｋｏ@example.COM");
  const kinds = Object.entries(Object.groupBy(hits, ({ kind }) => kind));
  expect(Object.fromEntries(kinds.map(([kind, some]) => [kind, some.length]))).toEqual({
    event: 6,
    dead_letter: 9,
    undelivered: 1,
    remembered: 1,
    // The discard's audit row, job and request; the republish; a guessed id and an error of the
    // redrive; the subscriber's signal and its two errors.
    note: 9,
  });
  for (const hit of forced(hits)) await world.erase([hit], { value: EMAIL });
  await world.runImport();

  expect(await holding("hanako")).toEqual([]);
  expect(await world.search(EMAIL)).toEqual([]);
  expect(JSON.stringify([world.log, await world.get("/dead-letters/groups")])).not.toMatch(
    /hanako/i,
  );
  expect(await others()).toEqual(before);
  expect(await world.eventIds()).toEqual(["D-7", "other-2"]);
  expect((await world.get("/dead-letters")).count).toBe(2);
});

describe("an erased event", () => {
  test("keeps its receipt, is a duplicate when it is resent, and cannot be republished", async () => {
    await world.process(hers("B-1"));
    const receipt = await world.rows.inbox(receiptKey("B-1"));
    expect(await world.erase([event("B-1"), event("B-1"), event("B-0")])).toEqual([
      ...["erased", "already_erased", "not_found"],
    ]);
    expect(await world.erasures()).toMatchObject([
      { action: "event.erase", event_id: "B-1", actor: "admin@example.jp", reason: "Request 1042" },
    ]);
    expect(await world.rows.inbox(receiptKey("B-1"))).toEqual(receipt);
    world.asked.length = 0;
    expect(await world.process(hers("B-1"))).toMatchObject([{ outcome: { kind: "skipped" } }]);
    expect((await republish("B-1")).body.code).toBe("nothing_to_publish");
    expect(world.asked).toEqual([]);
    expect(await holding(EMAIL)).toEqual([]);
  });

  test("is still a duplicate if it has no receipt yet", async () => {
    await world.process(hers("B-2"));
    await world.rows.expire(receiptKey("B-2"));
    await world.rows.delete("Orders", { order_id: "B-2" });
    await world.erase([event("B-2")]);
    expect(await world.process(hers("B-2"))).toMatchObject([{ outcome: { kind: "skipped" } }]);
  });

  test("is not published by a republish that has read it before", async () => {
    await world.process(hers("B-3"));
    world.asked.length = 0;
    world.beforeNextCommit(() => world.erase([event("B-3")]));
    expect((await republish("B-3")).body.code).toBe("conflict");
    expect(world.asked).toEqual([]);
    expect(await world.rows.inbox("B-3")).toMatchObject({ status: "sent" });
  });

  test("is still listed if its id holds the value", async () => {
    await world.process(buildOrder(`signup-${EMAIL}`));
    await world.erase(await world.search(EMAIL));
    expect(await world.search(EMAIL)).toMatchObject([{ state: "erased", in_event_id: true }]);
  });
});

describe("a pending notification", () => {
  test("is erased only with force, and is then never published", async () => {
    await leavePending(hers("P-1"));
    expect(await world.search(EMAIL)).toMatchObject([{ id: "P-1", state: "unfinished" }]);
    expect(await world.erase([event("P-1")])).toEqual(["unfinished"]);
    expect(await world.erasures()).toEqual([]);
    expect(await world.erase([event("P-1", true)])).toEqual(["erased"]);

    world.time.ahead += 10 * MINUTE;
    await world.ask("POST /sweeper/run", { body: { reason: "a test" } });
    expect(await world.process(hers("P-1"))).toMatchObject([{ outcome: { kind: "skipped" } }]);
    expect(world.asked).toEqual([]);
    for (const state of ["sent", "pending", "parked"]) {
      expect((await world.get(`/event-count?state=${state}`)).count, state).toBe(0);
    }
    const { timeline } = await world.get("/events/P-1");
    expect(timeline.at(-1)).toMatchObject({ action: "event.erase" });
  });

  test("is not erased if a republish makes it pending during the erase", async () => {
    await world.process(hers("P-2"));
    world.faults.add({ service: "sns", operation: "PublishBatch", fault: { kind: "unavailable" } });
    world.beforeNextCommit(() => republish("P-2"));
    expect(await world.erase([event("P-2")])).toEqual(["unfinished"]);
    expect(await world.rows.inbox("P-2")).toHaveProperty("notification");
  });
});

describe("an erased dead letter", () => {
  async function refused(id: string) {
    await world.process(hers(id, { currency: "yen" }));
    return { kind: "dead_letter", id: await idOf(id), force: true } as const;
  }
  const queued = () => world.messaging.inspect(world.messaging.events).ready;

  test("does not come back from its copy, and the copy is deleted", async () => {
    await refused("C-1");
    await world.moveToDeadLetters(hers("C-2"));
    await world.put(world.messaging.undelivered.url, EMAIL, { event_id: "C-3", event_type: "e" });
    await world.runImport();
    expect(await world.erase(forced(await world.search(EMAIL)))).toEqual(Array(3).fill("erased"));
    expect(await world.runImport()).toMatchObject({ open: 0, undelivered: 0, error: undefined });
    expect(world.copies() + world.messaging.inspect(world.messaging.undelivered).ready).toBe(0);
    expect(await holding(EMAIL)).toEqual([]);
  });

  test("cannot be redriven, restored or corrected", async () => {
    const item = await refused("C-4");
    await world.erase([item]);
    for (const action of ["dead_letters.restore", "dead_letters.redrive"]) {
      const { outcomes } = await world.job(action, { message_ids: [item.id] });
      expect(outcomes).toEqual([{ outcome: "conflict", detail: "resolved", count: 1 }]);
    }
    const corrected = await world.post(`/dead-letters/${item.id}/correct`, { body: "{}" });
    expect(corrected.code).toBe("conflict");
    const detail = await world.get(`/dead-letters/${item.id}`);
    expect(detail).not.toHaveProperty("body");
    expect(detail.history).toMatchObject([{ action: "failed" }, { action: "erased" }]);
  });

  test("stays erased if a restore or a correction has read it before", async () => {
    const [discarded, open] = [await refused("C-5"), await refused("C-6")];
    const letters = { message_ids: [discarded.id] };
    await world.job("dead_letters.discard", letters);
    world.beforeNextCommit(() => world.erase([discarded]), "TodokeDeadLetters");
    await world.job("dead_letters.restore", letters);
    world.beforeNextCommit(() => world.erase([open]));
    const body = JSON.stringify(hers("C-6"));
    expect((await world.post(`/dead-letters/${open.id}/correct`, { body })).code).toBe("conflict");
    expect(await holding(EMAIL)).toEqual([]);
  });

  test("takes its guessed id out of the results of jobs", async () => {
    await world.process({ customerId: "K-0815", email: EMAIL });
    await world.job("dead_letters.redrive", {});
    await world.job("dead_letters.discard", { reason: "schema_failed" });
    expect(await world.erase(await world.search(EMAIL))).toEqual(["erased"]);
    expect(await holding("K-0815")).toEqual([]);
  });

  test("needs force while it is open, the revision that was found, and no redrive under way", async () => {
    const item = await refused("C-7");
    const [found] = await world.search(EMAIL);
    expect(await world.erase([{ ...item, force: false }])).toEqual(["unfinished"]);
    const redrive = { action: "dead_letters.redrive", letters: {}, reason: "a test" };
    world.beforeNextCommit(() => world.ask("POST /jobs", { body: redrive }));
    expect(await world.erase([item])).toEqual(["queued"]);
    expect(queued()).toBe(1);
    await world.process();
    expect(await world.erase([{ ...found, force: true }])).toEqual(["conflict"]);
    expect(await world.erasures()).toEqual([]);
  });
});

test("an erased result of remember does not repeat the call", async () => {
  const buy = vi.fn(() => ({ to: EMAIL }));
  const deliver = () =>
    world.deliver("R-1", async ({ remember }) => {
      await remember(buy);
      throw new Error("The mailbox is full");
    });
  await deliver();
  const hits = await world.search(EMAIL);
  expect(await world.erase([...hits, ...forced(hits)])).toEqual(["unfinished", "erased"]);
  expect(await deliver()).toMatchObject({
    error: expect.stringContaining("its result was erased"),
  });
  expect(buy).toHaveBeenCalledTimes(1);
});

describe("a stored refusal", () => {
  const refusal = { call: 1, message: `No credit for ${EMAIL}` };
  const put = (refusals: readonly object[], more: object = {}) =>
    world.rows.put("MailerInbox", {
      event_id: "mailer/R-1",
      claimed_until: 0,
      refusals: JSON.stringify(refusals),
      ...more,
    });
  const charge = (order_id: string) => [{ Put: { TableName: "Orders", Item: { order_id } } }];
  const stored = async () => (await world.rows.all("MailerInbox"))[0];

  test.each([
    ["message", refusal],
    ["reason", { call: 1, message: "No", reason: EMAIL }],
    ["cause", { call: 1, message: "No", cause: { cause: { code: EMAIL } } }],
  ])("is found by its %s, and erased with the others of its item", async (field, one) => {
    const missing = [{ key: ["id"], hash: "ab4711cd" }];
    await put([one, { call: 2, message: "No debt for Yamada", missing }]);
    for (const ours of [field, "4711"]) expect(await world.search(ours)).toEqual([]);
    const hits = await world.search(EMAIL);
    expect(hits).toMatchObject([{ kind: "refusal", event_id: "R-1", state: "unfinished" }]);
    expect(await world.search("R-1")).toMatchObject([{ kind: "refusal", in_event_id: true }]);
    const outcomes = await world.erase([...hits, ...forced(hits), ...forced(hits)]);
    expect(outcomes).toEqual(["unfinished", "erased", "already_erased"]);
    expect([...(await holding("hanako")), ...(await holding("yamada"))]).toEqual([]);
    expect(await world.search("erased")).toEqual([]);
    expect(await world.erasures()).toMatchObject([{ action: "refusal.erase", event_id: "R-1" }]);
  });

  test("and a result of remember are erased separately, or in one request", async () => {
    const putBoth = () => put([refusal], { remembered: JSON.stringify({ value: EMAIL }) });
    await putBoth();
    const hits = forced(await world.search(EMAIL));
    expect(await world.erase(hits)).toEqual(["erased", "erased"]);
    expect(await holding("hanako")).toEqual([]);
    for (const hit of hits) {
      await putBoth();
      await world.erase([hit]);
      expect(forced(await world.search(EMAIL))).toEqual(hits.filter((one) => one !== hit));
    }
  });

  test("that is removed meanwhile does not come back as erased", async () => {
    await put([refusal]);
    const hits = forced(await world.search(EMAIL));
    world.beforeNextCommit(() => put([]));
    expect(await world.erase(hits)).toEqual(["not_found"]);
    expect(await stored()).toMatchObject({ refusals: "[]" });
  });

  test("stays erased if an attempt is running, and the order is never charged", async () => {
    await put([refusal]);
    const beside = vi.fn();
    await world.deliver("R-1", async ({ once }) => {
      await once(charge("R-1")).catch(() => {});
      await world.erase(forced(await world.search(EMAIL)));
      await world.deliver("R-1", beside);
      throw new NotYet("Credit");
    });
    expect(beside).not.toHaveBeenCalled();
    expect(await holding("hanako")).toEqual([]);

    world.time.ahead += MINUTE;
    const outcome = await world.deliver("R-1", ({ once }) =>
      once(charge("R-1")).catch(() => once(charge("debt"))),
    );
    expect(outcome).toMatchObject({ error: expect.stringContaining("erased") });
    expect(JSON.stringify(await world.rows.all("Orders"))).not.toMatch(/"(R-1|debt)"/);
  });
});

test("a reason with the value is refused, and a note changes only if it holds the value", async () => {
  await world.process(hers("N-1"));
  const refusal = await world.requestErase([event("N-1")], {
    value: EMAIL,
    reason: "hanako@example.com asked",
  });
  expect(refusal.body).toMatchObject({ code: "invalid_request", issues: [{ path: "reason" }] });
  await republish("N-1");
  const notes = await world.search("a test");
  expect(await world.erase(notes, { value: EMAIL })).toEqual(["already_erased"]);
  expect((await world.get("/activity")).items).toMatchObject([{ reason: "a test" }]);
});

test("an unknown type is erased from the filter of a job", async () => {
  await world.process({ type: EMAIL, data: {} });
  await world.job("dead_letters.discard", { event_type: EMAIL });
  await world.erase(await world.search(EMAIL), { value: EMAIL });
  expect(await holding(EMAIL)).toEqual([]);
});

test("the reason of the sweeper's pause is erased, and the pause stays", async () => {
  await world.post("/sweeper/pause", { reason: `for ${EMAIL}` });
  expect(await world.erase(await world.search(EMAIL), { value: EMAIL })).toEqual([
    "erased",
    "erased",
  ]);
  expect(await holding("hanako")).toEqual([]);
  expect(await world.get("/sweeper")).toMatchObject({ state: "paused", pause: { reason: "…" } });
});

test("the search finds a body that has expired, until DynamoDB has deleted it", async () => {
  await world.process(hers("D-9", { currency: "yen" }));
  await world.job("dead_letters.discard", { message_ids: [await idOf("D-9")] });
  world.time.ahead += 31 * 24 * 60 * MINUTE;
  const hits = await world.search(EMAIL);
  expect(hits).toMatchObject([{ kind: "dead_letter", event_id: "D-9" }]);
  expect(await world.get(`/dead-letters/${hits[0]?.id}`)).not.toHaveProperty("body");
  expect(await world.erase(hits)).toEqual(["erased"]);
  expect(await holding("hanako")).toEqual([]);
});

test("the search reads a deployed inbox without a subscription, and fails if that is denied", async () => {
  await createTables(world.direct, { FaxInbox: subscriberInbox });
  await world.rows.put("FaxInbox", { event_id: "fax/A-1", remembered: JSON.stringify(EMAIL) });
  const deploy = (id: string) => world.rows.put("Ops", { kind: "subscriber_inbox", id });
  await Promise.all([deploy("DeletedInbox"), deploy("FaxInbox")]);
  const hits = await world.search(EMAIL);
  expect(hits).toMatchObject([{ kind: "remembered", event_id: "A-1" }]);
  expect(await world.erase(forced(hits))).toEqual(["erased"]);

  // The API's role has no access to a table with this name.
  await deploy("Secret");
  await expect(world.search(EMAIL)).rejects.toThrow("expected 503 to be 200");
  expect(world.iam.takeRefused()).toEqual([expect.stringMatching(/Scan on .*table\/Secret$/)]);
});

test("an address in the base64 of a link is found and erased", async () => {
  const token = Buffer.from(EMAIL).toString("base64url");
  await world.process(buildOrder("L-1", { customerId: `/u/${token}` }), buildOrder("L-2"));
  const hits = await world.search(EMAIL);
  expect(hits).toMatchObject([{ kind: "event", id: "L-1" }]);
  await world.erase(hits);
  expect(await holding(token)).toEqual([]);
});

describe("on FIFO", () => {
  const fifo = useWorld(() => startErasingWorld({ fifo: true }));

  test("the message group is erased too", async () => {
    for (const body of [buildOrder("F-1"), buildOrder("F-2", { currency: "yen" })]) {
      const ids = { MessageGroupId: EMAIL, MessageDeduplicationId: body.orderId };
      const QueueUrl = fifo.messaging.events.url;
      await fifo.owner.sqs.send(
        new SendMessageCommand({ QueueUrl, MessageBody: JSON.stringify(body), ...ids }),
      );
    }
    await fifo.process();
    expect(await fifo.erase(forced(await fifo.search(EMAIL)))).toEqual(["erased", "erased"]);
    await fifo.runImport();
    expect((await fifo.scanTables()).join()).not.toContain("hanako");
    expect(fifo.copies()).toBe(0);
  });
});

test("the requests of docs/personal-data.md get the answers that are printed there", async () => {
  const manual = readFileSync(new URL("../../../docs/personal-data.md", import.meta.url), "utf8");
  const [search, erase] = Array.from(
    manual.matchAll(/```http\nPOST \S+\n(.*)\n\n200\n([^`]*)```/g),
    (texts) => texts.slice(1).map((text) => JSON.parse(text)),
  );
  await world.process(hers("I-1001"));
  expect({ items: await world.search(search?.[0].value) }).toMatchObject(search?.[1]);
  expect((await world.requestErase([], erase?.[0])).body).toEqual(erase?.[1]);
});
