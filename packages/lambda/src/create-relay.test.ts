import { expect, test } from "vitest";
import { createRelay } from "./create-relay.ts";

const STUB = { statusCode: "500", body: "sst dev is not running (worker: 0)" };

/** A relay whose live function gives `answer`. */
function relayTo(answer: unknown, FunctionError?: string) {
  const live = { answer, invocations: 0, now: 0 };
  const lambda = {
    async send() {
      live.invocations += 1;
      const text = JSON.stringify(live.answer) ?? "";
      return { FunctionError, Payload: { transformToString: () => text } };
    },
  };
  return { live, relay: createRelay(Object(lambda), "Consumer", () => live.now) };
}
const batch = (...receives: number[]) =>
  Object({
    Records: receives.map((count) => ({ attributes: { ApproximateReceiveCount: String(count) } })),
  });

test.each([
  [{ batchItemFailures: [{ itemIdentifier: "m-1" }] }],
  // Lambda takes these as a success too, and a subscriber may be any handler.
  [null],
  [{ statusCode: 200 }],
])("returns the function's answer %j", async (answer) => {
  expect(await relayTo(answer).relay(batch(1))).toEqual(answer);
});

test.each([[STUB], [{ statusCode: "500" }], [{ ...STUB, statusCode: 503 }]])(
  "fails on the stub's answer %j",
  async (answer) => {
    await expect(relayTo(answer).relay(batch(1))).rejects.toThrow("sst dev is not running");
  },
);

test("fails with the error of a function that failed", async () => {
  const { relay } = relayTo({ errorType: "Sandbox.Timedout", errorMessage: "30 s" }, "Unhandled");
  await expect(relay(batch(1))).rejects.toMatchObject({
    name: "Sandbox.Timedout",
    message: "30 s",
  });
});

test("retries wait for the stub only once in three minutes, and a new message is always tried", async () => {
  const { live, relay } = relayTo(STUB);
  for (live.now = 0; live.now < 600_000; live.now += 10_000) {
    await expect(relay(batch(2, 5))).rejects.toThrow("sst dev is not running");
  }
  expect(live.invocations).toBe(4);
  live.answer = { batchItemFailures: [] };
  await relay(batch(5, 1));
  await relay(batch(5));
  expect(live.invocations).toBe(6);
});
