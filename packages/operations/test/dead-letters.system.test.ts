import { createHash } from "node:crypto";
import { type FailedMessage, storeFailures } from "@todoke/core/dead-letters/store";
import { startDeadLetterWorld } from "@todoke/testing/dead-letter-world";
import { buildOrder, buildProbeBody } from "@todoke/testing/domain";
import { useWorld } from "@todoke/testing/use-world";
import { expect, test } from "vitest";

const world = useWorld(startDeadLetterWorld);

const failure = (index: number, changes: Partial<FailedMessage> = {}): FailedMessage => ({
  id: `m-${index}`,
  sourceMessageId: `m-${index}`,
  eventId: `E-${index}`,
  kind: "dead_letter",
  reason: "schema_failed",
  receiveCount: 1,
  message: { body: "{}", messageAttributes: {} },
  at: Date.UTC(2026, 0, 1) + index * 1_000,
  ...changes,
});
const store = (failures: readonly FailedMessage[]) =>
  storeFailures(failures, () => 60_000, world.context);

async function search(term: string, role: "viewer" | "operator" = "operator") {
  const pages = await world.allPages(`/search/dead-letters?text=${encodeURIComponent(term)}`, role);
  return pages.flatMap(({ items }) => items).map(({ event_id }) => event_id);
}

test("the SQS message is kept if its row cannot be stored", async () => {
  world.faults.add({ operation: "TransactWriteItems", fault: { kind: "unavailable" } });
  expect(await world.process("not JSON")).toMatchObject([
    { outcome: { why: "not_dead_lettered" } },
  ]);
  expect([world.messaging.inspect(world.messaging.events).inflight, world.copies()]).toEqual([
    1, 0,
  ]);
});

test("concurrent deliveries, conflicts and a delivery after a discard leave exactly one row each", async () => {
  const failures = Array.from({ length: 25 }, (_, index) => failure(index));
  world.faults.add({ times: 5, fault: { kind: "transaction-conflict" } });
  await Promise.all([store(failures), store(failures), store(failures.toReversed())]);
  await world.job("dead_letters.discard", { message_ids: ["m-0"] });
  await store(failures);
  expect((await world.get("/dead-letters")).count).toBe(24);
  expect(await world.list()).toHaveLength(24);
  expect((await world.get("/dead-letters/m-1")).history).toHaveLength(1);
});

test("one cause is one group, and viewers see no payload in it", async () => {
  const broken = (id: string, note: string) => buildProbeBody({ id, note, breaks: "notify" });
  await world.process(broken("G-1", "order 1001"), broken("G-2", "order 1002"), broken("G-3", "7"));
  await world.refuse("secret", 2);
  const { items, count } = await world.get("/dead-letters/groups");
  expect(count).toBe(5);
  expect(items).toMatchObject([
    { count: 3, event_type: "probe", error: expect.stringContaining("cannot do #"), ongoing: true },
    { count: 2, event_type: "order.placed", reason: "schema_failed", first_version: "development" },
  ]);
  expect(await world.eventIds(`group=${items[1].id}`)).toEqual(["secret-1", "secret-0"]);
  for (const path of ["groups", "list", items[0].latest_message_id, items[1].latest_message_id]) {
    const { status, body } = await world.ask(`GET /dead-letters/${path}`, { as: "viewer" });
    expect(status).toBe(200);
    expect(JSON.stringify(body)).not.toMatch(/secret|cannot do|札幌/);
  }
  expect(await search("secret", "viewer")).toEqual([]);
  expect(await search("g-2", "viewer")).toEqual(["G-2"]);
  world.time.ahead += 300_000;
  expect((await world.get("/dead-letters/groups")).items[0].ongoing).toBe(false);
});

test("a filtered list has every match once, newest first, and an exact total", async () => {
  const filters: Record<string, (index: number) => boolean> = {
    "": () => true,
    // Few groups are read from the group index, many from the time index.
    "event_type=type-3": (index) => index % 40 === 3,
    "reason=row_missing": (index) => index % 2 === 1,
    "from=2026-01-01T00:00:10Z&to=2026-01-01T00:00:40Z": (index) => index >= 10 && index <= 40,
    "from=2027-01-01T00:00:00Z&to=2026-01-01T00:00:00Z": () => false,
  };
  const all = Array.from({ length: 120 }, (_, index) => index);
  await store(
    all.map((index) =>
      failure(index, {
        eventType: `type-${index % 40}`,
        reason: index % 2 ? "row_missing" : "not_json",
      }),
    ),
  );
  for (const [query, matches] of Object.entries(filters)) {
    const pages = await world.allPages(`/dead-letters/list?limit=17&${query}`);
    const items = pages.flatMap((page) => page.items);
    const expected = all.filter(matches).map((index) => ({ message_id: `m-${index}` }));
    expect(items, query).toMatchObject(expected.reverse());
    expect(pages[0].total, query).toBe(expected.length);
  }
});

