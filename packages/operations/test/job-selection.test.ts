import { isoTime } from "@todoke/core/base/time";
import { storeFailures } from "@todoke/core/dead-letters/store";
import type { Overview } from "@todoke/operations/contract";
import { startDeadLetterWorld } from "@todoke/testing/dead-letter-world";
import { buildOrder } from "@todoke/testing/domain";
import { buildFailure, buildSentRow, buildStoppedRow, putRows } from "@todoke/testing/fill";
import { useWorld } from "@todoke/testing/use-world";
import { expect, test } from "vitest";

const world = useWorld(startDeadLetterWorld);

/** Stores dead letters that first failed an hour ago, in this order. A redrive records them. */
function store(...ids: readonly string[]) {
  const failures = ids.map((id) => ({
    ...buildFailure(id),
    id,
    reason: "too_many_receives",
    at: Date.now() - 3_600_000,
    message: {
      body: JSON.stringify(buildOrder(id, id.startsWith("bad") ? { lines: [] } : {})),
      messageAttributes: {},
    },
  }));
  return storeFailures(failures, () => 60_000, world.context);
}

test("a discard leaves a dead letter whose rows are in Postgres open, unless it has force", async () => {
  const failures = [
    { ...buildFailure("plain"), id: "plain" },
    { ...buildFailure("missing"), id: "missing", reason: "notification_missing" },
    { ...buildFailure("committed"), id: "committed", facts: { case: "may_be_committed" } },
  ] as const;
  await storeFailures(failures, () => 60_000, world.context);
  world.time.ahead += 1_000;
  const discard = (request: object) =>
    world.post("/jobs", { action: "dead_letters.discard", rate_per_second: 200, ...request });
  const listOpenIds = async () =>
    (await world.get("/dead-letters/list")).items
      .map(({ message_id }: { message_id: string }) => message_id)
      .toSorted();

  expect(await discard({ letters: { kind: "dead_letter" } })).toMatchObject({
    state: "done",
    outcomes: [
      { outcome: "needs_force", count: 2 },
      { outcome: "discarded", count: 1 },
    ],
  });
  const letters = { message_ids: ["missing", "committed"] };
  expect((await discard({ letters })).outcomes).toEqual([{ outcome: "needs_force", count: 2 }]);
  expect(await listOpenIds()).toEqual(["committed", "missing"]);

  const forced = await discard({ letters, force: true });
  expect(forced.outcomes).toEqual([{ outcome: "discarded", count: 2 }]);
  expect(await listOpenIds()).toEqual([]);
});

test.each([
  [
    "not_yet",
    "An earlier delivery has probably committed its rows in Postgres, so do not discard it. Decide inside transaction(), then redrive. NotYet: no order",
  ],
  [
    "definition_failed",
    "write() returned no transaction(), but it did for an earlier delivery, whose rows may be committed.",
  ],
] as const)(
  "so does a discard of a %s that format 9 has stored without that fact",
  async (reason, detail) => {
    const failure = { ...buildFailure(reason), id: reason, reason, detail, facts: {} };
    await storeFailures([failure], () => 60_000, world.context);
    const job = { action: "dead_letters.discard", letters: { message_ids: [reason] } };
    expect((await world.post("/jobs", job)).outcomes).toEqual([
      { outcome: "needs_force", count: 1 },
    ]);
  },
);

/** What an operator confirms. Time passes while the dialog is open. */
async function see(count?: number) {
  const { headers } = await world.ask("GET /dead-letters");
  world.time.ahead += 1_000;
  return { at: headers.get("x-time"), count };
}

const start = (action: string, letters: object, confirmed?: object) =>
  world.post("/jobs", { action, letters, confirmed, rate_per_second: 200 });
const ALL = { kind: "dead_letter" };

test("a discard takes only the confirmed ones, not those restored or imported meanwhile", async () => {
  await store("restored", "seen-1", "seen-2");
  await start("dead_letters.discard", { message_ids: ["restored"] });
  const confirmed = await see(2);
  await start("dead_letters.restore", ALL);
  await store("imported");
  expect(await start("dead_letters.discard", ALL, confirmed)).toMatchObject({
    total: 2,
    outcomes: [{ outcome: "discarded", count: 2 }],
  });
  expect(await world.eventIds()).toEqual(["imported", "restored"]);
});

test("a job takes no more than the confirmed count, also if it is continued", async () => {
  await store("a", "b", "c", "d");
  const { id } = await world.post("/jobs", {
    action: "dead_letters.discard",
    letters: ALL,
    confirmed: await see(3),
    rate_per_second: 0.1,
  });
  expect(await world.eventIds()).toEqual(["d", "c"]);
  await world.continueJobs();
  expect((await world.get(`/jobs/${id}`)).state).toBe("done");
  expect(await world.eventIds()).toEqual(["d"]);
});

