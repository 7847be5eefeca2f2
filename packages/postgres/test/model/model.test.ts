// Compares the real consumer with the reference model. TODOKE_TEST_SEED and TODOKE_TEST_RUNS try more.
import { isDeepStrictEqual } from "node:util";
import fc from "fast-check";
import pg from "pg";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type SqlWorld, startSqlWorld } from "../world.ts";
import { deliverAll, type Message, type Observed, type Run } from "./deliveries.ts";
import type { Faults } from "./faults.ts";
import { EMPTY, type Event, onFifo, onStandard, type State, take } from "./model.ts";
import { PURSES_TABLE } from "./purses.ts";

let world: SqlWorld;
let pool: pg.Pool;
beforeAll(async () => {
  // Its topic and its dead-letter queue accept messages with and without a group.
  world = await startSqlWorld({ fifo: true });
  await world.postgres.query(PURSES_TABLE);
  pool = new pg.Pool({ connectionString: world.relay.url, max: 1 });
  pool.on("error", () => undefined);
});
afterAll(async () => {
  await pool?.end();
  await world?.stop();
});

// Runs

const CONDITIONS = ["open", "deposit", "withdraw", "raise"] as const;
const STAMPS = ["stamp", "stamp", "reward"] as const;
const LOAD = ["open", "raise", "spend", "audit", "draw"] as const;
const POSTGRES = ["sqlDeposit", "sqlWithdraw", "sqlWithdraw", "sqlLoaded"] as const;
const ALL = [...CONDITIONS, ...STAMPS, ...LOAD, ...POSTGRES, "invalid"] as const;

/** Few ids and rows, and events that are sent twice, so that events meet. */
const events = (idOf: (type: string, digit: string) => string, count: number) =>
  fc
    .constantFrom<readonly Event["type"][]>(CONDITIONS, STAMPS, LOAD, POSTGRES, ALL, ALL)
    .chain((types) =>
      fc.array(
        fc.record({
          type: fc.constantFrom(...types),
          id: fc.constantFrom(..."123456789ABC"),
          purse: fc.constantFrom("a", "a", "b"),
          coins: fc.integer({ min: 1, max: 4 }),
        }),
        { minLength: count - 2, maxLength: count - 2 },
      ),
    )
    .map((some) => some.map((event): Event => ({ ...event, id: idOf(event.type, event.id) })))
    .chain((some) =>
      fc.shuffledSubarray([...some, ...some.slice(0, 2)], { minLength: count, maxLength: count }),
    );

const SENT_IN = [
  undefined,
  undefined,
  undefined,
  undefined,
  "commit",
  "commit",
  "rollback",
  "other table",
] as const;

/** Joins some events with the one before them into an array, and sends some messages with `tx`. */
const inMessages = (all: fc.Arbitrary<readonly Event[]>, group?: string) =>
  fc
    .tuple(
      all,
      fc.infiniteStream(fc.nat(3), { noHistory: true }),
      fc.infiniteStream(fc.constantFrom(...SENT_IN), { noHistory: true }),
    )
    .map(([some, draws, ends]) => {
      const arrays: Event[][] = [];
      for (const event of some) {
        if (arrays.length === 0 || draws.next().value > 0) arrays.push([]);
        arrays.at(-1)?.push(event);
      }
      return arrays.map(
        (events): Message => ({ events, sentIn: ends.next().value, ...(group && { group }) }),
      );
    });

const callFault = fc.constantFrom("fail", "lose answer", "lose answer", "conflict", "crash");
const faultsOfDelivery: fc.Arbitrary<Faults> = fc.record(
  {
    calls: fc.array(fc.tuple(fc.nat(24), callFault), { maxLength: 4 }).map(Object.fromEntries),
    down: fc.subarray(["Publish", "SendMessage", "TodokeDeadLetters", '"Ops"'], { maxLength: 1 }),
    retryAfter: fc.dictionary(fc.constantFrom(..."123456789ABC"), fc.constantFrom(1, 60, 3_600)),
    sql: fc.record({
      at: fc.constantFrom(/begin/i, /purses/, /commit/i),
      fault: fc.constantFrom("disconnect", "lose-answer"),
    }),
  },
  { requiredKeys: ["calls", "down"] },
);
const someFaults = fc.array(faultsOfDelivery, { minLength: 1, maxLength: 4 });
const noFaults = fc.constant([]);

