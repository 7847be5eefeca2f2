// The sweeper's decisions, with given answers. test/sweeper has the tests on real engines.
import { expect, test, vi } from "vitest";
import {
  dueAt,
  pendingRow,
  pendingRows,
  type Row,
  sweepTime,
  sweptAt,
} from "../../test/sweeper/rows.ts";
import { isoTime } from "../base/time.ts";
import { toItem } from "../dynamodb/attribute-value.ts";
import { type InboxRow, readRow } from "../inbox/row.ts";
import type { Change, Claim } from "../publishing/backlog.ts";
import type { PublishOutcome } from "../publishing/publisher.ts";
import type { SweeperFlags } from "./runs.ts";
import { type Sweeper, sweep } from "./sweep.ts";

interface Given {
  fifo?: boolean;
  dryRun?: boolean;
  pageRows?: number;
  flags?: Partial<SweeperFlags>;
  /** Rows that earlier runs have stopped, in each shard. */
  stopped?: number;
  /** By event id. Everything else succeeds. */
  sns?: Record<string, PublishOutcome>;
  table?: Record<string, Change>;
}

/** Runs once, for ten seconds. Each round takes one second. */
async function run(stored: readonly Row[], given: Given = {}) {
  const { fifo = false, dryRun = false, pageRows = 1_000, flags, stopped = 0, sns, table } = given;
  const rows = stored.map((row) => readRow(toItem(row, "T")));
  const rounds: string[] = [];
  const changes: Record<string, string> = {};
  const saved: string[] = [];
  const change = (row: InboxRow, action: string): Change => {
    changes[row.event_id] = action;
    return table?.[row.event_id] ?? { kind: "done" };
  };
  const each = (action: string) => async (claims: readonly Claim[]) =>
    claims.map(({ row }) => change(row, action));
  const clearStoppedFlag = vi.fn();
  const sweeper: Sweeper = {
    fifo,
    clock: () => sweepTime + 1_000 * rounds.length,
    random: () => 0.5,
    backlog: {
      async due(shard, _times, _limit, _timeLeft, from) {
        const start = Number(from?.at?.N ?? 0);
        const rest = shard === "00" ? rows.slice(start) : [];
        const keys = rest
          .slice(0, pageRows)
          .map((row) => ({ eventId: row.event_id, dueAt, shard }));
        return {
          keys,
          next: rest.length > pageRows ? { at: { N: `${start + pageRows}` } } : undefined,
        };
      },
      countDue: async (_shard, _times, _timeLeft, from) => rows.length - Number(from?.at?.N),
      countStopped: async () => stopped,
      load: async (keys) =>
        keys.flatMap(({ eventId }) =>
          rows.filter((row) => row.event_id === eventId && row.status === "pending"),
        ),
      claim: async (claims) =>
        claims.map(({ row, nextDueAt }) => change(row, nextDueAt.slice(14, 22))),
      release: each("released"),
      fail: each("failed"),
      stop: async (some) => some.map((row) => change(row, "stopped")),
      markSent: vi.fn(),
    },
    publisher: {
      sizeLimit: vi.fn(),
      async publish(groups) {
        if (groups.length > 0)
          rounds.push(
            groups
              .flat()
              .map(({ eventId }) => eventId)
              .join(" "),
          );
        return new Map(
          groups.flat().map((one) => [one, sns?.[one.eventId] ?? { kind: "sent", messageId: "" }]),
        );
      },
    },
    runs: {
      readFlags: async () => ({
        paused: false,
        mayHaveStopped: false,
        stoppedNotedAt: undefined,
        ...flags,
      }),
      setStoppedFlag: vi.fn(),
      clearStoppedFlag,
      write: async ({ status, duration_ms }) => void saved.push(`${status} ${duration_ms}`),
    },
  };
  const report = await sweep(sweeper, () => 10_000 - 1_000 * rounds.length, {
    trigger: "schedule",
    dryRun,
  });
  return {
    ...report.run,
    rounds,
    changes,
    saved,
    isCleared: clearStoppedFlag.mock.calls.length > 0,
  };
}

const inGroup = (id: string, sequence: string, changes: Row = {}, position = 0) =>
  pendingRow(id, { source: { group_id: "g", sequence, position }, ...changes });
const error = "InternalError: no";
const lost: PublishOutcome = { kind: "unknown", error };

test("a group is ordered by sequence number, place in its message and time, over all pages", async () => {
  const rows = [
    inGroup("a", "9", {}, 5),
    inGroup("b", "10", { recorded_at: sweptAt }, 1),
    inGroup("c", "10", {}, 2),
    inGroup("d", "10", { recorded_at: sweptAt }, 2),
    inGroup("e", "11"),
  ];
  for (const listed of [rows, rows.toReversed()]) {
    expect((await run(listed, { fifo: true, pageRows: 2 })).rounds).toEqual([..."abcde"]);
  }
});

