// An app that wires the component in the ways that SST's own components allow. Several tests deploy it.
import type { Resource } from "@todoke/testing/iam/resource";
import { writeInto } from "@todoke/testing/manual";
import { expect } from "vitest";
import { find, ofType } from "./deployed.ts";
import type { Deployment } from "./sst/deploy.ts";

/** @param run the body of `run()`. `base` has the arguments of a small component */
export function writeConfiguration(app: string, run: string): void {
  writeInto(app, "src/plain.ts", "export const handler = async () => ({});");
  const configuration = `export default $config({
    app: () => ({ name: "shop", home: "aws", providers: { aws: { region: "ap-northeast-1" } } }),
    async run() {
      const { Todoke } = await import("todoke/sst");
      const handler = "src/plain.handler", base = { consumer: handler, dashboard: false };
      ${run}
    },
  });`;
  writeInto(app, "sst.config.ts", configuration);
}

/** The `remove: […]` that a refused deploy has printed. */
export const statementIn = (said: string): string =>
  /remove: \[.*\]/.exec(said)?.[0] ?? expect.unreachable(said);

/** Each subscriber needs something that has a link to a component with subscribers. */
export const wiring = `
  $transform(sst.aws.Function, (args) => { args.environment ??= {}; args.permissions = $output(args.permissions ?? []).apply((all) => [...all, { actions: ["xray:Put"], resources: ["*"] }]); });
  const provider = new aws.Provider("Osaka", { region: "ap-northeast-3" });
  const invoices = new Todoke("Invoices", { ...base, onCall: ["oncall@example.com"] }, { provider, protect: true, retainOnDelete: true });
  const orders = new Todoke("Orders", { consumer: handler, dashboard: { router: false } });
  const site = new sst.aws.Function("Site", { handler, url: true, link: [invoices] });
  invoices.subscribe("Mail", { handler, link: [invoices, orders, site], environment: { SITE: site.url } });
  orders.subscribe("Charge", { handler, link: [invoices] });
  invoices.topic.subscribe("Audit", handler);
  invoices.alarmTopic.subscribe("Pager", handler);`;

export const providerOf = ({ provider }: Resource): string | undefined =>
  provider
    ?.split("::")
    .at(-2)
    ?.replace(/^default_.*/, "default");

export const namesOf = (resources: readonly Resource[]): string[] =>
  resources.map(({ name }) => name).sort();

/** Lambda refuses two changes of a function's policy at once, and the URL makes one. */
export function expectUrlBeforePermissions(resources: readonly Resource[], name: string): void {
  const url = find(resources, "lambda/functionUrl:FunctionUrl", `${name}Url`);
  const permissions = ofType(resources, "lambda/permission:Permission").filter(
    ({ inputs }) => inputs.function === url.inputs.functionName,
  );
  expect(permissions).not.toEqual([]);
  expect(namesOf(permissions.filter(({ dependsOn }) => !dependsOn.includes(url.urn)))).toEqual([]);
}

/** Checks a deploy of `wiring` to a new stage. */
export function expectWired({ succeeded, said, resources }: Deployment): void {
  expect(succeeded, said).toBe(true);
  expect(said).not.toContain("Warning");
  const lambda = (name: string) => find(resources, "lambda/function:Function", `${name}Function`);
  const policyOf = (name: string) =>
    find(resources, "iam/role:Role", `${name}Role`).inputs.inlinePolicies[0].policy;
  expect(lambda("Mail").inputs.environment.variables.SITE).toContain("siteurl");
  expect(policyOf("Mail")).toContain("OrdersQueue");
  expect(policyOf("Charge")).toContain("InvoicesQueue");
  expect(policyOf("InvoicesSweeperHandler")).toContain("xray:Put");
  expectUrlBeforePermissions(resources, "OrdersApi");

  const ofAws = resources.filter(({ type }) => type.startsWith("aws:"));
  const inOsaka = ofAws.filter(({ name }) =>
    /^(Invoices|Mail|DevBridgeCodeApnortheast3)/.test(name),
  );
  expect(namesOf(ofAws.filter((one) => providerOf(one) === "Osaka"))).toEqual(namesOf(inOsaka));
  expect(namesOf(inOsaka)).toEqual(
    expect.arrayContaining([
      "MailInboxTable",
      "InvoicesTopicSubscriberAuditSubscription",
      "InvoicesAlarmsSubscriberPagerSubscription",
    ]),
  );

  // As with SST's own topic, a function of `topic.subscribe` gets only the provider.
  const parts = inOsaka.filter(({ name }) => !/Audit|Pager|DevBridge/.test(name));
  const code = ofType(parts, "s3/bucketObjectv2:BucketObjectv2");
  expect(namesOf(ofAws.filter(({ protect }) => protect))).toEqual(
    namesOf(parts.filter((one) => !code.includes(one))),
  );
  expect(namesOf(parts.filter(({ retain }) => !retain))).toEqual([]);
}
