import type { Message } from "@aws-sdk/client-sqs";
import { type FailedMessage, storeFailures } from "@todoke/core/dead-letters/store";
import { readUndeliveredMessages } from "@todoke/operations/dead-letters/received";
import { buildOrder, buildProbeBody } from "@todoke/testing/domain";
import { startErasingWorld } from "@todoke/testing/erasing-world";
import { buildFailure, buildRetry, putRetries, putRows } from "@todoke/testing/fill";
import { useWorld } from "@todoke/testing/use-world";
import { describe, expect, test } from "vitest";

// A failure without `facts` is stored as version 0.6 stores it.

const world = useWorld(startErasingWorld);

const OLD_CRASH =
  "ProcessEndedError: The function crashed or timed out during the last attempt. Read its last log lines";

const groups = async () => (await world.get("/dead-letters/groups", "viewer")).items;
async function causeOf(code: string) {
  // Retry rows count only while their queue has messages.
  await world.put(world.messaging.events.url, "{}");
  await world.receive(world.messaging.events.url, 600);
  const { causes } = await world.get("/overview", "viewer");
  return causes.find((one: { code: string }) => one.code === code);
}
const store = (...changes: Partial<FailedMessage>[]) =>
  storeFailures(
    changes.map((change) => ({ ...buildFailure("O-1"), ...change })),
    () => 60_000,
    { ...world.owner, random: () => 0 },
  );

describe("a retry row", () => {
  const facts = { function: "transaction()", class: "RangeError" };
  const OLD = "transaction() failed: RangeError: Sato";
  const save = (error: string | undefined, more = {}) =>
    putRetries(world.direct, [{ ...buildRetry("O-1", { message_id: "m", error }), ...more }]);
  const listed = async () => (await world.get("/retrying", "viewer")).items[0];

  test.each([
    ["with other words", "The SQL for Sato went wrong", { facts }],
    ["of 0.6", OLD, {}],
  ])("%s names its function and class", async (_, error, more) => {
    await save(error, more);
    // An attempt without an error keeps the last one.
    await save(undefined, { facts: {} });
    const shown = { error: "transaction() failed: RangeError", error_function: "transaction()" };
    expect([await causeOf("load_failing"), await listed()]).toMatchObject([shown, shown]);
  });

  test("of today is not read by its words", async () => {
    await save(OLD, { facts: {} });
    expect(await listed()).toMatchObject({ error: "Error" });
  });

  test("whose text alone was replaced does not show the facts of the earlier error", async () => {
    await save(OLD, { facts });
    await save("load() failed: TypeError: Sato");
    expect(await causeOf("load_failing")).toMatchObject({ error: "load() failed: TypeError" });
  });

  test("with only the text of a crash is a crash", async () => {
    await save(OLD_CRASH);
    expect(await listed()).toMatchObject({ error: OLD_CRASH, error_case: "crashed" });
  });

  test("hides a class that can be a name, and loses it with its error", async () => {
    await save("load() failed: Sato: unknown", { facts: { function: "load()", class: "Sato" } });
    expect(JSON.stringify(await listed())).not.toContain("Sato");
    expect(await world.erase(await world.search("Sato"), { value: "Sato" })).toEqual(["erased"]);
    expect((await world.scanTables()).filter((item) => item.includes("sato"))).toEqual([]);
  });
});

test.each([
  ["payload_mismatch", "Postgres has a receipt with this id and other content", "only_in_postgres"],
  ["payload_mismatch", "An earlier event with this id differs in yen", undefined],
  ["commit_unknown", "This event was sent more than 30 days ago", "commit_too_old"],
] as const)("a %s of 0.6 has its case: %s", async (reason, detail, expected) => {
  await store({ reason, detail });
  expect((await groups())[0].error_case).toBe(expected);
});

