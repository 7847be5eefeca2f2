// Compares a real subscriber, and the consumer of its follow-ups, with the reference model.
// TODOKE_TEST_SEED and TODOKE_TEST_RUNS try more.
import { randomUUID } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import { NotYet } from "@todoke/core";
import { subscriberInbox } from "@todoke/core/dynamodb/tables";
import { tables } from "@todoke/testing/domain";
import * as fc from "fast-check";
import pg from "pg";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { Faults } from "../model/faults.ts";
import * as consumer from "../model/model.ts";
import { PURSES_TABLE } from "../model/purses.ts";
import { type SqlWorld, startSqlWorld } from "../world.ts";
import type * as attempts from "./attempt-model.ts";
import { playAttempts } from "./attempts.ts";
import { deliverAll, type Observed, type Run, type Turn } from "./deliveries.ts";
import { type handle, JARS_TABLE, writes, wrongWrites } from "./handler.ts";
import {
  answerOf,
  type Call,
  consume,
  EMPTY,
  fixed,
  type Model,
  type Notification,
  type OnError,
  pauseAtRefusal,
  reasonOfBug,
  type State,
  take,
  tryEarlier,
  tryLast,
} from "./model.ts";
import type { Delivery, History, Reopening } from "./rerun-model.ts";
import { playReruns } from "./reruns.ts";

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
  fallback: undefined,
  after: "nothing",
};

const IDS = ["1", "2", "3", "4", "5"];
const BUGS = ["GiveUp", ...Object.keys(wrongWrites)];
const coins = fc.integer({ min: 1, max: 4 });
const sometimes = <Value>(value: fc.Arbitrary<Value>, oneIn: number) =>
  fc.oneof({ arbitrary: fc.constant(undefined), weight: oneIn - 1 }, value);

const after = fc.constantFrom<Notification["after"]>(
  "nothing",
  "nothing",
  "mail",
  "broken mail",
  "wait",
);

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
    fallback: fc.constant(undefined),
    after,
  });

/** Its handler only returns the promise of its `once`. */
const withoutOtherSteps = ({ id, jar, coins, write }: Notification): Notification => ({
  ...PLAIN,
  id,
  jar,
  coins,
  write,
});

const withCopies = fc
  .tuple(...IDS.map(notification), notification("6").map(withoutOtherSteps))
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

const UPDATE_OR_CREATE = [
  ["topUp", "b", "open", "b"],
  ["sqlTopUp", "b", "sqlOpen", "b"],
] as const;

/** Pairs of a write and its fallback. At first, the jars `a` have one coin, and `b` and `c` are missing. */
const PAIRS = [
  ...UPDATE_OR_CREATE,
  // Charge, or else insert a debtor, who may be known.
  ["withdraw", "b", "open", "a"],
  ["withdraw", "a", "sqlOpen", "c"],
  ["sqlTip", "b", "sqlOpen", "a"],
  ["sqlWithdraw", "a", "sqlAdd", "c"],
  // This stock, or else that one.
  ["withdraw", "a", "sqlWithdraw", "a"],
  ["withdraw", "a", "sqlWithdraw", "b"],
  ["sqlWithdraw", "a", "withdraw", "b"],
] as const;

/** Two orders with the same writes, and coins for the jar that they try first. */
const rivals = (pair: (typeof PAIRS)[number]): fc.Arbitrary<Notification[]> => {
  const [write, jar, secondWrite, secondJar] = pair;
  const order = (id: string) =>
    fc
      .tuple(
        fc.constantFrom<OnError>(
          "decline",
          "decline",
          "decline",
          "decline",
          "fallback",
          "fallback",
          "fallback",
          "broken decline",
          "by reason",
          "report",
        ),
        // Not "give up": it can end a message in a turn with faults, which may leave a refusal stored.
        fc.constantFrom<OnError>(
          "throw",
          "throw",
          "report",
          "wait",
          "broken decline",
          "broken decline",
          "by reason",
        ),
        after,
      )
      .map(([onError, second, after]): Notification => {
        const fallback = { write: secondWrite, jar: secondJar, onError: second };
        return { ...PLAIN, id, write, jar, onError, fallback, after };
      });
  // With the bug, the coins arrive only in the replay.
  const refill = sometimes(fc.constant("GiveUp"), 3).map(
    (bug): Notification => ({ ...refillOf(write, jar), bug }),
  );
  return fc.tuple(order("1"), order("2"), refill);
};

