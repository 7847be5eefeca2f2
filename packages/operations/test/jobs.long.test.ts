import { startDeadLetterWorld } from "@todoke/testing/dead-letter-world";
import { buildOrder } from "@todoke/testing/domain";
import { useWorld } from "@todoke/testing/use-world";
import { expect, onTestFinished, test } from "vitest";

const world = useWorld(startDeadLetterWorld);

const because = { reason: "the cause is fixed", rate_per_second: 50 };
const DAY = 86_400_000;

test("a redrive reports each event as recorded, duplicate or failed again, with one audit row", async () => {
  await world.process(buildOrder("known"));
  await world.moveToDeadLetters(buildOrder("valid"), buildOrder("known"));
  await world.refuse("bad", 2);
  const job = await world.job("dead_letters.redrive", {});
  expect(job).toMatchObject({ state: "done", total: 4 });
  const { items } = await world.get(`/jobs/${job.id}/results`);
  expect(items).toMatchObject([
    { event_id: "valid", outcome: "recorded" },
    { event_id: "known", outcome: "already_recorded" },
    { event_id: "bad-0", outcome: "came_back", detail: "schema_failed" },
    { event_id: "bad-1", outcome: "came_back", error: "currency: is not a currency" },
  ]);
  // The id of an invalid event was taken from its body, which viewers do not see.
  const { body } = await world.ask(`GET /jobs/${job.id}`, { as: "viewer" });
  // Match the whole id, because a random UUID can hold "bad-".
  expect(JSON.stringify(body)).not.toMatch(/bad-\d\b|currency/);
  expect(await world.eventIds()).toEqual(["bad-1", "bad-0"]);
  expect((await world.get("/activity")).items).toMatchObject([{ job: { id: job.id } }]);
  // The redrive has caused one recording, and came after the other.
  const redrive = { action: "dead_letters.redrive", job_id: job.id };
  const recording = [{ kind: "received" }, { kind: "recorded" }, { kind: "sent" }];
  const timelineOf = async (id: string) => (await world.get(`/events/${id}`)).timeline.slice(0, 4);
  expect(await timelineOf("valid")).toMatchObject([redrive, ...recording]);
  expect(await timelineOf("known")).toMatchObject([...recording, redrive]);
});

test("a redriven dead letter stays open until its result, which counts even after the job's end", async () => {
  await world.moveToDeadLetters(buildOrder("late"));
  const body = { action: "dead_letters.redrive", letters: {}, ...because };
  const { body: job } = await world.ask("POST /jobs", { body });
  world.time.ahead += 120_000;
  await world.continueJobs();
  expect(await world.get(`/jobs/${job.id}`)).toMatchObject({
    state: "done",
    outcomes: [{ outcome: "moved" }],
  });
  expect(await world.list()).toMatchObject([{ status: "open", queued: true }]);
  await world.process();
  expect((await world.get(`/jobs/${job.id}`)).outcomes).toEqual([
    { outcome: "recorded", count: 1 },
  ]);
  expect(await world.list()).toEqual([]);
});

test("a job does not wait for a dead letter that a later job has taken", async () => {
  await world.moveToDeadLetters(buildOrder("twice"));
  const body = { action: "dead_letters.redrive", letters: {}, ...because };
  const { body: first } = await world.ask("POST /jobs", { body });
  const second = await world.job("dead_letters.redrive", {});
  expect(second.state).toBe("done");
  expect(await world.get(`/jobs/${first.id}`)).toMatchObject({
    state: "done",
    outcomes: [{ outcome: "conflict", count: 1 }],
    events: [{ outcome: "conflict" }],
  });
});

test("two workers never run one job at once, and an operator can stop it", async () => {
  await world.refuse("slow", 12);
  // One in ten seconds: the API starts the job and leaves the rest.
  const body = { action: "dead_letters.redrive", letters: {}, ...because, rate_per_second: 0.1 };
  const { body: job } = await world.ask("POST /jobs", { body });
  expect(job).toMatchObject({ state: "running", outcomes: [{ outcome: "moved", count: 3 }] });
  await Promise.all([world.continueJobs(), world.continueJobs()]);
  const stop = { body: { reason: "not these" } };
  expect((await world.ask(`POST /jobs/${job.id}/stop`, stop)).body.state).toBe("stopped");
  expect((await world.ask(`POST /jobs/${job.id}/stop`, stop)).body.code).toBe("conflict");
  await world.continueJobs();
  expect(await world.process()).toHaveLength(8);
});

