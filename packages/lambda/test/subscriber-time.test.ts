import { randomUUID } from "node:crypto";
import { subscriberInbox } from "@todoke/core/dynamodb/tables";
import { createSubscriber, notificationEvent } from "@todoke/lambda/create-subscriber";
import { localCredentials, localRegion } from "@todoke/local/base/clients";
import { useWorld } from "@todoke/testing/use-world";
import { startWorld } from "@todoke/testing/world";
import type { Context, SQSRecord } from "aws-lambda";
import { expect, onTestFinished, test, vi } from "vitest";

const world = useWorld(() => startWorld({ tables: { PrinterInbox: subscriberInbox } }));

/** A subscriber whose handler takes the seconds in the notification's body. The time is simulated. */
function startPrinter() {
  vi.stubEnv("AWS_ENDPOINT_URL_DYNAMODB", world.gateway.endpointFor("printer"));
  vi.stubEnv("AWS_REGION", localRegion);
  vi.stubEnv("AWS_ACCESS_KEY_ID", localCredentials.accessKeyId);
  vi.stubEnv("AWS_SECRET_ACCESS_KEY", localCredentials.secretAccessKey);
  const log = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  onTestFinished(() => {
    log.mockRestore();
    vi.unstubAllEnvs();
  });
  let secondsLeft = 0;
  let started: number[] = [];
  const handler = createSubscriber({
    name: randomUUID(),
    inbox: "PrinterInbox",
    on: async ({ eventId, body }) => {
      started.push(Number(eventId));
      secondsLeft -= Number(body);
    },
  });
  // The subscriber reads nothing else of the context.
  const context = { getRemainingTimeInMillis: () => secondsLeft * 1_000 } as Context;

  /** Delivers until the queue is empty. @returns the positions that each delivery has started */
  return async (records: readonly SQSRecord[], timeoutSeconds = 30) => {
    const deliveries: number[][] = [];
    let Records = [...records];
    while (Records.length > 0 && deliveries.length < 10) {
      secondsLeft = timeoutSeconds;
      started = [];
      const { batchItemFailures } = await handler({ Records }, context);
      const returned = batchItemFailures.map(({ itemIdentifier }) => itemIdentifier);
      Records = Records.filter(({ messageId }) => returned.includes(messageId));
      deliveries.push(started);
    }
    return deliveries;
  };
}

const taking = (seconds: readonly number[]): SQSRecord[] =>
  seconds.flatMap(
    (one, index) =>
      notificationEvent({ eventId: `${index}`, eventType: "page.ready", body: `${one}` }).Records,
  );

const inOneGroup = (record: SQSRecord): SQSRecord => ({
  ...record,
  eventSourceARN: `${record.eventSourceARN}.fifo`,
  attributes: { ...record.attributes, MessageGroupId: "book" },
});

test.each([
  { name: "quick ones share a delivery", seconds: [2, 2, 2, 2], deliveries: [[0, 1, 2, 3]] },
  {
    name: "slow ones need room",
    seconds: [9, 9, 9, 9],
    deliveries: [
      [0, 1],
      [2, 3],
    ],
  },
  { name: "the slowest one counts", seconds: [11, 2, 1, 11], deliveries: [[0, 1, 2], [3]] },
  { name: "none starts late", seconds: [5, 5, 5, 6, 9], deliveries: [[0, 1, 2, 3], [4]] },
  { name: "the first always starts", seconds: [28, 28, 28], deliveries: [[0], [1], [2]] },
])("in a FIFO group, $name", async ({ seconds, deliveries }) => {
  expect(await startPrinter()(taking(seconds).map(inOneGroup))).toEqual(deliveries);
});

test("a function with a short timeout still handles several notifications", async () => {
  expect(await startPrinter()(taking([0.25, 0.25, 0.25]).map(inOneGroup), 3)).toEqual([[0, 1, 2]]);
});

test("on a standard queue, a slow notification does not keep the others of the batch from starting", async () => {
  expect(await startPrinter()(taking([25, ...Array(9).fill(0)]))).toHaveLength(1);
});
