import { copyFileSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buildVersion } from "@todoke/local/build-version";
import { type Resource, region } from "@todoke/testing/iam/resource";
import { shell, TSC } from "@todoke/testing/shell";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { find, ofType } from "./deployed.ts";
import { type Account, type Deployment, openAccount, repository } from "./sst/deploy.ts";
import { readLinks } from "./sst/links.ts";

// This repository's own `sst.config.ts`, in a scratch folder.
const app = mkdtempSync(join(tmpdir(), "todoke-repository-"));

let aws: Account;
beforeAll(async () => {
  aws = await openAccount(app);
  for (const name of [
    "CHANGELOG.md",
    "docs",
    "infra",
    "pnpm-lock.yaml",
    "node_modules",
    "packages",
    "package.json",
    "tsconfig.json",
  ]) {
    symlinkSync(join(repository, name), join(app, name));
  }
  copyFileSync(join(repository, "sst.config.ts"), join(app, "sst.config.ts"));
});
afterAll(() => {
  aws.close();
  rmSync(app, { recursive: true, force: true });
});

describe("production", () => {
  let production: Deployment;
  beforeAll(async () => {
    production = await aws.deploy("--stage", "production");
    expect(production.said).toContain("dashboard: https://");
  });

  test("uses the app's region, not the shell's", () => {
    expect(production.regions).toEqual([region]);
  });

  test("protects its tables, queues and topic from deletion", () => {
    const tables = ofType(production.resources, "dynamodb/table:Table");
    expect(tables.length).toBeGreaterThan(2);
    for (const { retain, inputs } of tables) {
      expect({ retain, ...inputs }).toMatchObject({
        retain: true,
        deletionProtectionEnabled: true,
        pointInTimeRecovery: { enabled: true },
      });
    }
    const messaging = ["sqs/queue:Queue", "sns/topic:Topic"];
    const others = messaging.flatMap((type) => ofType(production.resources, type));
    expect(others.map(({ protect }) => protect)).toEqual(Array(5).fill(true));
  });

  test("retries a message for long enough to outlast an outage", () => {
    const { inputs } = find(production.resources, "sqs/queue:Queue", "EventsQueueQueue");
    expect(inputs).toMatchObject({
      visibilityTimeoutSeconds: 200,
      messageRetentionSeconds: 1_209_600,
      redrivePolicy: expect.stringContaining('"maxReceiveCount":1000'),
    });
  });

  test("has queues that take messages of 1 MiB", () => {
    const queues = ofType(production.resources, "sqs/queue:Queue");
    expect(queues.map(({ inputs }) => inputs.maxMessageSize)).toEqual(Array(4).fill(1_048_576));
  });

  test("keeps the failed messages of a batch in the queue", () => {
    const type = "lambda/eventSourceMapping:EventSourceMapping";
    for (const { inputs } of ofType(production.resources, type)) {
      expect(inputs.functionResponseTypes).toEqual(["ReportBatchItemFailures"]);
    }
  });

  test("grants single actions, in roles that only AWS services can assume", () => {
    const roles = ofType(production.resources, "iam/role:Role");
    expect(roles).toHaveLength(6);
    for (const { name, inputs } of roles) {
      expect(JSON.stringify(inputs.assumeRolePolicy), name).not.toContain("AWS");
      for (const { actions, resources } of statementsOf(inputs)) {
        expect(actions.filter((action) => action.endsWith("*"))).toEqual([]);
        if (resources.includes("*"))
          expect(actions.join()).toMatch(/^cloudwatch:GetMetric(Statistics|Data)$/);
      }
    }
  });

  test("serves the dashboard only through CloudFront, without Lambda@Edge", () => {
    const urls = ofType(production.resources, "lambda/functionUrl:FunctionUrl");
    const url = urls.find(({ name }) => name.startsWith("EventsApi"));
    expect(url?.inputs).toMatchObject({ authorizationType: "AWS_IAM" });
    const [distribution] = ofType(production.resources, "cloudfront/distribution:Distribution");
    expect(distribution?.inputs.defaultCacheBehavior.lambdaFunctionAssociations).toEqual([]);
  });

  test("deploys the example's API before its secret is set, and gives that no value", () => {
    expect(production.said).toContain("api: https://server");
    const server = find(production.resources, "lambda/function:Function", "ServerFunction");
    const links = readLinks(app, server);
    expect(links.ShopWebhookSecret.value).toBe("");
  });

  test("does not let CloudFront cache errors", () => {
    const [distribution] = ofType(production.resources, "cloudfront/distribution:Distribution");
    expect(distribution?.inputs.customErrorResponses).toEqual(
      [500, 502, 503, 504].map((errorCode) => ({ errorCode, errorCachingMinTtl: 0 })),
    );
  });

  test("keeps the metrics, also without alarms", () => {
    expect(JSON.stringify(production.resources)).not.toContain("POWERTOOLS_METRICS_DISABLED");
  });

  test("does not resume a paused consumer", () => {
    const mappings = ofType(production.resources, "lambda/eventSourceMapping:EventSourceMapping");
    expect(mappings.map(({ ignoreChanges }) => ignoreChanges)).toEqual([["enabled"], ["enabled"]]);
  });

  test("builds the clone's version into the functions", () => {
    for (const name of ["EventsConsumer", "EventsApi"]) {
      const bundle = readFileSync(join(app, `.sst/artifacts/${name}-src/bundle.mjs`), "utf8");
      expect(bundle.includes(buildVersion(app)), name).toBe(true);
    }
  });

  test("reserves no concurrency, which a new account would refuse", () => {
    const functions = ofType(production.resources, "lambda/function:Function");
    expect(functions).toHaveLength(5);
    for (const { inputs } of functions) {
      expect(inputs).not.toHaveProperty("reservedConcurrentExecutions");
    }
  });
});

describe("a personal stage, as `sst dev` makes it", () => {
  let personal: Deployment;
  beforeAll(async () => {
    personal = await aws.deploy("--stage", "hanako", "--dev");
  });

  test("can be removed completely, and has no CloudFront", () => {
    expect(personal.resources.filter(({ protect }) => protect)).toEqual([]);
    expect(personal.resources.filter(({ type }) => type.startsWith("aws:cloudfront"))).toEqual([]);
    expect(personal.said).toContain("dashboard: https://eventsapi");
  });

  test("runs the app's functions locally, and those of Todoke with every credential provider", () => {
    const functions = personal.resources.filter(({ outputs }) => outputs._live);
    expect(functions.map(({ name }) => name).sort()).toEqual([
      "EventsConsumer",
      "Server",
      "Subscriber",
    ]);
    for (const { outputs } of functions.filter(({ name }) => name !== "Server")) {
      expect(outputs._live).toMatchObject({ properties: { esbuild: { external: [] } } });
    }
  });

  test("has a pane that sends events", () => {
    const producer = personal.resources.find(({ name }) => name === "Producer");
    expect(producer?.outputs._dev).toMatchObject({ command: "npm run produce", links: ["Events"] });
  });
});

// `npm run check` does not install SST's components, which are 350 MB.
test("the configuration has no type errors", async () => {
  expect(await shell(repository, `${TSC} -p infra`)).toBe("");
});

/** A role's statements, as they were passed to `aws.iam.getPolicyDocument`. */
const statementsOf = (
  role: Resource["inputs"],
): readonly { readonly actions: readonly string[]; readonly resources: readonly string[] }[] =>
  role.inlinePolicies.flatMap(({ policy }: { policy: string }) => JSON.parse(policy));
