// Answers that a local engine does not give. test/recording has the tests on real engines.
import {
  type CancellationReason,
  ConditionalCheckFailedException,
  TransactionCanceledException,
  type TransactWriteItemsInput,
} from "@aws-sdk/client-dynamodb";
import { expect, test } from "vitest";
import { parseMergeable } from "../definition/mergeable.ts";
import { toWrite } from "../definition/write.ts";
import { selectNext, toSlot } from "./order.ts";
import type { PreparedEvent } from "./prepared-event.ts";
import { createRecorder } from "./record.ts";

/** Its writes are the inbox row, the receipt and the given rows. */
const event = (
  eventId: string,
  { rows = [eventId], bytes = 1, supersedable = false, ...changes }: Changes = {},
): PreparedEvent => ({
  eventId,
  eventType: "t",
  fingerprint: "",
  receipt: "included",
  redelivered: false,
  mismatch: () => undefined,
  writes: [eventId, `receipt ${eventId}`, ...rows.map((row) => `row ${row}`)].map((event_id) => ({
    ...toWrite({ TableName: "T", Item: { event_id } }, ["event_id"]),
    bytes,
    supersedable,
  })),
  ...changes,
});
type Changes = Partial<PreparedEvent & { rows: string[]; bytes: number; supersedable: boolean }>;

const cancel = (...reasons: (string | CancellationReason)[]) =>
  new TransactionCanceledException({
    message: "",
    $metadata: {},
    CancellationReasons: reasons.map((Code) => (typeof Code === "string" ? { Code } : Code)),
  });
const error = (name: string) => Object.assign(new Error(), { name });
const [NONE, FAILED, CONFLICT] = ["None", "ConditionalCheckFailed", "TransactionConflict"];
const EXISTS = { Code: FAILED, Item: {} };

/**
 * @param answers to the first calls; later ones succeed
 * @returns the outcomes, and a log of each pause and of the events in each transaction
 */
async function record(groups: PreparedEvent[][], answers: object[] = [], timeLeft = 30_000) {
  const log: (string | number)[] = [];
  const send = async ({ input }: { input: TransactWriteItemsInput }) => {
    const keys = input.TransactItems?.map(({ Put }) => Put?.Item?.event_id?.S ?? "");
    log.push(keys?.filter((key) => !key.includes(" ")).join("") ?? "other");
    const answer = answers.shift() ?? {};
    if (answer instanceof Error) throw answer;
    return answer;
  };
  const sleep = async (milliseconds: number) => void log.push(milliseconds);
  const recorder = createRecorder({
    dynamodb: { send } as never,
    tableName: "T",
    sleep,
    random: () => 1,
  });
  const slots = groups.map((group) => group.map(toSlot));
  while (selectNext(slots).length > 0) await recorder.record(selectNext(slots), () => timeLeft);
  const outcomes = slots.flat().map(({ outcome }) => Object(outcome ?? { kind: "open" }));
  return {
    log,
    outcomes: outcomes.map(
      ({ kind, reason, why }) => ({ refused: reason, "given-back": why })[String(kind)] ?? kind,
    ),
  };
}

// With this little time nothing is retried, so the first answer decides.
test.each([
  [
    "a conflict hides whether the inbox row is pending",
    cancel(CONFLICT, EXISTS, EXISTS),
    "transaction_conflict",
  ],
  [
    "a conflict hides whether the receipt exists",
    cancel(NONE, CONFLICT, EXISTS),
    "transaction_conflict",
  ],
  ["the inbox row is not returned", cancel(FAILED, EXISTS, NONE), "unavailable"],
  ["the receipt is not returned", cancel(NONE, FAILED, EXISTS), "unavailable"],
  ["a row is throttled", cancel(NONE, {}, "ThrottlingError"), "throttled"],
  ["a table is throttled", cancel(NONE, NONE, "ProvisionedThroughputExceeded"), "throttled"],
  ["the reason is unknown", cancel(NONE, NONE, "SomethingNew"), "unavailable"],
  ["there is no reason", cancel(NONE, {}, NONE), "unavailable"],
  ["a row is invalid", cancel(NONE, NONE, "ValidationError"), "write_refused"],
  ["a partition is full", cancel(NONE, NONE, "ItemCollectionSizeLimitExceeded"), "write_refused"],
  ["the request is invalid", error("SerializationException"), "write_refused"],
  ["a duplicate has an invalid row", cancel(EXISTS, EXISTS, "ValidationError"), "duplicate"],
])("if %s", async (_, answer, outcome) => {
  expect((await record([[event("a")]], [answer], 6_999)).outcomes).toEqual([outcome]);
});

