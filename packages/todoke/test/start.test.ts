import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { spawnOwn } from "@todoke/local/base/own-process";
import { writeInto } from "@todoke/testing/manual";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { checkTypes, installInto } from "./install.ts";

// `todoke start` of the packed file, in an app on which SST has never run.
const app = mkdtempSync(join(tmpdir(), "todoke-start-"));
const read = (file: string) => readFileSync(join(app, file), "utf8");
const write = (file: string, content: string) => writeInto(app, file, content);

async function todoke(words: string) {
  const args = ["node_modules/todoke/cli.js", ...words.split(" ")];
  const child = spawnOwn(process.execPath, args, { cwd: app });
  const outputs = Promise.all([child.stdout, child.stderr].map((one) => one && text(one)));
  const [[status], [stdout, stderr]] = await Promise.all([once(child, "close"), outputs]);
  return { status, stdout: stdout ?? "", stderr: stderr ?? "" };
}
const start = (flags: string) => todoke(`start --once --fresh --input prices.json ${flags}`);

const configuration = `export default $config({
  app: () => ({
    name: "shop", home: "aws", providers: { aws: { region: "eu-central-1" } }, types: { ignore: ["packages/old"] },
  }),
  async run() {
    const { Todoke } = await import("todoke/sst");
    const prices = new sst.aws.Dynamo("Prices", {
      fields: { pk: "string", area: "string", topic: "string" },
      primaryIndex: { hashKey: "pk" },
      globalIndexes: { Both: { hashKey: ["area", "topic"] } },
    });
    new sst.aws.Bucket("Uploads");
    new sst.Linkable("Limits", { properties: { daily: { yen: 5 } } });
    const consumer = { handler: "src/events.handler", link: [new sst.Secret("Greeting")] };
    const shop = new Todoke("Shop", { consumer, tables: [prices], retentionDays: 7 });
    shop.subscribe("Mail", { handler: "src/mail.handler" });
    shop.subscribe("Audit", { handler: "src/audit.handler" });
  },
});`;

const events = `import { Resource } from "sst";
import { createConsumer, defineEvent, unlessSuperseded } from "todoke";
import * as z from "zod";
function check(version: number) {
  if (version < 0) throw new RangeError("negative");
}
const priced = defineEvent({
  type: "priced",
  schema: z.object({ version: z.number() }),
  eventId: ({ version }) => "v" + version,
  write: ({ version }) => {
    check(version);
    return [unlessSuperseded({ params: () => ({
      TableName: Resource.Prices.name,
      Item: { pk: "tea", version },
      ConditionExpression: "attribute_not_exists(pk) OR version < :version",
      ExpressionAttributeValues: { ":version": version },
    }) })];
  },
  notify: () => ({ body: {
    views: 2 ** 60,
    ...Resource.App, greeting: Resource.Greeting.value,
    region: process.env.AWS_REGION, retention: process.env.TODOKE_RETENTION_DAYS,
  } }),
});
export const handler = createConsumer({ events: [priced], ignore: ["ping"] });`;

const subscriber = (name: string) => `import { Resource } from "sst";
import { createSubscriber } from "todoke/subscriber";
export const handler = createSubscriber({
  name: "${name}", inbox: Resource.${name}Inbox.name, on: async () => console.log("${name} ran"),
});`;

const priced = (version: number) => ({ type: "priced", data: { version } });
const firstNotification = () =>
  JSON.parse(JSON.parse(read(".todoke/state/announcements.jsonl").split("\n")[0] ?? "").Message);

beforeAll(async () => {
  await installInto(app);
  write("sst.config.ts", configuration);
  write("src/events.ts", events);
  write("src/mail.ts", subscriber("Mail"));
  write("src/audit.ts", subscriber("Audit"));
  write(".env.local", "SST_SECRET_Greeting=hello\n");
  write(".env.hanako", "SST_SECRET_Greeting=konnichiwa\n");
  for (const name of ["web", "old"]) write(`packages/${name}/package.json`, "{}");
  const messages = [
    priced(5),
    priced(1),
    { type: "ping" },
    [priced(-1), priced(6), priced(-2), priced(2)],
  ];
  write("prices.json", JSON.stringify(messages, undefined, 2));
  return () => rmSync(app, { recursive: true, force: true });
});

