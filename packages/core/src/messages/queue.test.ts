import {
  type SendMessageBatchCommand,
  type SendMessageBatchRequestEntry,
  SQSClient,
} from "@aws-sdk/client-sqs";
import { expect, test } from "vitest";
import { sendToQueue } from "./queue.ts";

type Entries = readonly SendMessageBatchRequestEntry[];
const acceptAll = (entries: Entries): object => ({ Successful: entries });

async function send(
  bodies: readonly string[],
  { answer = acceptAll, timeLeft = 60_000, url = "queue" } = {},
) {
  const requests: Entries[] = [];
  const sqs = Object.assign(new SQSClient({ region: "ap-northeast-1" }), {
    async send({ input: { Entries = [] } }: SendMessageBatchCommand) {
      requests.push(Entries);
      return answer(Entries);
    },
  });
  const messages = bodies.map((body) => ({
    body,
    messageAttributes: {},
    groupId: "G-1",
    deduplicationId: "D-1",
  }));
  const outcomes = await sendToQueue(sqs, url, messages, () => timeLeft);
  return { outcomes, requests, sizes: requests.map(({ length }) => length) };
}

test("a request holds at most ten messages and 1 MiB", async () => {
  expect((await send(Array(23).fill("{}"))).sizes).toEqual([10, 10, 3]);
  expect((await send(Array(3).fill("x".repeat(400_000)))).sizes).toEqual([2, 1]);
});

test("no request starts when the time is short", async () => {
  expect(await send(["{}"], { timeLeft: 2_999 })).toMatchObject({
    outcomes: [{ kind: "unsent", error: "No time was left" }],
    requests: [],
  });
});

test("only entries that SQS has accepted count as sent", async () => {
  const answer = () => ({
    Successful: [{ Id: "2", MessageId: "m-2" }],
    Failed: [{ Id: "0", Code: "InternalError", Message: "try later" }],
  });
  expect((await send(["a", "b", "c"], { answer })).outcomes).toEqual([
    { kind: "unsent", error: "InternalError: try later" },
    { kind: "unsent", error: "SQS gave no result" },
    { kind: "sent", messageId: "m-2" },
  ]);
});

test("a failed request is an outcome, not an exception", async () => {
  const answer = () => Promise.reject(new Error("connection reset"));
  expect((await send(["a"], { answer })).outcomes).toEqual([
    { kind: "unsent", error: "Error: connection reset" },
  ]);
});

test("only a FIFO queue gets the deduplication id", async () => {
  expect((await send(["a"], { url: "queue.fifo" })).requests).toMatchObject([
    [{ MessageGroupId: "G-1", MessageDeduplicationId: "D-1" }],
  ]);
  expect((await send(["a"])).requests).toMatchObject([[{ MessageDeduplicationId: undefined }]]);
});