test("pauses grow with each retry, and are longer for throttling", async () => {
  const answers = [cancel(CONFLICT), cancel(CONFLICT), cancel("ThrottlingError"), cancel(FAILED)];
  expect((await record([[event("a")]], answers, 7_000)).log).toEqual([
    "a",
    40,
    "a",
    80,
    "a",
    400,
    "a",
    800,
    "a",
  ]);
});

const rows = (count: number, prefix: string) =>
  Array.from({ length: count }, (_, index) => prefix + index);

test.each([
  ["100 items", [[event("a", { rows: rows(95, "a") })], [event("b")], [event("c")]], ["ab", "c"]],
  ["4 MB", [..."abc"].map((id) => [event(id, { rows: [], bytes: 1_048_576 })]), ["ab", "c"]],
  [
    "new events, or redelivered ones",
    [[event("a", { redelivered: true }), event("b")], [event("c")]],
    ["c", "ab"],
  ],
  [
    "no event before the creator of its row",
    [[event("a")], [event("b", { rows: ["a", "c"] })], [event("c")]],
    ["a", "b", "c"],
  ],
  ["no copy of a recorded event", [[event("a")], [event("a")]], ["a"]],
])("a transaction holds %s", async (_, groups, transactions) => {
  expect((await record(groups)).log).toEqual(transactions);
});

test.each([
  ["in a later transaction", event("b", { rows: rows(98, "b") }), [error("Timeout")]],
  ["when events are tried singly", event("b"), [error("ValidationException"), error("Timeout")]],
  ["after a conflict", event("b"), [cancel(CONFLICT), error("Timeout")]],
])("no event overtakes a failure in its group %s", async (_, second, answers) => {
  expect((await record([[event("a"), second]], answers)).outcomes).toEqual(["unavailable", "open"]);
});

test("an outage costs one call, and not one for each event", async () => {
  expect(await record([[event("a")], [event("b")]], [error("Timeout")])).toEqual({
    log: ["ab"],
    outcomes: ["unavailable", "unavailable"],
  });
});

test("the copy of a duplicate needs no call", async () => {
  expect(await record([[event("a")], [event("a")]], [cancel(EXISTS)])).toEqual({
    log: ["a"],
    outcomes: ["duplicate", "duplicate"],
  });
});

test.each([
  [100, true, false],
  [101, false, false],
  [101, true, true],
])(
  "%i events, redelivered: %s, are looked up first: %s",
  async (count, redelivered, isLookedUp) => {
    const { log } = await record(rows(count, "e").map((id) => [event(id, { redelivered })]));
    expect(log.includes("other")).toBe(isLookedUp);
  },
);

const receipt = { Responses: { T: [{ event_id: { S: "receipt\ta" } }] } };
const taken = new ConditionalCheckFailedException({ message: "", $metadata: {} });

test.each([
  ["is written", [], "superseded"],
  ["cannot be written", [error("Timeout"), receipt], "unavailable"],
  ["was written by another consumer", [taken, receipt], "already-applied"],
  ["exists but is not returned", [taken], "unavailable"],
])("the receipt of a superseded event %s", async (_, answers, outcome) => {
  const { outcomes } = await record(
    [[event("a", { supersedable: true })]],
    [cancel(NONE, NONE, EXISTS), ...answers],
  );
  expect(outcomes).toEqual([outcome]);
});

test("a recorded event is not refused, although its request is now invalid", async () => {
  expect((await record([[event("a")]], [error("ValidationException"), receipt])).outcomes).toEqual([
    "already-applied",
  ]);
});

test("a subscriber's invalid write is refused, and its claim is not taken for a receipt", async () => {
  const { receipt: _, ...claimed } = event("a");
  const { outcomes } = await record([[claimed]], [error("ValidationException"), receipt]);
  expect(outcomes).toEqual(["write_refused"]);
});