describe("the first start", () => {
  let first: Awaited<ReturnType<typeof start>>;
  beforeAll(async () => {
    first = await start("--fifo --json --deliveries 3 --skip-subscribers Mail");
    expect(first.status, first.stdout + first.stderr).toBe(0);
  });

  test("counts each event of a message, ignored messages, and superseded events once", () => {
    expect(JSON.parse(first.stdout)).toMatchObject({
      sent: 12,
      recorded: 2,
      announced: 2,
      skipped: 4,
      superseded: 2,
      ignored: 3,
      deadLetters: { definition_failed: 6 },
      letters: 6,
      writtenTwice: 0,
      lost: 0,
    });
  });

  test("gives functions the name, region and arguments of the app", () => {
    expect(firstNotification()).toMatchObject({
      name: "shop",
      stage: "local",
      region: "eu-central-1",
      greeting: "hello",
      retention: "7",
    });
  });

  test("lists the subscribers, and runs only those", () => {
    expect(first.stderr).toMatch(/Subscribers +Audit .*\n +Not running +Mail\n/);
    expect(read(".todoke/state/functions.log").match(/\w+ ran$/gm)).toEqual([
      "Audit ran",
      "Audit ran",
    ]);
  });

  test("prints a warning once, with its file and line", () => {
    expect(first.stderr.match(/^Warning: .*/gm)).toEqual([
      expect.stringMatching(
        /priced: "views" in body is a number beyond .*\(at src\/events.ts:7\) \[number_read_as_bigint\]$/,
      ),
    ]);
  });

  test("prints an error of a definition once, with its file and line", () => {
    expect(first.stderr.match(/^Dead letter.*/gm)).toEqual([
      expect.stringMatching(/definition_failed: .*negative \(at src\/events\.ts:5\)/),
    ]);
  });

  test("says which index is not available", () => {
    expect(first.stderr).toContain("The index Both of Prices is not available locally");
  });

  test("writes the types of Resource, for each package that is not ignored", async () => {
    write(
      "packages/web/use.ts",
      `import { Resource } from "sst";
      export const yen: number = Resource.Limits.daily.yen;
      export const texts: string[] = [Resource.Prices.name, Resource.MailInbox.name,
        Resource.Greeting.value, Resource.Uploads.name, Resource.Shop.queue];
      // @ts-expect-error A deployed bucket has no URL.
      Resource.Uploads.url;`,
    );
    expect(await checkTypes(join(app, "packages/web"))).toBe("");
    expect(existsSync(join(app, "packages/old/sst-env.d.ts"))).toBe(false);
    expect(existsSync(join(app, "node_modules/todoke/sst-env.d.ts"))).toBe(false);
  });
});

test("--stage selects the stage and its variables, and --no-subscribers runs none", async () => {
  const { stdout } = await start("--fifo --stage hanako --no-subscribers");
  expect(stdout).toMatch(/superseded +2 events.*\n +ignored +1\n +dead letters +2: /);
  expect(firstNotification()).toMatchObject({ stage: "hanako", greeting: "konnichiwa" });
  expect(read(".todoke/state/functions.log")).not.toMatch(/ ran$/m);
});

