import { readFileSync, writeFileSync } from "node:fs";
import { TransactWriteItemsCommand } from "@aws-sdk/client-dynamodb";
import { PurgeQueueCommand } from "@aws-sdk/client-sqs";
import { app } from "@todoke/testing/app/app";
import { startWhole } from "@todoke/testing/app/whole";
import { domain } from "@todoke/tools/domain";
import { expect, onTestFinished, test } from "vitest";
import type { Message } from "../../src/base/app.ts";
import { createClients } from "../../src/base/clients.ts";
import { countMessagesInQueue } from "../../src/commands/once.ts";
import { findBrokenGuarantees, type Summary } from "../../src/commands/summary.ts";
import { pass } from "../../src/faults/gateway.ts";
import { createJsonResponse } from "../../src/faults/wire.ts";
import { startLedger, writesDeadLetters } from "../../src/system/ledger.ts";
import { sendMessages, toMessage } from "../../src/system/producer.ts";
import { type Command, npm, start, stateDirectory } from "./command.ts";

const demo = (number: number) => domain.demo.message(number, 1_800_000_000_000, () => 0.5);

async function summaryOf(command: Command): Promise<Summary> {
  expect(await command.ended(), command.output()).toBe(0);
  return JSON.parse(command.output().trim().split("\n").at(-1) ?? "");
}

test("every message is accounted for, with duplicates and crashes in a third of the batches", async () => {
  const state = await stateDirectory();
  const envelope = { Type: "Notification", MessageId: "1", TopicArn: "arn:aws:sns:eu-west-1:1:a" };
  const lines = [
    ...[1, 2, 3].map((number) => demo(number).body),
    // SNS gets this event id percent-encoded.
    JSON.stringify({
      type: "s3.ObjectCreated",
      s3: { bucket: { name: "b" }, object: { key: "𠮷田 10%25.pdf" } },
    }),
    JSON.stringify({ ...envelope, Message: demo(5).body }),
    '{"type":"not.registered","data":{}}',
  ];
  const file = `${state}.jsonl`;
  writeFileSync(file, lines.join("\n"));
  const flags = `--once --json --input ${file}`;
  const first = await summaryOf(start(`${flags} --deliveries 2 --crash 0.3`, state));
  expect(first).toMatchObject({
    sent: 12,
    recorded: 5,
    writtenTwice: 0,
    announced: 5,
    pending: 0,
    parked: 0,
    deadLetters: { unknown_type: 2 },
    lost: 0,
  });
  const again = await summaryOf(npm(`start ${flags}`, state));
  expect(again).toMatchObject({ sent: 6, recorded: 0, skipped: 5, lost: 0 });
});

test("--sns-down ends with everything published, and --encoding decodes the input", async () => {
  const state = await stateDirectory();
  const file = `${state}.jsonl`;
  // The two bytes are あ in EUC-JP.
  const s3 = { bucket: { name: "b" }, object: { key: "\xa4\xa2.pdf" } };
  writeFileSync(file, JSON.stringify({ type: "s3.ObjectCreated", s3 }), "latin1");
  const flags = `--once --json --input ${file} --encoding euc-jp --sns-down 10`;
  const summary = await summaryOf(start(flags, state));
  expect(summary).toMatchObject({ recorded: 1, announced: 1, pending: 0, lost: 0 });
  expect(readFileSync(`${state}/functions.log`, "utf8")).toContain("left-pending");
  expect(readFileSync(`${state}/announcements.jsonl`, "utf8")).toContain("あ.pdf");
});

test("a message that crashed every process is redriven when the crashes are over", async () => {
  const state = await stateDirectory();
  const file = `${state}.jsonl`;
  writeFileSync(file, demo(1).body);
  const summary = await summaryOf(start(`--once --json --input ${file} --crash 1`, state));
  expect(summary).toMatchObject({
    recorded: 1,
    announced: 1,
    deadLetters: {},
    redriven: 1,
    lost: 0,
  });
  expect(summary.crashes).toBeGreaterThanOrEqual(5);
});

test("the ledger finds a second write, lost messages, a lost dead letter and a pending event", async () => {
  const { system, stop } = await startWhole({ concurrency: 1, sweepIntervalSeconds: 600 });
  onTestFinished(stop);
  const { messaging, clients, gateway, consumer } = system;
  const { url: QueueUrl } = messaging.events;
  const ledger = startLedger(system);
  const second = createClients(gateway.endpointFor("consumer-second"));
  onTestFinished(second.destroy);
  // A faulty consumer repeats the transaction without its conditions.
  const forget = gateway.onCall(async (call) => {
    if (call.operation !== "TransactWriteItems" || call.phase === "request") return pass;
    forget();
    const careless = JSON.parse(call.body.toString(), (key, value) =>
      /^(Condition|ExpressionAttributeNames|ClientRequestToken)/.test(key) ? undefined : value,
    );
    await second.dynamodb.send(new TransactWriteItemsCommand(careless));
    return pass;
  });
  const own = (number: number) => app.demo.message(number, 1_800_000_000_000);
  await sendMessages(clients.sqs, QueueUrl, [own(1)]);
  await expect.poll(async () => (await system.notifications.byEvent()).size).toBe(1);
  await messaging.withShortPolls(consumer.pause());
  // A check writes nothing, so it needs no inbox row.
  const ConditionCheck = {
    TableName: "Orders",
    Key: { order_id: { S: "absent" } },
    ConditionExpression: "attribute_not_exists(order_id)",
  };
  await second.dynamodb.send(
    new TransactWriteItemsCommand({ TransactItems: [{ ConditionCheck }] }),
  );
  const broken = async () =>
    findBrokenGuarantees({
      ...(await ledger.close()),
      sent: 1,
      undelivered: 0,
      timersWaiting: 0,
      crashes: 0,
      awsCalls: {},
      seconds: 1,
    });
  expect(await ledger.close()).toMatchObject({ recorded: 1, writtenTwice: 1, lost: 0 });
  expect(await broken()).toEqual(["one effect"]);

  const deliver = async (message: Message) => {
    consumer.resume();
    await sendMessages(clients.sqs, QueueUrl, [message]);
    await expect.poll(() => countMessagesInQueue(system, messaging.events)).toBe(0);
    await messaging.withShortPolls(consumer.pause());
  };
  system.faults.add({ fault: { kind: "fail-entries", entries: () => true }, service: "sns" });
  await deliver(own(4));
  expect(await ledger.close()).toMatchObject({ recorded: 2, pending: 1, lost: 0 });
  expect(await broken()).toEqual(["one effect", "no loss"]);

  await sendMessages(clients.sqs, QueueUrl, [own(2), own(3)]);
  await clients.sqs.send(new PurgeQueueCommand({ QueueUrl }));
  expect(await ledger.close()).toMatchObject({ lost: 2 });

  // DynamoDB seems to store the dead letter, and does not.
  gateway.onCall((call) =>
    writesDeadLetters(call) ? { kind: "answer", answer: createJsonResponse(200, {}) } : pass,
  );
  await deliver(toMessage("not JSON"));
  expect(await ledger.close()).toMatchObject({ letters: 0, lost: 3 });
});
