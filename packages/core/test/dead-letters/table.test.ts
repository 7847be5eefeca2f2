import { randomBytes } from "node:crypto";
import { packMessage } from "@todoke/core/dead-letters/items";
import {
  closed,
  type DeadLetterRow,
  isGuess,
  type JobResult,
  withHistory,
  withResult,
} from "@todoke/core/dead-letters/row";
import { type FailedMessage, storeFailures } from "@todoke/core/dead-letters/store";
import {
  readDeadLetters,
  readMessages,
  updateDeadLetters,
  writesOf,
} from "@todoke/core/dead-letters/table";
import { transact } from "@todoke/core/dynamodb/transaction";
import { recordedAt as at, ttlWhenSent as in30Days, now } from "@todoke/testing/domain";
import { useWorld } from "@todoke/testing/use-world";
import { startWorld } from "@todoke/testing/world";
import { afterEach, expect, test } from "vitest";

const world = useWorld(startWorld);
afterEach(() => world.rows.clear("TodokeDeadLetters", "Ops"));

const timeLeft = () => 30_000;
const in400Days = 1_813_795_200;
const messageOf = (body: string) => ({ body, messageAttributes: {} });
const failure = (id: string, changes: Partial<FailedMessage> = {}): FailedMessage => ({
  id,
  sourceMessageId: id,
  message: messageOf("Tea"),
  receiveCount: 1,
  at: now,
  kind: "dead_letter",
  reason: "not_json",
  ...changes,
});
const store = (...failures: FailedMessage[]) => storeFailures(failures, timeLeft, world.host);
const read = async (id: string) =>
  (await readDeadLetters([id], world.host)).get(id) as DeadLetterRow;
const change = (id: string, to: (row: DeadLetterRow) => DeadLetterRow, packed?: Uint8Array) =>
  updateDeadLetters([id], (row) => row && { after: to(row), packed }, timeLeft, world.host);
const discard = (row: DeadLetterRow) => closed(row, { at, action: "discarded" });
const reopen = (row: DeadLetterRow) => ({ ...row, status: "open", closed_at: undefined }) as const;
const takeInto = (id: string) => (row: DeadLetterRow) => {
  const job: JobResult = { id, action: "redrive", actor: "hanako", at, outcome: "moved" };
  return { ...row, job };
};
const itemsWith = async (column: string, table = "TodokeDeadLetters") =>
  (await world.rows.all(table)).filter((item) => column in item);
const bodyOf = async (id: string, clock = () => now) =>
  (await readMessages([await read(id)], { ...world.host, clock })).get(id)?.body;

test("a dead letter is stored as a row, a body and a count", async () => {
  const named = {
    eventId: "Ａ-1",
    eventType: "t",
    detail: "line 7",
    version: "v",
    messageGroupId: "g",
  };
  const { group, original } = (await store(failure("m", named))).get("m") as DeadLetterRow;
  const cause = { group, shard: 4, reason: "not_json", error: "line #", event_type: "t" };
  expect(group).toHaveLength(16);
  expect(await read("m")).toEqual({
    error_facts: { text_hash: "5d705f9b" },
    former: [{ until: "2026-05-20T00:00:00.000Z" }],
    pk: "message m",
    sk: "row",
    message_id: "m",
    kind: "dead_letter",
    status: "open",
    ...cause,
    time_shard: "dead_letter open 4",
    group_shard: `${group} 4`,
    position: `${at} 00000 m`,
    event_id: "Ａ-1",
    event_id_guessed: false,
    search_id: "a-1",
    search_text: "tea",
    source_message_id: "m",
    last_message_id: "m",
    message_group_id: "g",
    receive_count: 1,
    detail: "line 7",
    version: "v",
    sent_at: at,
    failed_at: at,
    original,
    revision: 1,
    history: [{ at, action: "failed", reason: "not_json", detail: "line 7", version: "v" }],
  });
  expect(await itemsWith("count")).toEqual([
    {
      pk: "groups dead_letter",
      sk: `${group} 4`,
      count: 1,
      ...cause,
      error_facts: { text_hash: "73d65b0b" },
      first: { at, version: "v" },
      latest: { at, message_id: "m" },
    },
  ]);
  expect(await bodyOf("m")).toBe("Tea");
});

