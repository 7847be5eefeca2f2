// The seeded runs, and how their results must agree with the reference model.
// TODOKE_TEST_SEED and TODOKE_TEST_RUNS try more.
import { isDeepStrictEqual } from "node:util";
import * as fc from "fast-check";
import { expect } from "vitest";
import type { Message, Observed, Run } from "./deliveries.ts";
import type { Faults } from "./faults.ts";
import { EMPTY, type Event, onFifo, onStandard, type State, take } from "./model.ts";

// Runs

export const CONDITIONS = ["open", "deposit", "withdraw", "raise"] as const;
export const MISTAKES = ["forgetful", "raiseAndCount"] as const;
export const STAMPS = ["stamp", "stamp", "reward"] as const;
export const LOAD = ["open", "raise", "spend", "audit", "draw"] as const;
export const POSTGRES = ["sqlDeposit", "sqlWithdraw", "sqlWithdraw", "sqlLoaded"] as const;
export const ALL = [...CONDITIONS, ...STAMPS, ...LOAD, ...POSTGRES, "invalid"] as const;
export const TIMED_POSTGRES = ["timedSqlDeposit", "timedSqlWithdraw"] as const;
export const TIMERS = [
  "timedWithdraw",
  "timedRaise",
  "timedTip",
  "schedule",
  "forecast",
  ...TIMED_POSTGRES,
  "wrongTimer",
  "timedSqlLoaded",
] as const;

/** Each list of events takes its types from one of these. */
export type Mixes = readonly (readonly Event["type"][])[];

/** Few ids and rows, and events that are sent twice, so that events meet. */
const events = (mixes: Mixes, idOf: (type: string, digit: string) => string, count: number) =>
  fc
    .constantFrom(...mixes)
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

/** For one stream. Several streams of a tuple would all draw the same random numbers. */
const choices = fc.record({
  joins: fc.constantFrom(false, false, false, true),
  sentIn: fc.constantFrom(...SENT_IN),
  depth: fc.constantFrom(undefined, 2, 2, 2, 2, 16, 16, 17),
});

/**
 * Joins some events with the one before them into an array, and sends some messages with `tx`. Some
 * are at the end of a chain that is too long.
 */
const inMessages = (all: fc.Arbitrary<readonly Event[]>, group?: string) =>
  fc
    .tuple(all, fc.iterator(choices, { minLength: Number.POSITIVE_INFINITY, noHistory: true }))
    .map(([some, draws]) => {
      const messages: (Message & { readonly events: Event[] })[] = [];
      for (const event of some) {
        const { done, value } = draws.next();
        if (done) throw new Error("The choices have ended");
        const { joins, sentIn, depth } = value;
        if (messages.length === 0 || !joins)
          messages.push({ events: [], sentIn, depth, ...(group && { group }) });
        messages.at(-1)?.events.push(event);
      }
      return messages;
    });

const callFault = fc.constantFrom("fail", "lose answer", "lose answer", "conflict", "crash");
const faultsOfDelivery: fc.Arbitrary<Faults> = fc.record(
  {
    calls: fc.array(fc.tuple(fc.nat(24), callFault), { maxLength: 4 }).map(Object.fromEntries),
    down: fc.subarray(["Publish", "SendMessage", "TodokeDeadLetters", '"Ops"'], { maxLength: 1 }),
    retryAfter: fc.dictionary(fc.constantFrom(..."123456789ABC"), fc.constantFrom(1, 3_000, 7_000)),
    sql: fc.record({
      at: fc.constantFrom(/begin/i, /purses/, /commit/i),
      fault: fc.constantFrom("disconnect", "lose-answer"),
    }),
  },
  { requiredKeys: ["calls", "down"] },
);
export const someFaults = fc.array(faultsOfDelivery, { minLength: 1, maxLength: 4 });

/** A merged batch has few transactions, so a fault of a random call rarely hits one. */
export const faultsOfTransactions = fc.array(
  fc
    .tuple(
      faultsOfDelivery,
      fc.array(fc.constantFrom(undefined, "conflict", "lose answer"), {
        minLength: 6,
        maxLength: 6,
      }),
    )
    .map(([faults, transactions]): Faults => ({ ...faults, transactions })),
  { minLength: 1, maxLength: 4 },
);

/**
 * After a commit in Postgres, a crash at a transaction comes between the two databases. Most of
 * `faultsOfDelivery` stop that commit, so most of these deliveries have no other fault.
 */
