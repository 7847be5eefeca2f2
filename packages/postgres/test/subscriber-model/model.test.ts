// Compares a real subscriber, and the consumer of its follow-ups, with the reference model.
// TODOKE_TEST_SEED and TODOKE_TEST_RUNS try more.
import { isDeepStrictEqual } from "node:util";
import { subscriberInbox } from "@todoke/core/dynamodb/tables";
import { tables } from "@todoke/testing/domain";
import fc from "fast-check";
import pg from "pg";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { Faults } from "../model/faults.ts";
import * as consumer from "../model/model.ts";
import { PURSES_TABLE } from "../model/purses.ts";
import { type SqlWorld, startSqlWorld } from "../world.ts";
import { deliverAll, type Observed, type Run, type Turn } from "./deliveries.ts";
import { JARS_TABLE, wrongWrites } from "./handler.ts";
import {
  consume,
  declineOf,
  EMPTY,
  fixed,
  type Notification,
  type State,
  take,
  tryEarlier,
} from "./model.ts";

let world: SqlWorld;
let pool: pg.Pool;
beforeAll(async () => {
  const Jars = { fields: { jar: "string" }, primaryIndex: { hashKey: "jar" } } as const;
  // Its topic and its dead-letter queue accept messages with and without a group.
  world = await startSqlWorld({ fifo: true, tables: { ...tables, Jars, Inbox: subscriberInbox } });
  await world.postgres.query(`${PURSES_TABLE}; ${JARS_TABLE}`);
  pool = new pg.Pool({ connectionString: world.relay.url, max: 1 });
  pool.on("error", () => undefined);
});
afterAll(async () => {
  await pool?.end();
  await world?.stop();
});

// Runs

const IDS = ["1", "2", "3", "4", "5"];
const BUGS = ["GiveUp", ...Object.keys(wrongWrites)];
const coins = fc.integer({ min: 1, max: 4 });
const sometimes = <Value>(value: fc.Arbitrary<Value>, oneIn: number) =>
  fc.oneof({ arbitrary: fc.constant(undefined), weight: oneIn - 1 }, value);

/** A `spend` is often refused, and a `raise` behind it would let its copy succeed. */
const followUps = (id: string) =>
  fc
    .tuple(
      fc.constantFrom<consumer.Event["type"][]>([], [], ["spend"], ["open"], ["spend", "raise"]),
      coins,
    )
    .map(([types, coins]) =>
      types.map((type) => ({ type, id: `${id}/${type}`, purse: "a", coins })),
    );

const notification = (id: string): fc.Arbitrary<Notification> =>
  fc.record({
    id: fc.constant(id),
    jar: fc.constantFrom("a", "a", "a", "b"),
    coins,
    buys: fc.boolean(),
    waits: fc.constantFrom(false, false, false, false, true),
    sends: followUps(id),
    write: fc.constantFrom(
      "nothing",
      "add",
      "open",
      "raise",
      "withdraw",
      "withdraw",
      "sqlAdd",
      "sqlAdd",
      "sqlAdd",
      "sqlWithdraw",
    ),
    bug: sometimes(fc.constantFrom(...BUGS), 3),
    onError: fc.constantFrom(
      "throw",
      "ignore",
      "fallback",
      "give up",
      "decline",
      "broken decline",
      "wait",
    ),
  });

const withCopies = fc
  .tuple(...IDS.map(notification))
  .chain((some) =>
    fc.shuffledSubarray([...some, ...some.slice(0, 2)], { minLength: some.length + 2 }),
  );

const callFault = fc.constantFrom("fail", "lose answer", "lose answer", "repeat", "crash");
/** A message group stops at its first failure, so the early calls matter most. */
const callNumber = fc.oneof(fc.nat(3), fc.nat(14));
const calls = fc.array(fc.tuple(callNumber, callFault), { maxLength: 4 }).map(Object.fromEntries);
const conflicts = fc.constantFrom(0, 0, 1, 2);
const down = (...parts: string[]) =>
  sometimes(fc.constantFrom(...parts), 3).map((part) => (part ? [part] : []));