/** Its writes are the inbox row, the receipt, the given rows, and a mergeable addition to one row. */
function adding(eventId: string, changes: Changes = {}): PreparedEvent {
  const write = toWrite({
    TableName: "T",
    Key: { event_id: "row total" },
    UpdateExpression: "ADD yen :yen",
    ExpressionAttributeValues: { ":yen": 1 },
  });
  const mergeable = parseMergeable(write);
  if (typeof mergeable === "string") throw new Error(mergeable);
  const plain = event(eventId, { rows: [], ...changes });
  return { ...plain, writes: [...plain.writes, { ...write, mergeable }] };
}
const singles = (...events: PreparedEvent[]) => events.map((one) => [one]);
const abc = () => singles(adding("a"), adding("b"), adding("c"));

test.each([
  ["all events of the row", abc(), ["abc"]],
  ["several groups", [[adding("a"), adding("b")], [adding("c")]], ["abc"]],
  ["no unmarked event", singles(adding("a"), event("u"), adding("b")), ["ab", "u"]],
  ["no copy", singles(adding("a"), adding("b"), adding("a"), adding("c")), ["ab", "c"]],
  [
    "no event behind an unmarked one of its row",
    singles(adding("a"), adding("b"), event("u", { rows: ["total"] }), adding("c")),
    ["ab", "u", "c"],
  ],
  [
    "no event behind an unmarked one of its group",
    [[adding("a"), adding("b"), event("u"), adding("c")]],
    ["ab", "u", "c"],
  ],
  [
    "no two events that share another row",
    singles(adding("a", { rows: ["x"] }), adding("b", { rows: ["x"] }), adding("c")),
    ["a", "bc"],
  ],
  [
    "100 items",
    singles(adding("a", { rows: rows(95, "a") }), adding("b"), adding("c")),
    ["ab", "c"],
  ],
  ["4 MB", singles(...[..."abc"].map((id) => adding(id, { bytes: 1_000_000 }))), ["ab", "c"]],
])("a merged transaction holds %s", async (_, groups, transactions) => {
  expect((await record(groups)).log).toEqual(transactions);
});

test("an unmarked event does not wait until all merged transactions are done", async () => {
  const large = [..."abcdef"].map((id) => adding(id, { bytes: 1_000_000 }));
  expect((await record(singles(event("u"), ...large))).log).toEqual(["ab", "u", "cd", "ef"]);
});

test("an unmarked copy of a merged event needs no call", async () => {
  expect(await record(singles(adding("a"), adding("b"), event("a")))).toEqual({
    log: ["ab"],
    outcomes: ["recorded", "recorded", "already-applied"],
  });
});

// The items are: a's inbox row and receipt, the total, then those of b and of c.
const onTotal = (reason: string) => cancel(NONE, NONE, reason, NONE, NONE, NONE, NONE);
const onB = (reason: string | CancellationReason) => cancel(NONE, NONE, NONE, reason);

test.each([
  ["a conflict", [onTotal(CONFLICT), onTotal(CONFLICT)], ["abc", 40, "abc", 80, "abc"]],
  ["throttling", [onTotal("ThrottlingError")], ["abc", 100, "abc"]],
  ["a failed condition of the total", [onTotal(FAILED)], ["abc", "a", "b", "c"]],
  ["an invalid total", [onTotal("ValidationError")], ["abc", "a", "b", "c"]],
  ["an invalid request", [error("ValidationException")], ["abc", "a", "b", "c"]],
  ["a missing permission", [error("AccessDeniedException")], ["abc", "a", "b", "c"]],
  [
    "an invalid row of the last event",
    [cancel(NONE, NONE, NONE, NONE, NONE, "ValidationError")],
    ["abc", "ab", "c"],
  ],
])("a merged transaction refuses no event after %s", async (_, answers, log) => {
  expect(await record(abc(), answers)).toEqual({ log, outcomes: Array(3).fill("recorded") });
});

test("a duplicate leaves a merged transaction", async () => {
  expect(await record(abc(), [onB(EXISTS)])).toEqual({
    log: ["abc", "ac"],
    outcomes: ["recorded", "duplicate", "recorded"],
  });
});

test("a merged transaction without an answer is not repeated", async () => {
  expect(await record(abc(), [error("Timeout")])).toEqual({
    log: ["abc"],
    outcomes: Array(3).fill("unavailable"),
  });
});

test("without time for another merged try, only the event with the conflict is retried", async () => {
  expect(await record(abc(), [onB(CONFLICT), {}, cancel(CONFLICT)], 6_999)).toEqual({
    log: ["abc", 40, "a", "b", 40, "c"],
    outcomes: ["recorded", "transaction_conflict", "recorded"],
  });
});
