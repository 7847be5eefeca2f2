import type { Role } from "@todoke/operations/contract";
import { startApiWorld } from "@todoke/testing/api-world";
import { buildRowWithoutNotification, putRows } from "@todoke/testing/fill";
import { processOrderStory, storyTables } from "@todoke/testing/order-story";
import { useWorld } from "@todoke/testing/use-world";
import { beforeAll, expect, test } from "vitest";

const world = useWorld(() => startApiWorld({ tables: storyTables }));
beforeAll(() => processOrderStory(world.owner));

const search = (route: string, text: string, as?: Role) =>
  world.get(`${route}?${new URLSearchParams({ text })}`, as);
const idsOf = ({ items }: { items: { event_id: string }[] }) =>
  items.map(({ event_id }) => event_id).toSorted();
const asAdmin = async (request: string, body: object) =>
  (await world.ask(request, { as: "admin", body })).body;

test("events without a notification are found by id and by the key of a put, update or delete", async () => {
  const hits = await search("/search/events", "order O-1001");
  expect(idsOf(hits)).toEqual([
    "O-1001",
    "emptied-1",
    "packed-1",
    "points-for-O-1001-again",
    "reserved-1",
  ]);
  // `points-1` wrote to Postgres, and `label-1` to a table whose key is not known.
  expect(hits.unsearched).toEqual({ no_notification: 2, keys_missing: 2, erased: 0 });
  expect(idsOf(await search("/retrying", "o-1001"))).toEqual(["pay-O-1001"]);
});

test("a key is found as the event's page shows it", async () => {
  const [{ key }] = (await world.get("/events/packed-1")).payload.rows;
  expect(key).toBe("ORDER#O-1001 / PARCEL");
  expect(idsOf(await search("/search/events", key))).toEqual(["packed-1"]);
});

test("a viewer gets no count that depends on a payload", async () => {
  const hits = await search("/search/events", "O-1001", "viewer");
  expect(idsOf(hits)).toEqual(["O-1001", "points-for-O-1001-again"]);
  expect(hits.unsearched).toBeUndefined();
});

test("a superseded event is found by its whole id, and is not called expired", async () => {
  const { superseded, expired } = await search("/search", "superseded-1", "viewer");
  expect(superseded).toEqual([
    { event_id: "superseded-1", event_type: "parcel.repacked", recorded_at: expect.any(String) },
  ]);
  expect(expired).toEqual([]);
});

test("a dead letter has its definition's id, and any other id is marked as a guess", async () => {
  const { items } = await search("/search/dead-letters", "O-1001");
  const named = items.map((one: Record<string, unknown>) => [one.event_id, one.event_id_guessed]);
  expect(named.toSorted()).toEqual([
    ["C-42", true],
    ["refund-O-1001", undefined],
  ]);
  expect(idsOf(await search("/search/dead-letters", "refund-O-10"))).toEqual(["refund-O-1001"]);
  expect((await search("/search", "refund-O-1001")).letters).toHaveLength(1);
});

test("a viewer neither sees nor finds an id from an invalid body", async () => {
  const { items } = await world.get("/dead-letters/list", "viewer");
  expect(items).toHaveLength(2);
  expect(JSON.stringify(items)).not.toMatch(/O-1001|C-42/);
  expect((await search("/search/dead-letters", "refund-O", "viewer")).items).toEqual([]);
  expect((await search("/search", "refund-O-1001", "viewer")).letters).toEqual([]);
});

test("a job's results mark the same guess", async () => {
  const letters = { message_ids: (await world.get("/dead-letters/list")).items.map(messageIdOf) };
  const job = await asAdmin("POST /jobs", {
    action: "dead_letters.discard",
    letters,
    reason: "Not needed",
  });
  const { items } = await world.get(`/jobs/${job.id}/results`);
  const named = items.map((one: Record<string, unknown>) => [one.event_id, one.event_id_guessed]);
  expect(named.toSorted()).toEqual([
    ["C-42", true],
    ["refund-O-1001", undefined],
  ]);
});

const messageIdOf = ({ message_id }: { message_id: string }) => message_id;

test("erasing marks the same guess, and removes both ids", async () => {
  const hits = [];
  let cursor: string | undefined;
  do {
    const answer = await asAdmin("POST /erase/search", { value: "C-42", cursor });
    hits.push(...answer.items.filter(({ kind }: { kind: string }) => kind === "dead_letter"));
    cursor = answer.next_cursor;
  } while (cursor !== undefined);
  expect(hits.map((hit) => [hit.event_id, hit.event_id_guessed]).toSorted()).toEqual([
    ["C-42", true],
    ["refund-O-1001", undefined],
  ]);
  const items = hits.map(({ kind, id }) => ({ kind, id }));
  await asAdmin("POST /erase", { items, reason: "Request 7" });
  const stored = [await world.rows.all("TodokeDeadLetters"), await world.rows.all("Ops")];
  // Without \b, a random UUID such as 18a5dcb0-5d0c-4271-… would match.
  expect(JSON.stringify(stored)).not.toMatch(/C-42\b|refund-O-1001/i);
});

test("an erased event is counted as unsearched, and an expired one needs its whole id", async () => {
  await asAdmin("POST /erase", { items: [{ kind: "event", id: "packed-1" }], reason: "Request 8" });
  await world.rows.expire("emptied-1");
  const hits = await search("/search/events", "O-1001");
  expect(idsOf(hits)).toEqual(["O-1001", "points-for-O-1001-again", "reserved-1"]);
  expect(hits.unsearched).toEqual({ no_notification: 2, keys_missing: 2, erased: 1 });
  expect((await search("/search", "emptied-1")).expired).toHaveLength(1);
});

test("an event of a FIFO queue is found by its message group", async () => {
  const row = { ...buildRowWithoutNotification("counted-1"), source: { group_id: "O-2002" } };
  await putRows(world.owner.dynamodb, "ProcessedEvents", [row]);
  expect(idsOf(await search("/search/events", "O-2002"))).toEqual(["counted-1"]);
  expect(idsOf(await search("/search/events", "O-2002", "viewer"))).toEqual([]);
});