const refillOf = (write: Call["write"], jar: string): Notification => ({
  ...PLAIN,
  id: `refill-${jar}`,
  write: write.startsWith("sql") ? "sqlAdd" : "add",
  jar,
  coins: 4,
});

const ONE_COIN = { a: 1, "sql/a": 1 };

/** Postgres commits, and DynamoDB gets no receipt. */
const afterSqlCommit: Turn = { faults: { sql: { at: /commit/i, fault: "lose-answer" } } };
const fallbackTurn = fc.oneof(turn, fc.constant(afterSqlCommit));

const runsWithFallbacks: fc.Arbitrary<Run> = fc.record({
  isFifo: fc.constantFrom(true, false, false),
  rows: fc.constant(ONE_COIN),
  notifications: fc.constantFrom(...PAIRS).chain(rivals),
  batchSize: fc.constantFrom(10, 2),
  turns: fc.tuple(
    fc.array(fallbackTurn, { maxLength: 2 }),
    fc.array(fallbackTurn, { maxLength: 1 }),
  ),
  consumerEvery: fc.constant(6),
  consumerFaults: fc.constant([]),
  // The two orders come first.
  ranks: fc.array(fc.nat(99), { minLength: 8, maxLength: 8 }).map((later) => [0, 0, 0, ...later]),
});

/** Both orders find no row, send, and then create it. The faults come after that. */
const races: fc.Arbitrary<Run> = fc
  .tuple(runsWithFallbacks, fc.constantFrom(...UPDATE_OR_CREATE).chain(rivals))
  .map(
    ([run, notifications]): Run => ({
      ...run,
      isFifo: false,
      notifications: notifications.map((one) => ({ ...one, onError: "decline" })),
      batchSize: 2,
      turns: [[{}, ...run.turns[0]], run.turns[1]],
    }),
  );

const { TODOKE_TEST_SEED, TODOKE_TEST_RUNS } = process.env;

/** @param wanted the features that the default runs must reach. Other seeds may miss some. */
async function playAll<Input>(
  all: fc.Arbitrary<Input>,
  defaultRuns: number,
  wanted: readonly string[],
  play: (input: Input) => Promise<Iterable<string>>,
) {
  const reached = new Set<string>();
  const property = fc.asyncProperty(all, async (input) => {
    for (const feature of await play(input)) reached.add(feature);
  });
  await fc.assert(property, {
    seed: Number(TODOKE_TEST_SEED ?? 1),
    numRuns: Number(TODOKE_TEST_RUNS ?? defaultRuns),
    plugins: [fc.unbiased()],
    endOnFailure: true,
  });
  if (TODOKE_TEST_SEED ?? TODOKE_TEST_RUNS) return;
  expect(
    wanted.filter((feature) => !reached.has(feature)),
    "not reached",
  ).toEqual([]);
}

const forAll = (
  all: fc.Arbitrary<Run>,
  wanted: readonly string[],
  check: (run: Run, observed: Observed) => void,
) =>
  playAll(all, 40, wanted, async (run) => {
    const observed = await deliverAll(world, pool, run);
    check(run, observed);
    return [...observed.features, ...featuresOf(run, observed)];
  });

