// Settings that a deploy refuses. Pulumi goes on after an error, so they share one deploy.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { writeInto } from "@todoke/testing/manual";
import { afterAll, beforeAll, expect, test } from "vitest";
import { installInto } from "./install.ts";
import { type Deployment, openAccount } from "./sst/deploy.ts";
import { writeConfiguration } from "./wiring-app.ts";

const shared = `
  const hook = new sst.Secret("Hook", "");
  const topic = new sst.aws.SnsTopic("News");
  const instance = new sst.aws.Router("Web");
  const createQueue = (name, args) => new sst.aws.Queue(name, { visibilityTimeout: "200 seconds", ...args });
  const orders = new Todoke("Orders", base);`;

/** The call itself throws. Each has its code, and the start of its message. */
const refusedAtOnce: Record<string, [code: string, message: string]> = {
  "a transform of the app's own topic": [
    'new Todoke("Both", { ...base, topic, transform: { topic: {} } })',
    "Both: transform.topic has no effect",
  ],
  "alerts without a target": [
    'new Todoke("NoTarget", { ...base, alerts: {} })',
    "NoTarget: alerts needs either",
  ],
  "a secret's value for Slack": [
    'new Todoke("NoSecret", { ...base, alerts: { slack: hook.value } })',
    "NoSecret: alerts.slack is not a secret",
  ],
  "an unknown option of alerts": [
    'new Todoke("Typo", { ...base, alerts: { slack: hook, lang: "ja" } })',
    "Typo: unknown argument alerts.lang (did you mean language?)",
  ],
  "a misspelled argument of the component": [
    'new Todoke("Fifi", { ...base, fifi: true })',
    "Fifi: unknown argument fifi (did you mean fifo?)",
  ],
  "a misspelled argument of a subscriber": [
    'orders.subscribe("Attempts", { handler, maxAttemps: 3 })',
    "Attempts: unknown argument maxAttemps (did you mean maxAttempts?)",
  ],
  "an unknown language": [
    'new Todoke("Language", { ...base, alerts: { slack: hook, language: "jp" } })',
    "Language: alerts.language must",
  ],
  "an unknown time zone": [
    'new Todoke("Zone", { ...base, alerts: { slack: hook, timeZone: "Tokyo" } })',
    "Zone: alerts.timeZone is not",
  ],
  "a text for quickRetries": [
    'new Todoke("Quick", { ...base, quickRetries: "no" })',
    'Quick: quickRetries is "no". Use true or false.',
  ],
  "a subscriber without types": [
    'orders.subscribe("Statistics", { handler, types: [] })',
    "Statistics: types is empty",
  ],
};

/** The deploy fails when it knows the values. */
const refusedLater: Record<string, [code: string, ...messages: (string | RegExp)[]]> = {
  "a dashboard that would hide a site": [
    `new Todoke("Hiding", { consumer: handler, dashboard: { router: { instance } } });
    new sst.aws.StaticSite("Site", { path: "site", router: { instance } });`,
    "Hiding: the dashboard would have the same address on the router as Site",
  ],
  "a site with the name of the dashboard's function": [
    `const doors = new sst.aws.Router("Doors");
    new Todoke("Shop", { consumer: handler, dashboard: { router: { instance: doors, domain: "ops.example.com" } } });
    new sst.aws.StaticSite("ShopApi", { path: "site", router: { instance: doors } });`,
    "Your site ShopApi has the name of the dashboard's function.",
  ],
  "alerts that would be published to the subscribers": [
    'new Todoke("Alerting", { ...base, topic, alerts: { topic } });',
    "Alerting: alerts.topic is the topic of the notifications",
  ],
  "a transform that makes the event queue unsafe": [
    `const redrivePolicy = JSON.stringify({ deadLetterTargetArn: "a", maxReceiveCount: 3 });
    new Todoke("Unsafe", { ...base, transform: { queue: { visibilityTimeoutSeconds: 60, redrivePolicy } } });`,
    "Unsafe: the queue allows only 3 receives",
    "Unsafe: the queue delivers a message again after 60 seconds",
  ],
  "an app's queue with few receives": [
    `const dlq = new sst.aws.Queue("DeadLetters").arn;
    new Todoke("Refunds", { ...base, queue: createQueue("FewReceives", { dlq }) });`,
    "Refunds: the queue allows only 3 receives",
  ],
  "a FIFO queue with a standard topic": [
    'new Todoke("Invoices", { ...base, queue: createQueue("Mine", { fifo: true }), topic });',
    "Invoices: the queue is FIFO and the topic is not",
  ],
  "a FIFO queue and topic without fifo: true": [
    `const ordered = new sst.aws.SnsTopic("Ordered", { fifo: true });
    new Todoke("Ledger", { ...base, queue: createQueue("Yours", { fifo: true }), topic: ordered });`,
    "Ledger: the queue is FIFO, but the queues that Todoke creates",
  ],
  "a transform that gives a queue another type than its dead-letter queue": [
    'new Todoke("Mixed", { ...base, transform: { deadLetterQueue: { fifoQueue: true } } });',
    "MixedQueue would be a standard queue with a FIFO dead-letter queue",
  ],
  "functions that share a bundle, if a link needs SST's file": [
    `for (const name of ["send-mail", "Audit"]) orders.subscribe(name, { bundle: "built", handler: "index.handler" });`,
    /send-mail: .*Give each its own folder/,
  ],
};

const app = mkdtempSync(join(tmpdir(), "todoke-refusals-"));
let deployment: Deployment;
beforeAll(async () => {
  await installInto(app);
  writeInto(app, "site/index.html", "<title>Shop</title>");
  writeInto(app, "built/index.mjs", "export const handler = async () => {};");
  const caught = Object.values(refusedAtOnce).map(
    ([code]) => `try { ${code} } catch (error) { $util.log.info("Thrown: " + error.message); }`,
  );
  const uncaught = Object.values(refusedLater).map(([code]) => code);
  writeConfiguration(app, [shared, ...caught, ...uncaught].join("\n"));
  const aws = await openAccount(app);
  deployment = await aws.deploy("--stage", "invalid").finally(aws.close);
});
afterAll(() => rmSync(app, { recursive: true, force: true }));

test.each(Object.entries(refusedAtOnce))("the call refuses %s", (_, [, message]) => {
  expect(deployment.said).toContain(`Thrown: ${message}`);
});

test.each(Object.entries(refusedLater))("the deploy refuses %s", (_, [, ...messages]) => {
  expect(deployment.succeeded).toBe(false);
  // After this heading, SST repeats the errors. A mere warning is not among them.
  const [, errors = ""] = deployment.said.split(/✕ +Failed/);
  for (const message of messages) expect(errors).toMatch(message);
});