export const crashesAtTransactions = fc.array(
  fc.oneof(faultsOfDelivery, {
    weight: 3,
    arbitrary: fc.record({
      transactions: fc.array(fc.constantFrom(undefined, "conflict", "lose answer", "crash"), {
        minLength: 6,
        maxLength: 6,
      }),
    }),
  }),
  { minLength: 1, maxLength: 4 },
);
const noFaults = fc.constant([]);

const runs = (messages: fc.Arbitrary<readonly Message[]>, faults: fc.Arbitrary<Run["faults"]>) =>
  fc.record({ messages, batchSize: fc.constantFrom(10, 10, 10, 3), faults });

const anyId = (_: string, digit: string) => digit;
/** One id in two databases has one effect only if its events keep their order. */
const idByDatabase = (type: string, digit: string) => (/sql/i.test(type) ? "s" : "d") + digit;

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
  messages.flatMap(({ events, sentIn, depth, dueDay }) =>
    sentIn === undefined || sentIn === "commit"
      ? events.map((one) => ({ ...one, depth, dueDay }))
      : [],
  );

const inOrder = ({ rows, notifications, deadLetters, timers }: Observed): Observed => ({
  rows,
  notifications,
  deadLetters: deadLetters.toSorted(),
  timers: timers.toSorted(),
});

const unordered = (state: Observed): Observed =>
  inOrder({ ...state, notifications: state.notifications.toSorted() });

/** Whether the model reaches a wanted result in some order that keeps the order of each group. */
function hasOrder(groups: readonly (readonly Event[])[], isWanted: (state: State) => boolean) {
  const seen = new Set<string>();
  function search(state: State, left: typeof groups): boolean {
    const key = JSON.stringify([
      left.map(({ length }) => length),
      [state.rows, state.receipts, state.dueDays].map((one) => Object.entries(one).sort()),
      [state.notifications, state.deadLetters, state.timers].map((one) => one.toSorted()),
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

export interface Property {
  readonly runs: fc.Arbitrary<Run>;
  check(run: Run, observed: Observed): void;
}

export const oneGroup = (mixes: Mixes, faults: fc.Arbitrary<Run["faults"]>): Property => ({
  runs: runs(inMessages(events(mixes, anyId, 9), "all"), faults),
  check: (run, observed) => expect(inOrder(observed)).toEqual(inOrder(onFifo(eventsOf(run)))),
});

export const standardWithoutFaults = (mixes: Mixes): Property => ({
  runs: runs(inMessages(events(mixes, anyId, 9)), noFaults),
  check: (run, observed) =>
    expect(unordered(observed)).toEqual(unordered(onStandard(eventsOf(run)))),
});

export const standardWithFaults = (
  mixes: Mixes,
  faults: fc.Arbitrary<Run["faults"]>,
): Property => ({
  runs: runs(inMessages(events(mixes, idByDatabase, 7)), faults),
  check(run, observed) {
    const groups = eventsOf(run).map((event) => [event]);
    const isWanted = (state: State) => isDeepStrictEqual(unordered(state), unordered(observed));
    expect(hasOrder(groups, isWanted), JSON.stringify(observed)).toBe(true);
  },
});

export function twoGroups(mixes: Mixes, faults: fc.Arbitrary<Run["faults"]>): Property {
  const names = ["x", "y"];
  const groups = names.map((name) =>
    inMessages(
      events(mixes, (_, digit) => name + digit, 5),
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
  return {
    runs: runs(messages, faults),
    check(run, observed) {
      const groups = names.map((name) => eventsOf(run).filter(({ id }) => id.startsWith(name)));
      const isWanted = (state: State) => isDeepStrictEqual(byGroup(state), byGroup(observed));
      expect(hasOrder(groups, isWanted), JSON.stringify(observed)).toBe(true);
    },
  };
}

/** The same property, where timers for two days have sent most of the messages. */
export const fromTimers = ({ runs, check }: Property): Property => ({
  runs: fc
    .tuple(runs, fc.array(fc.constantFrom(undefined, 1, 1, 2, 2), { minLength: 10, maxLength: 10 }))
    .map(([run, days]) => ({
      ...run,
      messages: run.messages.map((message, index) => ({ ...message, dueDay: days[index] })),
    })),
  check,
});

export async function assertProperty(
  { runs, check }: Property,
  deliver: (run: Run) => Promise<Observed>,
  defaultRuns: number,
): Promise<void> {
  const property = fc.asyncProperty(runs, async (run) => {
    check(run, withoutUnknownCommits(run, await deliver(run)));
  });
  await fc.assert(property, {
    seed: Number(process.env.TODOKE_TEST_SEED ?? 1),
    numRuns: Number(process.env.TODOKE_TEST_RUNS ?? defaultRuns),
    plugins: [fc.unbiased()],
    endOnFailure: true,
  });
}