const FEATURES = [
  ...["done", "skipped", "given-up", "not_yet", "handler_failed", "unavailable"],
  ...["fail", "lose answer", "repeat", "conflict", "crash", "a fault in the consumer"],
  ...["used_once", "used_remember"],
  ...["RetryAfter", "delayed"],
  "a remembered result",
  "a row in Postgres",
  "a second once after a refusal",
  "a wrong write whose error is caught",
  "a replay that writes",
  "a replay that finishes after once",
  "a handler that returns once",
  "a follow-up that is applied",
  "a copy of a refused follow-up in its batch",
  "a copy of a refused follow-up in a later batch",
];

const FALLBACK_FEATURES = [
  ...["crash", "lose answer", "a replay that writes", "a replay that finishes after once"],
  ...["report", "by reason"].map((choice) => `${choice} after a refused write`),
  ...["throw", "report", "wait", "broken decline", "by reason"].map(
    (choice) => `${choice} after a refused fallback`,
  ),
  ...["DynamoDB", "Postgres"].flatMap((database) => [
    `a lost race in ${database}`,
    `a fallback from ${database} to DynamoDB`,
    `a fallback from ${database} to Postgres`,
  ]),
];

function featuresOf({ notifications }: Run, { beforeDeploy, afterReplay, consumer }: Observed) {
  const keys = Object.keys(afterReplay.rows);
  const isCaught = ({ id, bug, onError }: Notification) =>
    bug &&
    bug in wrongWrites &&
    onError !== "throw" &&
    beforeDeploy.undelivered.includes(`${id} ${reasonOfBug(bug)}`);
  return Object.entries({
    "a row in Postgres": keys.some((key) => key.startsWith("sql/")),
    "a second once after a refusal": keys.some((key) => key.startsWith("refused/")),
    "a wrong write whose error is caught": notifications.some(isCaught),
    "a replay that writes": !isDeepStrictEqual(beforeDeploy.rows, afterReplay.rows),
    "a replay that finishes after once": notifications.some(
      ({ id }) =>
        beforeDeploy.sent.some((sent) => sent.startsWith(`${id}/written/`)) &&
        !beforeDeploy.receipts.includes(id) &&
        afterReplay.receipts.includes(id),
    ),
    "a follow-up that is applied": consumer.notifications.length > 0,
  }).flatMap(([feature, isReached]) => (isReached ? feature : []));
}

// Comparing

const replayOf = ({ notifications }: Run) => [...new Set(notifications)].map(fixed);
const startOf = ({ rows = {} }: Run): Model => ({ ...EMPTY, rows });
const startOfReplay = (state: Model): Model => ({ ...state, undelivered: [] });

const followUpsOf = ({ notifications }: Run, { sent }: State) =>
  sent.map(
    (id) => notifications.flatMap((one) => one.sends).find((one) => one.id === id) ?? answerOf(id),
  );

