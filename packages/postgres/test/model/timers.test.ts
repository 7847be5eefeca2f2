// The properties of model.system.postgres.test.ts, where most events set timers. These are runs of
// their own, so that the other types are not rarer there.
import type { TransactWriteItem } from "@aws-sdk/client-dynamodb";
import { isTimerKey } from "@todoke/core/inbox/timer";
import { expect, test } from "vitest";
import { deliverAll, type Observed, type Run } from "./deliveries.ts";
import type { Transaction } from "./faults.ts";
import type { Event } from "./model.ts";
import {
  assertProperty,
  CONDITIONS,
  crashesAtTransactions,
  fromTimers,
  LOAD,
  type Mixes,
  oneGroup,
  POSTGRES,
  standardWithFaults,
  standardWithoutFaults,
  TIMED_POSTGRES,
  twoGroups,
} from "./properties.ts";
import { pool, useModelWorld, world } from "./world.ts";

useModelWorld();

const listReached = (cases: Record<string, boolean>) =>
  Object.entries(cases).flatMap(([name, isReached]) => (isReached ? name : []));

/** Undefined unless the item is an inbox row. A receipt and a timer have no `status`. */
const eventTypeOf = ({ Put }: TransactWriteItem) =>
  Put?.TableName === "ProcessedEvents" && Put.Item?.status ? Put.Item.event_type?.S : undefined;

/** What happened to a transaction with a timer. Nothing for any other. */
function listTransactionCases({ items, fault, isCommitted, refused }: Transaction): string[] {
  const timers = items.filter(({ Put }) => isTimerKey(Put?.Item?.event_id?.S ?? ""));
  if (timers.length === 0) return [];
  const types = items.flatMap((item) => eventTypeOf(item) ?? []);
  const count = (type: Event["type"]) => types.filter((other) => other === type).length;
  const followsSql = TIMED_POSTGRES.some(count);
  return listReached({
    "a row": isCommitted && count("timedWithdraw") + count("timedRaise") > 0,
    "several timers": isCommitted && timers.length > types.length,
    load: isCommitted && count("forecast") > 0,
    merged: isCommitted && count("timedTip") > items.filter(({ Update }) => Update).length,
    Postgres: isCommitted && followsSql,
    duplicate: refused.some(eventTypeOf),
    "failed condition": count("timedWithdraw") > 0 && refused.some(({ Update }) => Update),
    superseded: count("timedRaise") > 0 && refused.some(({ Put }) => Put?.TableName === "Orders"),
    conflict: fault === "conflict",
    "lost answer": isCommitted && fault === "lose answer",
    "crash between the databases": followsSql && fault === "crash",
  });
}

/** The cases that no single transaction shows. */
function listResultCases({ messages }: Run, { deadLetters, timers }: Observed): string[] {
  const events = messages.flatMap((message) => message.events);
  // A dead letter names only an id, so an id that several types use says nothing.
  const isRefused = (type: Event["type"], reason: string) =>
    events.some(
      ({ id }) =>
        deadLetters.includes(`${id} ${reason}`) &&
        events.every((event) => event.id !== id || event.type === type),
    );
  const dueIds = timers.map((timer) => timer.split(" ")[1]);
  return listReached({
    "same id": new Set(dueIds).size < dueIds.length,
    rollback: isRefused("timedSqlWithdraw", "write_refused"),
    mistake: isRefused("wrongTimer", "definition_failed"),
    "load with Postgres": isRefused("timedSqlLoaded", "definition_failed"),
  });
}

/**
 * Runs the four properties.
 *
 * @param wanted the cases that their runs together must reach with a timer
 */
async function forAll(mixes: Mixes, runs: number, wanted: readonly string[]): Promise<void> {
  const reached: string[] = [];
  async function deliver(run: Run): Promise<Observed> {
    const observed = await deliverAll(world, pool, run, (transaction) =>
      reached.push(...listTransactionCases(transaction)),
    );
    reached.push(...listResultCases(run, observed));
    return observed;
  }
  const properties = [
    oneGroup(mixes, crashesAtTransactions),
    standardWithoutFaults(mixes),
    standardWithFaults(mixes, crashesAtTransactions),
    twoGroups(mixes, crashesAtTransactions),
  ];
  for (const property of properties) await assertProperty(property, deliver, runs);
  expect(
    wanted.filter((name) => !reached.includes(name)),
    "no event with a timer had",
  ).toEqual([]);
}

const ALWAYS = ["same id", "duplicate", "conflict", "lost answer"];

test("events with rows in DynamoDB reach each case of timers, and store the model's timers", () =>
  forAll(
    [
      ["timedRaise", "timedRaise", "timedWithdraw", "timedWithdraw", "schedule", "forecast"],
      ["timedTip", "timedTip", "timedTip", "timedTip", "schedule", "forecast", "wrongTimer"],
    ],
    10,
    [
      ...ALWAYS,
      "a row",
      "several timers",
      "load",
      "merged",
      "failed condition",
      "superseded",
      "mistake",
    ],
  ));

test("events with rows in Postgres reach each case of timers, and store the model's timers", () =>
  forAll([[...TIMED_POSTGRES, ...TIMED_POSTGRES, ...TIMED_POSTGRES, "timedSqlLoaded"]], 8, [
    ...ALWAYS,
    "Postgres",
    "rollback",
    "load with Postgres",
    "crash between the databases",
  ]));

test.each([
  ["DynamoDB", CONDITIONS],
  ["DynamoDB, after load()", LOAD],
  ["Postgres", POSTGRES],
])("a timer for another day is refused, and all other copies are skipped: %s", async (_, types) => {
  let refusedCount = 0;
  async function deliver(run: Run): Promise<Observed> {
    const observed = await deliverAll(world, pool, run);
    const rows = await world.aws.rows.all("TodokeDeadLetters");
    refusedCount += rows.filter((row) => Object(row.error_facts).case === "other_timer").length;
    return observed;
  }
  const properties = [
    oneGroup([types], crashesAtTransactions),
    standardWithoutFaults([types]),
    standardWithFaults([types], crashesAtTransactions),
  ];
  for (const property of properties) await assertProperty(fromTimers(property), deliver, 8);
  expect(refusedCount).toBeGreaterThan(0);
});
