import { mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { AppFunction } from "@todoke/local/base/app";
import { describeLateValues, fillInLateValues } from "@todoke/local/base/late-values";
import { UsageError } from "@todoke/local/base/usage-error";
import { withDatabaseUrl } from "@todoke/local/engines/postgres";
import { writeInto } from "@todoke/testing/manual";
import { stop } from "esbuild";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { resolveApp } from "./app.ts";
import type { Choice } from "./choose.ts";
import { runConfiguration } from "./run.ts";
import { Undeployable } from "./undeployable.ts";

afterAll(stop);

const ORDERS: Choice = { names: ["Orders"] };
const PROVIDERS = 'providers: { aws: {}, neon: "1", "@upstash/pulumi": "1" }';

/** `run` starts in line 5 of the file. */
async function read(
  run: string,
  { top = "", servesRoutes = true, app = PROVIDERS, files = {}, choice = ORDERS } = {},
) {
  const root = realpathSync(mkdtempSync(join(tmpdir(), "todoke-configuration-")));
  const globals = Object.keys(globalThis);
  onTestFinished(() => {
    rmSync(root, { recursive: true });
    for (const name of Object.keys(globalThis))
      if (!globals.includes(name)) Reflect.deleteProperty(globalThis, name);
  });
  writeInto(root, "src/a.ts", "export type A = string;");
  for (const [file, text] of Object.entries(files)) writeInto(root, file, String(text));
  writeInto(
    root,
    "sst.config.ts",
    `${top}export default $config({
    app: () => ({ name: "my-shop", ${app} }),
    async run() { const { Todoke } = await import("todoke/sst");
      const handler = "src/a.handler", keys = { fields: { pk: "string" }, primaryIndex: { hashKey: "pk" } };
      ${run}
    } });`,
  );
  const configuration = await runConfiguration(root, "local");
  const resolved = await resolveApp(configuration, choice, servesRoutes);
  return { ...resolved, root, warnings: [...configuration.declarations.warnings] };
}

const linkOf = ({ environment = {} }: AppFunction, name: string) =>
  JSON.parse(environment[`SST_RESOURCE_${name}`] ?? "null");
const lateIn = (one: AppFunction) => describeLateValues([one])?.split(": ")[1];

describe("a variable", () => {
  const withVariable = (value: string) =>
    read(`const host = new sst.Secret("Host", "shop.example"), bucket = new sst.aws.Bucket("Files");
      const table = new sst.aws.Dynamo("Billing", keys);
      const db = new sst.aws.Postgres("Db", { dev: { password: host.value } });
      new Todoke("Orders", { consumer: { handler, environment: { VALUE: ${value} } } });`);

  test.each([
    ["$interpolate`https://${host.value}/a`", "https://shop.example/a"],
    ["$concat(host.name, ':', 1)", "Host:1"],
    ["$jsonStringify({ hosts: [host.value] })", '{"hosts":["shop.example"]}'],
    ['$jsonParse($output(\'{"a":{"b":"c"}}\')).a.b', "c"],
    ["$resolve([host.value, table.name]).apply((both) => both.join())", "shop.example,Billing"],
    ["$resolve({ a: host.value }).apply(async ({ a }) => $interpolate`${a}!`)", "shop.example!"],
    ["$util.secret(Promise.resolve('a'))", "a"],
    ["(await import('@pulumi/pulumi')).interpolate`${host.value}`", "shop.example"],
    [
      "$interpolate`${db.password}@${db.host}:${db.port}/${db.database}`",
      "shop.example@localhost:5432/my_shop",
    ],
    ["new aws.ssm.Parameter('Rate', { name: '/shop/rate' }).name", "/shop/rate"],
    ["$output({ a: 'known', b: bucket.name }).a", "known"],
  ])("%s is evaluated", async (value, expected) => {
    const { consumer, warnings } = await withVariable(value);
    expect([consumer.environment, consumer.late, warnings]).toEqual([{ VALUE: expected }, [], []]);
  });

  test.each([
    ["bucket.name", undefined],
    ["bucket", undefined],
    ["$interpolate`s3://${bucket.name}`", undefined],
    ["$jsonStringify({ name: bucket.name })", undefined],
    ["bucket.name.apply(() => 'guessed')", undefined],
    ["$resolve([bucket.name]).apply(([name]) => (name === 'a' ? 'yes' : 'no'))", undefined],
    ["$resolve([bucket.name]).apply(([name]) => `s3://${name}`)", undefined],
    ["$resolve({ a: bucket.name }).apply((all) => ({ ...all, b: all.a.length })).b", undefined],
    ["new neon.Project('P', {}).connectionUri", undefined],
    ["new upstash.RedisDatabase('R', {}).endpoint", undefined],
    ["aws.getRegionOutput().name", undefined],
    ["Number((await aws.getCallerIdentity()).accountId)", undefined],
    ["`id-${(await aws.getCallerIdentity()).accountId}`.toUpperCase()", "ID-"],
    ["JSON.stringify({ id: (await aws.getCallerIdentity()).accountId })", '{"id":""}'],
  ])("%s is named as unknown", async (value, placeholder) => {
    const { consumer, warnings } = await withVariable(value);
    expect([consumer.environment?.VALUE, lateIn(consumer)]).toEqual([placeholder, "VALUE"]);
    expect(warnings).toEqual([]);
  });

  test.each([
    ["`${host.value}`", /An output is used as text.*sst.config.ts:8\)$/],
    ["host.value.apply(JSON.parse)", /apply has failed: SyntaxError.*sst.config.ts:8\)$/],
    ["new sst.Secret('Key').value", /secret Key has no value.*SST_SECRET_Key.*config.ts:8\)$/],
  ])("%s gets a warning", async (value, warning) => {
    expect((await withVariable(value)).warnings).toEqual([expect.stringMatching(warning)]);
  });

  test("with a table's name makes that table exist", async () => {
    expect(Object.keys((await withVariable("table.name")).otherTables ?? {})).toEqual(["Billing"]);
  });
});