test.each([
  ["dead_letters.redrive", { reason: "too_many_receives" }, true],
  ["dead_letters.redrive", { message_ids: ["a", "b", "c"] }, true],
  ["dead_letters.discard", { reason: "too_many_receives" }, false],
])(
  "the overview names a running %s of %j at its own group: %s",
  async (action, letters, isNamed) => {
    await store("a", "b", "c", "d");
    await world.refuse("other", 1);
    const { id } = await world.post("/jobs", { action, letters, rate_per_second: 0.1 });
    const read = (): Promise<Overview> => world.get("/overview", "viewer");
    const during = await read();
    expect(during.groups).toHaveLength(2);
    const named = during.groups.flatMap(({ reason, job }) => (job ? [reason, job.id] : []));
    expect(named).toEqual(isNamed ? ["too_many_receives", id] : []);
    // So its alert neither ends nor is repeated.
    expect(during.causes).toContainEqual({ code: "dead_letters", severity: "warning" });
    await world.post(`/jobs/${id}/stop`, {});
    expect((await read()).groups.map(({ job }) => job)).toEqual([undefined, undefined]);
  },
);

test("a republish leaves out events that were sent or recorded after the count", async () => {
  const hourAgo = Date.now() - 3_600_000;
  const confirmed = await see(2);
  const late = { ...buildSentRow("late", "C-1", hourAgo + 2), sent_at: isoTime(world.clock()) };
  const seen = [0, 1].map((index) => buildSentRow(`seen-${index}`, "C-1", hourAgo + index));
  const rows = [...seen, late, buildSentRow("new", "C-1", world.clock())];
  await putRows(world.owner.dynamodb, "ProcessedEvents", rows);
  const request = { action: "event.republish", events: { state: "sent" }, force: true, confirmed };
  expect((await world.post("/jobs", request)).total).toBe(2);
  expect((await world.published()).map(({ eventId }) => eventId).toSorted()).toEqual([
    "seen-0",
    "seen-1",
  ]);
});

test("a republish counts the confirmed events that no longer match", async () => {
  await putRows(world.direct, "ProcessedEvents", [buildStoppedRow("still-stopped")]);
  const request = {
    action: "event.republish",
    events: { state: "parked" },
    confirmed: await see(3),
  };
  expect((await world.post("/jobs", request)).outcomes).toEqual([
    { outcome: "not_found", detail: "left_filter", count: 2 },
    { outcome: "sent", count: 1 },
  ]);
});

test("dead letters that another job took first are listed, with what became of them", async () => {
  await store("mine", "good", "bad", "junk", "earlier");
  await start("dead_letters.redrive", { message_ids: ["earlier"] });
  const confirmed = await see(4);
  const redrive = await start("dead_letters.redrive", { message_ids: ["good", "bad"] });
  const discard = await start("dead_letters.discard", { message_ids: ["junk"] });
  const { id } = await start("dead_letters.redrive", { reason: "too_many_receives" }, confirmed);
  expect((await world.get(`/jobs/${redrive.id}/results`)).items[1].error).toContain(">=1 items");
  const outcome = "conflict";
  expect(await world.get(`/jobs/${id}/results`)).toMatchObject({
    total: 4,
    items: [
      { event_id: "mine", outcome: "recorded" },
      { event_id: "good", outcome, detail: "resolved_by_job", other_job_id: redrive.id },
      { event_id: "bad", outcome, detail: "failed_again", other_job_id: redrive.id },
      { event_id: "junk", outcome, detail: "discarded", other_job_id: discard.id },
    ],
  });
});

test("a guessed id of a dead letter that was taken first is shown, but not stored again", async () => {
  await world.refuse("secret", 1);
  const letters = { message_ids: (await world.list()).map(({ message_id }) => message_id) };
  await start("dead_letters.discard", letters);
  const { id } = await start("dead_letters.redrive", letters);
  expect((await world.get(`/jobs/${id}`)).events).toMatchObject([{ event_id: "secret-0" }]);
  const stored = (await world.rows.all("Ops")).filter(({ kind }) => kind === `job ${id}`);
  expect(stored).toHaveLength(1);
  expect(JSON.stringify([stored, await world.get(`/jobs/${id}`, "viewer")])).not.toContain(
    "secret",
  );
});

test("ids that are closed or unknown are listed once, even if the job is interrupted", async () => {
  await store("good");
  await start("dead_letters.redrive", {});
  const message_ids = ["good", ...Array.from({ length: 60 }, (_, index) => `unknown-${index}`)];
  const fault = world.faults.add({
    operation: "TransactWriteItems",
    fault: { kind: "throttle", items: (item) => JSON.stringify(item).includes("~ unknown-59") },
  });
  const { id, state } = await start("dead_letters.redrive", { message_ids });
  expect(state).toBe("running");
  fault.remove();
  await world.continueJobs();
  const { job, items } = await world.get(`/jobs/${id}/results`);
  expect(job.outcomes).toEqual([
    { outcome: "not_found", count: 60 },
    { outcome: "conflict", detail: "resolved_by_job", count: 1 },
  ]);
  expect(items).toHaveLength(61);
});