const inOrder = ({ rows, receipts, bought, sent, undelivered }: State): State => ({
  rows,
  receipts: receipts.toSorted(),
  bought: bought.toSorted(),
  sent,
  undelivered: undelivered.toSorted(),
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

const sorted = (byKey: object = {}) => Object.entries(byKey).sort();

/**
 * The states that look like the observed one, and that a model reaches in some order of the items.
 *
 * @param earlierSteps an item can take these any number of times, before its `step`
 */
function endsOfOrders<
  Full extends Seen & { readonly refusals?: object; readonly committed?: object },
  Seen,
  Item,
>(
  start: Full,
  items: readonly Item[],
  step: (state: Full, item: Item) => Full,
  normalise: (state: Seen) => { readonly rows: object },
  observed: Seen,
  earlierSteps: readonly (typeof step)[] = [],
): Generator<Full> {
  const wanted = normalise(observed);
  const seen = new Set<string>();
  function* search(state: Full, left: readonly Item[]): Generator<Full> {
    const normal = normalise(state);
    const numbers = left.map((item) => items.indexOf(item)).sort();
    const key = JSON.stringify([
      numbers,
      { ...normal, rows: sorted(normal.rows) },
      sorted(state.refusals),
      sorted(state.committed),
    ]);
    if (seen.has(key)) return;
    seen.add(key);
    if (left.length === 0 && isDeepStrictEqual(normal, wanted)) yield state;
    for (const [index, item] of left.entries())
      yield* search(step(state, item), left.toSpliced(index, 1));
    for (const item of left)
      for (const earlier of earlierSteps) {
        const next = earlier(state, item);
        if (next !== state) yield* search(next, left);
      }
  }
  return search(start, items);
}

// The rules

function likeFifo(run: Run, observed: Observed): void {
  const beforeDeploy = run.notifications.reduce(take, startOf(run));
  expect(inOrder(observed.beforeDeploy), "before the deploy").toEqual(inOrder(beforeDeploy));
  const afterReplay = replayOf(run).reduce(take, startOfReplay(beforeDeploy));
  expect(inOrder(observed.afterReplay), "after the replay").toEqual(inOrder(afterReplay));
  expect(consumedInOrder(observed.consumer), "the follow-ups").toEqual(
    consumedInOrder(consume(followUpsOf(run, afterReplay))),
  );
}

/** On a standard queue, others can change the rows between two attempts, and between two calls. */
function endsOnStandard(start: Model, notifications: readonly Notification[], observed: State) {
  // For other handlers these steps give no new result, and the search would be slow.
  const earlierSteps = [tryEarlier, pauseAtRefusal].map(
    (step) => (state: Model, one: Notification) =>
      one.fallback || ["wait", "report", "by reason"].includes(one.onError)
        ? step(state, one)
        : state,
  );
  return endsOfOrders(start, notifications, tryLast, unordered, observed, earlierSteps);
}

function likeSomeOrder(
  run: Run,
  { beforeDeploy, afterReplay, consumer: consumed }: Observed,
): void {
  const ends = endsOnStandard(startOf(run), run.notifications, beforeDeploy).flatMap((state) =>
    endsOnStandard(startOfReplay(state), replayOf(run), afterReplay),
  );
  expect(ends.some(Boolean), JSON.stringify({ beforeDeploy, afterReplay })).toBe(true);
  const followUps = followUpsOf(run, afterReplay);
  expect(
    endsOfOrders(consumer.EMPTY, followUps, consumer.take, consumedUnordered, consumed).some(
      Boolean,
    ),
    `the follow-ups: ${JSON.stringify(consumed)}`,
  ).toBe(true);
}

const likeModel = (run: Run, observed: Observed): void =>
  run.isFifo ? likeFifo(run, observed) : likeSomeOrder(run, observed);

test("a message group has the model's rows, receipts and follow-ups, with any faults", () =>
  forAll(runs(true), [...FEATURES, "behind_a_failure"], likeFifo));

test("a standard queue has the result of some order, with any faults", () =>
  forAll(runs(false), [...FEATURES, "claimed"], likeSomeOrder));

test("two orders with fallbacks on one row have the model's result, with any faults", () =>
  forAll(
    fc.oneof({ arbitrary: runsWithFallbacks, weight: 3 }, races),
    FALLBACK_FEATURES,
    likeModel,
  ));

// Attempts that decide otherwise

/** Mostly with `order`, which `second once` can only follow. */
const steps: fc.Arbitrary<attempts.Step[]> = fc
  .tuple(
    fc.shuffledSubarray<attempts.Step>(["remember", "email", "ship/a", "ship/b", "audit/a"], {
      maxLength: 4,
    }),
    fc.nat(4),
    fc.constantFrom<attempts.Step[]>(
      ...Array(9).fill(["order"]),
      [],
      [],
      ["read", "order"],
      ["read", "order"],
      ["read", "order", "read"],
      ["order", "read"],
      ["decline"],
      ["read", "decline"],
      ["read", "decline"],
      ["order", "second once"],
      ["charge or wait"],
      ["charge or throw"],
    ),
  )
  .map(([others, position, calls]) => others.toSpliced(position, 0, ...calls));

const attempt: fc.Arbitrary<attempts.Delivery> = fc.record({
  steps,
  end: fc.constantFrom("return", "return", "throw", "throw", "NotYet", "GiveUp", "no receipt"),
  crashes: sometimes(fc.constant(true), 4).map(Boolean),
  hasFunds: fc.boolean(),
  commitFault: sometimes(fc.constantFrom("not arrived", "not arrived", "lost answer", "late"), 2),
  isSqsDown: sometimes(fc.constant(true), 10).map(Boolean),
});

const DATABASES = ["DynamoDB", "Postgres"] as const;

const attemptHistories: fc.Arbitrary<attempts.History> = fc.record({
  databases: fc.record({
    charge: fc.constantFrom(...DATABASES),
    debt: fc.constantFrom(...DATABASES),
  }),
  deliveries: fc.array(attempt, { minLength: 3, maxLength: 5 }),
});

const ATTEMPT_FEATURES = [
  "other writes",
  "an unexpected event before once",
  "an unexpected event after once",
  "a replaced event at the return",
  "other events before remember",
  "a new event may leave before once",
  "a new event may leave after once",
  "a new event leaves if nothing was committed",
  ...DATABASES.flatMap((database) => [
    `a retry skips its rows in ${database}`,
    ...["not arrived", "lost answer", "late"].map((fault) => `${fault} in ${database}`),
    ...DATABASES.map((fallback) => `a sealed refusal of ${database} for ${fallback}`),
  ]),
  "a send is held until once",
  "a held send is dropped",
  "a new id is held until the earlier one",
  "a changed id at once",
  "a changed id at the return",
  "a new remember before once",
  "a return before once",
  "a second once",
  "a delivery after a second once",
  "a refusal that is waited for with debt",
  "a refusal that is thrown with debt",
  "a failed send",
  "a copy after the receipt",
];

test("a retry writes no row twice, and contradicts no earlier attempt, whatever its handler decides", () =>
  playAll(attemptHistories, 200, ATTEMPT_FEATURES, (one) => playAttempts(world, pool, one)));

test.each([
  ["Postgres", "an unexpected event after once"],
  ["DynamoDB", "a new event may leave after once"],
] as const)("in %s, a retry that has read nothing meets: %s", async (database, feature) => {
  const usual = { crashes: false, hasFunds: true, commitFault: undefined, isSqsDown: false };
  const features = await playAttempts(world, pool, {
    databases: { charge: database, debt: database },
    deliveries: [
      { ...usual, steps: ["order", "email"], end: "throw" },
      { ...usual, steps: ["order", "audit/a", "email"], end: "return" },
    ],
  });
  expect(features).toContain(feature);
});

// Running again

const reopening: fc.Arbitrary<Reopening> = fc.record({
  job: fc.constantFrom("A", "A", "B", "B", "C"),
  fault: sometimes(fc.constantFrom("fail", "lose answer", "repeat"), 4),
});

const delivery = (calls: Delivery["calls"][], ends: Delivery["end"][]): fc.Arbitrary<Delivery> =>
  fc
    .record({
      calls: fc.constantFrom(...calls),
      end: fc.constantFrom(...ends),
      claimFault: sometimes(fc.constantFrom("lose answer", "repeat", "repeat", "repeat"), 6),
      isOldVersion: sometimes(fc.constant(true), calls.includes("once") ? 4 : 15).map(Boolean),
      meanwhile: sometimes(reopening, 4),
    })
    // Version 0.6 writes the receipt with the rows, so no failure can follow its `once`.
    .map((one) => (one.isOldVersion && one.calls === "once" ? { ...one, end: "return" } : one));

const plainDelivery = delivery(["nothing"], ["return", "return", "return", "throw"]);
const anyDelivery = delivery(
  [
    "nothing",
    "once",
    "once",
    "once",
    "refused once",
    "refused once",
    "remember",
    "failed remember",
  ],
  ["return", "throw", "crash", "no receipt"],
);

/** A delivery, and then some writes of jobs. */
const rounds = (one: fc.Arbitrary<Delivery>, minLength: number, maxLength: number) =>
  fc
    .array(fc.tuple(one, fc.array(reopening, { minLength: 1, maxLength: 2 })), {
      minLength,
      maxLength,
    })
    .map((all) => all.flat(2));

const histories: fc.Arbitrary<History> = fc.record({
  database: fc.constantFrom("DynamoDB", "Postgres"),
  // Clocks differ, so a time alone must not be what keeps a job from a second run.
  handledBy: fc.record({ A: fc.constant(99), B: fc.constant(99), C: fc.nat(4) }),
  // After a call or a crash, no job reopens the receipt. So most histories begin without them.
  steps: fc
    .tuple(
      rounds(plainDelivery, 0, 2),
      rounds(anyDelivery, 1, 1),
      rounds(fc.oneof(plainDelivery, plainDelivery, anyDelivery), 1, 2),
    )
    .map((all) => all.flat()),
});

const RERUN_FEATURES = [
  ...["waiting", "not_handled", "handled_later"].map((answer) => `${answer} for a new job`),
  ...["started", "not_handled"].map((answer) => `${answer} while the handler runs`),
  ...["used_once", "used_remember", "steps_unknown"].map(
    (answer) => `${answer} after a call in an earlier attempt`,
  ),
  "waiting for a second job",
  "waiting for a repeated write",
  "waiting after a failed attempt",
  "started for a repeated write after its run",
  "started for a repeated write after another job's run",
  "used_once after a later run has written to DynamoDB",
  "used_once after a later run has written to Postgres",
  "used_remember after a later run has paid",
  "version 0.6 calls once in a later run",
];

test("running again writes rows once, repeats no call in remember, and adds one run for each job", () =>
  playAll(histories, 120, RERUN_FEATURES, (one) => playReruns(world, pool, randomUUID(), one)));

// Stories that a seed could miss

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
      timers: [],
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
      beforeDeploy: { receipts: [], undelivered: [`1 ${reasonOfBug(bug)}`] },
      afterReplay: { receipts: ["1"], rows: { a: 3 } },
    });
  },
);

