import { LambdaClient, UpdateEventSourceMappingCommand } from "@aws-sdk/client-lambda";
import { createAccess } from "@todoke/api/access";
import { createApi } from "@todoke/api/app";
import { clientConfig } from "@todoke/local/base/clients";
import { consumerLink } from "@todoke/local/lambda/lambda-api";
import { createOperationsContext } from "@todoke/local/web/web";
import { readConsumer, setConsumerPaused } from "@todoke/operations/health/consumer";
import { startWhole } from "@todoke/testing/app/whole";
import { useWorld } from "@todoke/testing/use-world";
import { expect, test } from "vitest";

const whole = useWorld(() => startWhole({ sweepIntervalSeconds: 600 }));

const hanako = { name: "hanako", role: "operator", reason: "Wrong totals" } as const;
const read = () => readConsumer(createOperationsContext(whole.system));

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

test("polls share Lambda's answers for 20 seconds, and a pause through the API shows at once", async () => {
  await setPaused(false);
  const { system } = whole;
  const calls: string[] = [];
  const lambda = new LambdaClient(clientConfig(system.lambdaApi.url));
  lambda.middlewareStack.add((next, { commandName = "" }) => (args) => {
    if (commandName.startsWith("Get")) calls.push(commandName);
    return next(args);
  });
  // Another process than the one that pauses. Its clock moves only when the test says so.
  let now = system.clock.now();
  const api = createApi({
    ...createOperationsContext(system),
    consumer: { ...consumerLink, lambda },
    clock: () => now,
    access: createAccess({ mode: "none", stage: "local", hostname: "127.0.0.1" }, Date.now),
    settings: { stage: "local", readOnly: false, sweepIntervalSeconds: 600 },
    log: () => {},
  });
  const poll = async (seconds: number) => {
    now += seconds * 1_000;
    const answer = await api.request("http://127.0.0.1/api/v1/overview");
    return JSON.parse(await answer.text()).consumer.state;
  };
  for (const seconds of [0, 5, 5, 5]) expect(await poll(seconds)).toBe("running");
  expect(calls.toSorted()).toEqual([
    "GetEventSourceMappingCommand",
    "GetFunctionConfigurationCommand",
  ]);

  await setPaused(true);
  expect(await poll(0)).toMatch(/pausing|paused/);
  await expect.poll(() => poll(0)).toBe("paused");

  // As in AWS's console.
  await lambda.send(
    new UpdateEventSourceMappingCommand({ UUID: consumerLink.mapping, Enabled: true }),
  );
  expect(await poll(20)).toBe("running");
});
