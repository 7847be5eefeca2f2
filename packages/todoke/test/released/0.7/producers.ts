// What the tests do with this release's app.

import { expect } from "vitest";
import type { App } from "../harness/app.ts";
import type { useCarrier } from "../harness/carrier.ts";
import type { Fields, Json } from "../harness/frozen.ts";
import { pick, readActivity, readEvent, readJobs, readLetters } from "../harness/read.ts";
import { createSystem, type System } from "../harness/system.ts";
import { until } from "../harness/until.ts";

export const reason = "a test of version 0.7";

export function createClub(app: App, carrier: ReturnType<typeof useCarrier>) {
  const system = createSystem(app);
  const { get, post, listAll, isLogged, afterSweeps } = system;
  const countDropped = () => carrier.bodiesOf("dropped").reduce((sum, { count }) => sum + count, 0);
  return {
    ...system,
    passMinutes: (minutes: number) => post("/sandbox/clock", { seconds: minutes * 60 }),
    isHandled: (event_id: string) => isLogged({ service: "Mail", event_id, outcome: "done" }),
    /** Starts a job on one dead letter or undelivered notification. */
    actOn: (action: string, { message_id }: Json) =>
      post("/jobs", { action, letters: { message_ids: [message_id] }, reason }),
    readDelivery: async (event_id: string) =>
      (await get("/events/{event_id}/deliveries", { path: { event_id } })).items[0],
    markFixed: (cause: Json, options?: Fields) =>
      post(
        "/lost-work/mark-fixed",
        {
          warning_code: cause.reason,
          subscriber: cause.subscriber,
          event_type: cause.event_types[0],
          up_to: cause.failed_at,
          reason,
        },
        { role: "operator", ...options },
      ),
    /** Mail loses the `count` messages that `act` causes. Its earlier work must have finished. */
    async loseMessages(count: number, act: () => Promise<unknown>) {
      const total = countDropped() + count;
      carrier.faults.set("batch", "drops");
      await act();
      await until(`Mail has dropped ${total}`, countDropped, (dropped) => dropped >= total);
      carrier.faults.delete("batch");
      expect(countDropped(), "Mail has also dropped an earlier test's message").toBe(total);
    },
    /** Sweeps until this order is open with the reason `missed`. */
    findMissed: (id: string) =>
      afterSweeps(`${id} is missed`, async () => {
        const query = { kind: "undelivered", reason: "missed", event_type: "order.placed" };
        return (await listAll("/dead-letters/list", query)).find(({ event_id }) => event_id === id);
      }),
  };
}

export const rerun = (...event_ids: string[]) => ({
  action: "subscriber.rerun",
  subscriber: "Mail",
  events: { event_ids },
});

export const WITH_KEY = { headers: { "idempotency-key": "a-key-of-0.7" } };

/** With these faults, the sweeper's task "dead letters" fails, and leaves both rows as they are. */
export const SWEEPER_DENIALS = ["denied/redrive_result", "denied/handled_check"];

const byField = (rows: readonly Json[], field: string, names: string): Fields =>
  Object.fromEntries(rows.map((row) => [row[field], pick(row, names)]));

/** What the API shows of the stored data. The many sales are only counted. */
export async function readClub(club: System) {
  const { get, listAll, causesOf } = club;
  const events: Fields = {};
  for (const id of ["handled", "missed", "turn-1", "turn-16"])
    events[id] = await readEvent(club, id);
  const letters = await readLetters(club, ({ event_id }) => !/^sale-\d/.test(event_id));
  for (const [message_id, letter] of Object.entries(letters)) {
    const detail = await get("/dead-letters/{message_id}", { path: { message_id } });
    Object.assign(
      letter,
      pick(detail, "error_case error_function error_class sender stored_refusal"),
    );
    // 0.7 shows when the sweeper has found it. A later version may show when it was sent.
    if (letter.reason === "missed") delete letter.sent_at;
  }
  const jobs = await readJobs(club);
  for (const job of await listAll("/jobs"))
    Object.assign(
      jobs[job.id],
      pick(job, `kind total rate_per_second ${job.ended_at ? "state ended_at" : ""}`),
    );
  const activity = await readActivity(club);
  for (const entry of await listAll("/activity"))
    Object.assign(activity[entry.id], pick(entry, "target up_to"));
  return {
    events,
    letters,
    jobs,
    activity,
    retrying: byField(
      (await get("/retrying")).items,
      "event_id",
      "reader message_id reason first_at",
    ),
    warnings: byField(
      await causesOf("lost_work"),
      "reason",
      "reason subscriber event_types event_id count since failed_at deadline",
    ),
    failingTasks: byField((await get("/sweeper")).failing_tasks ?? [], "name", "since"),
    status: {
      consumer: (await get("/consumer")).state,
      undelivered: (await get("/dead-letters/groups", { query: { kind: "undelivered" } })).count,
      checkStartedAt: (await get("/subscribers")).items[0].check.started_at,
    },
  };
}
