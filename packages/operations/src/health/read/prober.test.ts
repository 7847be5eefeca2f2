import { PROBE_REACHED } from "@todoke/core/telemetry/probe";
import { expect, test } from "vitest";
import { createProber } from "./prober.ts";

const STUB = { statusCode: "500", body: "sst dev is not running (worker: 0)" };

test("finds that `sst dev` has stopped on an idle stage, and waits for the stub only once", async () => {
  let now = 0;
  let answer = Promise.resolve<object>({ batchItemFailures: [] });
  const lambda = {
    async send() {
      const text = JSON.stringify(await answer);
      return { Payload: { transformToString: () => text } };
    },
  };
  const probe = createProber(
    Object({
      consumer: { lambda, name: "Consumer", live: true },
      dynamodb: { send: async () => ({}) },
      tables: {},
      clock: () => now,
    }),
  );
  const isStoppedAfter = async (seconds: number) => {
    now += seconds * 1_000;
    return (await probe({ hasMessages: false, deployedAt: "once" })).isDevStopped;
  };
  expect(await isStoppedAfter(0)).toBe(false);
  answer = Promise.resolve(STUB);
  expect(await isStoppedAfter(31)).toBe(true);

  const waiting = Promise.withResolvers<object>();
  answer = waiting.promise;
  expect(await isStoppedAfter(5)).toBe(true);
  waiting.resolve({ batchItemFailures: [] });
  await expect.poll(() => isStoppedAfter(5)).toBe(false);
});

test("a failure after minutes without a probe does not get the start of an earlier one", async () => {
  let now = 0;
  const text = JSON.stringify({ dynamodb: { error: "TimeoutError" } });
  const lambda = { send: async () => ({ Payload: { transformToString: () => text } }) };
  const probe = createProber(
    Object({
      consumer: { lambda, name: "Consumer" },
      dynamodb: { send: async () => ({}) },
      tables: {},
      clock: () => now,
    }),
  );
  const sinceAt = async (minute: number) => {
    now = minute * 60_000;
    const { failing } = await probe({ hasMessages: true, deployedAt: "once" });
    return Date.parse(failing[0]?.since ?? "") / 60_000;
  };
  expect([await sinceAt(1), await sinceAt(2), await sinceAt(5)]).toEqual([1, 1, 5]);
});

/** @returns a function that probes at a minute, and gets this answer. Without one, the call times out. */
function createProbeAt() {
  let now = 0;
  let text: string | undefined;
  const send = async () => {
    if (text === undefined) throw new DOMException("The operation timed out", "TimeoutError");
    return { Payload: { transformToString: () => text } };
  };
  const probe = createProber(
    Object({
      consumer: { lambda: { send }, name: "Consumer" },
      dynamodb: { send: async () => ({}) },
      tables: {},
      clock: () => now,
    }),
  );
  return (minute: number, answer?: object) => {
    now = minute * 60_000;
    text = answer && JSON.stringify(answer);
    return probe({ hasMessages: true, deployedAt: "once" });
  };
}

const FAILURE = { dynamodb: { error: "TimeoutError" } };

test("a probe without an answer neither ends an outage nor starts it again", async () => {
  const probeAt = createProbeAt();
  const since = "1970-01-01T00:01:00.000Z";
  await probeAt(1, FAILURE);
  expect(await probeAt(2)).toMatchObject({
    isKnown: false,
    failing: [{ source: "dynamodb", since, failed_at: since }],
  });
  expect(await probeAt(3, FAILURE)).toMatchObject({ isKnown: true, failing: [{ since }] });
  await probeAt(4);
  const { failing, recovered } = await probeAt(5, { dynamodb: {} });
  expect([failing, recovered]).toEqual([[], { dynamodb: "1970-01-01T00:05:00.000Z" }]);
});

test("a failure is forgotten after minutes of probes without an answer", async () => {
  const probeAt = createProbeAt();
  await probeAt(1, FAILURE);
  await probeAt(2);
  expect((await probeAt(3)).failing).toHaveLength(1);
  expect(await probeAt(4)).toMatchObject({ isKnown: false, failing: [] });
});

test("a wrapper that drops the result fails only one probe, and its fix is noticed", async () => {
  let now = 0;
  let answer: object | null = null;
  let failures = 0;
  const toPayload = (value: unknown) => ({ transformToString: () => JSON.stringify(value) });
  async function send({ input }: { input: { Payload: string } }) {
    if (!JSON.parse(input.Payload).todokeProbe.identify) return { Payload: toPayload(answer) };
    failures += 1;
    return { FunctionError: "Unhandled", Payload: toPayload({ errorMessage: PROBE_REACHED }) };
  }
  const probe = createProber(
    Object({
      consumer: { lambda: { send }, name: "Consumer" },
      dynamodb: { send: async () => ({}) },
      tables: {},
      clock: () => now,
    }),
  );
  const dropsAt = async (minute: number) => {
    now = minute * 60_000;
    return (await probe({ hasMessages: false, deployedAt: "once" })).dropsResult;
  };
  expect([await dropsAt(1), await dropsAt(2), failures]).toEqual([true, true, 1]);
  answer = { batchItemFailures: [] };
  expect(await dropsAt(3)).toBe(false);
});