test("a callback runs only if a function needs its result", async () => {
  const { warnings } = await read(`const key = new sst.Secret("Key", "a");
    const migrate = key.value.apply(() => { throw new Error("migrated"); });
    new sst.aws.Function("Other", { handler, environment: { migrate } });
    new Todoke("Orders", { consumer: { handler, link: [key], tags: { migrate } } });`);
  expect(warnings).toEqual([]);
});

test("the local database stands in for one that only AWS knows", async () => {
  const { consumer } = await read(`const { host } = new neon.Endpoint("Endpoint", {});
    const url = $interpolate\`postgresql://app:\${new sst.Secret("Password", "a").value}@\${host}/app\`;
    const db = new sst.aws.Postgres("Db", {});
    const link = [db, new sst.Linkable("Hosted", { properties: { url, pool: 2 } })];
    const environment = { DATABASE_URL: host, ADDRESS: $interpolate\`\${db.host}:\${db.port}\` };
    new Todoke("Orders", { consumer: { handler, link, environment } });`);
  expect(lateIn(consumer)).toMatch(/^DATABASE_URL, ADDRESS, Resource.Db.host, .*Hosted.url$/);
  const url = "postgres://me:secret@127.0.0.1:4632/local";
  const connected = withDatabaseUrl(url, consumer);
  expect(linkOf(connected, "Hosted")).toEqual({ url, pool: 2, type: "sst.sst.Linkable" });
  expect(linkOf(connected, "Db")).toMatchObject({ port: 4632, password: "secret" });
  expect(connected.environment).toMatchObject({ DATABASE_URL: url, ADDRESS: "127.0.0.1:4632" });
  expect(connected.late).toEqual([]);
});

test("the local queue and routes stand in for those of the component that runs", async () => {
  const { subscribers } = await read(`const queue = new sst.aws.Queue("Mine");
    const other = new Todoke("Other", { consumer: handler });
    const orders = new Todoke("Orders", { consumer: handler, queue });
    const api = new sst.aws.Function("Api", { handler, url: true, link: [orders] });
    orders.subscribe("Mail", { handler, link: [queue, other], environment: {
      TOPIC: orders.topic.arn, OTHER: other.queue.url, HOOK: $interpolate\`\${api.url}hook\` } });`);
  const sources = { "Orders.queue.url": "q", "Orders.topic.arn": "t", "route.Api": "http://api/" };
  const mail = fillInLateValues(subscribers.Mail ?? { module: "" }, sources);
  expect(mail.environment).toMatchObject({ TOPIC: "t", HOOK: "http://api/hook" });
  expect([linkOf(mail, "Mine").url, lateIn(mail)]).toEqual(["q", "OTHER, Resource.Other"]);
});

test("a route behind a router that refuses webhooks gets a warning, and is served", async () => {
  const { routes = {}, warnings } =
    await read(`const orders = new Todoke("Orders", { consumer: handler });
    const router = (name, protection) => new sst.aws.Router(name + "Router", { protection });
    const route = (name, url, link = [orders]) => new sst.aws.Function(name, { handler, url, link });
    route("Refused", { router: { instance: router("Refused", "oac") } });
    route("Older", { route: { router: router("Older", $output("oac")) } });
    route("Signed", { router: { instance: router("Signed", "oac-with-edge-signing") } });
    route("Open", { router: { instance: router("Open") } });
    route("Unlinked", { router: { instance: router("Unlinked", "oac") } }, []);`);
  expect(warnings).toEqual([
    expect.stringMatching(/Refused: its router has protection "oac".* 403.*oac-with-edge-signing/),
    expect.stringMatching(/Older: its router has protection "oac"/),
  ]);
  expect(Object.keys(routes)).toEqual(["Refused", "Older", "Signed", "Open"]);
});