const subscriberFaults: fc.Arbitrary<Faults> = fc.record(
  {
    calls,
    conflicts,
    down: down("SET done_at", "SET remembered", "ADD given_up", "SendMessage"),
    sql: fc.record({
      at: fc.constantFrom(/begin/i, /jars/, /commit/i),
      fault: fc.constantFrom("disconnect", "lose-answer"),
    }),
  },
  { requiredKeys: ["calls", "conflicts", "down"] },
);

const turn: fc.Arbitrary<Turn> = fc.record({
  faults: subscriberFaults,
  noMail: fc.subarray(IDS, { maxLength: 2 }),
});

const consumerFaults: fc.Arbitrary<Faults> = fc.record({
  calls,
  conflicts,
  down: down("Publish", "SendMessage", "TodokeDeadLetters", '"Ops"'),
});

const runs = (isFifo: boolean): fc.Arbitrary<Run> =>
  fc.record({
    isFifo: fc.constant(isFifo),
    notifications: withCopies,
    batchSize: fc.constantFrom(10, 10, 3),
    turns: fc.tuple(
      fc.array(turn, { minLength: 1, maxLength: 4 }),
      fc.array(turn, { maxLength: 2 }),
    ),
    consumerEvery: fc.constantFrom(1, 3, 6, 6),
    consumerFaults: fc.array(consumerFaults, { maxLength: 4 }),
    ranks: fc.array(fc.nat(99), { minLength: 17, maxLength: 17 }),
  });

const { TODOKE_TEST_SEED, TODOKE_TEST_RUNS } = process.env;

/** @param wanted the features that the default runs must reach. Other seeds may miss some. */
async function forAll(
  all: fc.Arbitrary<Run>,
  wanted: readonly string[],
  check: (run: Run, observed: Observed) => void,
) {
  const reached = new Set<string>();
  const property = fc.asyncProperty(all, async (run) => {
    const observed = await deliverAll(world, pool, run);
    check(run, observed);
    for (const feature of [...observed.features, ...featuresOf(run, observed)])
      reached.add(feature);
  });
  await fc.assert(property, {
    seed: Number(TODOKE_TEST_SEED ?? 1),
    numRuns: Number(TODOKE_TEST_RUNS ?? 40),
    unbiased: true,
    endOnFailure: true,
  });
  if (TODOKE_TEST_SEED ?? TODOKE_TEST_RUNS) return;
  expect(
    wanted.filter((feature) => !reached.has(feature)),
    "not reached",
  ).toEqual([]);
}

const FEATURES = [
  ...["done", "skipped", "given-up", "not_yet", "handler_failed", "unavailable"],
  ...["fail", "lose answer", "repeat", "conflict", "crash", "a fault in the consumer"],
  "RetryAfter",
  "a remembered result",
  "a row in Postgres",
  "a second once after a refusal",
  "a wrong write whose error is caught",
  "a replay that writes",
  "a follow-up that is applied",
  "a copy of a refused follow-up in its batch",
  "a copy of a refused follow-up in a later batch",
];

function featuresOf({ notifications }: Run, { beforeDeploy, afterReplay, consumer }: Observed) {
  const keys = Object.keys(afterReplay.rows);
  const isCaught = ({ id, bug, onError }: Notification) =>
    bug && onError !== "throw" && beforeDeploy.undelivered.includes(`${id} handler_failed`);
  return Object.entries({
    "a row in Postgres": keys.some((key) => key.startsWith("sql/")),
    "a second once after a refusal": keys.some((key) => key.startsWith("refused/")),
    "a wrong write whose error is caught": notifications.some(isCaught),
    "a replay that writes": !isDeepStrictEqual(beforeDeploy.rows, afterReplay.rows),
    "a follow-up that is applied": consumer.notifications.length > 0,
  }).flatMap(([feature, isReached]) => (isReached ? feature : []));
}

// Comparing