describe("a dead letter", () => {
  const UNCONFIRMED = "SNS subscription is not confirmed. The topic delivers nothing";
  const unconfirmed = { case: "unconfirmed_subscription" } as const;
  const cases = async () =>
    [...(await groups()), ...(await world.list())].map((one) => one.error_case);

  test.each([
    [{ Type: "SubscriptionConfirmation", SubscribeURL: "https://sns.example/" }, unconfirmed],
    [{ type: "order.lost", data: {} }, { unknown_type: "order.lost" }],
    [buildProbeBody({ id: "P-1", breaks: "write" }), { function: "write()", class: "Error" }],
  ])("for %j and its counter get the facts %j", async (body, error_facts) => {
    await world.process(body);
    const rows = (await world.rows.all("TodokeDeadLetters")).filter(({ reason }) => reason);
    expect(rows).toMatchObject([{ error_facts }, { error_facts }]);
  });

  test.each([
    ["with other words", "Open the link", unconfirmed, unconfirmed.case],
    ["of 0.6", UNCONFIRMED, undefined, unconfirmed.case],
    ["of today that only has the words", UNCONFIRMED, {}, undefined],
  ])("%s has the right case", async (_, detail, facts, expected) => {
    await store({ reason: "unknown_type", detail, facts });
    expect(await cases()).toEqual([expected, expected]);
  });

  test("whose text alone was replaced does not show the facts of the earlier error", async () => {
    await store({ reason: "unknown_type", detail: UNCONFIRMED, facts: unconfirmed });
    const rows = (await world.rows.all("TodokeDeadLetters")).filter(({ reason }) => reason);
    const error = '"order.lost" is not registered';
    const updated = rows.map((row) => ({ ...row, error, detail: error }));
    await putRows(world.direct, "TodokeDeadLetters", updated);
    expect(await cases()).toEqual([undefined, undefined]);
  });

  test("with other words joins the stored group of its throw", async () => {
    const reason = "definition_failed";
    const facts = { function: "write()", class: "TypeError", location: "src/a.ts:7" };
    await store({ reason, detail: "write() failed: TypeError: Sato (at src/a.ts:7)" });
    await store({ reason, detail: "Ito broke it", facts });
    expect(await groups()).toMatchObject([
      { id: "1dd2063268e13ac9", count: 2, error: "write() failed: TypeError" },
    ]);
    await store({ reason, detail: "Ito broke it", facts: { ...facts, case: "may_be_committed" } });
    const detail =
      "An earlier delivery has probably committed its rows in Postgres, so do not discard it. Decide inside transaction(), then redrive. write() failed: TypeError: Sato (at src/a.ts:7)";
    await store({ reason, detail });
    expect(await groups()).toContainEqual(
      expect.objectContaining({ id: "23fa6af993d255a4", count: 2, error_case: "may_be_committed" }),
    );
  });

  test("of a subscriber that crashed says so, and joins the stored group", async () => {
    const queueArn = "arn:aws:sqs:ap-northeast-1:000000000000:Mailer";
    const crash = (message_id: string, error: string) =>
      buildRetry("O-1", { message_id, error, reason: "handler_failed" }, { reader: { queueArn } });
    const today = { ...crash("today", "It is gone"), facts: { case: "crashed" } } as const;
    await putRetries(world.direct, [today, crash("old", OLD_CRASH)]);
    const Attributes = { DeadLetterQueueSourceArn: queueArn };
    const moved = ["today", "old"].map((MessageId) => ({ MessageId, Body: "{}", Attributes }));
    const read = await readUndeliveredMessages(moved, [], world.context);
    await store(...read.map((one) => one.failure));
    const { items } = await world.get("/dead-letters/groups?kind=undelivered", "viewer");
    expect(items).toMatchObject([{ id: "87647621f3e3db70", count: 2, error_case: "crashed" }]);
  });

  test("leaves none of its own facts in the counter when it is erased", async () => {
    await world.process({ type: "Mr. Ito", data: {} }, { type: "Mr. Sato", data: {} });
    const hits = (await world.search("Sato")).map((hit) => ({ ...hit, force: true }));
    expect(await world.erase(hits)).toEqual(["erased"]);
    expect((await world.scanTables()).filter((item) => item.includes("sato"))).toEqual([]);
  });
});

