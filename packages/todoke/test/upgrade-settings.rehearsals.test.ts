// An upgrade from version 0.6, with the settings that deploy there and that today's version treats differently.
import { expect, onTestFinished, test } from "vitest";
import { find, ofType } from "./deployed.ts";
import { addRelease, hasRelease } from "./release.ts";
import type { Deployment } from "./sst/deploy.ts";
import { isCode } from "./sst/replacement.ts";
import { invoice, openStage } from "./stage.ts";
import { namesOf, writeConfiguration } from "./wiring-app.ts";

const run = (timeout: string) => `
  $transform(sst.aws.Function, (args, _, name) => {
    args.runtime ??= "nodejs20.x";
    args.architecture ??= "x86_64";
    args.layers = ["arn:aws:lambda:ap-northeast-1:000000000000:layer:Shared:1"];
    if (name === "Statistics") args.timeout = "${timeout}";
  });
  $transform(aws.sqs.Queue, (args) => {
    args.tags = { team: "billing" };
    if (!args.sqsManagedSseEnabled) args.kmsMasterKeyId ??= "alias/shop";
  });
  $transform(aws.sns.Topic, (args) => { args.kmsMasterKeyId ??= "alias/shop"; });
  $transform(sst.aws.CronV2, (args) => { args.enabled ??= false; });
  const billing = new sst.aws.Dynamo("Billing", { fields: { pk: "string" }, primaryIndex: { hashKey: "pk" } });
  const topic = new sst.aws.SnsTopic("News", { fifo: true });
  // A variable that waits for the function's own role.
  const role = Promise.withResolvers(), environment = { ROLE: $output(role.promise) };
  const { nodes } = new Todoke("order-events", { ...base, topic, consumer: { handler, environment } });
  role.resolve(nodes.consumer.nodes.role.arn);
  new Todoke("Refunds", { ...base, topic, transform: { undelivered: { fifoQueue: true } } })
    .subscribe("Mail", { handler, architecture: "x86_64", runtime: "nodejs20.x" });
  for (const [kind, key] of [[sst.aws.Dynamo, "table"], [sst.aws.Queue, "queue"], [sst.aws.SnsTopic, "topic"]])
    $transform(kind, (args) => { args.transform = { [key]: { ...args.transform?.[key] } }; });
  new Todoke("Invoices", {
    consumer: "src/consumer.handler",
    tables: [billing],
    onCall: ["oncall@example.com"],
    transform: { inbox: { name: "inbox", tags: { own: "a" } }, queue: { name: "events" }, topic: { name: "paid" } },
  }).subscribe("Statistics", { handler: "src/statistics.handler", tables: [billing] });`;

const functionsOf = ({ resources }: Deployment) =>
  Object.fromEntries(
    ofType(resources, "lambda/function:Function").map(({ name, inputs }) => {
      const { architectures, timeout, environment } = inputs;
      // The API's settings are compared by field, because they also have the component's name.
      const { SST_RESOURCE_ApiSettings: link, ...variables } = environment.variables;
      const settings = link && JSON.parse(JSON.parse(link).settings);
      return [name, { architectures, timeout, variables, settings }];
    }),
  );

const keysOf = ({ resources }: Deployment) =>
  resources
    .filter(({ inputs }) => inputs.kmsMasterKeyId)
    .map(({ name, inputs }) => `${name} ${inputs.kmsMasterKeyId}`)
    .toSorted();

test.runIf(process.env.CI || hasRelease("0.6"))(
  "a stage of version 0.6 keeps its resources, architectures, keys, timeouts, variables and rows",
  { timeout: 600_000 },
  async () => {
    const stage = await openStage();
    onTestFinished(stage.close);
    const install = await addRelease(stage.app, "0.6");
    install("0.6");
    // Lambda accepts the long timeout only when the mapping exists.
    writeConfiguration(stage.app, run("1 minute"));
    await stage.aws.deploy("--stage", "production");
    writeConfiguration(stage.app, run("5 minutes"));
    const old = await stage.deploy();
    await stage.deliver([invoice("I-1", "C-1", 1)]);

    install("today");
    const upgraded = await stage.deploy();
    expect(namesOf(upgraded.removed.filter((one) => !isCode(one)))).toEqual([]);
    expect(functionsOf(upgraded)).toMatchObject(functionsOf(old));
    expect(functionsOf(upgraded)).toMatchObject({
      StatisticsFunction: { architectures: ["arm64"], timeout: 300 },
      InvoicesApiFunction: { settings: { component: "Invoices" } },
      MailFunction: { architectures: ["x86_64"] },
    });
    expect(keysOf(upgraded)).toEqual(keysOf(old));
    const mail = find(upgraded.resources, "lambda/function:Function", "MailFunction");
    expect(mail.inputs.runtime).toBe("nodejs20.x");
    const inbox = find(upgraded.resources, "dynamodb/table:Table", "InvoicesInboxTable");
    expect(inbox.inputs.tags).toEqual({ own: "a" });
    await stage.deliver([invoice("I-1", "C-1", 1), invoice("I-2", "C-1", 10)]);
    expect([await stage.balance("C-1"), await stage.counted()]).toEqual([11, 2]);
  },
);
