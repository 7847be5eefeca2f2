// Real subscribers store their names, and the API decides by them whose receipts it reads.
import { SubscribeCommand } from "@aws-sdk/client-sns";
import { CreateQueueCommand } from "@aws-sdk/client-sqs";
import { subscriberInbox } from "@todoke/core/dynamodb/tables";
import { createSubscriber, notificationEvent } from "@todoke/lambda/create-subscriber";
import { localCredentials, localRegion } from "@todoke/local/base/clients";
import { createTables } from "@todoke/local/engines/tables";
import { startApiWorld } from "@todoke/testing/api-world";
import { tick } from "@todoke/testing/clock";
import { buildSentRow, putRows } from "@todoke/testing/fill";
import { useWorld } from "@todoke/testing/use-world";
import type { Context } from "aws-lambda";
import { beforeAll, beforeEach, expect, test, vi } from "vitest";

const world = useWorld(startApiWorld);
const queueArn = (name: string) => world.messaging.events.arn.replace(/[^:]+$/, name);

beforeAll(async () => {
  const { sqs, sns, topicArn: TopicArn } = world.owner;
  await createTables(world.direct, { SharedInbox: subscriberInbox, OtherInbox: subscriberInbox });
  const tags = {
    "todoke:subscriber": "Statistics",
    "todoke:inbox": "SharedInbox",
    "todoke:ops": "Ops",
  };
  await sqs.send(new CreateQueueCommand({ QueueName: "statistics", tags }));
  const Endpoint = queueArn("statistics");
  await sns.send(new SubscribeCommand({ TopicArn, Protocol: "sqs", Endpoint }));
});

beforeEach(async () => {
  vi.stubEnv("AWS_ENDPOINT_URL_DYNAMODB", world.gateway.endpointFor("statistics"));
  vi.stubEnv("SST_RESOURCE_TodokeOps", JSON.stringify({ name: "Ops" }));
  vi.stubEnv("AWS_REGION", localRegion);
  vi.stubEnv("AWS_ACCESS_KEY_ID", localCredentials.accessKeyId);
  vi.stubEnv("AWS_SECRET_ACCESS_KEY", localCredentials.secretAccessKey);
  const log = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  await world.rows.clear("ProcessedEvents", "Ops");
  for (const table of ["SharedInbox", "OtherInbox"])
    for (const { event_id } of await world.rows.all(table))
      await world.rows.delete(table, { event_id });
  const rows = ["A", "B", "C"].map((id) => buildSentRow(id));
  await putRows(world.direct, "ProcessedEvents", rows);
  tick();
  return () => {
    log.mockRestore();
    vi.unstubAllEnvs();
  };
});

// The subscriber reads nothing else of the context.
const context = { getRemainingTimeInMillis: () => 30_000 } as Context;
type On = Parameters<typeof createSubscriber>[0]["on"];
const succeeds: On = async () => {};

/** @returns the function that delivers one batch */
function start(name: string, { on = succeeds, inbox = "SharedInbox", queue = "statistics" } = {}) {
  const handler = createSubscriber({ name, inbox, on });
  return (...ids: string[]) => {
    const Records = ids
      .flatMap(
        (id) => notificationEvent({ eventId: id, eventType: "order.placed", body: {} }).Records,
      )
      .map((record) => ({ ...record, eventSourceARN: queueArn(queue) }));
    return handler({ Records }, context);
  };
}

/** How many of the three events a replay would skip as handled. */
async function skipped(): Promise<number> {
  const { items } = await world.get("/replay-count?subscriber=Statistics");
  return items.find(({ skip }: { skip?: string }) => skip === "handled")?.count ?? 0;
}

async function delivery(id: string) {
  const { items } = await world.get(`/events/${id}/deliveries`);
  return items.find(({ subscriber }: { subscriber: string }) => subscriber === "Statistics");
}
const states = () => Promise.all(["A", "B", "C"].map(async (id) => (await delivery(id)).state));

test("the receipts of another function in the same inbox skip nothing, and are not shown as handled", async () => {
  await start("mail", { queue: "mail" })("A", "B");
  expect([await skipped(), await states()]).toEqual([0, ["untracked", "untracked", "not_seen"]]);
  await start("daily/totals")("B");
  expect([await skipped(), await states()]).toEqual([1, ["not_seen", "handled", "not_seen"]]);
});

