// A subscriber under `sst dev`, on a laptop whose clock is wrong. todoke/test/sst-dev.test.ts has the consumer.
import { randomUUID } from "node:crypto";
import { subscriberInbox } from "@todoke/core/dynamodb/tables";
import { createSubscriber, notificationEvent } from "@todoke/lambda/create-subscriber";
import { localCredentials, localRegion } from "@todoke/local/base/clients";
import { useWorld } from "@todoke/testing/use-world";
import { startWorld } from "@todoke/testing/world";
import type { Context } from "aws-lambda";
import { expect, onTestFinished, test, vi } from "vitest";

const world = useWorld(() => startWorld({ tables: { MailInbox: subscriberInbox } }));

const machineNow = Date.now;

function startMail({ isLive = true, onCall = () => {} } = {}) {
  vi.stubEnv("SST_DEV", isLive ? "true" : undefined);
  vi.stubEnv("AWS_ENDPOINT_URL_DYNAMODB", world.gateway.endpointFor("mail"));
  vi.stubEnv("AWS_REGION", localRegion);
  vi.stubEnv("AWS_ACCESS_KEY_ID", localCredentials.accessKeyId);
  vi.stubEnv("AWS_SECRET_ACCESS_KEY", localCredentials.secretAccessKey);
  let aheadMilliseconds = 0;
  const clock = vi.spyOn(Date, "now").mockImplementation(() => machineNow() + aheadMilliseconds);
  const log = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  onTestFinished(() => {
    clock.mockRestore();
    log.mockRestore();
    vi.unstubAllEnvs();
  });
  let mails = 0;
  const handler = createSubscriber({
    name: randomUUID(),
    inbox: "MailInbox",
    on: async () => {
      mails += 1;
      onCall();
    },
  });
  return {
    terminal: () => log.mock.calls.join(""),
    setClockAhead(seconds: number) {
      aheadMilliseconds = seconds * 1_000;
    },
    /** @param secondsLeft until Lambda's deadline, by a right clock */
    async deliver(secondsLeft = 30) {
      const deadline = machineNow() + secondsLeft * 1_000;
      // As in SST's runtime. The subscriber reads nothing else of the context.
      const context = {
        getRemainingTimeInMillis: () => Math.max(deadline - Date.now(), 0),
      } as Context;
      const event = notificationEvent({ eventId: "I-1", eventType: "invoice.paid", body: {} });
      const { batchItemFailures } = await handler(event, context);
      return { isRetried: batchItemFailures.length > 0, mails };
    },
  };
}

test("a clock that leaves no time is named, and the notification waits until it is set", async () => {
  const { deliver, setClockAhead, terminal } = startMail();
  setClockAhead(45);
  expect(await deliver()).toEqual({ isRetried: true, mails: 0 });
  expect(terminal()).toContain('"warning_code":"wrong_clock"');
  expect(terminal()).toMatch(
    /"why":"out_of_time","error":"WrongClockError: This machine's clock is about 4[3-7] seconds ahead of AWS's/,
  );
  setClockAhead(0);
  expect(await deliver()).toEqual({ isRetried: false, mails: 1 });
  expect(await deliver()).toEqual({ isRetried: false, mails: 1 });
});

test("a clock that leaves some time takes none away, so the receipt is written", async () => {
  // The handler takes 15 seconds, and the runtime has reported 10.
  const { deliver, setClockAhead, terminal } = startMail({ onCall: () => setClockAhead(35) });
  const delay = { kind: "delay", milliseconds: 50 } as const;
  onTestFinished(world.gateway.onCall(() => delay));
  setClockAhead(20);
  expect(await deliver()).toEqual({ isRetried: false, mails: 1 });
  expect(terminal()).toMatch(/clock is about (18|19|20|21|22) seconds ahead of AWS's/);
});

test("a clock that is behind is named, and the notification is handled once", async () => {
  const { deliver, setClockAhead, terminal } = startMail();
  setClockAhead(-45);
  expect(await deliver()).toEqual({ isRetried: false, mails: 1 });
  expect(await deliver()).toEqual({ isRetried: false, mails: 1 });
  expect(terminal()).toMatch(/clock is about 4[3-7] seconds behind AWS's/);
});

test("a right clock is not blamed for a build that has used up the time", async () => {
  const { deliver, terminal } = startMail();
  await deliver(0);
  expect(terminal()).not.toMatch(/clock/i);
});

test("a right clock is not blamed for a slow answer", async () => {
  const { deliver, setClockAhead, terminal } = startMail();
  // For the subscriber, the answer arrives 10 seconds after its Date header was written.
  const stop = world.gateway.onCall(({ phase }) => {
    if (phase === "response") setClockAhead(10);
    return { kind: "pass" };
  });
  onTestFinished(stop);
  expect(await deliver()).toEqual({ isRetried: false, mails: 1 });
  expect(terminal()).not.toMatch(/clock/i);
});

test("outside `sst dev`, the clock costs no call", async () => {
  const { deliver } = startMail({ isLive: false });
  let calls = 0;
  const stop = world.gateway.onCall(({ phase }) => {
    if (phase === "request") calls += 1;
    return { kind: "pass" };
  });
  onTestFinished(stop);
  await deliver();
  // The claim and the receipt.
  expect(calls).toBe(2);
});
