// Batches that are longer than a window. DynamoDB is a stand-in, and work is counted, not timed.
import { createQueueRecord } from "@todoke/testing/queue-record";
import { expect, test, vi } from "vitest";
import {
  type Groups,
  isOpen,
  type PreparedSlot,
  selectIndependent,
  settle,
} from "../recording/order.ts";
import { createRetry } from "../recording/outcome.ts";
import { type Entry, toEntry } from "./entry.ts";
import { recordAll } from "./loop.ts";
import { storeBlockingRefusals } from "./store-refusals.ts";

vi.setConfig({ testTimeout: 60_000 });

interface Given {
  readonly hasLoad?: boolean;
  /** So many were recorded by an earlier delivery. Only the first event has `load()`. */
  readonly recordedBefore?: number;
  readonly groupSize?: number;
  readonly isRefused?: (position: number) => boolean;
  readonly idOf?: (position: number) => string;
  readonly change?: (entries: readonly Entry[]) => void;
}

/** Records events that all write one row. `steps` counts each look at an event's outcome. */
async function record(count: number, given: Given = {}) {
  const { hasLoad, groupSize = 1, isRefused, idOf = String, change, recordedBefore } = given;
  const counts = { steps: 0, lookups: 0, loads: 0, transactions: 0 };
  const done = Array.from({ length: recordedBefore ?? 0 }, (_, position) => idOf(position));
  const redelivered = recordedBefore !== undefined;
  const entries = Array.from({ length: count }, (_, position) => {
    const event = { eventId: idOf(position), writes: [{ rowId: "row", item: {} }], redelivered };
    const prepared = { kind: "prepared", event };
    const load = async () => {
      counts.loads += 1;
      return { guards: [{ rowId: "row" }], result: prepared };
    };
    const isUnloaded = hasLoad || (redelivered && position === 0);
    const content = isUnloaded ? { kind: "unloaded", event, load } : prepared;
    let outcome: Entry["outcome"];
    return Object.defineProperty(
      toEntry({ record: createQueueRecord(""), content } as never),
      "outcome",
      {
        get() {
          counts.steps += 1;
          return outcome;
        },
        set(value) {
          outcome = value;
        },
      },
    );
  });
  change?.(entries);
  const groups = Object.values(Object.groupBy(entries, (_, n) => Math.floor(n / groupSize)));
  const context = {
    timeLeft: () => 30_000,
    recorder: {
      async record(ready: Groups<PreparedSlot>) {
        counts.transactions += 1;
        for (const slot of selectIndependent(ready, () => ["row"]).flat()) {
          const { eventId } = slot.prepared;
          if (isRefused?.(Number(eventId))) {
            slot.outcome = { kind: "refused", reason: "write_refused", detail: "" };
          } else {
            slot.outcome = { kind: "recorded" };
            done.push(eventId);
          }
        }
      },
      async findDuplicates(events: { eventId: string }[]) {
        counts.lookups += 1;
        return events.map(({ eventId }) => done.includes(eventId) && { kind: "already-applied" });
      },
    },
    deadLetters: {
      async send(all: { eventId: string }[]) {
        done.push(...all.map(({ eventId }) => eventId));
        return all.map(() => ({ kind: "sent" }));
      },
    },
  } as never;
  await recordAll(groups as never, context, (window) => storeBlockingRefusals(window, context));
  expect(entries.filter(isOpen)).toEqual([]);
  return { ...counts, done };
}

test.each<[string, Given]>([
  ["a standard queue", {}],
  ["a standard queue, with load()", { hasLoad: true }],
  ["FIFO", { groupSize: 3_000 }],
  ["FIFO, with load()", { groupSize: 3_000, hasLoad: true }],
  ["FIFO, with refusals", { groupSize: 3_000, isRefused: (n) => n % 3 === 1 }],
])("on %s, ten times the events on one row take at most 15 times the steps", async (_, given) => {
  const [small, large] = [await record(300, given), await record(3_000, given)];
  expect(large.steps / small.steps).toBeLessThan(15);
  expect(large.done).toEqual(Array.from({ length: 3_000 }, (_, n) => String(n)));
});

test("events with load() are looked up together, and a far copy again after the first", async () => {
  const idOf = (position: number) => String(position === 299 ? 0 : position);
  const { lookups, done } = await record(300, { hasLoad: true, idOf });
  expect([lookups, done.length]).toEqual([2, 299]);
});

test.each([1, 300])(
  "a redelivery with one load() takes no transaction for a duplicate, in groups of %i",
  async (groupSize) => {
    const { lookups, transactions, done } = await record(300, { recordedBefore: 290, groupSize });
    expect([lookups, transactions, done.length]).toEqual([1, 10, 300]);
  },
);

test("copies that wait for another database do not hold back the events behind them", async () => {
  const idOf = (position: number) => (position < 200 ? "copy" : String(position));
  const change = ([first]: readonly Entry[]) => {
    if (first === undefined) return;
    first.prepared = { sql: { write: { database: {} } } } as never;
    settle([first], createRetry("unavailable"));
  };
  expect((await record(203, { idOf, change })).done).toEqual(["200", "201", "202"]);
});
