import { SubscribeCommand } from "@aws-sdk/client-sns";
import { CreateQueueCommand, SendMessageCommand } from "@aws-sdk/client-sqs";
import { subscriberInbox } from "@todoke/core/dynamodb/tables";
import { createTables } from "@todoke/local/engines/tables";
import { startApiWorld } from "@todoke/testing/api-world";
import {
  buildRetry,
  buildSentRow,
  buildUndelivered,
  putCounters,
  putFailures,
  putRetries,
  putRows,
} from "@todoke/testing/fill";
import { useWorld } from "@todoke/testing/use-world";
import { expect, test } from "vitest";

const world = useWorld(startApiWorld);

const HOUR = 3_600_000;
const sentAgo = (id: string, milliseconds: number) =>
  buildSentRow(id, "C-42", world.clock() - milliseconds);
const put = (rows: Record<string, unknown>[]) => putRows(world.direct, "ProcessedEvents", rows);

test("the summary has a day of sent notifications, and an hour of the sweeper's runs", async () => {
  const now = world.clock();
  await putCounters(world.direct, now - 26 * HOUR, ["order.placed"], 100);
  await putCounters(world.direct, now - 23 * HOUR, ["order.placed", "order.paid"], 3);
  const run = (minutes: number, sent: number, sent_ids?: string[]) => {
    const started_at = new Date(now - minutes * 60_000).toISOString();
    const counts = { scanned: sent, claimed: sent, sent, failed: 0, parked: 0, remaining: 0 };
    const rest = { trigger: "schedule", status: "done", duration_ms: 1, oldest_pending_seconds: 0 };
    return { kind: "run", id: `${started_at}#a`, started_at, sent_ids, ...counts, ...rest };
  };
  await putRows(world.direct, "Ops", [
    run(61, 1, ["too-old"]),
    // An older version names no event.
    run(59, 20),
    run(30, 2, ["a", "b"]),
    run(1, 2, ["c", "d"]),
  ]);
  expect(await world.get("/event-summary", "viewer")).toMatchObject({
    sent_last_day: 6,
    recovered_last_hour: 24,
    recovered_ids: ["d", "c", "b"],
  });
});

test("an event that is sent again counts once", async () => {
  await put([sentAgo("A-1", HOUR)]);
  const before = (await world.get("/event-summary")).sent_last_day;
  const body = { reason: "Lost", force: true };
  expect((await world.ask("POST /events/A-1/republish", { body })).body.outcome).toBe("sent");
  expect((await world.get("/event-summary")).sent_last_day).toBe(before);
  expect((await world.get("/metrics")).total.sent_operator).toBe(1);
});

test("it also counts once if the sweeper has to send it", async () => {
  await put([sentAgo("A-2", HOUR)]);
  const before = (await world.get("/event-summary")).sent_last_day;
  const fault = world.faults.add({ service: "sns", fault: { kind: "unavailable" } });
  await world.ask("POST /events/A-2/republish", { body: { reason: "Lost", force: true } });
  fault.remove();
  world.time.ahead += 91_000;
  expect((await world.ask("POST /sweeper/run", { body: { reason: "Now" } })).body.sent).toBe(1);
  expect((await world.get("/event-summary")).sent_last_day).toBe(before);
});

test("retrying events whose rows cannot be read are not counted as 0", async () => {
  const QueueUrl = world.messaging.events.url;
  await world.owner.sqs.send(new SendMessageCommand({ QueueUrl, MessageBody: "{}" }));
  await putRetries(world.direct, [buildRetry("A-1", {}, { at: world.clock() })]);
  expect((await world.get("/overview")).retrying).toEqual({ count: 1, capped: false });
  world.faults.add({
    operation: "Query",
    match: ({ body }) => body.includes("retry"),
    fault: { kind: "unavailable" },
  });
  const overview = await world.get("/overview");
  expect([overview.backlog.pending.count, overview.retrying]).toEqual([0, undefined]);
});

async function marks(): Promise<Record<string, string[]>> {
  const { items } = await world.get("/events?include=undelivered", "viewer");
  const events: { event_id: string; undelivered_to?: string[] }[] = items;
  return Object.fromEntries(
    events.flatMap((one) => (one.undelivered_to ? [[one.event_id, one.undelivered_to]] : [])),
  );
}

test.each([0, 120])(
  "a list marks what a subscriber did not get, beside %i other undelivered notifications",
  async (others) => {
    const { sqs, sns, topicArn: TopicArn } = world.owner;
    const tags = { "todoke:subscriber": "Mailer", "todoke:inbox": "MailerInbox" };
    await sqs.send(new CreateQueueCommand({ QueueName: "Mailer", tags }));
    const Endpoint = world.messaging.events.arn.replace(/[^:]+$/, "Mailer");
    await sns.send(new SubscribeCommand({ TopicArn, Protocol: "sqs", Endpoint }));
    await createTables(world.direct, { MailerInbox: subscriberInbox });

    const ids = ["fine", "open", "both", "discarded", "handled", "other type", "dead letter"];
    await put(ids.map((id) => sentAgo(id, 60_000)));
    const at = world.clock() - 30_000;
    const closed = ["discarded", "handled"].map((id) => ({ ...buildUndelivered(id), at }));
    await putFailures(world.direct, [
      ...closed,
      ...["open", "both"].map((id) => ({ ...buildUndelivered(id), at })),
      { ...buildUndelivered("both"), subscriber: "Audit", at },
      { ...buildUndelivered("other type"), eventType: "refund.made", at },
      { ...buildUndelivered("dead letter"), kind: "dead_letter", at },
      ...Array.from({ length: others }, (_, index) => ({
        ...buildUndelivered(`x-${index}`),
        at: at + 1,
      })),
    ]);
    const letters = { message_ids: closed.map(({ id }) => id) };
    const body = { action: "dead_letters.discard", letters, reason: "Not needed" };
    expect((await world.ask("POST /jobs", { as: "admin", body })).body.state).toBe("done");
    await world.rows.put("MailerInbox", { event_id: "mailer/handled", done_at: world.clock() });

    expect(await marks()).toEqual({
      open: ["Mailer"],
      both: ["Audit", "Mailer"],
      discarded: ["Mailer"],
    });
  },
);