// Stories of fallbacks. Each order is for 3 coins, and each refill brings 4.

const call = (write: Call["write"], jar: string, onError: OnError = "throw"): Call => ({
  write,
  jar,
  onError,
});
const order = (first: Call, fallback?: Call): Notification => ({ ...PLAIN, ...first, fallback });

/** Both jars `a` start with one coin. It also compares the run with the model. */
async function tell(notifications: readonly Notification[], changes?: Partial<Run>) {
  const run = { ...STORY, rows: ONE_COIN, consumerEvery: 6, notifications, ...changes };
  const observed = await deliverAll(world, pool, run);
  likeModel(run, observed);
  return observed;
}

test.each([
  ["DynamoDB", call("topUp", "b", "decline"), call("open", "b"), "b"],
  ["Postgres", call("sqlTopUp", "b", "decline"), call("sqlOpen", "b", "wait"), "sql/b"],
])("in %s, both of two racing first orders count", async (database, update, create, row) => {
  const one = order(update, create);
  const { beforeDeploy, features } = await tell([one, { ...one, id: "2" }], { isFifo: false });
  expect(features).toContain(`a lost race in ${database}`);
  expect(beforeDeploy).toMatchObject({ rows: { [row]: 6 }, undelivered: [] });
});

test.each([
  ["a refusal of DynamoDB", order(call("withdraw", "a", "report")), "a"],
  ["a refusal of Postgres", order(call("sqlWithdraw", "a", "report")), "sql/a"],
  [
    "the last of two refusals",
    order(call("withdraw", "a", "fallback"), call("withdraw", "b", "report")),
    "a",
  ],
])("a handler that reports %s and throws it is written after a refill", async (_, one, row) => {
  const { afterReplay } = await tell([one, refillOf(one.write, "a")]);
  expect(afterReplay).toMatchObject({ rows: { [row]: 2 }, undelivered: [] });
});