test("the name is stored before the first receipt, and only once", async () => {
  const key = { kind: "subscriber progress", id: queueArn("statistics") };
  const seen: unknown[] = [];
  const deliver = start("totals", {
    on: async () => void seen.push((await world.rows.get("Ops", key))?.names),
  });
  await deliver("A");
  expect(seen).toEqual([new Set(["SharedInbox/totals"])]);
  let writes = 0;
  const remove = world.gateway.onCall(({ phase, body }) => {
    if (phase === "request" && body.includes("if_not_exists(finished_at")) writes += 1;
    return { kind: "pass" };
  });
  await deliver("B");
  remove();
  expect([writes, await skipped()]).toEqual([0, 2]);
});

test("a name that could not be stored fails no message, and is stored with the next batch", async () => {
  const deliver = start("totals");
  world.faults.add({
    match: ({ body }) => body.includes("subscriber progress"),
    fault: { kind: "unavailable" },
  });
  expect(await deliver("A")).toEqual({ batchItemFailures: [] });
  world.faults.clear();
  expect(await skipped()).toBe(0);
  await deliver("B");
  expect(await skipped()).toBe(2);
});

test("if one function calls two subscribers, an event is handled only when both have finished", async () => {
  await start("totals")("A", "B");
  await start("export", { on: () => Promise.reject(new Error("The disk is full")) })("A", "B");
  expect([await skipped(), await states()]).toEqual([0, ["failed", "failed", "not_seen"]]);
  await start("export")("A");
  expect([await skipped(), await states()]).toEqual([1, ["handled", "failed", "not_seen"]]);
});

test("the handlers of one of two subscribers do not explain a missing receipt", async () => {
  await start("refunds", { on: { refund: succeeds } })("A");
  expect((await delivery("A")).reason).toBe("no_handler");
  await start("returns", { on: { return: succeeds } })("A");
  expect((await delivery("A")).reason).toBeUndefined();
});

test("after a change of its name, the old receipts skip nothing", async () => {
  await start("old")("A", "B");
  await start("new")("C");
  expect(await skipped()).toBe(0);
});

test("a name whose receipts are in another table prevents skipping, until it uses this inbox", async () => {
  await start("mail", { queue: "mail" })("A", "B");
  await start("mail", { inbox: "OtherInbox" })("C");
  expect([await skipped(), (await delivery("A")).state]).toEqual([0, "not_seen"]);
  await start("totals")("A");
  expect(await skipped()).toBe(0);
  await start("mail")("A");
  expect(await skipped()).toBe(1);
});

test("after code that stores no name has run, nothing is skipped until the name is stored again", async () => {
  await start("totals")("A");
  const key = { kind: "subscriber progress", id: queueArn("statistics") };
  const row = await world.rows.get("Ops", key);
  await world.rows.put("Ops", { ...row, finished_at: Number(row?.finished_at) + 1 });
  expect([await skipped(), (await delivery("A")).state]).toEqual([0, "handled"]);
  await start("totals")("B");
  expect(await skipped()).toBe(2);
});

test("without a stored name, receipts under the name of `subscribe` are shown, and skip nothing", async () => {
  await world.rows.put("SharedInbox", { event_id: "statistics/A", done_at: 1 });
  expect([await skipped(), await states()]).toEqual([0, ["handled", "not_seen", "not_seen"]]);
});

test("a chain does not name a subscriber for what another function has sent or left unfinished", async () => {
  const sent = [{ event_id: "B", event_type: "order.placed", message_id: "m-1" }];
  await world.rows.put("SharedInbox", {
    event_id: "mail/A",
    claimed_until: 0,
    sent,
    sent_count: 1,
  });
  const chain = async () =>
    (await world.get("/events/A/chain")).items.map((one: Record<string, unknown>) => [
      one.event_id,
      one.subscriber,
      one.unfinished_subscribers,
    ]);
  expect(await chain()).toEqual([
    ["A", undefined, []],
    ["B", undefined, []],
  ]);
  await start("totals")("A");
  expect(await chain()).toEqual([["A", undefined, []]]);
});