test("a link has what its component, its own method or Linkable.wrap says", async () => {
  const { consumer, tables } = await read(`class Own extends $util.ComponentResource {
      constructor(name) { super("shop:index:Own", name); }
      getSSTLink() { return { properties: { a: 1 }, include: [sst.env({ FROM_LINK: "yes" })] }; }
    }
    sst.Linkable.wrap(sst.aws.Dynamo, (table) => ({ properties: { tableName: table.name } }));
    const link = [new Own("Own"), new sst.aws.Email("Mailer", { sender: "a@shop.example" }),
      new sst.aws.Redis("Cache", { dev: {} }), new sst.aws.Queue("Jobs"), new sst.aws.Task("Task")];
    new Todoke("Orders", { consumer: { handler, link }, tables: [new sst.aws.Dynamo("Billing", keys)] });`);
  expect(linkOf(consumer, "Own")).toEqual({ a: 1, type: "shop.index.Own" });
  expect(consumer.environment?.FROM_LINK).toBe("yes");
  expect(linkOf(consumer, "Billing")).toEqual({ tableName: "Billing", type: "sst.aws.Dynamo" });
  expect(Object.keys(tables)).toEqual(["Billing"]);
  expect(linkOf(consumer, "Mailer").sender).toBe("a@shop.example");
  expect(linkOf(consumer, "Cache")).toMatchObject({ host: "localhost", port: 6379 });
  expect(lateIn(consumer)).toBe("Resource.Mailer.configSet, Resource.Jobs.url, Resource.Task");
});

describe("a transform", () => {
  const consumerOf = async (transform: string, more = "") =>
    read(`$transform(sst.aws.Function, (args) => { ${transform} });
      const environment = { OWN: "a", UNKNOWN: new sst.aws.Bucket("Files").name };
      new Todoke("Orders", { consumer: { handler, environment }, ${more} });`);

  test.each([
    ["args.environment = { NEW: 'b' }", { NEW: "b" }],
    ["args.environment ??= { NEW: 'b' }", { OWN: "a" }],
    ["(args.environment ??= {}).NEW = 'b'", { OWN: "a", NEW: "b" }],
    [
      "args.environment = $output(args.environment ?? {}).apply((all) => ({ ...all, NEW: 'b' }))",
      { OWN: "a", NEW: "b" },
    ],
    [
      "args.transform = { function: (fn) => { fn.environment = $output(fn.environment).apply(({ variables }) => ({ variables: { ...variables, NEW: 'b' } })); } }",
      { OWN: "a", NEW: "b" },
    ],
  ])("%s", async (transform, environment) => {
    const { consumer, warnings } = await consumerOf(transform);
    expect([consumer.environment, warnings]).toEqual([environment, []]);
  });

  test.each([
    "args.link ??= [key]",
    "args.link = args.link || [key]",
    "if (!args.link) args.link = [key]",
    "if (args.link === undefined) args.link = [key]",
    "if (args.link) return; args.link = [key]",
    "const { link = [key] } = args; args.link = link",
    "Object.assign(args, { link: [key], ...args })",
    "if (!('link' in args)) args.link = [key]",
    "const { link } = args; if (!link) args.link = [key]",
    "args.link = args.link?.map((one) => one) ?? [key]",
    "args.link = [...(args.link ?? []), key]",
    "args.link = $output(args.link ?? []).apply((links) => [...links, key])",
    "args.link = $output(args.link).apply((links = []) => [...links, key])",
  ])("%s adds a link, and runs once for a function", async (transform) => {
    const { consumer, warnings } =
      await read(`const key = new sst.Secret("Key", "a"), seen = new Set();
      $transform(sst.aws.Function, (args, _, name) => {
        if (seen.has(name)) throw new Error("twice");
        seen.add(name); ${transform};
      });
      new Todoke("Orders", { consumer: handler });`);
    expect([linkOf(consumer, "Key")?.value, warnings]).toEqual(["a", []]);
  });

  test("that changes a missing argument in place fails, as for any other function", async () => {
    const { warnings } = await consumerOf("args.link.push(new sst.Secret('Key', 'a'))");
    expect(warnings[0]).toMatch(/\$transform has failed for OrdersConsumer.*TypeError/);
  });

  test("of Todoke itself is not applied, as in a deploy", async () => {
    const { fifo, warnings } = await read(`$transform(Todoke, (args) => { args.fifo ??= true; });
      new Todoke("Orders", { consumer: handler });`);
    expect([fifo, warnings]).toEqual([false, [expect.stringContaining("Pass that to new Todoke")]]);
  });

  test("keeps a preload of a layer from stopping the start, and gives the sweeper its files", async () => {
    const { consumer, sweeper } =
      await consumerOf(`args.layers = ["arn"]; args.copyFiles = [{ from: "src" }];
      args.environment = { NODE_OPTIONS: "--import tracer" }`);
    expect([consumer.environment, sweeper.environment]).toEqual([{}, {}]);
    expect(sweeper.copyFiles).toMatchObject([{ to: "src" }]);
  });

  test("of the component comes before $transform", async () => {
    const { consumer, sweeper } = await consumerOf(
      "args.environment = { ...args.environment, SECOND: args.environment?.FIRST ?? 'none' }",
      "transform: { consumer: (args) => { args.environment.FIRST = '1'; } }",
    );
    expect(consumer.environment).toEqual({ OWN: "a", FIRST: "1", SECOND: "1" });
    expect(sweeper.environment).toEqual({ SECOND: "none" });
  });

  test.each([
    ["args.runtime ??= 'nodejs22.x'", "nodejs22.x"],
    ["args.transform = { function: { runtime: 'nodejs20.x' } }", "nodejs22.x"],
    ["args.runtime = aws.lambda.Runtime.NodeJS22dX", "unknown"],
    ["", undefined],
  ])("%s gives the runtime %s", async (transform, runtime) => {
    expect((await consumerOf(transform)).consumer.runtime).toBe(runtime);
  });

  test.each([
    ["JSON.parse('')", /\$transform has failed for OrdersConsumer.*SyntaxError.*config.ts:5\)$/],
    [
      "args.environment = aws.ssm.getParameterOutput({}).apply(JSON.parse)",
      /only AWS knows its environment after/,
    ],
    ["args.link = [new sst.aws.SnsTopic('Notifications')]", /does not get the link Notifications/],
    ["args.handler = '/opt/layer.handler'", /its own handler runs/],
    ["args.layers = ['arn']", /does not apply layers/],
    [
      "args.environment = { ...args.environment, NODE_OPTIONS: '--require /opt/a.js' }",
      /NODE_OPTIONS may load a file of a layer/,
    ],
  ])("%s keeps the function running, and says what is missing", async (transform, warning) => {
    const { consumer, warnings } = await consumerOf(transform);
    expect(consumer.environment).toEqual({ OWN: "a" });
    expect(warnings[0]).toMatch(warning);
  });
});