const runs = (messages: fc.Arbitrary<readonly Message[]>, faults: fc.Arbitrary<Run["faults"]>) =>
  fc.record({ messages, batchSize: fc.constantFrom(10, 10, 10, 3), faults });

const anyId = (_: string, digit: string) => digit;
/** One id in two databases has one effect only if its events keep their order. */
const idByDatabase = (type: string, digit: string) => (type.startsWith("sql") ? "s" : "d") + digit;

async function forAll(all: fc.Arbitrary<Run>, check: (run: Run, observed: Observed) => void) {
  const property = fc.asyncProperty(all, async (run) => {
    check(run, withoutUnknownCommits(run, await deliverAll(world, pool, run)));
  });
  await fc.assert(property, {
    seed: Number(process.env.TODOKE_TEST_SEED ?? 1),
    // `npm test` uses PGlite, and has time for only a part of the runs.
    numRuns: Number(process.env.TODOKE_TEST_RUNS ?? (world.postgres.isReal ? 40 : 10)),
    unbiased: true,
    endOnFailure: true,
  });
}

// Comparing

/** Each event whose commit is in another table must be an open dead letter, and nothing else. */
function withoutUnknownCommits({ messages }: Run, observed: Observed): Observed {
  const isUnknown = (deadLetter: string) => deadLetter.endsWith(" commit_unknown");
  const sent = messages.flatMap(({ events, sentIn }) => (sentIn === "other table" ? events : []));
  expect(observed.deadLetters.filter(isUnknown).sort()).toEqual(
    sent.map(({ id }) => `${id} commit_unknown`).sort(),
  );
  return { ...observed, deadLetters: observed.deadLetters.filter((one) => !isUnknown(one)) };
}

/** The events of a rollback must have no effect at all. */
const eventsOf = ({ messages }: Run) =>
  messages.flatMap(({ events, sentIn }) =>
    sentIn === undefined || sentIn === "commit" ? events : [],
  );

const inOrder = ({ rows, notifications, deadLetters }: Observed): Observed => ({
  rows,
  notifications,
  deadLetters: deadLetters.toSorted(),
});

const unordered = (state: Observed): Observed =>
  inOrder({ ...state, notifications: state.notifications.toSorted() });

/** Whether the model reaches a wanted result in some order that keeps the order of each group. */
function hasOrder(groups: readonly (readonly Event[])[], isWanted: (state: State) => boolean) {
  const seen = new Set<string>();
  function search(state: State, left: typeof groups): boolean {
    const key = JSON.stringify([
      left.map(({ length }) => length),
      [state.rows, state.receipts].map((one) => Object.entries(one).sort()),
      [state.notifications, state.deadLetters].map((one) => one.toSorted()),
    ]);
    if (seen.has(key)) return false;
    seen.add(key);
    if (left.flat().length === 0) return isWanted(state);
    return left.some(
      ([next, ...rest], index) => next && search(take(state, next), left.with(index, rest)),
    );
  }
  return search(EMPTY, groups);
}

// The rules

const likeFifo = (run: Run, observed: Observed) =>
  expect(inOrder(observed)).toEqual(inOrder(onFifo(eventsOf(run))));

const likeStandard = (run: Run, observed: Observed) =>
  expect(unordered(observed)).toEqual(unordered(onStandard(eventsOf(run))));

test("a message group has the model's rows, dead letters and notifications, with any faults", () =>
  forAll(runs(inMessages(events(anyId, 9), "all"), someFaults), likeFifo));

test("a standard queue without faults has the result of the batch's order", () =>
  forAll(runs(inMessages(events(anyId, 9)), noFaults), likeStandard));

test("a standard queue with faults has the result of some order", () =>
  forAll(runs(inMessages(events(idByDatabase, 7)), someFaults), (run, observed) => {
    const groups = eventsOf(run).map((event) => [event]);
    const isWanted = (state: State) => isDeepStrictEqual(unordered(state), unordered(observed));
    expect(hasOrder(groups, isWanted), JSON.stringify(observed)).toBe(true);
  }));

