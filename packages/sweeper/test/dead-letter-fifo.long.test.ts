import { type Message, SendMessageCommand } from "@aws-sdk/client-sqs";
import { startDeadLetterWorld } from "@todoke/testing/dead-letter-world";
import { buildOrder } from "@todoke/testing/domain";
import { useWorld } from "@todoke/testing/use-world";
import { expect, test } from "vitest";

// SQS shows only the first ten messages of a FIFO group.

const world = useWorld(() => startDeadLetterWorld({ fifo: true }));

const names = (name: string, count: number) =>
  Array.from({ length: count }, (_, index) => `${name}-${index}`);
const idsOf = (messages: readonly Message[]) =>
  messages.map(({ Body = "" }) => /\b[a-z]+-\d+\b/.exec(Body)?.[0]);

async function send(QueueUrl: string, MessageGroupId: string, ids: readonly string[]) {
  for (const id of ids) {
    const MessageBody = JSON.stringify(buildOrder(id, { currency: "yen" }));
    await world.owner.sqs.send(
      new SendMessageCommand({ QueueUrl, MessageBody, MessageGroupId, MessageDeduplicationId: id }),
    );
  }
}

async function refuse(group: string, ids: readonly string[]): Promise<void> {
  await send(world.messaging.events.url, group, ids);
  await world.process();
}

test.each([false, true])(
  "a moved message behind 23 open copies becomes a row, and the group keeps its order (supplied: %s)",
  async (deadLettersSupplied) => {
    const name = deadLettersSupplied ? "supplied" : "own";
    const changes = { queues: { ...world.context.queues, deadLettersSupplied } };
    const ids = names(name, 24);
    await refuse("long", ids.slice(0, -1));
    await world.runImport(changes);
    await send(world.messaging.events.url, "long", ids.slice(-1));
    await world.useUpReceives();
    expect(await world.runImport(changes)).toMatchObject({ open: 24, error: undefined });
    expect(await world.list("reason=too_many_receives")).toMatchObject([{ event_id: ids.at(-1) }]);

    world.gateway.resetCounts();
    world.time.ahead += 3_600_000;
    await world.runImport(changes);
    expect(world.gateway.counts().ReceiveMessage).toBeUndefined();
    const copies = await world.take(world.messaging.deadLetters.url);
    expect(idsOf(copies)).toEqual(ids);
    expect((await world.get(`/dead-letters/${copies.at(-1)?.MessageId}`)).event_id).toBe(
      ids.at(-1),
    );
  },
);

test("short groups are read to their end, and their messages are not replaced", async () => {
  const { url } = world.messaging.undelivered;
  for (const group of ["a", "b", "c"]) await send(url, group, names(group, 7));
  world.gateway.resetCounts();
  expect(await world.runImport()).toMatchObject({ undelivered: 21 });
  expect(world.gateway.counts().SendMessageBatch).toBeUndefined();
});

test("a long group of undelivered notifications gives one row each, however often it is read", async () => {
  const { url } = world.messaging.undelivered;
  await send(url, "long", names("notice", 12));
  for (const _ of [1, 2]) {
    expect(await world.runImport()).toMatchObject({ undelivered: 12, error: undefined });
    world.time.ahead += 25 * 3_600_000;
  }
  expect(idsOf(await world.take(url))).toEqual(names("notice", 12));
});

test("a discard removes a copy from the middle of a long group", async () => {
  const ids = names("middle", 25);
  await refuse("long", ids);
  const chosen = (await world.list()).find(({ event_id }) => event_id === "middle-14");
  await world.job("dead_letters.discard", { message_ids: [chosen?.message_id] });
  expect(idsOf(await world.take(world.messaging.deadLetters.url))).toEqual(ids.toSpliced(14, 1));
});

test("no copy is lost if SQS refuses to take it again", async () => {
  await refuse("long", names("kept", 12));
  world.faults.add({ operation: "SendMessageBatch", fault: { kind: "refuse" } });
  expect(await world.runImport()).toMatchObject({ error: expect.any(String) });
  expect(idsOf(await world.take(world.messaging.deadLetters.url))).toEqual(names("kept", 12));
});