test.each([
  ["another row", call("withdraw", "b", "decline"), call("open", "a"), { b: 4 }],
  ["the row that was too low", call("withdraw", "a", "decline"), call("open", "a"), { a: 5 }],
  ["a row in Postgres", call("withdraw", "b", "decline"), call("sqlOpen", "a"), { b: 4 }],
  [
    "a row in the same SQL table",
    call("sqlTip", "b", "decline"),
    call("sqlOpen", "a", "report"),
    { "sql/b": 4 },
  ],
])("a decline whose fallback finds %s is never charged", async (_, charge, insert, rows) => {
  const { afterReplay } = await tell([order(charge, insert), refillOf(charge.write, charge.jar)]);
  expect(afterReplay.rows).toEqual({ ...ONE_COIN, ...rows });
  expect(afterReplay.undelivered).toEqual(["1 handler_failed"]);
});

test.each([
  ["one attempt", []],
  ["two attempts", [{ noMail: ["1"] }]],
])("two declines of %s both stay after refills", async (_, turns) => {
  const one = order(call("withdraw", "a", "decline"), call("withdraw", "b", "broken decline"));
  const { afterReplay } = await tell([one, refillOf("add", "a"), refillOf("add", "b")], {
    turns: [turns, []],
  });
  expect(afterReplay.rows).toEqual({ a: 5, b: 4, "sql/a": 1, "refused/1": 1 });
});