describe("--once", () => {
  /** @param change turns the correct app into the one of the test */
  async function startWith(change: Record<string, string>, messages: object[], flags = "") {
    const files = { "src/events.ts": events, "src/audit.ts": subscriber("Audit") };
    onTestFinished(() => {
      for (const [file, content] of Object.entries(files)) write(file, content);
    });
    for (const [file, content] of Object.entries(change)) write(file, content);
    write("few.json", JSON.stringify(messages));
    return todoke(`start --once --fresh --input few.json --skip-subscribers Mail ${flags}`.trim());
  }

  test("exits with 1 for a mistake in a definition, and names it once with its line", async () => {
    const forgetful = events.replace("check(version);", "if (version > 5) return;");
    const messages = [priced(5), priced(6), priced(7)];
    const { status, stdout } = await startWith({ "src/events.ts": forgetful }, messages);
    expect(stdout).toMatch(
      /found 1 mistake in your app:\n {2}priced: write\(\) .*returned nothing.*\(at src\/events\.ts:7\)\n/,
    );
    expect(status).toBe(1);
  });

  test("exits with 1 if DynamoDB refuses a definition's expression", async () => {
    const update = `{ TableName: Resource.Prices.name, Key: { pk: "a" }, UpdateExpression: "SET a = :a" }`;
    const invalid = events.replace("check(version);", `return [{ Update: ${update} }];`);
    const { status, stdout } = await startWith({ "src/events.ts": invalid }, [priced(5)]);
    expect(stdout).toMatch(/found 1 mistake in your app:\n {2}priced: .*UpdateExpression/);
    expect(status).toBe(1);
  });

  test("exits with 1 if a wildcard would delete a type that is similar to a defined one", async () => {
    const withWildcard = events
      .replace('type: "priced"', 'type: "tea.priced"')
      .replace('["ping"]', '["tea.*"]');
    const messages = ["tea.priced.again", "tea.harvested"].map((type) => ({ ...priced(5), type }));
    const { status, stdout } = await startWith(
      { "src/events.ts": withWildcard },
      messages,
      "--json",
    );
    expect(JSON.parse(stdout)).toMatchObject({
      ignored: 1,
      deadLetters: { unknown_type: 1 },
      mistakes: [
        expect.stringMatching(/"tea.priced.again" is not registered, but "tea.priced" is/),
      ],
    });
    expect(status).toBe(1);
  });

  test("exits with 1 for a mistake in a subscriber, and names it with its line", async () => {
    const audit = subscriber("Audit").replace(
      'async () => console.log("Audit ran")',
      `async (_, { once }) => {
        console.log("Audit ran");
        await once([{ Put: { TableName: Resource.AuditInbox.name, Item: { pk: "a" }, Condition: "x" } }]);
      }`,
    );
    const { status, stdout } = await startWith({ "src/audit.ts": audit }, [priced(5)], "--json");
    expect(JSON.parse(stdout)).toMatchObject({
      recorded: 1,
      undelivered: 1,
      mistakes: [expect.stringMatching(/^priced: .*Condition.*\((at )?src\/audit\.ts:6\)/)],
    });
    expect(read(".todoke/state/functions.log").match(/\w+ ran$/gm)).toEqual(["Audit ran"]);
    expect(status).toBe(1);
  });

  test("exits with 0 for dead letters that the app's own error or its schema causes", async () => {
    const messages = [priced(-1), { type: "priced", data: { version: "five" } }];
    const { status, stdout } = await startWith({}, messages, "--json");
    const summary = JSON.parse(stdout);
    expect(summary.deadLetters).toEqual({ definition_failed: 1, schema_failed: 1 });
    expect(summary).not.toHaveProperty("mistakes");
    expect(status).toBe(0);
  });

  test("fails for a misspelled write before it sends a message", async () => {
    const misspelled = events.replace("write:", "writes:");
    expect(await startWith({ "src/events.ts": misspelled }, [priced(5)], "--json")).toEqual({
      status: 2,
      stdout: "",
      stderr: expect.stringMatching(
        /does not start.*priced .*writes \(did you mean write\?\).*\(at src\/events\.ts:7\)/,
      ),
    });
  });
});

test("a misspelled subscriber stops the start, and SST's own types only gain missing names", async () => {
  const known =
    '\n    "Prices": {\n      "name": string\n    }\n    "OnlyInProduction": {}\n  }\n}\n';
  write("sst-env.d.ts", `declare module "sst" {\n  export interface Resource {${known}`);
  expect(await start("--skip-subscribers Mial")).toMatchObject({
    status: 2,
    stderr: '--skip-subscribers: there is no subscriber "Mial". The app has: Mail, Audit\n',
  });
  expect(read("sst-env.d.ts")).toContain(known);
  expect(read("sst-env.d.ts").match(/"(Prices|MailInbox)"/g)).toEqual(['"MailInbox"', '"Prices"']);
});

