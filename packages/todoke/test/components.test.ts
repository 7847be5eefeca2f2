import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { GetItemCommand } from "@aws-sdk/client-dynamodb";
import { GetQueueUrlCommand, SendMessageCommand } from "@aws-sdk/client-sqs";
import { createClients } from "@todoke/local/base/clients";
import { findFreePort } from "@todoke/testing/free-port";
import { writeInto } from "@todoke/testing/manual";
import { shell } from "@todoke/testing/shell";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { type Running, startTodoke, todoke } from "./command.ts";
import { installInto } from "./install.ts";

// `todoke start` of the packed file, in an app with a standard and a FIFO component.
const app = mkdtempSync(join(tmpdir(), "todoke-components-"));
const write = (file: string, content: string) => writeInto(app, file, content);
const PATIENT = { timeout: 90_000 };

function configure({ orders = "Orders", book = "Book", ledger = "fifo: true", more = "" } = {}) {
  write(
    "sst.config.ts",
    `export default $config({
      app: () => ({ name: "shop", home: "aws" }),
      async run() {
        const { Todoke } = await import("todoke/sst");
        const totals = new sst.aws.Dynamo("Totals", { fields: { pk: "string" }, primaryIndex: { hashKey: "pk" } });
        const orders = new Todoke("${orders}", { consumer: "src/events.orders", tables: [totals] });
        const ledger = new Todoke("Ledger", { consumer: "src/events.ledger", tables: [totals], ${ledger} });
        orders.subscribe("${book}", { handler: "src/book.handler", link: [ledger] });
        ledger.subscribe("Audit", { handler: "src/audit.handler", tables: [totals] });
        new sst.aws.Function("Api", { handler: "src/api.handler", url: true, link: [orders, ledger] });
        ${more}
      },
    });`,
  );
}

// An order and its booking have the same id, so a shared inbox would refuse one of them.
const events = `import { Resource } from "sst";
import { createConsumer, defineEvent } from "todoke";
import * as z from "zod";
export const count = (pk) => ({ Update: {
  TableName: Resource.Totals.name, Key: { pk }, UpdateExpression: "ADD n :one", ExpressionAttributeValues: { ":one": 1 },
} });
const define = (type) => defineEvent({
  type, schema: z.object({ id: z.string() }), eventId: ({ id }) => id, write: () => [count(type)], notify: (body) => ({ body }),
});
export const placed = define("placed"), booked = define("booked");
export const orders = createConsumer({ events: [placed] });
export const ledger = createConsumer({ events: [booked] });`;

const subscriber = (on: string) => `import { createSubscriber } from "todoke/subscriber";
import { booked, count } from "./events.ts";
export const handler = createSubscriber({ on: ${on} });`;

const sendBoth = `import { send } from "todoke/send";
import { booked, placed } from "./events.ts";
export async function sendBoth(id) {
  await send(placed, { id }, { to: "Orders" });
  await send(booked, { id: "fee-" + id }, { to: "Ledger", group: "all" });
}`;

const orderLines = (...ids: string[]) =>
  ids.map((id) => JSON.stringify({ type: "placed", data: { id } })).join("\n");

beforeAll(async () => {
  await installInto(app);
  write("src/events.ts", events);
  write(
    "src/book.ts",
    subscriber(
      '{ placed: ({ body }, { send }) => send(booked, { id: body.id }, { to: "Ledger", group: "all" }) }',
    ),
  );
  write(
    "src/audit.ts",
    subscriber('({ eventType }, { once }) => once([count("audit " + eventType)])'),
  );
  write("src/both.ts", sendBoth);
  write(
    "src/api.ts",
    'import { sendBoth } from "./both.ts"; export const handler = (event) => sendBoth(event.body).then(() => "sent");',
  );
  write("src/script.ts", 'import { sendBoth } from "./both.ts"; await sendBoth(process.argv[2]);');
  write("orders.jsonl", orderLines("A", "B", "C"));
  return () => rmSync(app, { recursive: true, force: true });
});