test.each([
  ["withdraw", "add"],
  ["withdraw", "sqlAdd"],
  ["sqlWithdraw", "add"],
  ["sqlWithdraw", "sqlAdd"],
] as const)(
  "a refused %s stays refused if the handler waits after its fallback %s",
  async (charge, debt) => {
    const one: Notification = {
      ...order(call(charge, "a", "fallback"), call(debt, "c")),
      after: "wait",
    };
    const { beforeDeploy, afterReplay } = await tell([one, refillOf(charge, "a")]);
    expect(beforeDeploy.undelivered).toEqual(["1 not_yet"]);
    expect(afterReplay).toMatchObject({ sent: ["1/written/1"], undelivered: [] });
    expect(afterReplay.rows).toEqual({
      ...ONE_COIN,
      [charge === "withdraw" ? "a" : "sql/a"]: 5,
      [debt === "add" ? "c" : "sql/c"]: 3,
    });
  },
);

test("a SQL fallback that is committed without an answer finishes in the next attempt", async () => {
  const one = order(call("sqlWithdraw", "a", "decline"), call("sqlAdd", "c"));
  const { beforeDeploy, features } = await tell([one], { turns: [[afterSqlCommit], []] });
  expect([...features]).toEqual(expect.arrayContaining(["unavailable", "done"]));
  expect(beforeDeploy.rows).toEqual({ ...ONE_COIN, "sql/c": 3 });
});

test.each([
  ["the refusal is stored", 2, { a: 2 }],
  ["the receipt is copied", 3, { a: 5, "sql/c": 3 }],
])("a crash before %s writes either the charge or its SQL fallback", async (_, number, rows) => {
  const one = order(call("withdraw", "a", "fallback"), call("sqlAdd", "c"));
  const { afterReplay, features } = await tell([one, refillOf("add", "a")], {
    isFifo: false,
    batchSize: 1,
    // The refill comes between the two attempts.
    ranks: [0, 1, 1, 0],
    turns: [[{ faults: { calls: { [number]: "crash" } } }], []],
  });
  expect(features).toContain("crash");
  expect(afterReplay.rows).toEqual({ ...ONE_COIN, ...rows });
});