test("an error while the consumer loads names the file and line, wherever the state is", async () => {
  write("src/events.ts", `\nResource.Uploads.name;\n${events}`);
  const { status, stderr } = await start("--no-subscribers --state src/state");
  expect(stderr).toMatch(/"Uploads" is not linked.* \(at src\/events\.ts:2\)\. Add it to/);
  expect(status).toBe(2);
});

describe("a wrapper", () => {
  const wrapped = (source: string) =>
    `${source.replace("export const handler", "const inner")}
    export const handler: typeof inner = async (event, context, callback) => inner(event, context, callback);`;
  const REFUSAL = /does not start. Runtime.CallbackHandlerDeprecated: .*Remove the callback/;

  test("compiles with two and with three arguments, also as an SQSHandler", async () => {
    write(
      "packages/web/use.ts",
      `import type { Context, SQSEvent, SQSHandler } from "aws-lambda";
      import { createConsumer } from "todoke";
      import { createSubscriber } from "todoke/subscriber";
      const consumer = createConsumer({ events: [] });
      const subscriber = createSubscriber({ name: "mail", inbox: "MailInbox", on: {} });
      export const two = [
        (event: SQSEvent, context: Context) => consumer(event, context),
        (event: SQSEvent, context: Context) => subscriber(event, context),
      ];
      export const three: SQSHandler[] = [
        (event, context, callback) => consumer(event, context, callback),
        (event, context, callback) => subscriber(event, context, callback),
      ];
      declare function trace<Handler extends SQSHandler>(handler: Handler): SQSHandler;
      export const traced: (typeof consumer)[] = [trace(consumer), trace(subscriber)];`,
    );
    expect(await checkTypes(join(app, "packages/web"))).toBe("");
  });

  test("of the consumer with three parameters stops the start, as on Lambda's Node 24", async () => {
    write("src/events.ts", wrapped(events));
    expect(await start("--no-subscribers")).toMatchObject({
      status: 2,
      stderr: expect.stringMatching(REFUSAL),
    });
  });

  test("that drops the result fails the run, although no message has failed", async () => {
    const dropping = (source: string) =>
      `${source.replace("export const handler", "const inner")}
      export const handler = async (event, context) => { await inner(event, context); };`;
    write("sst.config.ts", configuration);
    write("src/events.ts", dropping(events));
    write("src/audit.ts", dropping(subscriber("Audit")));
    // A handler of the app's own has no result of Todoke that it could drop.
    write("src/mail.ts", "export const handler = async () => {};");
    const { status, stdout, stderr } = await start("--fifo --json");
    expect(JSON.parse(stdout).mistakes).toEqual([
      expect.stringContaining("A wrapper drops the result of the consumer of Shop,"),
      expect.stringContaining("A wrapper drops the result of the subscriber Audit,"),
    ]);
    expect(stderr.match(/A wrapper drops/g)).toHaveLength(2);
    expect(status).toBe(1);
  });

  test("with three parameters runs where the app has chosen Node 22", async () => {
    write("src/events.ts", wrapped(events));
    write("src/audit.ts", wrapped(subscriber("Audit")));
    const older = '$transform(sst.aws.Function, (args) => { args.runtime ??= "nodejs22.x"; });';
    write("sst.config.ts", configuration.replace("async run() {", `$& ${older}`));
    const { status, stderr } = await start("--fifo --skip-subscribers Mail");
    expect(status, stderr).toBe(0);
  });
});

test("--version prints the package's version", async () => {
  const { version } = JSON.parse(read("node_modules/todoke/package.json"));
  expect(await todoke("--version")).toMatchObject({ status: 0, stdout: `${version}\n` });
});