function connect(running: Running) {
  const { dynamodb, sqs, destroy } = createClients(`http://127.0.0.1:${running.port}`);
  const total = async (S: string) => {
    const get = new GetItemCommand({ TableName: "Totals", Key: { pk: { S } } });
    return Number((await dynamodb.send(get)).Item?.n?.N ?? 0);
  };
  /** @param component can be left out if only one runs */
  const dashboard = (component = "") => {
    const [, url] = new RegExp(`Dashboard +(\\S+) *${component}\n`).exec(running.output()) ?? [];
    return async (path: string, body?: object, method = "POST") => {
      const headers = { "content-type": "application/json" };
      const request = body && { method, headers, body: JSON.stringify(body) };
      const response = await fetch(`${url}/api/v1/${path}`, request);
      const text = await response.text();
      expect(response.status, text).toBeLessThan(300);
      return JSON.parse(text);
    };
  };
  return {
    totals: () => Promise.all(["placed", "booked", "audit booked"].map(total)),
    total,
    dashboard,
    listed: async (component?: string) => {
      const { items } = await dashboard(component)("events?limit=100");
      return items.map((one: Record<string, string>) => `${one.event_type} ${one.event_id}`).sort();
    },
    async sendTo(QueueName: string, MessageBody: string) {
      const { QueueUrl } = await sqs.send(new GetQueueUrlCommand({ QueueName }));
      await sqs.send(new SendMessageCommand({ QueueUrl, MessageBody }));
    },
    stop() {
      destroy();
      return running.stop();
    },
  };
}

async function start(words: string) {
  const running = await startTodoke(app, words);
  const system = { ...running, ...connect(running) };
  onTestFinished(async () => void (await system.stop()));
  return system;
}

async function once(words: string) {
  const { status, stdout, output } = await todoke(app, `start ${words} --once --json`).ended;
  expect(status, output).toBe(0);
  return { ...JSON.parse(stdout), output };
}

describe("without a name", () => {
  let system: Running & ReturnType<typeof connect>;
  let routePort: number;
  beforeAll(async () => {
    configure();
    routePort = await findFreePort();
    const running = await startTodoke(app, `--fresh --crash 0.3 --route-port ${routePort}`);
    system = { ...running, ...connect(running) };
    return system.stop;
  }, 120_000);
  const post = async (body: string) =>
    expect((await fetch(system.urlOf("Api"), { method: "POST", body })).status).toBe(200);

  test("a route, a subscriber and exec reach both components, and each row is written once", async () => {
    expect(system.urlOf("Api")).toBe(`http://127.0.0.1:${routePort}/`);
    for (const name of ["Orders", "Ledger"])
      expect(await system.dashboard(name)("sandbox")).toMatchObject({ crash_share: 0.3 });
    // Both consumers are killed for certain, after their first commit.
    for (const name of ["Orders", "Ledger"])
      await system.dashboard(name)("sandbox", { crash_share: 1 }, "PUT");
    await post("A");
    for (const name of ["Orders", "Ledger"]) {
      const ask = system.dashboard(name);
      await expect
        .poll(async () => (await ask("sandbox")).processes_killed, { ...PATIENT, interval: 20 })
        .toBeGreaterThan(0);
      await ask("sandbox", { crash_share: 0 }, "PUT");
    }
    for (const id of ["A", "B", "B"]) await post(id);
    const exec = await todoke(app, "exec -- node src/script.ts C").ended;
    expect(exec.status, exec.output).toBe(0);
    await expect.poll(system.totals, PATIENT).toEqual([3, 6, 6]);
  }, 180_000);

  test("each dashboard has the name, the events and the subscribers of its component", async () => {
    expect(await system.listed("Orders")).toEqual(["placed A", "placed B", "placed C"]);
    expect(await system.listed("Ledger")).toEqual(
      ["A", "B", "C", "fee-A", "fee-B", "fee-C"].map((id) => `booked ${id}`),
    );
    for (const [component, own] of [
      ["Orders", "Book"],
      ["Ledger", "Audit"],
    ]) {
      const ask = system.dashboard(component);
      expect(await ask("me")).toMatchObject({ component });
      expect((await ask("overview")).subscribers).toMatchObject([{ name: own }]);
    }
  });

  test("todoke check passes for both", async () => {
    const { stdout, status } = await todoke(app, "check --stage local --json").ended;
    expect(status, stdout).toBe(0);
    const { checks } = JSON.parse(stdout);
    expect(new Set(checks.map((one: { component: string }) => one.component))).toEqual(
      new Set(["Ledger", "Orders"]),
    );
  });

  test("a shell can read local.env, which has both links", async () => {
    const script = '. .todoke/state/local.env; echo "$SST_RESOURCE_Orders $SST_RESOURCE_Ledger"';
    expect(await shell(app, script)).toMatch(/"inbox":"ProcessedEvents".*"Ledger-ProcessedEvents"/);
  });

  test("a fault of one sandbox does not reach the other component", async () => {
    await system.dashboard("Ledger")("sandbox", { dynamodb_refuses: true }, "PUT");
    await system.dashboard("Orders")("sandbox", { conflict_share: 0 }, "PUT");
    await post("D");
    await expect.poll(() => system.total("placed"), PATIENT).toBe(4);
    await system.prints(/\[consumer-Ledger\] The consumer will retry booked/);
    expect(await system.total("booked")).toBe(6);
    await system.dashboard("Ledger")("sandbox", { dynamodb_refuses: false }, "PUT");
    await system.dashboard("Orders")("sandbox/clock", { seconds: 600 });
    await expect.poll(system.totals, PATIENT).toEqual([4, 8, 8]);
  }, 180_000);

  test("a reset empties both, so neither has receipts without their rows", async () => {
    await system.dashboard("Ledger")("sandbox/reset", {});
    expect([await system.totals(), await system.listed("Orders")]).toEqual([[0, 0, 0], []]);
    await post("A");
    await expect.poll(system.totals, PATIENT).toEqual([1, 2, 2]);
  }, 120_000);
});

