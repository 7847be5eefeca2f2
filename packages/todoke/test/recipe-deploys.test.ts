// Deploys the configurations of the recipes for schedules and a company's login.
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { close, listen } from "@todoke/local/base/server";
import type { Resource } from "@todoke/testing/iam/resource";
import { block, writeInto } from "@todoke/testing/manual";
import { shell } from "@todoke/testing/shell";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { find } from "./deployed.ts";
import { installInto } from "./install.ts";
import { type Account, openAccount } from "./sst/deploy.ts";

const app = mkdtempSync(join(tmpdir(), "todoke-recipe-deploys-"));
let aws: Account;
let resources: readonly Resource[];

beforeAll(async () => {
  await installInto(app);
  // No function runs here, and an empty one is bundled faster.
  writeInto(app, "src/consumer.ts", "export const handler = async () => ({});");
  writeInto(
    app,
    "sst.config.ts",
    `export default $config({
      app: () => ({ name: "shop", home: "aws", providers: { aws: { region: "ap-northeast-1" } } }),
      async run() {
        const { Todoke } = await import("todoke/sst");
        ${block("recipes/company-login.md", "const users").replace("new Todoke", "const invoices = $&")}
        ${block("recipes/schedules.md", "const role")}
      },
    });`,
  );
  aws = await openAccount(app);
  const deployment = await aws.deploy("--stage", "production");
  expect(deployment.succeeded, deployment.said).toBe(true);
  resources = deployment.resources;
});
afterAll(async () => {
  await aws?.close();
  rmSync(app, { recursive: true, force: true });
});

const lambda = (name: string) => find(resources, "lambda/function:Function", `${name}Function`);
const schedule = (name: string) => find(resources, "scheduler/schedule:Schedule", name).inputs;

test("the nightly schedule may send to the event queue", () => {
  const { arn } = find(resources, "sqs/queue:Queue", "InvoicesQueueQueue").outputs;
  const role = find(resources, "iam/role:Role", "NightlyRole");
  expect(schedule("Nightly").target).toEqual({ arn, roleArn: role.outputs.arn });
  expect(JSON.stringify(role.inputs.assumeRolePolicy)).toContain("scheduler.amazonaws.com");
  const policy = find(resources, "iam/rolePolicy:RolePolicy", "NightlyPolicy").inputs;
  expect(policy.role).toBe(role.outputs.name);
  expect(JSON.parse(policy.policy).Statement).toEqual([
    { Effect: "Allow", Action: "sqs:SendMessage", Resource: arn },
  ]);
});

test("the login's command gets an ID token from the client that the dashboard expects", async () => {
  const client = find(resources, "cognito/userPoolClient:UserPoolClient", "DashboardClient");
  expect(client.inputs.explicitAuthFlows).toContain("ALLOW_USER_PASSWORD_AUTH");
  expect(lambda("InvoicesApi").inputs.environment.variables.SST_RESOURCE_ApiSettings).toContain(
    client.id,
  );

  const requests: unknown[] = [];
  const cognito = createServer(async (request, response) => {
    requests.push(await json(request));
    response.end(JSON.stringify({ AuthenticationResult: { AccessToken: "a", IdToken: "i" } }));
  });
  onTestFinished(() => close(cognito));
  const command = block("recipes/company-login.md", "login=").trim();
  const url = `http://127.0.0.1:${await listen(cognito, [0])}`;
  const output = await shell(app, `${command} --endpoint-url ${url}`, {
    PATH: process.env.PATH,
    HOME: app,
    AWS_DEFAULT_REGION: "ap-northeast-1",
    AWS_EC2_METADATA_DISABLED: "true",
    CLIENT_ID: "client",
    NAME: "hanako",
    PASSWORD: '-a, "b"=$c',
  });
  expect(output).toBe("i\n");
  expect(requests).toEqual([
    {
      ClientId: "client",
      AuthFlow: "USER_PASSWORD_AUTH",
      AuthParameters: { USERNAME: "hanako", PASSWORD: '-a, "b"=$c' },
    },
  ]);
});
