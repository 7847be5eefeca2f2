// An entity drops a column that it does not declare. So each test writes all columns of its kind, and
// compares the whole stored item. Released versions have stored these keys and names.

import type { TransactWriteItem } from "@aws-sdk/client-dynamodb";
import { toItem, toPlain } from "@todoke/core/dynamodb/attribute-value";
import { transact } from "@todoke/core/dynamodb/transaction";
import { saveAlerts } from "@todoke/core/ops/alerts";
import { addAuditEntry, listAuditEntries, putAuditEntry } from "@todoke/core/ops/audit";
import { requestConsumerPause, savePauseResult } from "@todoke/core/ops/consumer-pause";
import {
  addJob,
  countJobs,
  endJob,
  findJobs,
  leaseJob,
  listNewestJobs,
  listOpenJobIds,
  markJobStopped,
  saveJobProgress,
} from "@todoke/core/ops/jobs";
import {
  deleteMissedCheck,
  readMissedChecks,
  saveMissedCheck,
} from "@todoke/core/ops/missed-checks";
import { readOverviewFlags } from "@todoke/core/ops/overview-flags";
import { findOpsItems, putOpsItem } from "@todoke/core/ops/store";
import { listRunsIn, saveRun } from "@todoke/core/ops/sweeper-runs";
import {
  clearStoppedFlag,
  pauseSweeper,
  readSweeperState,
  saveFailedTasks,
  setStoppedFlag,
} from "@todoke/core/ops/sweeper-state";
import { useWorld } from "@todoke/testing/use-world";
import { startWorld } from "@todoke/testing/world";
import { afterEach, expect, test } from "vitest";

const world = useWorld(startWorld);
afterEach(() => world.rows.clear("Ops"));

const ops = () => ({ ...world.host, dynamodb: world.direct });
const timeLeft = () => 10_000;
const at = "2027-01-15T08:00:00.999Z";
const later = "2027-01-15T08:01:00.000Z";
const [in30Days, in400Days] = [1_802_592_000, 1_834_560_000];
/** With capitals, which ElectroDB would change by default. */
const id = `${at}-Ab`;
const updatedBy = (entity: string) => ({ __edb_e__: entity, __edb_v__: "1" });

const commit = async (...writes: TransactWriteItem[]) =>
  (await transact(world.direct, writes, timeLeft)).kind;

/** The item without its key. */
async function stored(kind: string, id: string) {
  const [item = {}] = await findOpsItems([{ kind: { S: kind }, id: { S: id } }], ops());
  const { kind: _, id: __, ...columns } = toPlain(item);
  return columns;
}

const newJob = {
  action: "undelivered.resend",
  actor: "hanako",
  rate_per_second: 0.5,
  state: "running",
  created_at: at,
  progress_at: at,
  outcomes: [],
};
const request = { action: "subscriber.rerun", events: { event_ids: ["a"] } };
const lease = { id, until: later };

test("a job keeps each column from its start to its end", async () => {
  const first = {
    ...newJob,
    replay: { subscriber: "Mail", event_types: ["a"], from: at },
    is_rerun: true,
    expired_before: at,
    reason: "",
    total: 0,
  };
  await commit(...addJob({ Ops: "Ops" }, { id, ...first }, request));
  expect(await stored("job", id)).toEqual({ ...first, ttl: in400Days });
  expect(await stored("choice", id)).toEqual({ ...request, ttl: in400Days });
  expect(await stored("flag", "jobs")).toEqual({ open: new Set([id]), ...updatedBy("open_jobs") });

  const progress = {
    cursor: "c",
    error: "",
    missed: { list: 1, read: 2, cursor: "m" },
    outcomes: [{ outcome: "sent", detail: "d", count: 1 }],
    progress_at: later,
  };
  await leaseJob(lease, at, ops());
  await saveJobProgress(lease, progress, ops());
  await endJob(lease, { state: "done", error: undefined, ended_at: later }, timeLeft, ops());
  const last = { ...first, ...progress, lease_until: later, state: "done", ended_at: later };
  expect(await stored("job", id)).toEqual({ ...last, ttl: in400Days, ...updatedBy("job") });
  expect(await findJobs([id], ops())).toEqual([{ id, ...last }]);
  expect(await listOpenJobIds(ops())).toEqual([]);
});

test("one worker has a job at a time, and none after its stop", async () => {
  const next = { id, until: "2027-01-15T08:02:00.000Z" };
  await commit(...addJob({ Ops: "Ops" }, { id, ...newJob }, request));
  expect(await leaseJob(lease, at, ops())).toBeDefined();
  expect(await leaseJob(next, at, ops())).toBeUndefined();
  expect(await leaseJob(next, later, ops())).toBeDefined();
  expect(await saveJobProgress(lease, { cursor: "old" }, ops())).toBeUndefined();

  expect(await commit(...markJobStopped({ Ops: "Ops" }, id, later))).toBe("committed");
  expect(await commit(...markJobStopped({ Ops: "Ops" }, id, later))).toBe("cancelled");
  expect(await saveJobProgress(next, { state: "watching" }, ops())).toBeUndefined();
  expect(await saveJobProgress(next, { cursor: "c" }, ops())).toMatchObject({
    state: "stopped",
    cursor: "c",
  });
  expect(await leaseJob(lease, next.until, ops())).toBeUndefined();
});

