// @module-tag slow
import { LambdaClient } from "@aws-sdk/client-lambda";
import { readConsumer, setConsumerPaused } from "@todoke/api/health/consumer";
import { clientConfig } from "@todoke/local/base/clients";
import { consumerLink } from "@todoke/local/lambda/lambda-api";
import { createOperationsContext } from "@todoke/local/web/web";
import { expect, test } from "vitest";
import { useWorld } from "../../core/test/use-world.ts";
import { startWhole } from "../../local/test/app/whole.ts";

const whole = useWorld(() => startWhole({ sweepIntervalSeconds: 600 }));

const hanako = { name: "hanako", role: "operator", reason: "Wrong totals" } as const;
const read = () => readConsumer(hanako, createOperationsContext(whole.system));

/** @param beforeCall runs before each of its calls reaches Lambda */
function setPaused(paused: boolean, beforeCall = async () => {}): Promise<void> {
  const lambda = new LambdaClient(clientConfig(whole.system.lambdaApi.url));
  lambda.middlewareStack.add((next) => (args) => beforeCall().then(() => next(args)));
  const context = {
    ...createOperationsContext(whole.system),
    consumer: { ...consumerLink, lambda },
  };
  return setConsumerPaused(paused, hanako, () => 20_000, context);
}

test("without its audit row, a pause does not happen", async () => {
  const fault = whole.system.faults.add({
    operation: "TransactWriteItems",
    fault: { kind: "refuse" },
  });
  await expect(setPaused(true)).rejects.toMatchObject({ code: "unavailable" });
  fault.remove();
  expect(await read()).toEqual({ state: "running" });
});

test("a pause that did not reach Lambda says so, and the sweeper applies it", async () => {
  await setPaused(true, () => Promise.reject(new Error("No connection")));
  expect(await read()).toMatchObject({ state: "pausing", error: "Error: No connection" });
  expect(whole.system.lambdaApi.isPaused).toBe(false);
  await whole.system.sweeper.run();
  await expect.poll(read).toMatchObject({ state: "paused", pause: { by: "hanako" } });
});

test("the later request wins, even if the earlier one reaches Lambda last", async () => {
  let later: Promise<void> | undefined;
  await setPaused(false, () => {
    later ??= setPaused(true).then(() => expect.poll(read).toMatchObject({ state: "paused" }));
    return later;
  });
  await expect.poll(read).toMatchObject({ state: "paused" });
});