test.each([
  ["consumer: { handler, tables: [] }", "consumer.tables (it belongs in new Todoke itself)"],
  ["consumer: { handler, timeout: '1 minute' }", "it belongs in transform.consumer"],
  ["consumer: { handler, link: new sst.Secret('A', 'a') }", "link must be a list"],
  ["consumer: { handler, link: [undefined] }", "link[0] is undefined"],
  ["consumer: { handler, link: [new aws.sqs.Queue('Jobs')] }", "Jobs cannot be linked without"],
  ["consumer: { handler, copyFiles: [{ from: 'mails' }] }", "names mails, which does not exist"],
  ["consumer: { handler, copyFiles: [{ from: 'src', to: '../src' }] }", "cannot copy to ../src"],
  ["consumer: handler, maximumConcurrency: limit", "limit is not defined, and is no provider"],
  ["consumer: handler }).subscribe('Mail', { handler, roleArn: 'a'", "unknown argument roleArn"],
  ["consumer: handler }); new Todoke('Orders', { consumer: handler", "this name is used twice"],
])("{ %s } runs with a warning that has its line", async (args, warning) => {
  const { warnings } = await read(`new Todoke("Orders", { ${args} });`);
  expect(warnings).toEqual([expect.stringContaining(warning)]);
  expect(warnings[0]).toMatch(/\(at sst.config.ts:5\)$/);
});

test.each([
  ["consumer: handler, fifi: true", "Orders: unknown argument fifi (did you mean fifo?)"],
  ["consumer: handler }).subscribe('Mail', { handler, maxAttemps: 3", "did you mean maxAttempts?"],
])("{ %s } is refused with its line", async (args, message) => {
  const error = await read(`new Todoke("Orders", { ${args} });`).catch((thrown) => thrown);
  expect(error.message).toContain(message);
  expect(error.message).toMatch(/\(at sst.config.ts:5\)$/);
});