test("all events that match a filter are republished, and no later ones", async () => {
  const begun = new Date(world.clock()).toISOString();
  await world.process(buildOrder("many-1"), buildOrder("many-2"), {
    type: "probe",
    data: { id: "many-3" },
  });
  await world.published();
  const filter = { state: "sent", event_type: "order.placed", from: begun };
  const body = {
    action: "event.republish",
    events: filter,
    force: true,
    ...because,
    rate_per_second: 1,
  };
  world.time.meanwhile = async () => {
    world.time.meanwhile = async () => undefined;
    await world.process(buildOrder("many-4"));
  };
  expect((await world.ask("POST /jobs", { body })).body).toMatchObject({
    state: "done",
    total: 2,
    outcomes: [{ outcome: "sent", count: 2 }],
  });
  const published = (await world.published()).map(({ eventId }) => eventId);
  expect(published.toSorted()).toEqual(["many-1", "many-2", "many-4"]);
  // The event's timeline shows both publishes.
  const { timeline } = await world.get("/events/many-1");
  expect(
    timeline.map((step: { kind: string; sent_by?: string }) => step.sent_by ?? step.kind),
  ).toEqual([...["received", "recorded", "consumer", "action", "operator", "expires"]]);

  const ids = { event_ids: ["many-1", "many-3", "never-1"] };
  const again = { ...body, events: ids, force: false };
  expect((await world.ask("POST /jobs", { body: again })).body.outcomes).toEqual([
    { outcome: "already_sent", count: 2 },
    { outcome: "not_found", count: 1 },
  ]);
});

test("only an admin discards, and never without a condition", async () => {
  await world.refuse("junk", 2);
  await world.process("not JSON");
  const body = { action: "dead_letters.discard", letters: { reason: "schema_failed" }, ...because };
  expect((await world.ask("POST /jobs", { body })).body).toMatchObject({
    code: "forbidden",
    role: "admin",
  });
  expect(await world.job(body.action, {})).toMatchObject({ code: "invalid_request" });
  expect((await world.job(body.action, body.letters)).outcomes).toEqual([
    { outcome: "discarded", count: 2 },
  ]);
  expect(await world.list()).toMatchObject([{ reason: "not_json" }]);
  const unknown = await world.job(body.action, { message_ids: ["unknown"] });
  expect(unknown.outcomes).toEqual([{ outcome: "not_found", count: 1 }]);
});

test("a discard can be undone for 30 days, its history stays a year, and open dead letters never expire", async () => {
  await world.refuse("old", 2);
  const [lost, kept] = (await world.list()).map(({ message_id }) => message_id);
  await world.job("dead_letters.discard", { reason: "schema_failed" });
  await world.pass(29 * DAY);
  expect((await world.job("dead_letters.restore", { message_ids: [kept] })).outcomes).toEqual([
    { outcome: "restored", count: 1 },
  ]);
  await world.pass(2 * DAY);
  expect((await world.job("dead_letters.restore", {})).outcomes).toEqual([
    { outcome: "expired", count: 1 },
  ]);
  await world.pass(335 * DAY);
  const expired = await world.get(`/dead-letters/${lost}`);
  expect(expired.history).toMatchObject([
    { action: "failed" },
    { action: "discarded", actor: "admin@example.jp" },
  ]);
  const items = (await world.rows.all("TodokeDeadLetters")).filter(
    ({ pk }) => pk === `message ${lost}`,
  );
  expect(items).toHaveLength(1);
  expect(JSON.stringify([items, expired])).not.toContain("札幌");
  await world.pass(1_000 * DAY);
  expect((await world.get(`/dead-letters/${lost}`)).code).toBe("not_found");
  expect((await world.get(`/dead-letters/${kept}`)).body).toContain("札幌");
});

test("a redriven message with several events leaves one dead letter per invalid event", async () => {
  await world.moveToDeadLetters([buildOrder("part-1"), buildOrder("part-2", { lines: [] })]);
  expect((await world.job("dead_letters.redrive", {})).outcomes).toEqual([
    { outcome: "split", count: 1 },
  ]);
  expect((await world.job("dead_letters.redrive", {})).outcomes).toMatchObject([
    { outcome: "came_back", count: 1 },
  ]);
  expect(await world.eventIds()).toEqual(["part-2"]);
  expect((await world.get("/events/part-1")).event.state).toBe("sent");
});

test("dead letters of a FIFO message group are redriven in their order, even if SQS refuses one", async () => {
  const fifo = await startDeadLetterWorld({ fifo: true });
  onTestFinished(fifo.stop);
  const ids = Array.from({ length: 12 }, (_, index) => `fifo-${index}`);
  await fifo.process(...ids.map((id) => ({ type: "probe", data: { id, breaks: "notify" } })));
  // Selected newest first.
  const letters = { message_ids: (await fifo.list()).map(({ message_id }) => message_id) };
  const entries = ({ id }: { id: string }) => id === "0";
  fifo.faults.add({ caller: "api", times: 1, fault: { kind: "fail-entries", entries } });
  const body = { action: "dead_letters.redrive", letters, ...because };
  expect((await fifo.ask("POST /jobs", { body })).body.error).toBeDefined();
  await fifo.continueJobs();
  expect((await fifo.process()).map(({ eventId }) => eventId)).toEqual(ids);
});

test("a correction that was replaced while it was queued does not become a second dead letter", async () => {
  await world.refuse("typo", 1);
  const [deadLetter] = await world.list();
  for (const changes of [{ currency: "jpy!" }, {}]) {
    await world.ask(`POST /dead-letters/${deadLetter?.message_id}/correct`, {
      body: { reason: "a typo", body: JSON.stringify(buildOrder("typo-0", changes)) },
    });
  }
  await world.process();
  expect(await world.eventIds("status=resolved")).toEqual(["typo-0"]);
  expect(await world.list()).toEqual([]);
});