test.each([
  ["--once --input orders.jsonl", "--input"],
  ["--fifo", "--fifo"],
])("%s asks for a component", async (flags, flag) => {
  configure();
  expect(await todoke(app, `start ${flags}`).ended).toMatchObject({
    status: 2,
    output: `${flag} needs one component, and sst.config.ts makes Orders and Ledger. Put its name before the flags: npx todoke start Orders ${flag} …\n`,
  });
});

test("--once also runs, crashes and counts the component that a subscriber sends to", async () => {
  configure();
  write("order.jsonl", orderLines("A"));
  expect(await once("Orders --fresh --input order.jsonl")).toMatchObject({
    sentBySubscribers: 1,
    redriven: 0,
    recorded: 2,
  });
  // With certain crashes, each component's message becomes a dead letter, and is redriven.
  expect(await once("Orders --fresh --input order.jsonl --crash 1")).toMatchObject({
    sent: 1,
    // A subscriber that is killed sends its event again, and each copy can be a dead letter.
    sentBySubscribers: expect.toBeOneOf([1, 2, 3]),
    redriven: expect.toBeOneOf([2, 3, 4]),
    recorded: 2,
    announced: 2,
    writtenTwice: 0,
    handledTwice: 0,
    letters: 0,
    lost: 0,
    subscribers: { Book: { handled: 1 }, Audit: { handled: 1 } },
  });
  const alone = await once("Orders --fresh --input orders.jsonl --skip-subscribers Book,Audit");
  expect(alone.output).toMatch(/Components +Orders +\(not running: Ledger\)/);
  expect(alone.output).not.toContain("Warning");
}, 240_000);

test.each([
  ["has no file", "absent", "src/absent"],
  ["cannot be built", "unbuilt", "generated.ts"],
  ["cannot start", "throws", "No rates"],
])(
  "--once leaves out a linked component that %s, and runs the others",
  async (_, file, cause) => {
    write("src/unbuilt.ts", 'export { handler } from "./generated.ts";');
    write("src/throws.ts", 'throw new Error("No rates"); export const handler = () => {};');
    write("src/idle.ts", subscriber("async () => {}"));
    configure({
      more: `const billing = new Todoke("Billing", { consumer: "src/${file}.handler" });
      orders.subscribe("Forward", { handler: "src/idle.handler", link: [billing] });`,
    });
    const { output, ...summary } = await once("Orders --fresh --input orders.jsonl");
    expect(summary).toMatchObject({
      recorded: 6,
      lost: 0,
      subscribers: { Forward: { handled: 3 } },
    });
    expect(output.match(/^Warning: .*/gm)).toEqual([
      expect.stringContaining("the linked component Billing cannot run"),
    ]);
    expect(output).toContain(cause);
    expect(output).toMatch(/Components +Orders, Ledger +\(not running: Billing\)/);

    const named = await todoke(app, "start Billing --once --input orders.jsonl").ended;
    expect(named).toMatchObject({ status: 2, output: expect.stringContaining(cause) });
  },
  240_000,
);

test("--once does not count what a consumer sends as redriven", async () => {
  write(
    "src/fees.ts",
    `import { createConsumer, defineEvent } from "todoke";
    import { send } from "todoke/send";
    import * as z from "zod";
    import { booked } from "./events.ts";
    export const handler = createConsumer({ events: [defineEvent({
      type: "placed", schema: z.object({ id: z.string() }), eventId: ({ id }) => id, notify: (body) => ({ body }),
      load: ({ id }) => send(booked, { id }, { group: "all" }).then(() => ({})),
    })] });`,
  );
  configure({
    more: 'new Todoke("Fees", { consumer: { handler: "src/fees.handler", link: [ledger, totals] } });',
  });
  expect(await once("Fees --fresh --input orders.jsonl --no-subscribers")).toMatchObject({
    recorded: 6,
    redriven: 0,
  });
}, 240_000);