describe("a mistake", () => {
  const onlyAws = 'home: "aws", providers: { aws: {} }';
  const files = {
    "infra/broken.ts": "export const a = 1;\nexport const b = {;",
    "infra/names.ts": "export const mail = 1;",
    "infra/typo.ts": 'import { mial } from "./names.ts"; mial();',
    "node_modules/broken/index.js": "module.exports = {;",
    "node_modules/sloppy/index.js": "implicit = 1;",
  };
  /** `code` is in line 6. */
  const readAfterOrders = (code: string, app = onlyAws) =>
    read(`const orders = new Todoke("Orders", { consumer: handler });\n${code}`, { app, files });
  const failureOf = (code: string, app?: string) =>
    readAfterOrders(code, app).catch((error) => error);
  const withMail = (args: string) => `orders.subscribe("Mail", { handler, ${args} });`;
  const NO_LIMIT = /^limit is not defined.* \(at sst.config.ts:6\)$/;

  test.each([
    ["orders.subscribe(;", /^sst.config.ts:6:17: ERROR: Unexpected ";"/m],
    ['await import("./infra/broken.ts");', /^infra\/broken.ts:2:18: ERROR/m],
    ['await import("./ignored.ts"); await import("./infra/broken.ts");', /broken.ts:2:18/],
    [
      'orders.subscribe("Mail", { handler: "src/b.handler" });',
      /^Mail: there is no function "src\/b.handler".*:6\)$/,
    ],
    [
      'orders.subcribe("Mail", { handler });',
      /^Todoke has no method subcribe \(did you mean subscribe\?\).*:6\)$/,
    ],
    [
      'orders\n.addRoute(...["/"]);',
      /^Todoke has no method addRoute, so a deploy fails \(at sst.config.ts:7\)$/,
    ],
    [
      'new (class extends Todoke {})("B", { consumer: handler }).on();',
      /^Todoke has no method on,/,
    ],
    ['ordrs.subscribe("Mail", { handler });', /^ordrs is not defined.* \(at sst.config.ts:6\)$/],
    ['await import("./infra/typo.ts");', /^infra\/typo.ts:1:9: ERROR: No matching export/m],
    ['Todoke.subscribe("Mail", { handler });', /^The class Todoke has no method subscribe.*:6\)$/],
    [
      '["Mail"].forEach(async (name) => orders.subcribe(name));',
      /^Todoke has no method subcribe.*:6\)$/,
    ],
    [withMail("environment: { A: $output(1).apply(() => orders.getName()) }"), /no method getName/],
    [
      '$transform(sst.aws.Queue, () => limit); new Todoke("B", { consumer: handler }); orders.subscribe("Mail", { handler });',
      NO_LIMIT,
    ],
    ["new AWS.sqs.Queue();", /^AWS is not defined/],
    [`$transform(sst.aws.Function, () => limit); ${withMail("")}`, NO_LIMIT],
    [withMail("transform: { function: () => limit }"), NO_LIMIT],
    [withMail("environment: { A: $output(1).apply(() => limit) }"), NO_LIMIT],
  ])("%s is refused, with its line", async (code, message) => {
    const error = await failureOf(code);
    expect(error).toBeInstanceOf(Undeployable);
    expect(error.message).toMatch(message);
  });

  test("in the transform of a second component is refused, unless it only runs because of a link", async () => {
    const code = `const other = new Todoke("Other", { consumer: handler, transform: { consumer: () => limit } });
      new Todoke("Orders", { consumer: { handler, link: [other] } });`;
    const readWith = (choice: Choice) => read(code, { app: onlyAws, choice });
    await expect(readWith({})).rejects.toBeInstanceOf(Undeployable);
    await expect(readWith({ names: ["Orders", "Other"] })).rejects.toMatchObject({
      cause: expect.any(Undeployable),
    });
    expect(await readWith({ names: ["Orders"], followsLinksOf: () => true })).toMatchObject({
      otherComponents: [{ identity: { component: "Other" } }],
      warnings: [expect.stringContaining("limit is not defined")],
    });
  });

  test("an undefined name is refused in app(), and if only the home is aws", async () => {
    expect(await failureOf("", `${onlyAws}, removal`)).toBeInstanceOf(Undeployable);
    expect(await failureOf("limit;", 'home: "aws"')).toBeInstanceOf(Undeployable);
    expect(await failureOf("limit;", 'home: "local", providers: { aws: true }')).toBeInstanceOf(
      Undeployable,
    );
  });

  test.each([
    'await import("./ignored.ts");',
    'await import("broken");',
    'JSON.parse((await aws.ssm.getParameter({ name: "a" })).value);',
    'orders.subscribe("Mail", { handler: "b.handler", bundle: "dist" });',
    'orders.subscribe("Mail", { handler: "b.handler", bundle: new sst.aws.Bucket("B").name });',
    'orders.subscribe("Mail", { handler: `src/${(await aws.getRegion()).name}.handler` });',
    "orders.on;\nprocess.env.on();",
    "orders.on ?? process.env.NOT_SET.length; process.env.NOT_SET.length;",
  ])("%s fails here, but may work in a deploy", async (code) => {
    const error = await failureOf(code);
    expect(error).toBeInstanceOf(UsageError);
    expect(error).not.toBeInstanceOf(Undeployable);
  });

  test.each([
    ['if (orders.addRoute) orders.addRoute("/"); orders.on?.();', onlyAws],
    [
      'orders.getProvider("aws"); orders.url.apply(String); orders.nodes.ops.subscribe("A");',
      onlyAws,
    ],
    [
      "Todoke.prototype.tag = () => {}; orders.tag(); orders.own = () => {}; orders.own();",
      onlyAws,
    ],
    ["try { limit; } catch {} if (typeof limit === 'number') limit; $secrets.Key;", onlyAws],
    ['new cloudflare.Zone("Z");', 'home: "cloudflare", providers: { aws: {} }'],
    ['new scaleway.Server("S");', 'home: "aws", providers: { own: { package: "@acme/scaleway" } }'],
  ])("%s runs without a warning", async (code, app) => {
    expect((await readAfterOrders(code, app)).warnings).toEqual([]);
  });

  test.each([
    ["limit;", 'home: "cloudflare", providers: { aws: {} }', /limit is not defined/],
    [
      '$transform(sst.aws.Function, () => limit); new sst.aws.Function("Api", { handler, url: true, link: [orders] });',
      onlyAws,
      /limit is not defined/,
    ],
    ["orders.qeue.url;", onlyAws, /^Warning: Todoke has no member qeue. A deploy fails .*:6\)$/],
    ['await import("sloppy");', onlyAws, /implicit is not defined/],
    [
      'new sst.aws.Function("Api", { handler: "b.handler", url: true, link: [orders] });',
      onlyAws,
      /Api is not served: there is no function/,
    ],
    [
      'new sst.aws.Function("Api", { handler, url: true, link: [orders], transform: { function: () => limit } });',
      onlyAws,
      /limit is not defined/,
    ],
  ])("%s is only a warning", async (code, app, warning) => {
    expect((await readAfterOrders(code, app)).warnings).toEqual([expect.stringMatching(warning)]);
  });
});