const replayOf = ({ notifications }: Run) => [...new Set(notifications)].map(fixed);
const startOfReplay = (state: State): State => ({ ...state, undelivered: [] });

const followUpsOf = ({ notifications }: Run, { sent }: State) =>
  sent.flatMap(
    (id) =>
      notifications
        .flatMap((one) => [...one.sends, declineOf(one.id)])
        .find((one) => one.id === id) ?? [],
  );

const inOrder = (state: State): State => ({
  ...state,
  receipts: state.receipts.toSorted(),
  bought: state.bought.toSorted(),
  undelivered: state.undelivered.toSorted(),
});

/**
 * A message can be given up, lose the answer to that, and succeed at its retry. It is then listed as
 * undelivered, which does no harm: the subscriber skips it when it is sent again.
 */
const unordered = (state: State): State =>
  inOrder({
    ...state,
    sent: state.sent.toSorted(),
    undelivered: state.undelivered.filter(
      (one) => !state.receipts.includes(one.split(" ")[0] ?? ""),
    ),
  });

const consumedInOrder = ({ rows, notifications, deadLetters }: Observed["consumer"]) => ({
  rows,
  notifications,
  deadLetters: deadLetters.toSorted(),
});

const consumedUnordered = (state: Observed["consumer"]) =>
  consumedInOrder({ ...state, notifications: state.notifications.toSorted() });

/** Whether a model that starts in this state reaches the observed one, in some order of the items. */
function hasOrder<Model extends Seen, Seen, Item>(
  start: Model,
  items: readonly Item[],
  step: (state: Model, item: Item) => Model,
  normalise: (state: Seen) => { readonly rows: object },
  observed: Seen,
): boolean {
  const wanted = normalise(observed);
  const seen = new Set<string>();
  function search(state: Model, left: readonly number[]): boolean {
    const normal = normalise(state);
    const key = JSON.stringify([left, { ...normal, rows: Object.entries(normal.rows).sort() }]);
    if (seen.has(key)) return false;
    seen.add(key);
    if (left.length === 0) return isDeepStrictEqual(normal, wanted);
    return items.some(
      (item, index) =>
        left.includes(index) &&
        search(
          step(state, item),
          left.filter((one) => one !== index),
        ),
    );
  }
  return search(start, [...items.keys()]);
}

// The rules

function likeFifo(run: Run, observed: Observed): void {
  const beforeDeploy = run.notifications.reduce(take, EMPTY);
  expect(inOrder(observed.beforeDeploy), "before the deploy").toEqual(inOrder(beforeDeploy));
  const afterReplay = replayOf(run).reduce(take, startOfReplay(beforeDeploy));
  expect(inOrder(observed.afterReplay), "after the replay").toEqual(inOrder(afterReplay));
  expect(consumedInOrder(observed.consumer), "the follow-ups").toEqual(
    consumedInOrder(consume(followUpsOf(run, afterReplay))),
  );
}

/** On a standard queue, other notifications can change the rows while one waits. */
const stepsOf = (notifications: readonly Notification[]) => [
  ...notifications.map((one) => (state: State) => take(state, one)),
  ...[...new Set(notifications)]
    .filter(({ onError }) => onError === "wait")
    .map((one) => (state: State) => tryEarlier(state, one)),
];

const apply = (state: State, step: (state: State) => State) => step(state);

function likeSomeOrder(
  run: Run,
  { beforeDeploy, afterReplay, consumer: consumed }: Observed,
): void {
  expect(
    hasOrder(EMPTY, stepsOf(run.notifications), apply, unordered, beforeDeploy),
    `before the deploy: ${JSON.stringify(beforeDeploy)}`,
  ).toBe(true);
  expect(
    hasOrder(startOfReplay(beforeDeploy), stepsOf(replayOf(run)), apply, unordered, afterReplay),
    `after the replay: ${JSON.stringify(afterReplay)}`,
  ).toBe(true);
  const followUps = followUpsOf(run, afterReplay);
  expect(
    hasOrder(consumer.EMPTY, followUps, consumer.take, consumedUnordered, consumed),
    `the follow-ups: ${JSON.stringify(consumed)}`,
  ).toBe(true);
}