test("a subscriber gets the notifications of each component on its topic", async () => {
  configure({ ledger: "topic: orders.topic" });
  const system = await start("--fresh");
  await system.sendTo("todoke-events", orderLines("A"));
  await expect.poll(system.totals, PATIENT).toEqual([1, 1, 1]);
  await expect.poll(() => system.total("audit placed"), PATIENT).toBe(1);
}, 180_000);

test("--once counts each notification once if two components on one topic use one id", async () => {
  configure({ ledger: "topic: orders.topic" });
  expect(await once("Orders --fresh --input orders.jsonl")).toMatchObject({
    recorded: 6,
    announced: 6,
    announcements: 6,
    // Book handles the three orders. Audit handles them, and their bookings.
    handled: 9,
  });
}, 240_000);

test("a renamed component has a new inbox, and the start says what AWS would do", async () => {
  configure();
  const first = await start("--fresh");
  await first.sendTo("todoke-events", orderLines("A"));
  await expect.poll(first.totals, PATIENT).toEqual([1, 1, 1]);
  await first.dashboard("Orders")("consumer/pause", { reason: "To leave two messages" });
  await expect
    .poll(async () => JSON.stringify(await first.dashboard("Orders")("consumer")), PATIENT)
    .toContain('"paused"');
  for (const id of ["B", "C"]) await first.sendTo("todoke-events", orderLines(id));
  await first.stop();

  configure({ orders: "Sales" });
  const renamed = await start("Sales --no-subscribers");
  expect(renamed.output().match(/^Warning: .*/gm)).toEqual([
    expect.stringMatching(/component Orders is no longer .*messages \(here: 2\).* receipts/),
    expect.stringMatching(/subscriber Book belonged to Orders, and now belongs to Sales/),
  ]);
  // Scripts that know only the plain name still reach the component that runs.
  await renamed.sendTo("todoke-events", orderLines("A"));
  await expect.poll(renamed.totals, PATIENT).toEqual([2, 1, 1]);
  await renamed.stop();

  configure();
  const back = await start("Orders --no-subscribers");
  await back.dashboard()("consumer/resume", { reason: "Renamed back" });
  await expect.poll(() => back.listed(), PATIENT).toEqual(["placed A", "placed B", "placed C"]);
}, 300_000);

test("a renamed subscriber is named once, with its waiting notifications", async () => {
  configure({ more: 'orders.subscribe("Mail", { handler: "src/events.missing" });' });
  const failed = await todoke(app, "start Orders --fresh --once --input orders.jsonl").ended;
  expect(failed.output).toContain("Mail cannot start, so its queue keeps 3 notifications");
  configure();
  const warnings = async () =>
    (await once("Orders --input orders.jsonl --no-subscribers")).output.match(/^Warning: .*/gm);
  expect(await warnings()).toEqual([
    expect.stringMatching(/subscriber Mail is no longer .*notifications \(here: 3\).* receipts/),
  ]);
  expect(await warnings()).toBeNull();
}, 240_000);

test("in a state folder with one inbox for all components, none applies an event again", async () => {
  // Such a folder has the events of both in the plain tables, and no list of its components.
  configure();
  write("src/events.ts", events.replace("events: [placed]", "events: [placed, booked]"));
  write("fees.jsonl", JSON.stringify({ type: "booked", data: { id: "fee-A" } }));
  await once("Orders --fresh --input fees.jsonl --no-subscribers");
  write("src/events.ts", events);
  rmSync(join(app, ".todoke/state/components.json"));

  const summary = await once("Ledger --input fees.jsonl");
  expect(summary).toMatchObject({ recorded: 0, skipped: 1, lost: 0 });
  expect(summary.output).toContain("Its events and dead letters now belong to Orders");
  expect(await (await start("--no-subscribers")).listed("Orders")).toEqual(["booked fee-A"]);
}, 240_000);

test("a component that was renamed since such a folder's last run is named, and its data opens", async () => {
  configure();
  await once("Orders --fresh --input orders.jsonl --no-subscribers");
  rmSync(join(app, ".todoke/state/components.json"));
  configure({ orders: "Sales" });
  const summary = await once("Sales --input orders.jsonl --no-subscribers");
  expect(summary).toMatchObject({ recorded: 0, skipped: 3 });
  expect(summary.output).toMatch(/component Orders is no longer .* Sales has taken over its data/);
}, 120_000);