describe("what an earlier attempt has left", () => {
  const facts = { stored_refusal: "kept", stored_result: true } as const;
  const error = "Error: No stock (at src/mail.ts:7)";
  const queueArn = () => world.messaging.events.arn.replace(/[^:]+$/, "mailer");
  const row = (id: string, reason: "handler_failed" | "not_yet" = "handler_failed") =>
    buildRetry(id, { message_id: id, error, reason }, { reader: { queueArn: queueArn() } });
  async function storeUndelivered(message: Message): Promise<void> {
    const read = await readUndeliveredMessages([message], [], world.context);
    await store(...read.map((one) => one.failure));
  }
  const undelivered = async () =>
    (await world.get("/dead-letters/groups?kind=undelivered", "viewer")).items;

  test.each([
    ["handler_failed", "subscriber_failing"],
    ["not_yet", "not_yet"],
  ] as const)("is on the row and the card of %s", async (reason, code) => {
    await putRetries(world.direct, [
      row("a", reason),
      { ...row("b", reason), facts },
      row("c", reason),
    ]);
    const url = world.messaging.events.url.replace(/[^/]+$/, "mailer");
    for (const body of ["a", "b", "c"]) await world.put(url, body);
    await world.receive(url, 600);
    expect(await causeOf(code)).toMatchObject(facts);
    const { items } = await world.get("/retrying", "viewer");
    expect(items.filter((one: object) => "stored_refusal" in one)).toMatchObject([
      { event_id: "b", ...facts },
    ]);

    // Version 0.6 writes another error, and leaves the facts.
    const next = row("b", reason);
    await putRetries(world.direct, [{ ...next, columns: { ...next.columns, error: "Other" } }]);
    world.time.ahead += 30_000;
    expect(await causeOf(code)).not.toHaveProperty("stored_refusal");
  });

  test("stays when SQS moves the notification, and does not change its group", async () => {
    await putRetries(world.direct, [row("a"), { ...row("b"), facts }]);
    const Attributes = { DeadLetterQueueSourceArn: queueArn() };
    for (const MessageId of ["a", "b"]) {
      await storeUndelivered({ MessageId, Body: "{}", Attributes });
      world.time.ahead += 1_000;
    }
    expect(await undelivered()).toMatchObject([{ count: 2, ...facts }]);
    expect(await world.get("/dead-letters/a", "viewer")).not.toHaveProperty("stored_refusal");
    expect(await world.get("/dead-letters/b", "viewer")).toMatchObject(facts);

    await world.job("dead_letters.discard", { message_ids: ["b"] });
    const [rest] = await undelivered();
    expect(rest.count).toBe(1);
    expect(rest).not.toHaveProperty("stored_refusal");
  });

  test("stays when the subscriber gives up", async () => {
    const text = (StringValue: string) => ({ DataType: "String", StringValue });
    const label = {
      source_message_id: "a",
      given_up_in: queueArn(),
      error_facts: JSON.stringify(facts),
    };
    await storeUndelivered({
      MessageId: "copy",
      Body: "{}",
      Attributes: { SentTimestamp: String(world.context.clock()) },
      MessageAttributes: { letter: text(JSON.stringify(label)), detail: text(error) },
    });
    expect(await undelivered()).toMatchObject([{ reason: "subscriber_gave_up", ...facts }]);
  });
});

test.each([
  ["ResourceNotFoundException", "table_inaccessible"],
  ["AccessDeniedException", "table_inaccessible"],
  ["InternalServerError", undefined],
])("DynamoDB's %s has the case %s", async (name, expected) => {
  const error = `Any words of ours: ${name}: No`;
  await putRetries(world.direct, [buildRetry("O-1", { reason: "unavailable", error })]);
  expect((await causeOf("not_recording")).error_case).toBe(expected);
});

test("the consumer stores facts also with an error that has none", async () => {
  world.faults.add({ operation: "TransactWriteItems", fault: { kind: "unavailable" } });
  await world.process(buildOrder("O-1"));
  const rows = (await world.rows.all("Ops")).filter(({ reason }) => reason === "unavailable");
  expect(rows).toMatchObject([{ error_facts: { text_hash: expect.any(String) } }]);
});