test("message groups that share rows each keep their order", () => {
  const names = ["x", "y"];
  const groups = names.map((name) =>
    inMessages(
      events((_, digit) => name + digit, 5),
      name,
    ),
  );
  const messages = fc
    .tuple(...groups)
    .map(([x = [], y = []]) => [...x.slice(0, 2), ...y, ...x.slice(2)]);
  const byGroup = (state: Observed) => ({
    ...unordered(state),
    order: names.map((name) => state.notifications.filter((one) => one.startsWith(name))),
  });
  return forAll(runs(messages, someFaults), (run, observed) => {
    const groups = names.map((name) => eventsOf(run).filter(({ id }) => id.startsWith(name)));
    const isWanted = (state: State) => isDeepStrictEqual(byGroup(state), byGroup(observed));
    expect(hasOrder(groups, isWanted), JSON.stringify(observed)).toBe(true);
  });
});

// Stories that a seed could miss

const story = (steps: string, group?: string): Message[] =>
  steps.split(", ").map((step, index) => {
    const [type, coins = 1] = step.split(" ");
    const event = { type, id: `e${index}`, purse: "a", coins: Number(coins) } as Event;
    return { events: [event], ...(group && { group }) };
  });

const REFUSED_THEN_COVERED = [
  ["load", "open 1, spend 3, raise 4", "definition_failed", { a: 4 }],
  ["a condition", "open 1, withdraw 3, raise 4", "business_conflict", { a: 4 }],
  ["Postgres", "sqlDeposit 1, sqlWithdraw 3, sqlDeposit 3", "write_refused", { "sql/a": 4 }],
] as const;

test.each(
  REFUSED_THEN_COVERED.flatMap(([cause, steps, reason, rows]) =>
    [
      { outage: "SNS is down", down: ["Publish"] },
      { outage: "its row cannot be stored", down: ["TodokeDeadLetters"] },
      { outage: "SNS is down, and then the lookup fails", down: ["Publish", "TodokeDeadLetters"] },
    ].map((one) => ({ ...one, cause, steps, reason, rows })),
  ),
)(
  "on FIFO, an event that $cause refuses is not applied after later ones if $outage",
  async ({ steps, reason, rows, down }) => {
    const faults = down.map((part) => ({ down: [part] }));
    const run = { messages: story(steps, "all"), batchSize: 10, faults };
    expect(await deliverAll(world, pool, run)).toMatchObject({
      rows,
      deadLetters: [`e1 ${reason}`],
    });
  },
);

test("on a standard queue, a stored dead letter is not applied by a redelivery", async () => {
  const run = {
    messages: story("spend 3, open 4"),
    batchSize: 10,
    faults: [{ down: ["SendMessage"] }],
  };
  expect(await deliverAll(world, pool, run)).toMatchObject({
    rows: { a: 4 },
    deadLetters: ["e0 definition_failed"],
  });
});

test("an event does not wait for a NotYet in the other database that has its id", async () => {
  const messages = story("sqlWithdraw, open 4").map(({ events }) => ({
    events: events.map((event) => ({ ...event, id: "same" })),
  }));
  expect(await deliverAll(world, pool, { messages, batchSize: 10, faults: [] })).toMatchObject({
    rows: { a: 4 },
    deadLetters: ["same payload_mismatch"],
  });
});

test("an event sees a row that an earlier one of its batch creates at its second load", async () => {
  const run = { messages: story("stamp, stamp, reward"), batchSize: 10, faults: [] };
  expect((await deliverAll(world, pool, run)).notifications).toEqual(["e2 earned"]);
});

test("a copy that waited for another database is not loaded when the first is recorded", async () => {
  const messages = story("sqlLoaded 2, sqlLoaded 2").map(({ events }) => ({
    events: events.map((event) => ({ ...event, id: "same" })),
  }));
  expect(await deliverAll(world, pool, { messages, batchSize: 10, faults: [] })).toMatchObject({
    notifications: ["same 2"],
  });
});