test("a row that breaks the entity's rules is listed and updated, and loses nothing", async () => {
  const old = { id, state: "running", total: "many", undeclared: 1 };
  await putOpsItem(toItem({ kind: "job", ...old }, "Ops"), ops());
  expect((await listNewestJobs({}, ops())).rows).toEqual([old]);
  expect(await countJobs(ops())).toBe(1);
  expect(await leaseJob(lease, at, ops())).toEqual({ ...old, lease_until: later });
});

test("an audit entry is added once", async () => {
  const entry = {
    at,
    action: "event.republish",
    actor: "hanako",
    reason: "届け",
    event_id: "Order-1",
    job_id: "j",
    target: "t",
    up_to: later,
    before: { attempts: 0, last_error: "e" },
  };
  expect(await commit(addAuditEntry({ Ops: "Ops" }, { id, ...entry }))).toBe("committed");
  expect(await stored("audit", id)).toEqual({ ...entry, ttl: in400Days });
  expect(await commit(addAuditEntry({ Ops: "Ops" }, { id, ...entry }))).toBe("cancelled");
  expect(await commit(putAuditEntry({ Ops: "Ops" }, { id, ...entry }))).toBe("committed");
  expect((await listAuditEntries({}, ops())).rows).toEqual([{ id, ...entry }]);
});

test("a run is found by the time of its start", async () => {
  const run = {
    trigger: "operator" as const,
    status: "done" as const,
    started_at: at,
    duration_ms: 1,
    scanned: 2,
    claimed: 3,
    sent: 4,
    sent_ids: ["B", "a", "B"],
    failed: 5,
    parked: 6,
    remaining: 7,
    oldest_pending_seconds: 8,
    parked_now: 0,
    error: "e",
  };
  await saveRun({ id, ...run }, Date.parse(at), ops());
  expect(await stored("run", id)).toEqual({ ...run, ttl: in30Days });
  expect(await listRunsIn({ from: at, to: at }, ops())).toEqual([{ id, ...run }]);
  expect(await listRunsIn({ from: later, to: later }, ops())).toEqual([]);
});

test("the writers of the sweeper's state keep each other's columns", async () => {
  const failed_tasks = { "dead letters": { since: at, failed_at: later, error: "e" } };
  await setStoppedFlag(later, ops());
  await commit(pauseSweeper({ Ops: "Ops" }, { actor: "hanako", at, reason: "r" }, later));
  await saveFailedTasks(failed_tasks, ops());
  for (const seenAt of [undefined, at]) await clearStoppedFlag(seenAt, ops());
  const state = {
    paused: true,
    paused_by: "hanako",
    paused_at: at,
    paused_reason: "r",
    paused_until: later,
    may_have_parked: true,
    parked_noted_at: later,
    failed_tasks,
  };
  expect(await stored("flag", "sweeper")).toEqual({ ...state, ...updatedBy("sweeper") });
  expect((await readOverviewFlags(ops())).sweeper).toEqual({ id: "sweeper", ...state });

  await clearStoppedFlag(later, ops());
  await saveFailedTasks({}, ops());
  expect(await readSweeperState(ops())).toEqual({
    id: "sweeper",
    ...state,
    may_have_parked: false,
    failed_tasks: {},
  });
});

test("only the last request to pause the consumer gets a result", async () => {
  const pause = { audit_id: id, paused: true, by: "hanako", at, reason: "", applied: false };
  await commit(requestConsumerPause({ Ops: "Ops" }, pause));
  expect(await savePauseResult(pause, "Denied", ops())).toBe(true);
  expect(await savePauseResult({ ...pause, audit_id: "earlier" }, undefined, ops())).toBe(false);
  expect(await stored("flag", "consumer")).toEqual({
    ...pause,
    error: "Denied",
    ...updatedBy("consumer_pause"),
  });
});

test("each version of the alerts is saved once", async () => {
  const alerts = { version: 2, problems: "{}", busy_until: 0, error: "e" };
  expect(await saveAlerts({ ...alerts, version: 1 }, ops())).toBe(true);
  expect(await saveAlerts(alerts, ops())).toBe(true);
  expect(await saveAlerts({ ...alerts, error: "other" }, ops())).toBe(false);
  expect(await stored("flag", "alerts")).toEqual(alerts);
});

test("a check for missed notifications keeps its position", async () => {
  const check = {
    inbox: "MailInbox",
    started_at: 1,
    checked_to: 2,
    hold: "queue" as const,
    filter_read_at: 3,
    has_filter: false,
    types: [{ type: "A", listed_at: 0, is_wanted: false }],
    all_since: 4,
    clear_to: 5,
    look: { to: 6, due_at: 7 },
    resent_to: 8,
    resend: { to: 9, cursor: "c" },
  };
  await saveMissedCheck("Mail", check, ops());
  expect(await stored("missed_check", "Mail MailInbox")).toEqual(check);
  expect(await readMissedChecks(ops())).toEqual(new Map([["Mail MailInbox", check]]));
  await deleteMissedCheck("Mail MailInbox", ops());
  expect(await readMissedChecks(ops())).toEqual(new Map());
});
