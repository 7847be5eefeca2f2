import {
  ReceiveMessageCommand,
  type SendMessageBatchCommand,
  SQSClient,
} from "@aws-sdk/client-sqs";
import { defineEvent } from "@todoke/core";
import { SendRefused, toOutgoingEvents } from "@todoke/core/sending/outgoing-event";
import { SendFailed, sendEvents } from "@todoke/core/sending/send";
import { createClients } from "@todoke/local/base/clients";
import { startMessaging } from "@todoke/local/engines/messaging";
import { createFaults } from "@todoke/local/faults/faults";
import { startGateway } from "@todoke/local/faults/gateway";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import * as z from "zod";

const named = defineEvent({
  type: "named",
  schema: z.object({ id: z.string() }),
  eventId: ({ id }) => id,
  notify: () => ({}),
});

async function startQueue(fifo: boolean) {
  const messaging = await startMessaging({ fifo, visibilitySeconds: 60, maxReceives: 5 });
  const { address, events } = messaging;
  const gateway = await startGateway({
    engines: { dynamodb: address, sqs: address, sns: address },
  });
  const faults = createFaults({ random: Math.random });
  gateway.onCall(faults.listener);
  const { sqs, destroy } = createClients(gateway.endpointFor("test"), 1);
  onTestFinished(async () => {
    destroy();
    await gateway.stop();
    await messaging.stop();
  });
  const sender = { sqs, queueUrl: events.url, sleep: async () => {}, random: Math.random };
  return {
    faults,
    sender,
    requests: () => gateway.counts().SendMessageBatch,
    inspect: () => messaging.inspect(events),
    count: () => messaging.inspect(events).ready,
    /** The first letter of an id is its group. */
    send(ids: readonly string[], note = "") {
      const payloads = ids.map((id) => ({ id, note }));
      const outgoing = toOutgoingEvents(named, payloads, { group: ({ id }) => id.charAt(0) });
      return sendEvents(outgoing, () => 30_000, sender);
    },
    refuse(id: string, times = Infinity) {
      const entries = ({ message }: { message: string }) => message.includes(`"${id}"`);
      faults.add({ times, fault: { kind: "fail-entries", entries } });
    },
    async received(): Promise<string[]> {
      const receive = new ReceiveMessageCommand({ QueueUrl: events.url, MaxNumberOfMessages: 10 });
      const { Messages = [] } = await sqs.send(receive);
      return Messages.map(({ Body = "" }) => JSON.parse(Body).data.id);
    },
  };
}

test("events go in batches of ten, and only a failed entry is sent again", async () => {
  const queue = await startQueue(false);
  queue.refuse("a7", 2);
  await queue.send(Array.from({ length: 25 }, (_, index) => `a${index}`));
  expect([queue.count(), queue.requests()]).toEqual([25, 5]);
});

test("the error names the events that were not sent", async () => {
  const queue = await startQueue(false);
  queue.refuse("a2");
  await expect(queue.send(["a1", "a2", "a3"])).rejects.toMatchObject({
    name: "SendFailed",
    message: expect.stringMatching(/^1 of 3 events were not sent: a2\. \w+/),
    unsent: [{ index: 1, eventId: "a2" }],
  });
  expect((await queue.received()).sort()).toEqual(["a1", "a3"]);
});

test("on FIFO no event overtakes a failed one of its group, and other groups go on", async () => {
  const queue = await startQueue(true);
  queue.refuse("a4", 1);
  queue.refuse("b1");
  const last = ["a3", "a4", "a5", "a6"];
  await expect(queue.send(["a1", "b1", "a2", "b2", ...last])).rejects.toMatchObject({
    unsent: [{ eventId: "b1" }, { eventId: "b2", error: expect.stringContaining("earlier event") }],
  });
  expect(await queue.received()).toEqual(["a1", "a2", ...last]);
});

test("on FIFO a retry after a lost answer is dropped, and other content with the same id is not", async () => {
  const queue = await startQueue(true);
  queue.faults.add({ times: 1, fault: { kind: "drop-response" } });
  await queue.send(["a1"]);
  expect(queue.count()).toBe(1);
  await queue.send(["a1"], "other");
  expect(queue.count()).toBe(2);
});

test("a standard queue gets the group of the option, and its events do not wait for each other", async () => {
  const queue = await startQueue(false);
  // The local engine does not return the group of a standard queue's message.
  const requests = vi.spyOn(queue.sender.sqs, "send");
  await queue.send(["a1", "a2", "b1"]);
  await sendEvents(toOutgoingEvents(named, { id: "c1" }), () => 30_000, queue.sender);
  const groups = requests.mock.calls.map(([{ input }]) =>
    Object(input).Entries.map((entry: { MessageGroupId?: string }) => entry.MessageGroupId),
  );
  expect(groups).toEqual([["a", "a", "b"], [undefined]]);
});

