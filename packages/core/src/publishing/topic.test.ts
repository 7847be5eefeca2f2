import { SNSClient } from "@aws-sdk/client-sns";
import { expect, test, vi } from "vitest";
import { createTopic } from "./topic.ts";

const timeLeft = () => 30_000;
const entry = { eventId: "e", eventType: "t", notification: { body: "b" }, groupId: undefined };

/** A standard topic whose SNS gives these answers in turn, and then empty ones. */
function topicWith(...answers: object[]) {
  const sns = new SNSClient({ region: "local" });
  const inputs: object[] = [];
  vi.spyOn(sns, "send").mockImplementation(async ({ input }) => {
    inputs.push(input);
    const answer = answers.shift() ?? {};
    if (answer instanceof Error) throw answer;
    return answer;
  });
  const time = { now: 0 };
  return {
    topic: createTopic(sns, "arn:aws:sns:local:0:topic", () => time.now),
    sns,
    inputs,
    time,
  };
}
const failure = (name: string) => Object.assign(new Error("no"), { name });
const limit = (bytes: number) => ({ Attributes: { MaximumMessageSize: String(bytes) } });

test.each([
  ["Throttled", false],
  ["RequestThrottled", false],
  ["KMSDisabled", false],
  ["KMS.AccessDeniedException", false],
  ["AuthorizationError", false],
  ["InvalidParameter", true],
])("SenderFault with the code %s counts against the event: %s", async (Code, permanent) => {
  const { topic } = topicWith({
    Failed: [{ Id: "0", Code, Message: "attribute kms", SenderFault: true }],
  });
  expect(await topic.publish([entry], timeLeft)).toMatchObject([{ kind: "refused", permanent }]);
});

test("reads the size limit once a minute, and keeps it while SNS is down", async () => {
  const { topic, time } = topicWith(limit(2_048), failure("InternalError"), {});
  await topic.sizeLimit(timeLeft);
  expect(await topic.sizeLimit(timeLeft)).not.toHaveProperty("error");
  time.now += 60_000;
  expect(await topic.sizeLimit(timeLeft)).toMatchObject({
    maxBytes: 2_048,
    error: "InternalError: no",
  });
  time.now += 60_000;
  expect(await topic.sizeLimit(timeLeft)).toMatchObject({ maxBytes: 262_144 });
});

test("recording waits at most two seconds for the size limit", async () => {
  using timeout = vi.spyOn(AbortSignal, "timeout");
  await topicWith().topic.sizeLimit(timeLeft);
  expect(timeout.mock.calls).toEqual([[2_000]]);
});

test("uses SNS's default if the topic does not allow reading its limit", async () => {
  const { topic } = topicWith(failure("AuthorizationErrorException"));
  const { maxBytes, error } = await topic.sizeLimit(timeLeft);
  expect([maxBytes, error]).toEqual([262_144, undefined]);
});

test("splits a request that is too large for the topic, and sends none like it again", async () => {
  const { topic, inputs } = topicWith(failure("BatchRequestTooLongException"), limit(1_024));
  const entries = Array(4).fill({ ...entry, notification: { body: "x".repeat(400) } });
  await topic.publish(entries, timeLeft);
  await topic.publish(entries, timeLeft);
  const sizes = inputs.flatMap((input) => Object(input).PublishBatchRequestEntries?.length ?? []);
  expect(sizes).toEqual([4, 2, 2, 2, 2]);
});

test("an entry is acknowledged only by its own message id", async () => {
  const Failed = [
    { Id: "3", Code: "Bad", SenderFault: true },
    { Id: "2", Code: "Down" },
  ];
  const { topic } = topicWith({ Successful: [{ Id: "1", MessageId: "m" }], Failed });
  expect(await topic.publish(Array(3).fill(entry), timeLeft)).toEqual([
    { kind: "unknown", error: expect.any(String) },
    { kind: "acknowledged", messageId: "m" },
    { kind: "refused", error: "Down: ", permanent: false },
  ]);
});

test.each([
  ["Subject", [{ kind: "refused", permanent: true }, { kind: "acknowledged" }]],
  ["TopicArn", [{ kind: "unknown" }, { kind: "unknown" }]],
])(
  "an invalid %s is the fault of an entry only if it is a part of it",
  async (message, outcomes) => {
    const invalid = Object.assign(failure("InvalidParameter"), { message });
    const { topic } = topicWith(invalid, invalid, { Successful: [{ Id: "0", MessageId: "m" }] });
    expect(await topic.publish([entry, entry], () => 3_000)).toMatchObject(outcomes);
  },
);

test("a FIFO topic drops only a copy: the same id with the same type", async () => {
  const { sns, inputs } = topicWith();
  const topic = createTopic(sns, "arn:aws:sns:local:0:topic.fifo", () => 0);
  await topic.publish([entry, entry, { ...entry, eventType: "another" }], timeLeft);
  const [first, copy, other] = Object(inputs[0]).PublishBatchRequestEntries;
  expect(copy.MessageDeduplicationId).toBe(first.MessageDeduplicationId);
  expect(other.MessageDeduplicationId).not.toBe(first.MessageDeduplicationId);
});

test("a standard topic gets the message group, and no deduplication id", async () => {
  const { topic, inputs } = topicWith();
  await topic.publish([{ ...entry, groupId: "g" }], timeLeft);
  expect(Object(inputs[0]).PublishBatchRequestEntries).toEqual([
    {
      Id: "0",
      Message: "b",
      MessageGroupId: "g",
      MessageAttributes: {
        event_id: { DataType: "String", StringValue: "e" },
        event_type: { DataType: "String", StringValue: "t" },
      },
    },
  ]);
});