test("a search finds every match, also beyond the indexed part of a body, without a call to SQS", async () => {
  const messageOf = (index: number) => ({
    body: JSON.stringify({ note: "x".repeat(index % 2 ? 2_000 : 1), customer: `Müller-${index}.` }),
    messageAttributes: {},
  });
  // One shard, so that the search needs several steps.
  const failures = Array.from({ length: 230 }, (_, index) =>
    failure(index, { message: messageOf(index) }),
  );
  await storeFailures(failures, () => 60_000, { ...world.context, random: () => 0 });
  world.faults.add({ service: "sqs", fault: { kind: "refuse" } });
  expect(await search("MÜLLER-1.")).toEqual(["E-1"]);
  expect(await search("müller-２.")).toEqual(["E-2"]);
  expect(await search("müller")).toEqual(failures.map(({ eventId }) => eventId).reverse());
  expect(await search("m-7")).toEqual(["E-7"]);
  expect((await world.get("/dead-letters/groups")).count).toBe(230);
});

test("a message of 1 MiB that cannot be compressed is stored whole, noticed and redriven", async () => {
  const event = (noise: string) =>
    JSON.stringify({ type: "probe", data: { id: "huge", orderId: "taken", noise } });
  const outputLength = 1_048_576 - event("").length;
  const bytes = createHash("shake256", { outputLength }).update("seed").digest();
  const body = event(
    Buffer.from(bytes.map((byte) => 35 + (byte % 91)))
      .toString()
      .replaceAll("\\", "!"),
  );
  await world.process(buildOrder("taken"));
  await world.process(body);
  const [{ message_id } = { message_id: "" }] = await world.list();
  expect((await world.get(`/dead-letters/${message_id}`)).body === body).toBe(true);
  expect(world.messaging.inspect(world.messaging.deadLetters).ready).toBe(1);
  expect((await world.job("dead_letters.redrive", {})).outcomes).toEqual([
    { outcome: "came_back", detail: "business_conflict", count: 1 },
  ]);
  const job = await world.post(`/dead-letters/${message_id}/correct`, {
    body: body.replace("taken", "fresh"),
  });
  expect(job.outcomes).toEqual([{ outcome: "recorded", count: 1 }]);
});

test("many large bodies do not exceed Lambda's answer", async () => {
  const message = { body: '"'.repeat(200_000), messageAttributes: {} };
  await store(Array.from({ length: 12 }, (_, index) => failure(index, { message })));
  const { letters, complete } = await world.post("/dead-letters/look", {});
  expect([letters.length, complete]).toEqual([12, true]);
  expect(letters.filter((one: object) => "body" in one)).toHaveLength(3);
});

test("a correction keeps the original and the attributes, and is written only with its audit row", async () => {
  const original = '{"id":"C-1","counter":"sum","by":"1"}';
  const { MessageId } = await world.put(world.messaging.events.url, original, {
    event_type: "counted",
  });
  await world.process();
  const path = `/dead-letters/${MessageId}`;
  const correct = (by: string, more = {}) =>
    world.post(`${path}/correct`, { body: original.replace('"1"', by), ...more });
  const { revision } = await world.get(path);

  const fault = world.faults.add({
    fault: { kind: "throttle", items: ({ table }) => table === "Ops" },
    operation: "TransactWriteItems",
  });
  expect((await correct("1")).code).toBe("unavailable");
  fault.remove();
  expect(await world.get(path)).toMatchObject({ body: original, revision });
  expect((await correct('"\u0000"')).code).toBe("invalid_request");
  expect((await correct("true", { revision })).outcomes).toMatchObject([{ outcome: "came_back" }]);
  expect((await correct("2", { revision })).code).toBe("conflict");
  expect((await correct("1")).outcomes).toMatchObject([{ outcome: "recorded" }]);
  expect((await correct("3")).code).toBe("conflict");

  expect(await world.get(`${path}/original`)).toEqual({ body: original });
  const corrected = {
    action: "corrected",
    actor: "admin@example.jp",
    reason: "a test",
    detail: "by",
  };
  expect((await world.get(path)).history).toMatchObject([
    { action: "failed" },
    corrected,
    { action: "failed" },
    corrected,
    { action: "recorded" },
  ]);
  expect((await world.get("/activity")).items).toMatchObject(
    Array(2).fill({ action: "dead_letters.correct" }),
  );
  // The row, the original and the last correction. All of them expire.
  expect((await world.rows.all("TodokeDeadLetters")).map((item) => "ttl" in item)).toEqual([
    true,
    true,
    true,
  ]);
});

test("a dead letter says when its id has been recorded meanwhile, even after the inbox row expires", async () => {
  await world.refuse("elsewhere", 1);
  expect((await world.list())[0]?.recorded).toBeUndefined();
  await world.process(buildOrder("elsewhere-0"));
  expect(await world.list()).toMatchObject([{ recorded: "meanwhile", state: "sent" }]);
  await world.pass(35 * 86_400_000);
  expect(await world.list()).toMatchObject([{ recorded: "meanwhile" }]);
});

test("an event of another type with the same id does not count as a fix", async () => {
  await world.process({ type: "order.cancelled", data: { orderId: "cancelled" } });
  await world.process(buildOrder("cancelled"));
  expect((await world.list()).map(({ state, recorded }) => [state, recorded])).toEqual([
    ["sent", undefined],
  ]);
});