test("it pauses only before a retry", async () => {
  const queue = await startQueue(false);
  const sleep = vi.spyOn(queue.sender, "sleep");
  await queue.send(["a1"]);
  expect(sleep).not.toHaveBeenCalled();
  queue.refuse("a2", 1);
  await queue.send(["a2"]);
  expect(sleep).toHaveBeenCalledOnce();
});

test("each event has its own delay, and a FIFO queue gets none of a call with delays", async () => {
  const delaySeconds = ({ id }: { id: string }) => (id === "later" ? 900 : 0);
  const events = toOutgoingEvents(named, [{ id: "now" }, { id: "later" }], { delaySeconds });
  const standard = await startQueue(false);
  await sendEvents(events, () => 30_000, standard.sender);
  expect(standard.inspect()).toMatchObject({ ready: 1, delayed: 1 });
  expect(await standard.received()).toEqual(["now"]);

  const fifo = await startQueue(true);
  const sending = sendEvents(events, () => 30_000, fifo.sender);
  await expect(sending).rejects.toThrow(SendRefused);
  await expect(sending).rejects.toThrow("docs/timers.md");
  expect(fifo.requests()).toBeUndefined();
});

test("when the time is over, the error is still that of SQS", async () => {
  const queue = await startQueue(false);
  queue.refuse("a1");
  const timeLeft = () => (queue.requests() ? 0 : 30_000);
  const sending = sendEvents(toOutgoingEvents(named, { id: "a1" }), timeLeft, queue.sender);
  await expect(sending).rejects.toThrow(/not sent: a1\. (?!No time)\w+: /);
});

describe.each(["standard", "standard.fifo"])("2,000 events to the queue %s", (queueUrl) => {
  const ids = Array.from({ length: 2_000 }, (_, index) => String(index));

  /** @param answer returns the code with which an entry fails, or throws for the whole request */
  async function sendAll(
    answer: (id: number, at: { request: number; pauses: number }) => string | false,
  ) {
    const at = { request: 0, pauses: 0 };
    const accepted: string[] = [];
    const sqs = Object.assign(new SQSClient({ region: "ap-northeast-1" }), {
      async send({ input: { Entries = [] } }: SendMessageBatchCommand) {
        at.request += 1;
        const results = Entries.map(({ Id, MessageBody = "" }) => {
          const { id } = JSON.parse(MessageBody).data;
          return { Id, id, Code: answer(Number(id), at), Message: "no" };
        });
        const Successful = results.filter(({ Code }) => !Code);
        accepted.push(...Successful.map(({ id }) => id));
        return { Successful, Failed: results.filter(({ Code }) => Code) };
      },
    });
    const sleep = async () => {
      at.pauses += 1;
    };
    const events = toOutgoingEvents(
      named,
      ids.map((id) => ({ id })),
    );
    const unsent = await sendEvents(events, () => 30_000, {
      sqs,
      queueUrl,
      sleep,
      random: () => 0,
    }).then(
      () => [],
      (error) => (error instanceof SendFailed ? error.unsent : Promise.reject(error)),
    );
    // Whatever has failed, each event is either accepted once or listed once.
    expect([...accepted, ...unsent.map(({ eventId }) => eventId)].sort()).toEqual(ids.toSorted());
    return { unsent, requests: at.request };
  }

  const deny = (): never => {
    throw Object.assign(new Error("no"), { name: "AccessDenied" });
  };

  test.each([
    ["request", deny],
    ["entry", () => "AccessDenied"],
  ])("if each %s fails, it stops early and lists all events", async (_, answer) => {
    const { unsent, requests } = await sendAll(answer);
    expect(requests).toBeLessThanOrEqual(45);
    expect([unsent[0], unsent[1_999]]).toEqual([
      { index: 0, eventId: "0", error: "AccessDenied: no" },
      { index: 1_999, eventId: "1999", error: "AccessDenied: no (this event was not tried)" },
    ]);
  });

  test("a fault that begins in the middle stops it too", async () => {
    const { unsent, requests } = await sendAll((_, { request }) => request > 50 && deny());
    expect(unsent).toHaveLength(1_500);
    expect(requests).toBeLessThanOrEqual(95);
  });

  test("it goes on after each of several short outages", async () => {
    const { unsent } = await sendAll(
      (id, { pauses }) => id >= 400 * (pauses + 1) && "RequestThrottled",
    );
    expect(unsent).toEqual([]);
  });

  test.each(["InvalidParameterValue", "InvalidMessageContents"])(
    "many messages that fail with %s do not stop the others",
    async (code) => {
      expect((await sendAll((id) => id < 1_000 && code)).unsent).toHaveLength(1_000);
    },
  );

  test("failed requests between successful ones do not stop it", async () => {
    const { unsent } = await sendAll((id) => id % 20 < 10 && "InternalError");
    expect(unsent).toHaveLength(1_000);
  });
});