test("a class that extends Todoke has its subscribers", async () => {
  const { subscribers } = await read(`class Ours extends Todoke {
      subscribe(name) { return super.subscribe(name + "2", { handler }); }
    }
    new Ours("Orders", { consumer: handler }).subscribe("Mail");`);
  expect(Object.keys(subscribers)).toEqual(["Mail2"]);
});

test("a wrapped component keeps its placeholder, and a percent sign may be in a password", async () => {
  const { consumer } =
    await read(`sst.Linkable.wrap(sst.aws.Queue, ({ url }) => ({ properties: { url } }));
    const link = [new sst.aws.Queue("Jobs"), new sst.aws.Aurora("Db", {})];
    new Todoke("Orders", { consumer: { handler, link } });`);
  expect(linkOf(consumer, "Jobs").url).toBe("http://127.0.0.1:1/Jobs");
  expect(linkOf(withDatabaseUrl("postgres://me:50%off@db/shop", consumer), "Db")).toMatchObject({
    password: "50%off",
    reader: "db",
  });
});

describe("a setting", () => {
  const each = (change: string) => `$transform(sst.aws.Function, (args) => { ${change} });`;
  const layers = (more: string) => each(`args.layers = ["arn:layer:Shared:1"]; ${more}`);
  const fifoTopic = "topic: new sst.aws.SnsTopic('News', { fifo: true })";
  async function warningsOf(before: string, args = "", subscriberArgs = "") {
    const { warnings } = await read(`${before}
      new Todoke("Orders", { consumer: handler, ${args} }).subscribe("Mail", { handler, ${subscriberArgs} });`);
    return warnings.filter((one) => !one.includes("does not apply layers"));
  }

  test.each([
    [layers(""), "has layers", 4],
    [
      "$transform(sst.aws.Queue, (args) => { args.transform.queue ??= { tags: {} }; });",
      "may lack a default",
      4,
    ],
    [
      "$transform(sst.aws.SnsTopic, (args) => { args.transform ??= { topic: {} }; });",
      "may lack a default",
      1,
    ],
    [
      "$transform(sst.aws.Queue, (args) => { args.visibilityTimeout = '1 minute'; });",
      "A deploy refuses",
      1,
    ],
    [layers("args.architecture ??= 'arm64'"), "use = and not ??=", 4],
    [
      `const { arn } = new aws.lambda.LayerVersion("Own", {}); ${each("args.layers = [arn]")}`,
      "has layers",
      4,
    ],
    [layers("args.architecture ??= 'x86_64'"), "has layers", 4],
    [layers("args.architecture = args.architecture ?? 'x86_64'"), "has layers", 4],
    [
      "$transform(aws.lambda.Function, (args) => { args.runtime = 'nodejs18.x'; });",
      "nodejs22.x",
      4,
    ],
    ["$transform(aws.lambda.Function, (args) => { args.timeout = 201; });", "runs with 200", 2],
    [each("args.timeout = '3 seconds'"), "keeps its timeout", 4],
    [
      "$transform(aws.scheduler.Schedule, (args) => { args.state = 'DISABLED'; });",
      "schedule off",
      1,
    ],
  ])("%s gets the warning: %s", async (before, words, count) => {
    expect(await warningsOf(before)).toEqual(Array(count).fill(expect.stringContaining(words)));
  });

  test.each([
    [layers("args.architecture = 'x86_64'"), "", ""],
    [layers("args.architecture = 'arm64'"), "", ""],
    [layers("args.transform = { function: { architectures: ['arm64'] } }"), "", ""],
    [each("args.layers = []"), "", ""],
    [each("args.architecture ??= 'x86_64'") + layers("args.architecture = 'arm64'"), "", ""],
    ["", "transform: { api: (args) => { args.url.router.readTimeout = '60 seconds'; } }", ""],
    [each("args.timeout ??= '5 minutes'"), "", ""],
    [
      each("args.timeout = '5 minutes'"),
      "transform: { queue: { visibilityTimeoutSeconds: 300 } }",
      "timeout: '1 minute'",
    ],
    ["", `${fifoTopic}, fifo: true`, ""],
    ["", `${fifoTopic}, transform: { undelivered: { fifoQueue: true } }`, ""],
    ["", "topic: sst.aws.SnsTopic.get('News', 'arn'), fifo: true", ""],
    [
      "$transform(sst.aws.Dynamo, (args) => { const { table } = args.transform; args.transform.table = (...all) => table(...all); });",
      "transform: { inbox: () => {} }",
      "",
    ],
  ])("%s %s %s is right, and gets no warning", async (before, args, subscriberArgs) => {
    expect(await warningsOf(before, args, subscriberArgs)).toEqual([]);
  });

  test("that gives one subscriber an old runtime is kept, with a warning", async () => {
    expect(await warningsOf("", "", "runtime: 'nodejs20.x'")).toEqual([
      expect.stringContaining("Mail has the runtime nodejs20.x"),
    ]);
  });

  test("that leaves a subscriber no time is refused", async () => {
    const short = "transform: { queue: { visibilityTimeoutSeconds: 5 } }";
    await expect(warningsOf("", "", short)).rejects.toThrow("Mail: its queue's visibility timeout");
  });
});