test("the definition's id replaces a guess, but not the id of a valid payload", async () => {
  const idOf = async () => {
    const row = await read("m");
    return [row?.event_id, row && isGuess(row)];
  };
  const message = messageOf('{"customerId":"C-1"}');
  await store(failure("m", { message, uncheckedId: "refund-undefined" }));
  expect(await idOf()).toEqual(["C-1", true]);
  await store(failure("m", { sourceMessageId: "second", uncheckedId: "refund-1" }));
  expect(await idOf()).toEqual(["refund-1", false]);
  await store(failure("m", { sourceMessageId: "third", eventId: "refund-2" }));
  await store(failure("m", { sourceMessageId: "fourth", uncheckedId: "refund-3" }));
  expect(await read("m")).toMatchObject({ event_id: "refund-2", event_id_guessed: false });
});

test("only a new message of an open dead letter is a new failure", async () => {
  await store(failure("m", { eventType: "t", message: messageOf('{"id":"guess"}') }));
  expect(await read("m")).toMatchObject({ event_id: "guess", event_id_guessed: true });
  const again = failure("m", { sourceMessageId: "again", reason: "row_missing", eventId: "known" });
  await store(failure("m"), again);
  await store(failure("m"), again);
  expect(await read("m")).toMatchObject({
    revision: 2,
    event_id: "known",
    event_id_guessed: false,
    event_type: "t",
  });
  expect(await itemsWith("count")).toMatchObject([{ reason: "row_missing", count: 1 }]);
  await change("m", discard);
  await store(failure("m", { sourceMessageId: "late" }));
  expect(await read("m")).toMatchObject({ revision: 3, status: "discarded" });
});

test("a group knows its first and its latest failure, in any order of arrival", async () => {
  const after = (seconds: number) =>
    failure(`m${seconds}`, { at: now + seconds * 1_000, version: `v${seconds}` });
  const expectRange = async (count: number, version: string, message_id: string) =>
    expect(await itemsWith("count")).toMatchObject([
      { count, first: { version }, latest: { message_id } },
    ]);
  await store(after(6), after(2), after(4));
  await store(after(3));
  await expectRange(4, "v2", "m6");
  await store(after(1), after(7));
  await store({ ...after(8), id: "m3" });
  await expectRange(6, "v1", "m3");
  await store(failure("other", { reason: "row_missing" }));
  await updateDeadLetters(
    ["other", "m1"],
    (row) => row && { after: discard(row) },
    timeLeft,
    world.host,
  );
  await expectRange(5, "v1", "m3");
});

test.each([
  ["another dead letter has entered its group", ["a"], () => store(failure("b"))],
  ["the rest of its group was closed", ["a", "b"], () => change("b", discard)],
  ["its row has changed", ["a"], () => change("a", takeInto("job"))],
])("closing a dead letter is cancelled if meanwhile %s", async (_, ids, meanwhile) => {
  await store(...ids.map((id) => failure(id)));
  const before = await read("a");
  const writes = await writesOf([{ before, after: discard(before) }], timeLeft, world.host);
  await meanwhile();
  expect(await transact(world.direct, writes, timeLeft)).toMatchObject({ kind: "cancelled" });
});

test("two writers of one new dead letter count it once", async () => {
  await store(failure("a"));
  const { packed } = packMessage(messageOf("Tea"));
  const writes = await writesOf(
    [{ before: undefined, after: await read("a"), packed }],
    timeLeft,
    world.host,
  );
  expect(await transact(world.direct, writes, timeLeft)).toMatchObject({ kind: "cancelled" });
});

test("only a closed dead letter expires, and it is not opened without its body", async () => {
  await store(failure("m"));
  await change("m", discard);
  expect(await itemsWith("ttl")).toMatchObject([{ ttl: in30Days }, { sk: "row", ttl: in400Days }]);
  for (const column of ["count", "group_shard", "search_text"])
    expect(await itemsWith(column)).toEqual([]);
  expect(await bodyOf("m", () => in30Days * 1_000 - 1)).toBe("Tea");
  expect(await bodyOf("m", () => in30Days * 1_000)).toBeUndefined();
  await change("m", reopen);
  expect(await itemsWith("ttl")).toEqual([]);
  expect(await itemsWith("count")).toMatchObject([{ count: 1 }]);

  await change("m", discard);
  await world.rows.delete("TodokeDeadLetters", {
    pk: "message m",
    sk: (await itemsWith("chunk"))[0]?.sk,
  });
  expect(await bodyOf("m")).toBeUndefined();
  await expect(change("m", reopen)).rejects.toThrow("12 times");
});

