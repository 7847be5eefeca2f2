// Deploys the configuration of docs/production.md, with the recipe's VPC for consumer and subscriber.

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Resource } from "@todoke/testing/iam/resource";
import { block, writeExample, writeInto } from "@todoke/testing/manual";
import { shell } from "@todoke/testing/shell";
import { afterAll, beforeAll, expect, test } from "vitest";
import { find, ofType } from "./deployed.ts";
import { installInto } from "./install.ts";
import { openAccount } from "./sst/deploy.ts";
import { invoice } from "./stage.ts";

const app = mkdtempSync(join(tmpdir(), "todoke-production-"));
const configuration = block("production.md", "// sst.config.ts")
  .replace("const billing", (next) => block("recipes/vpc.md", "const vpc") + next)
  .replace('"src/consumer.handler"', "{ handler: $&, vpc }")
  .replace('"src/statistics.handler"', "$&, vpc");

let aws: Awaited<ReturnType<typeof openAccount>>;
let resources: readonly Resource[];

beforeAll(async () => {
  await installInto(app);
  writeExample(app);
  writeInto(app, "src/statistics.ts", block("subscribers.md", "// src/statistics.ts"));
  aws = await openAccount(app);
  resources = await deploy(configuration, "production", "AlertWebhook http://127.0.0.1/unused");
});

afterAll(async () => {
  await aws?.close();
  rmSync(app, { recursive: true, force: true });
});

/** @param secret its name and its value */
async function deploy(config: string, stage: string, secret: string) {
  writeInto(app, "sst.config.ts", config);
  await shell(app, `node_modules/.bin/sst secret set ${secret} --stage ${stage}`, aws.environment);
  const deployment = await aws.deploy("--stage", stage);
  expect(deployment.succeeded, deployment.said).toBe(true);
  return deployment.resources;
}

test("every table is protected and has point-in-time recovery", () => {
  const tables = ofType(resources, "dynamodb/table:Table").map(({ inputs }) => inputs);
  const safe = { deletionProtectionEnabled: true, pointInTimeRecovery: { enabled: true } };
  expect(tables).toMatchObject([safe, safe, safe, safe, safe]);
});

test("the alarms go to the address, and the sweeper sends alerts", () => {
  const subscriptions = ofType(resources, "sns/topicSubscription:TopicSubscription");
  expect(subscriptions.map(({ inputs }) => inputs.endpoint)).toContain("oncall@example.com");
  const sweeper = find(resources, "lambda/function:Function", "InvoicesSweeperHandlerFunction");
  expect(sweeper.inputs.environment.variables).toHaveProperty("TODOKE_ALERTS");
});

test("the VPC has no NAT, and an endpoint for each service that its functions may call", () => {
  expect(ofType(resources, "ec2/natGateway:NatGateway")).toEqual([]);
  const two = [expect.any(String), expect.any(String)];
  const privately = { privateDnsEnabled: true, subnetIds: two };
  const endpoint = (name: string) => find(resources, "ec2/vpcEndpoint:VpcEndpoint", name).inputs;
  expect(["dynamodb", "sqs", "sns"].map(endpoint)).toMatchObject([
    { serviceName: "com.amazonaws.ap-northeast-1.dynamodb", routeTableIds: two },
    { serviceName: "com.amazonaws.ap-northeast-1.sqs", ...privately },
    { serviceName: "com.amazonaws.ap-northeast-1.sns", ...privately },
  ]);

  const inVpc = ofType(resources, "lambda/function:Function").filter(
    ({ inputs }) => inputs.vpcConfig,
  );
  expect(Object.fromEntries(inVpc.map((one) => [one.name, servicesOf(one)]))).toEqual({
    InvoicesConsumerFunction: ["dynamodb", "sns", "sqs"],
    StatisticsFunction: ["dynamodb", "sqs"],
  });
});

test("the same configuration runs locally, without the secret", async () => {
  writeInto(app, "invoices.jsonl", JSON.stringify(invoice("I-1", "C-7", 500)));
  const output = await shell(app, "node_modules/.bin/todoke start --once --input invoices.jsonl");
  expect(output).toMatch(/recorded +1/);
});

test("PagerDuty gets the start and the end of each alarm, and the app still runs locally", async () => {
  const withPagerDuty = block("production.md", "// sst.config.ts")
    .replace(/onCall: .*/, "onCall,")
    .replace("const billing", (next) => block("production.md", "const onCall") + next);
  const paged = await deploy(withPagerDuty, "paged", "PagerDutyUrl https://127.0.0.1/unused");
  const { topic } = find(paged, "sns/topicSubscription:TopicSubscription", "PagerDuty").inputs;
  const actions = ofType(paged, "cloudwatch/metricAlarm:MetricAlarm").map(({ inputs }) => [
    inputs.alarmActions,
    inputs.okActions,
  ]);
  expect(actions).toEqual(Array(19).fill([[topic], [topic]]));

  writeInto(app, "invoices.jsonl", JSON.stringify(invoice("I-2", "C-7", 500)));
  const start = "node_modules/.bin/todoke start --once --fresh --input invoices.jsonl";
  expect(await shell(app, start)).toMatch(/recorded +1/);
});

/** The services in the policy of a function's role. */
function servicesOf({ inputs }: Resource): string[] {
  const role = resources.find(({ outputs }) => outputs.arn === inputs.role);
  const actions = JSON.stringify(role?.inputs.inlinePolicies).matchAll(/"([a-z\d-]+):[A-Z*]/g);
  return [...new Set([...actions].map(([, service = ""]) => service))].sort();
}