test.each([
  ["the first is refilled", "a", "add", { a: 2 }],
  ["the second is refilled", "a", "sqlAdd", { "sql/a": 2 }],
  ["the first is refilled, and the SQL function waits", "b", "add", { a: 2 }],
] as const)("an order for one of two stocks finishes when %s", async (_, jar, add, rows) => {
  const one = order(call("withdraw", "a", "fallback"), call("sqlWithdraw", jar));
  const { afterReplay } = await tell([one, refillOf(add, "a")]);
  expect(afterReplay.rows).toEqual({ ...ONE_COIN, ...rows });
});

test.each([
  ["withdraw", "business_conflict"],
  ["sqlOpen", "business_conflict"],
  ["sqlWithdraw", "write_refused"],
] as const)("a %s is declined for %s, also after a refill", async (write, reason) => {
  const one = order(call(write, "a", "by reason"), call("topUp", "b"));
  const { afterReplay } = await tell([one, refillOf(write, "a"), refillOf("add", "b")]);
  expect(afterReplay).toMatchObject({ rows: { b: 7 }, sent: [`1/${reason}`] });
});

test.each([
  ["withdraw", { b: 1 }],
  ["sqlTip", { "sql/b/tips": 3 }],
  ["sqlTopUp", { "sql/b": 7 }],
] as const)("a %s waits for row_missing, also if that was stored", async (write, rows) => {
  // The failed send leaves the refusal stored.
  const { afterReplay } = await tell([order(call(write, "b", "by reason")), refillOf(write, "b")], {
    turns: [[{ faults: { down: ["SendMessage"] } }], []],
  });
  expect(afterReplay).toMatchObject({ rows, sent: ["1/row_missing"] });
});

const declinesInVain: typeof handle = (one, { once, remember }) =>
  once(writes.sqlWithdraw(one, pool)).catch(async (error) => {
    // The mail may have been sent.
    await remember(() => Promise.reject(new Error("The mail timed out"))).catch(() => undefined);
    throw error;
  });

const declinesByClass: typeof handle = (one, { once, remember }) =>
  once(writes.sqlWithdraw(one, pool)).catch(async (error) => {
    // After the refill, Postgres gives no error, so the cause is rebuilt without its class.
    if (!(error.cause instanceof pg.DatabaseError)) throw error;
    await remember(() => "declined");
    throw new Error("The mail's template is missing");
  });

test.each([
  ["the call of remember has failed", declinesInVain],
  ["the handler does not know its rebuilt cause", declinesByClass],
])("a refusal that is thrown again stays if %s", async (_, handler) => {
  const notifications = [PLAIN, refillOf("sqlAdd", "a")];
  const run = { ...STORY, rows: ONE_COIN, notifications, handlers: { 1: handler } };
  const { afterReplay } = await deliverAll(world, pool, run);
  expect(afterReplay).toMatchObject({ rows: { "sql/a": 5 }, undelivered: ["1 handler_failed"] });
});

test.each([
  ["add", "c"],
  ["sqlAdd", "sql/c"],
] as const)(
  "a decline stays if a retry waits before its committed fallback %s",
  async (debt, row) => {
    let attempts = 0;
    const handler: typeof handle = (one, { once, remember }) =>
      once(writes.withdraw(one, pool)).catch(async () => {
        attempts += 1;
        if (attempts === 2) throw new NotYet("Too few coins");
        await remember(() => "declined");
        await once(writes[debt]({ ...one, jar: "c" }, pool));
        if (attempts === 1) throw new Error("The mail service answered 503");
      });
    const notifications = [PLAIN, refillOf("add", "a")];
    const run = { ...STORY, rows: ONE_COIN, notifications, handlers: { 1: handler } };
    const { beforeDeploy, afterReplay } = await deliverAll(world, pool, run);
    expect(beforeDeploy.undelivered).toEqual(["1 not_yet"]);
    expect(afterReplay).toMatchObject({ rows: { a: 5, [row]: 3 }, undelivered: [] });
    expect(attempts).toBe(3);
  },
);