test("a correction replaces an earlier correction, and never the original", async () => {
  await store(failure("m"));
  for (const [body, chunks] of [
    ["Green", 2],
    ["Black", 2],
    ["Tea", 1],
  ] as const) {
    const { stored, packed } = packMessage(messageOf(body));
    await change("m", (row) => ({ ...row, corrected: stored }), packed);
    expect(await bodyOf("m")).toBe(body);
    expect(await itemsWith("chunk")).toHaveLength(chunks);
  }
});

test("large dead letters are stored in several transactions", async () => {
  const message = messageOf(randomBytes(750_000).toString("base64"));
  await store(...["a", "b", "c"].map((id) => failure(id, { message })));
  expect((await bodyOf("c")) === message.body).toBe(true);
  expect(await read("c")).toMatchObject({
    search_partial: true,
    search_text: message.body.slice(0, 1_000).toLowerCase(),
  });
  expect(world.gateway.counts().TransactWriteItems).toBe(2);
});

test("each job gets one result for a dead letter, and its counts agree", async () => {
  await store(failure("m", { eventId: "e", detail: "first" }));
  await change("m", takeInto("early"));
  await change("m", takeInto("late"));
  await store(failure("m", { jobId: "early" }));
  await store(failure("m", { sourceMessageId: "sent by hand", detail: "second" }));
  expect((await read("m")).job?.outcome).toBe("moved");
  for (const detail of ["third", "copy"]) await store(failure("m", { jobId: "late", detail }));
  await change("m", (row) => withResult(row, "recorded"));
  expect(await read("m")).toMatchObject({ detail: "third" });
  await change("m", takeInto("last"));

  const results = await itemsWith("job_id", "Ops");
  expect(results.map(({ kind, outcome, error }) => [kind, outcome, error]).sort()).toEqual([
    ["job early", "conflict", undefined],
    ["job last", "moved", undefined],
    ["job late", "came_back", "third"],
  ]);
  expect(results[0]).toMatchObject({ message_id: "m", event_id: "e", ttl: in400Days });
  const counts = (await itemsWith("count", "Ops")).filter(({ count }) => count !== 0);
  expect(counts.map(({ kind, id, count }) => [kind, id, count]).sort()).toEqual([
    ["outcomes early", "4 conflict ", 1],
    ["outcomes last", "4 moved ", 1],
    ["outcomes late", "4 came_back not_json", 1],
  ]);
});

test("a full history keeps its first entry, and loses routine entries before others", () => {
  const last = (...actions: string[]) => {
    const history = [...actions, ...Array(37).fill("corrected")].map((action) => ({ at, action }));
    const row = withHistory({ history } as never, { at, action: "corrected" });
    expect(row.history).toHaveLength(40);
    return row.history.map(({ action }) => action).filter((action) => action !== "corrected");
  };
  expect(last("failed", "redriven")).toEqual(["failed", "redriven"]);
  expect(last("failed", "restored", "redriven")).toEqual(["failed", "restored"]);
  expect(last("failed", "restored", "failed")).toEqual(["failed", "restored"]);
  expect(last("failed", "discarded", "restored")).toEqual(["failed", "restored"]);
});

test("storing fails without time, after twelve conflicts, and in an outage", async () => {
  await expect(storeFailures([failure("m")], () => 2_999, world.host)).rejects.toThrow("No time");
  world.faults.add({ fault: { kind: "transaction-conflict" } });
  await expect(store(failure("m"))).rejects.toThrow("cancelled");
  expect(world.gateway.counts().TransactWriteItems).toBe(12);
  world.faults.clear();
  world.faults.add({ operation: "TransactWriteItems", fault: { kind: "unavailable" } });
  await expect(store(failure("m"))).rejects.toThrow("Unavailable");
});
