// Stages that only an earlier release could create. Today's component must keep their resources.
// This builds those releases from the git history.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { find, ofType } from "../../deployed.ts";
import { installInto } from "../../install.ts";
import { addRelease, hasRelease } from "../../release.ts";
import { type Deployment, openAccount } from "../../sst/deploy.ts";
import { isCode } from "../../sst/replacement.ts";
import { namesOf, providerOf, writeConfiguration } from "../../wiring-app.ts";

/** @returns the function that deploys the body of `run()` with this release, or with today's version */
async function openApp(release: string, ...options: string[]) {
  const app = mkdtempSync(join(tmpdir(), "todoke-old-settings-"));
  onTestFinished(() => rmSync(app, { recursive: true, force: true }));
  await installInto(app);
  const install = await addRelease(app, release);
  const aws = await openAccount(app);
  onTestFinished(aws.close);
  return async (version: string, run: string) => {
    install(version);
    writeConfiguration(app, run);
    const deployment = await aws.deploy(...options);
    expect(deployment.succeeded, deployment.said).toBe(true);
    return deployment;
  };
}

/** Each resource is still there, with its provider. Only the archives of new code are replaced. */
function expectKept(before: Deployment, after: Deployment): void {
  const replaced = after.removed.filter((one) => !isCode(one) || /^DevBridge/.test(one.name));
  expect(namesOf(replaced)).toEqual([]);
  const providers = ({ resources }: Deployment) =>
    Object.fromEntries(resources.map((one) => [one.urn, providerOf(one)]));
  expect(providers(after)).toMatchObject(providers(before));
}

const inboxOf = ({ resources }: Deployment, name: string) =>
  find(resources, "dynamodb/table:Table", `${name}InboxTable`);

const hasHistory = Boolean(process.env.CI) || hasRelease("0.5");

test.runIf(hasHistory)(
  "an inbox of 0.5 stays on the default provider, and gets protect",
  async () => {
    const deploy = await openApp("0.5", "--stage", "production");
    const run = `const provider = new aws.Provider("Tagged", { region: "ap-northeast-1" });
    new Todoke("Invoices", { consumer: handler, onCall: ["oncall@example.com"] }, { protect: true, provider })
      .subscribe("Mail", { handler });`;
    const old = await deploy("0.5", run);
    expect(providerOf(inboxOf(old, "Mail"))).toBe("default");
    expect(providerOf(find(old.resources, "sqs/queue:Queue", "MailQueueQueue"))).toBe("Tagged");

    const upgraded = await deploy("today", run);
    expectKept(old, upgraded);
    expect(upgraded.said).not.toContain("Warning");
    expect(inboxOf(upgraded, "Mail").protect).toBe(true);
  },
);

test.runIf(hasHistory)(
  "an inbox of 0.5 moves to its provider's region only if the app asks",
  async () => {
    const deploy = await openApp("0.5", "--stage", "hanako", "--dev");
    const run = (subscribers: string, statement = "") => `
    const provider = new aws.Provider("Osaka", { region: "ap-northeast-3" });
    const other = new aws.Provider("Other", { region: "ap-northeast-3" });
    $transform(sst.aws.Dynamo, (_, opts, name) => { if (name === "PointsInbox") opts.provider ??= other; });
    const invoices = new Todoke("Invoices", { ...base, onCall: ["oncall@example.com"], ${statement} }, { provider });
    invoices.topic.subscribe("Audit", handler);
    invoices.alarmTopic.subscribe("Pager", handler);
    invoices.subscribe("Points", { handler });
    ${subscribers}`;
    const mail = 'invoices.subscribe("Mail", { handler });';
    const stock = 'invoices.subscribe("Stock", { handler });';
    const old = await deploy("0.5", run(mail));
    expect(providerOf(inboxOf(old, "Mail"))).toBe("default");

    const upgraded = await deploy("today", run(mail + stock));
    expectKept(old, upgraded);
    expect(providerOf(inboxOf(upgraded, "Stock"))).toBe("Osaka");
    expect(upgraded.said.match(/Warning: .*/g)).toEqual([
      expect.stringMatching(
        /Mail runs in ap-northeast-3.* cannot reach its inbox in ap-northeast-1/,
      ),
    ]);

    const advice = /transform: \{.*\}/.exec(upgraded.said)?.[0];
    const asked = await deploy(
      "today",
      run(
        `invoices.subscribe("Mail", { handler, ${advice} }); ${stock}`,
        `remove: ["${inboxOf(old, "Mail").id}"]`,
      ),
    );
    expect(providerOf(inboxOf(asked, "Mail"))).toBe("Osaka");
    expect(asked.said).not.toContain("Warning");

    expectKept(asked, await deploy("today", run(mail + stock)));
  },
);

test.runIf(hasHistory)(
  "a stage of 0.6 keeps its FIFO queues, keys, timeouts and random names",
  async () => {
    const deploy = await openApp("0.6", "--stage", "production");
    const run = (timeout: string) => `
    $transform(sst.aws.Function, (args, _, name) => { if (name === "Statistics") args.timeout = "${timeout}"; });
    $transform(aws.sqs.Queue, (args) => {
      args.tags = { team: "billing" };
      if (!args.sqsManagedSseEnabled) args.kmsMasterKeyId ??= "alias/shop";
    });
    $transform(aws.sns.Topic, (args) => { args.kmsMasterKeyId ??= "alias/shop"; });
    const topic = new sst.aws.SnsTopic("News", { fifo: true });
    // A variable that waits for the function's own role.
    const role = Promise.withResolvers(), environment = { ROLE: $output(role.promise) };
    const { nodes } = new Todoke("order-events", { ...base, topic, consumer: { handler, environment } });
    role.resolve(nodes.consumer.nodes.role.arn);
    new Todoke("Refunds", { ...base, topic, transform: { undelivered: { fifoQueue: true } } })
      .subscribe("Mail", { handler, architecture: "x86_64", runtime: "nodejs20.x" });
    // With this transform, the names below do not reach the resources of 0.6.
    for (const [kind, key] of [[sst.aws.Dynamo, "table"], [sst.aws.Queue, "queue"], [sst.aws.SnsTopic, "topic"]])
      $transform(kind, (args) => { args.transform = { [key]: { ...args.transform?.[key] } }; });
    new Todoke("Invoices", {
      ...base,
      onCall: ["oncall@example.com"],
      transform: { inbox: { name: "inbox", tags: { own: "a" } }, queue: { name: "events" }, topic: { name: "paid" } },
    }).subscribe("Statistics", { handler });`;
    // Lambda accepts the long timeout only when the mapping exists.
    await deploy("0.6", run("1 minute"));
    const old = await deploy("0.6", run("5 minutes"));

    const upgraded = await deploy("today", run("5 minutes"));
    expectKept(old, upgraded);
    const keysOf = ({ resources }: Deployment) =>
      resources
        .filter(({ inputs }) => inputs.kmsMasterKeyId)
        .map(({ name, inputs }) => `${name} ${inputs.kmsMasterKeyId}`)
        .toSorted();
    expect(keysOf(upgraded)).toEqual(keysOf(old));
    const functions = ofType(upgraded.resources, "lambda/function:Function");
    expect(Object.fromEntries(functions.map(({ name, inputs }) => [name, inputs]))).toMatchObject({
      StatisticsFunction: { timeout: 300 },
      MailFunction: { architectures: ["x86_64"], runtime: "nodejs20.x" },
    });
    expect(inboxOf(upgraded, "Invoices").inputs.tags).toEqual({ own: "a" });
  },
);