describe("wiring", () => {
  const warningsOf = async (more: string) => {
    const { warnings } = await read(`const instance = new sst.aws.Router("Web");
      const orders = new Todoke("Orders", { consumer: handler, dashboard: { router: { instance } } });
      orders.subscribe("Mail", { handler, link: [orders] });
      const plain = new Todoke("Plain", { consumer: handler, dashboard: false });
      ${more}`);
    return warnings;
  };

  test.each([
    ["new sst.aws.Function('Mail', { handler })", "named Mail, and Todoke creates one"],
    ["new sst.aws.Function('OrdersApi', { handler })", "Rename your own function."],
    ["new sst.aws.Function('PlainConsumer', { handler })", "named PlainConsumer"],
    ["new sst.cloudflare.Worker('Mail', { handler })", "named Mail"],
    ["new sst.aws.Cron('OrdersSweeper', { function: handler })", "named OrdersSweeperHandler"],
    ["new sst.aws.Nextjs('OrdersApi', { router: { instance } })", "Rename your site."],
    ["plain.subscribe('OrdersApi', { handler })", "two functions named OrdersApi"],
    ["orders.subscribe('Plain', { handler })", "both would have the queue PlainQueue"],
    ["new sst.aws.Bucket('mailInbox')", "the name of the inbox of the subscriber Mail"],
  ])("%s is named, because a deploy fails", async (more, warning) => {
    const warnings = await warningsOf(more);
    expect(warnings).toEqual([expect.stringContaining(warning)]);
    expect(warnings[0]).toMatch(/^Warning: A deploy fails.*\(at sst.config.ts:9\)$/);
  });

  test.each([
    "new sst.aws.Function('PlainApi', { handler })",
    "new sst.aws.Email('Mail', { sender: 'shop.example' })",
    "new sst.aws.StaticSite('OrdersApi')",
    "new sst.aws.Cron('OrdersSweeper', { task: new sst.aws.Task('Task') })",
    "new sst.aws.Dynamo('MailInbox', keys, { parent: plain })",
    "new Todoke('Mail', { consumer: handler }, { parent: new sst.aws.Router('Group') })",
    "orders.subscribe('Stock', { handler, inbox: sst.aws.Dynamo.get('StockInbox', 'restored') })",
  ])("%s deploys, and gets no warning", async (more) => {
    expect(await warningsOf(more)).toEqual([]);
  });

  test("names that differ in case are equal where the file system ignores it", async () => {
    const mail = "new sst.aws.Function('mail', { handler })";
    const asOnMac = `(await import("node:fs")).appendFileSync($cli.paths.root + "/SST.CONFIG.TS", "");`;
    expect(await warningsOf(asOnMac + mail)).toEqual([expect.stringContaining("named mail")]);
    if (process.platform === "linux") expect(await warningsOf(mail)).toEqual([]);
  });

  test.each([
    ["true", "{ environment: { SITE: later(() => site.url) } }", 1],
    ["{ router: { instance } }", "{ link: later(() => [site]) }", 1],
    ["{ router: { instance } }", "{ environment: { SITE: later(() => site.url) } }", 0],
  ])(
    "a producer with the url %s, and a consumer with %s, get %i warnings of a cycle",
    async (url, args, count) => {
      const { warnings } = await read(`const instance = new sst.aws.Router("Web");
      const later = (read) => $output(undefined).apply(read);
      const orders = new Todoke("Orders", { consumer: { handler, ...${args} } });
      const site = new sst.aws.Function("Site", { handler, url: ${url}, link: [orders] });`);
      expect(warnings).toEqual(
        Array(count).fill(expect.stringContaining("each waits for the other")),
      );
    },
  );
});

test("two subscribers with one name get a warning", async () => {
  const { warnings } = await read(`const orders = new Todoke("Orders", { consumer: handler });
    orders.subscribe("Mail", { handler });
    orders.subscribe("Mail", { handler });`);
  expect(warnings).toEqual([expect.stringMatching(/Mail: this name is used twice.*ts:7\)$/)]);
});