test.each<[string, Given, object]>([
  [
    "is not marked",
    { sns: { b: { kind: "unmarked", error } } },
    { sent: 2, failed: 1, changes: { b: "03:42.25" } },
  ],
  [
    "is refused for good",
    { sns: { b: { kind: "refused", error, permanent: true } } },
    { sent: 2, parked: 1, error, changes: { b: "stopped" } },
  ],
  ["fails", { sns: { b: lost } }, { sent: 1, failed: 1, error, changes: { b: "failed" } }],
  [
    "is throttled",
    { sns: { b: { ...lost, error: "Throttled: no" } } },
    { sent: 1, failed: 1, error: "Throttled: no", changes: { b: "released" } },
  ],
  [
    "has no time",
    { sns: { b: { kind: "not-started" } } },
    { sent: 1, status: "out_of_time", changes: { b: "released" } },
  ],
  [
    "is claimed elsewhere",
    { table: { b: { kind: "condition-failed" } } },
    { sent: 1, failed: 0, remaining: 1 },
  ],
  [
    "cannot be claimed",
    { table: { b: { kind: "failed", error } } },
    { sent: 1, failed: 1, remaining: 2, error },
  ],
])("the second of three rows in a group %s", async (_, given, expected) => {
  const rows = [inGroup("a", "1"), inGroup("b", "2"), inGroup("c", "3")];
  expect(await run(rows, { fifo: true, ...given })).toMatchObject({ status: "done", ...expected });
});

test.each<[Change, object]>([
  [{ kind: "done" }, { rounds: ["b"], parked_now: 1, remaining: 0 }],
  [{ kind: "condition-failed" }, { rounds: [], failed: 0, remaining: 1 }],
  [
    { kind: "failed", error },
    { rounds: [], failed: 1, remaining: 2 },
  ],
])("a group continues only if its first row was really stopped: %j", async (a, expected) => {
  const rows = [inGroup("a", "1", { attempts: 10 }), inGroup("b", "2")];
  expect(await run(rows, { fifo: true, table: { a } })).toMatchObject(expected);
});

test.each<[PublishOutcome, number, string, string]>([
  [{ kind: "unmarked", error }, 19, "done", "failed"],
  [{ kind: "refused", error, permanent: true }, 19, "done", "failed"],
  [{ kind: "sent", messageId: "" }, 20, "topic_fault", "released"],
])("after %j, the failures among %i rows end as %s", async (r1, count, status, r11) => {
  const rows = pendingRows(count, "r");
  const sns = { ...Object.fromEntries(rows.map((row) => [row.event_id, lost])), r1 };
  expect(await run(rows, { sns })).toMatchObject({ status, changes: { r11 } });
});

test.each([false, true])(
  "a row that another run has claimed waits, although the index is old (FIFO: %s)",
  async (fifo) => {
    const rows = [
      pendingRow("a", { due_at: isoTime(sweepTime + 1) }),
      pendingRow("b"),
      pendingRow("c"),
    ];
    expect(await run(rows, { fifo })).toMatchObject({ rounds: ["b c"], claimed: 2 });
  },
);

test("rows that may have crashed earlier runs go last and alone, fewest attempts first", async () => {
  const rows = Object.entries({ a: 9, b: 3, c: 5, d: 2 }).map(([id, attempts]) =>
    pendingRow(id, { attempts }),
  );
  const { rounds } = await run([...rows, pendingRow("e", { attempts: 5, last_error: error })]);
  expect(rounds).toEqual(["d e", "b", "c", "a"]);
});

test("a long run saves its progress, ends in time, and counts what it did not read", async () => {
  expect(
    await run([pendingRow("sent", { status: "sent" }), ...pendingRows(9, "r")], { pageRows: 1 }),
  ).toMatchObject({
    scanned: 8,
    sent: 6,
    remaining: 3,
    oldest_pending_seconds: 126,
    saved: ["running 0", "running 5000", "out_of_time 6000"],
  });
});

test.each([false, true])("a dry run only counts, also while paused (FIFO: %s)", async (fifo) => {
  const flags = { paused: true, mayHaveStopped: true };
  expect(await run(pendingRows(2, "r"), { fifo, dryRun: true, flags })).toMatchObject({
    scanned: 2,
    rounds: [],
    saved: [],
    isCleared: false,
  });
});

test.each([
  [0, undefined, true],
  [0, isoTime(sweepTime - 90_000), true],
  [0, isoTime(sweepTime - 89_999), false],
  [1, undefined, false],
])(
  "with %i stopped rows, the flag of %s is cleared: %s",
  async (stopped, stoppedNotedAt, isCleared) => {
    expect(
      await run([], { stopped, flags: { mayHaveStopped: true, stoppedNotedAt } }),
    ).toMatchObject({ parked_now: 16 * stopped, isCleared });
  },
);

test("a lease doubles with each attempt, so that it always outlasts a run", async () => {
  const rows = [2, 3].map((attempts) =>
    pendingRow(`try ${attempts}`, { attempts, last_error: error }),
  );
  // 180 and 360 seconds from 02:00, plus an eighth for jitter.
  expect((await run(rows)).changes).toEqual({ "try 2": "05:22.50", "try 3": "08:45.00" });
});