test("a message group has the model's rows, receipts and follow-ups, with any faults", () =>
  forAll(runs(true), [...FEATURES, "behind_a_failure"], likeFifo));

test("a standard queue has the result of some order, with any faults", () =>
  forAll(runs(false), [...FEATURES, "claimed"], likeSomeOrder));

// Stories that a seed could miss

const PLAIN: Notification = {
  id: "1",
  jar: "a",
  coins: 3,
  buys: false,
  waits: false,
  sends: [],
  write: "add",
  bug: undefined,
  onError: "throw",
};

const STORY: Omit<Run, "notifications"> = {
  isFifo: true,
  batchSize: 10,
  turns: [[], []],
  consumerEvery: 1,
  consumerFaults: [],
  ranks: [0],
};

const story = (changes: Partial<Notification>, run?: Partial<Run>) =>
  deliverAll(world, pool, { ...STORY, notifications: [{ ...PLAIN, ...changes }], ...run });

test.each([
  { queue: "FIFO", batches: "one batch" },
  { queue: "FIFO", batches: "separate batches" },
  { queue: "standard", batches: "one batch" },
  { queue: "standard", batches: "separate batches" },
])(
  "on $queue, a refused follow-up that three attempts send in $batches is one dead letter",
  async ({ queue, batches }) => {
    const sends = [
      { type: "spend", id: "minus", purse: "a", coins: 3 },
      { type: "raise", id: "plus", purse: "a", coins: 4 },
    ] as const;
    const { consumer } = await story(
      { sends },
      {
        isFifo: queue === "FIFO",
        turns: [[{ noMail: ["1"] }, { noMail: ["1"] }], []],
        consumerEvery: batches === "one batch" ? 3 : 1,
      },
    );
    expect(consumer).toEqual({
      rows: { a: 4 },
      notifications: ["plus 4"],
      deadLetters: ["minus definition_failed"],
    });
  },
);

test.each([
  ["withdraw", "add", "a"],
  ["sqlWithdraw", "sqlAdd", "sql/a"],
] as const)("a declined %s stays declined after a top-up", async (write, add, row) => {
  const notifications: Notification[] = [
    { ...PLAIN, id: "1", write: add, coins: 1 },
    { ...PLAIN, id: "2", write, coins: 3, onError: "broken decline" },
    { ...PLAIN, id: "3", write: add, coins: 4 },
  ];
  const run = { ...STORY, notifications };
  const observed = await deliverAll(world, pool, run);
  expect(observed.afterReplay).toMatchObject({
    rows: { [row]: 5, "refused/2": 1 },
    sent: ["2/declined"],
  });
  likeFifo(run, observed);
});

test.each([
  ["withdraw", "add", "a"],
  ["sqlWithdraw", "sqlAdd", "sql/a"],
] as const)("a %s that sends and then waits is written after a top-up", async (write, add, row) => {
  const notifications: Notification[] = [
    { ...PLAIN, id: "1", write: add, coins: 1 },
    { ...PLAIN, id: "2", write, coins: 3, onError: "wait" },
    { ...PLAIN, id: "3", write: add, coins: 4 },
  ];
  const run = { ...STORY, notifications };
  const observed = await deliverAll(world, pool, run);
  expect(observed.afterReplay).toMatchObject({ rows: { [row]: 2 }, sent: ["2/declined"] });
  likeFifo(run, observed);
});

test.each(Object.keys(wrongWrites))(
  "a handler that ignores the error for '%s' gets its row after the deploy",
  async (bug) => {
    expect(await story({ bug, onError: "ignore" })).toMatchObject({
      beforeDeploy: { receipts: [], undelivered: ["1 handler_failed"] },
      afterReplay: { receipts: ["1"], rows: { a: 3 } },
    });
  },
);