test.each([
  ["new Todoke('Orders', { consumr: handler })", /did you mean consumer\?.*ts:5\)$/],
  [
    "new Todoke('Orders', { consumer: handler, tables: new sst.aws.Dynamo('A', keys) })",
    /tables must be a list.*ts:5\)$/,
  ],
  [
    "new Todoke('Orders', { consumer: handler, tables: ['A'] })",
    /tables\[0\] is not a table.*ts:5\)$/,
  ],
  ["new Todoke('Orders', { consumer: 'src/b.handler' })", /no function "src\/b.handler".*ts:5\)$/],
  [
    "new Todoke('Orders', { consumer: handler }).subscribe('A', handler)",
    /\{ handler: "src\/a.handler" \}.*ts:5\)$/,
  ],
  [
    "{ const { Todoke } = await import('./src/a.ts'); new Todoke('Orders', {}); }",
    /ts:5\)\nThe component is in "todoke\/sst"/,
  ],
  ["JSON.parse('{}').a.b", /^sst.config.ts has failed: TypeError: .* \(at sst.config.ts:5\)$/],
  ["JSON.parse((await aws.ssm.getParameter({})).value)", /ts:5\)\nIf that code needs AWS/],
])("%s is refused with its cause", async (run, message) => {
  await expect(read(run)).rejects.toThrow(message);
});

test.each([
  ['import { join } from "node:path"; join("a");\n', 1],
  ['import "./src/a.ts";\n', 1],
  ['import type { A } from "./src/a.ts"; import { Stats } from "node:fs";\n', 0],
])("the first line %j gets %i warnings", async (top, count) => {
  const { warnings } = await read('new Todoke("Orders", { consumer: handler });', { top });
  expect(warnings).toEqual(Array(count).fill(expect.stringMatching(/top-level import.*ts:1\)$/)));
});

describe("routes", () => {
  const run = `const orders = new Todoke("Orders", { consumer: handler });
    const link = [orders];
    new sst.aws.Function("Api", { handler, url: { cors: false }, timeout: "2 minutes",
      link: [orders, new sst.aws.Dynamo("Ops", keys), sst.aws.Dynamo.get("Old", "old")] });
    new sst.aws.Function("NoUrl", { handler, link });
    new sst.aws.Function("Off", { handler, link, url: $output(false) });
    new sst.aws.Function("NoLink", { handler, url: true });
    new sst.aws.Function("Missing", { handler: "src/b.handler", url: true, link });
    new sst.aws.Function("Python", { handler, url: true, link, runtime: "python3.13" });`;

  test("are the functions that have a URL and link the component", async () => {
    const { routes = {}, warnings, otherTables = {} } = await read(run);
    expect(Object.keys(routes)).toEqual(["Api"]);
    const api = routes.Api ?? { module: "" };
    expect(api).toMatchObject({
      linkedComponents: ["Orders"],
      cors: undefined,
      timeoutSeconds: 120,
    });
    expect([linkOf(api, "Ops").name, ...Object.keys(otherTables)]).toEqual(["App-Ops", "App-Ops"]);
    expect(lateIn(api)).toBe("Resource.Old.name");
    expect(warnings).toEqual([
      expect.stringMatching(/Missing is not served: there is no function .*ts:12\)$/),
      expect.stringMatching(/Python is not served: its runtime is python3.13/),
    ]);
  });

  test("have SST's default for a setting of CORS that only AWS knows", async () => {
    const { routes, warnings } =
      await read(`const link = [new Todoke("Orders", { consumer: handler })];
      const cors = { allowOrigins: new sst.aws.StaticSite("Site").url.apply((url) => [url]), allowMethods: ["PUT"] };
      new sst.aws.Function("Api", { handler, link, url: { cors } });`);
    expect(routes?.Api?.cors).toEqual({ allowMethods: ["PUT"] });
    expect(warnings).toEqual([expect.stringContaining("only AWS knows url.cors.allowOrigins")]);
  });

  test("are listed if they lack the link, and get a warning for a misspelled argument", async () => {
    const { unlinkedRoutes, warnings } =
      await read(`const link = [new Todoke("Orders", { consumer: handler })];
      new sst.aws.Function("Api", { handler, links: link, url: true, ofNextYear: true });`);
    expect(unlinkedRoutes).toEqual(["Api"]);
    expect(warnings).toEqual([
      expect.stringContaining("Api: unknown argument links (did you mean link?)"),
    ]);
  });

  test("are not read for --once", async () => {
    expect(await read(run, { servesRoutes: false })).toMatchObject({ routes: {}, warnings: [] });
  });
});

test("each function has its own maximumConcurrency, and one that AWS refuses gets a warning", async () => {
  const { consumer, subscribers, warnings } = await read(`
    const orders = new Todoke("Orders", { consumer: handler, maximumConcurrency: 3 });
    orders.subscribe("Free", { handler });
    orders.subscribe("Single", { handler, maximumConcurrency: 1 });`);
  const functions = [consumer, subscribers.Free, subscribers.Single];
  expect(functions.map((found) => found?.maximumConcurrency)).toEqual([3, undefined, 1]);
  expect(warnings).toEqual([
    expect.stringContaining("Single: maximumConcurrency is 1, so a deploy fails"),
  ]);
});
