// The `types` of a subscriber, on a stage that is deployed several times.
import { hash } from "node:crypto";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { writeInto } from "@todoke/testing/manual";
import { afterAll, beforeAll, expect, test } from "vitest";
import { find } from "./deployed.ts";
import { configuration, invoice, openStage, type Stage } from "./stage.ts";

let stage: Stage;
beforeAll(async () => {
  stage = await openStage();
});
afterAll(() => stage?.close());

function setTypes(types: unknown): void {
  const handler = 'handler: "src/statistics.handler",';
  const changed = configuration.replace(handler, `${handler} types: ${JSON.stringify(types)},`);
  writeInto(stage.app, "sst.config.ts", changed);
}

const subscription = () =>
  find(stage.resources, "sns/topicSubscription:TopicSubscription", "StatisticsSubscription");

const hashOwnBundles = () =>
  globSync(join(stage.app, ".sst/artifacts/Invoices{Api,SweeperHandler}-src/bundle.*"))
    .sort()
    .map((file) => hash("sha256", readFileSync(file)));

test("types are added and changed without replacing the subscription, and SNS drops the others", async () => {
  await stage.deploy();
  const { created } = subscription();
  const everything = JSON.stringify(stage.resources.map(({ inputs }) => inputs));
  expect(everything).not.toMatch(/filterPolicy|todoke:types|TODOKE_TYPES/);

  setTypes(["返金.𠮷"]);
  await stage.deploy();
  expect(subscription()).toMatchObject({
    created,
    inputs: { filterPolicy: '{"event_type":["返金.%F0%A0%AE%B7"]}' },
  });
  const { inputs } = find(stage.resources, "lambda/function:Function", "StatisticsFunction");
  expect(inputs.environment.variables.TODOKE_TYPES).toMatch(/StatisticsInbox\S+ \w{8}$/);
  await stage.deliver([invoice("I-1", "C-1", 100)]);
  expect([await stage.balance("C-1"), await stage.counted()]).toEqual([100, 0]);
  expect((await stage.api("/events/I-1/deliveries")).items).toEqual([
    { subscriber: "Statistics", state: "not_seen", reason: "not_in_types" },
  ]);

  setTypes(["返金.𠮷", "invoice.paid"]);
  // This deploy also shows that the copies of sst/builds.ts are what SST bundles itself.
  const copies = hashOwnBundles();
  expect(copies).toHaveLength(4);
  Object.assign(stage.aws.environment, { SST_TEST_CACHED_APP: "" });
  await stage.deploy();
  expect(hashOwnBundles()).toEqual(copies);
  expect(subscription().created).toBe(created);
  await stage.deliver([invoice("I-2", "C-1", 100)]);
  expect(await stage.counted()).toBe(1);
});
