// The installed package, with the strict options that `tsc --init` writes.
import { mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { writeInto } from "@todoke/testing/manual";
import { shell } from "@todoke/testing/shell";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { checkTypes, installInto } from "./install.ts";

const app = mkdtempSync(join(tmpdir(), "todoke-strict-"));
let home: string;
beforeAll(async () => {
  home = await installInto(app, [
    "@types/node",
    "@types/pg",
    "pg",
    "postgres",
    "kysely",
    "drizzle-orm",
  ]);
  // As with pnpm, the app cannot import what only Todoke depends on.
  for (const name of ["node_modules/@types/aws-lambda", "node_modules/@standard-schema/spec"]) {
    mkdirSync(dirname(join(home, name)), { recursive: true });
    renameSync(join(app, name), join(home, name));
  }
});
afterAll(() => rmSync(app, { recursive: true }));

function compile(code: string, exactOptionalPropertyTypes = true): Promise<string> {
  writeInto(app, "app.ts", code);
  return checkTypes(app, { declaration: true, exactOptionalPropertyTypes, types: ["node"] });
}

const node = (args: string) => shell(app, `"${process.execPath}" ${args}`);

const SHAPE = `import * as z from "zod";
  const shape = { type: "ping", schema: z.object({ id: z.string() }), eventId: () => "1" } as const;`;
const NOTIFICATION = '{ eventId: "1", eventType: "ping", body: {} }';

const sql = (type: string) => `declare const db: ${type};
  export const results = [todoke.database(db), todoke.transaction(db, async () => 1)] as const;`;
const POOL =
  'declare const pool: import("pg").Pool; export const guarded = todoke.guardPool(pool);';

/** Each is compiled alone, because TypeScript finds a name only in a module that the app imports. */
const RESULTS = {
  todoke: `${SHAPE}
    import { Entity } from "electrodb";
    const Row = new Entity({
      model: { service: "shop", entity: "row", version: "1" },
      attributes: { id: { type: "string" } },
      indexes: { byId: { pk: { field: "pk", composite: ["id"] } } },
    });
    export const event = todoke.defineEvent({ ...shape, notify: ({ id }) => ({ body: { id, at: [new Date()] } }) });
    export const forwarded = todoke.defineEvent({ ...shape, notify: (_, { message }) => ({ body: { all: message.body, one: message.body.id } }) });
    export const handler = todoke.createConsumer({ events: [event] });
    export const checked = todoke.check(Row, { id: "1" }).where(({ id }, { exists }) => exists(id));
    export const writes = [todoke.mergeable(checked), todoke.unlessSuperseded(checked)];
    export const remind = () => todoke.timer(new Date(), event, { id: "1" });
    export const withTimer = () => [checked, remind()];`,
  "todoke/subscriber": `
    export const handler = todoke.createSubscriber({ on: async () => {} });
    export const events = [todoke.notificationEvent(${NOTIFICATION})];
    export const remembered = ({ remember }: todoke.HandlerContext) => remember(() => ({ at: [new Date()] }));`,
  "todoke/send": `${SHAPE}
    export const sent = todoke.send(shape, { id: "1" });
    export const services = { send: todoke.send };
    export const route = todoke.webhook("stripe", { secret: "" });`,
  "todoke/test": `${SHAPE}
    import { defineEvent } from "todoke";
    const event = defineEvent(shape);
    export const trial = await todoke.tryEvent(event, {});
    export const all = await todoke.tryConsumer({ events: [event] }, []);
    export const whole = await todoke.tryApp({ events: [event] }, {}, async (app) => ({ ...app }));
    export const handled = await todoke.trySubscriber({ on: async () => {} }, ${NOTIFICATION});
    export const fields = [{ ...trial }, { ...handled }, all.events.filter((one) => "eventId" in one)] as const;
    export const refused = all.events.filter((one) => one.outcome === "refused");
    export const request = todoke.signedRequest("stripe", { secret: "", body: {} });`,
  "todoke/drizzle": sql('import("drizzle-orm/node-postgres").NodePgDatabase'),
  "todoke/kysely": sql('import("kysely").Kysely<object>') + POOL,
  "todoke/postgres": sql('import("postgres").Sql'),
  "todoke/pg": sql('import("pg").Pool'),
  "todoke/prisma":
    sql(
      "{ $transaction(body: (tx: { $queryRawUnsafe(): Promise<unknown> }) => Promise<void>): Promise<void> }",
    ) + POOL,
};

test.each(Object.entries(RESULTS))("an app can export each result of %s", async (module, code) => {
  expect(await compile(`import * as todoke from "${module}"; ${code}`)).toBe("");
});

test("those cases call every public function", async () => {
  const { exports } = JSON.parse(readFileSync(join(home, "package.json"), "utf8"));
  // The component returns only SST's types.
  const modules = Object.keys(exports).filter(
    (path) => !["./sst", "./package.json"].includes(path),
  );
  expect(Object.keys(RESULTS)).toEqual(modules.map((path) => path.replace(".", "todoke")));
  writeInto(
    app,
    "uncalled.js",
    `await import("todoke/test");
    for (const [module, code] of ${JSON.stringify(Object.entries(RESULTS))})
      for (const [name, value] of Object.entries(await import(module)))
        if (typeof value === "function" && /^[a-z]/.test(name) && !code.includes("todoke." + name + "(")) console.log(name);`,
  );
  expect(await node("uncalled.js")).toBe("");
});

test("an undefined option compiles, and acts like a missing one", async () => {
  const code = `import { tryConsumer, tryEvent, trySubscriber } from "todoke/test";
    import { deepStrictEqual } from "node:assert";
    import { defineEvent, type EventType, NotYet } from "todoke";
    import { notificationEvent, SendRefused, WriteRefused } from "todoke/subscriber";
    ${SHAPE}
    async function run(isExplicit: boolean) {
      const no = <Name extends string>(...names: Name[]) =>
        Object.fromEntries(isExplicit ? names.map((name) => [name, undefined]) : []) as Record<Name, undefined>;
      const bare = defineEvent({ ...shape, ...no("aliases", "load", "write", "notify", "notifyAfter", "identity", "keepForever") });
      const event = defineEvent({
        ...shape,
        load: (_, { get }) => get("Rows", { id: "1" }, shape.schema, no("wrapNumbers")),
        notify: () => no("subject", "body", "attributes"),
      });
      const rows = [{ Put: { TableName: "Rows", Item: { id: "1" }, ...no("ConditionExpression") }, ...no("Update", "Delete") }];
      const key = { hashKey: "id", ...no("rangeKey") };
      const Rows = { fields: { id: "string" }, primaryIndex: key, globalIndexes: { again: { ...key, ...no("projection") } }, ...no("localIndexes", "ttl") } as const;
      const common = no("rows", "tables", "now", "maximumMessageSize");
      const consumer = { events: [bare], ...no("typeOf", "overrideType", "split", "decode", "ignore", "onError") };
      const options = no("envelope", "attributes", "group", "delaySeconds", "to");
      const notification = ${NOTIFICATION};
      return [
        await tryEvent(event, { id: "1" }, { rows, tables: { Rows }, ...no("before", "deliveries", "envelope", "attributes") }),
        await tryConsumer(consumer, [{ body: { type: "ping", data: { id: "1" } }, ...no("attributes") }], common),
        await trySubscriber<[typeof event, EventType<"pong">]>(
          { on: { ping: (_, { send }) => send({ ...shape, ...no("identity") }, { id: "1" }, options), ...no("pong") } },
          { ...notification, ...no("subject") },
          no("rows", "tables", "deliveries", "sendFailures"),
        ),
        notificationEvent({ ...notification, ...no("trace") }),
        notificationEvent({ ...notification, trace: { traceparent: "1", ...no("tracestate") } }),
        new NotYet("", no("waitSeconds")),
        new WriteRefused("", no("isFinal", "reason")),
        new SendRefused("", no("indexes")),
      ] as const;
    }
    const results = await run(true);
    deepStrictEqual(results, await run(false));
    console.log(results[0].outcome, results[1].events[0]?.outcome, results[2].outcome);`;
  expect(await compile(code)).toBe("");
  expect(await node("app.ts")).toBe("recorded recorded done\n");
});

test("an app that reads the exported types gets no undefined from them", async () => {
  const code = `import { defineEvent, type EventOptions, type NotificationContent, type Table } from "todoke";
    import type { Send, SendOptions, WebhookOptions, WebhookProvider } from "todoke/send";
    import type { TodokeArgs, TodokeAlertsArgs, TodokeDashboardArgs } from "todoke/sst";
    import type { SignedRequestOptions, TryEventOptions } from "todoke/test";
    ${SHAPE}
    export const mail = (content: NotificationContent): { subject?: string } => content;
    export const key = (table: Table): { rangeKey?: string } => table.primaryIndex;
    export const count = (options: TryEventOptions): number => ({ deliveries: 2, ...options }).deliveries;
    export const target = (options: Required<SendOptions>): string => options.to;
    export const route = (options: WebhookOptions): { to?: string } => options;
    export const hash = (provider: WebhookProvider): { algorithm?: string } => provider;
    export const request = (options: SignedRequestOptions): { id?: string } => options;
    export const args = (all: TodokeArgs & TodokeAlertsArgs & TodokeDashboardArgs): { fifo?: boolean; timeZone?: string; page?: string } => all;
    export const fake: Send = async <Payload>(_: unknown, __: unknown, options?: SendOptions<Payload>) => {};
    declare const options: EventOptions<typeof shape.schema>;
    export const kept: { keepForever?: boolean } = options;
    export const event = defineEvent(options);`;
  expect(await compile(code)).toBe("");
});

/** This code compiles with version 0.6. Fix the product if it fails. */
const WRAPPERS = `import { defineEvent, type EventOptions, type LoadContext, type NotificationContent, type NotYet, type Table } from "todoke";
  import { type Send, type SendOptions, type SendRefused, send, type WebhookOptions, webhook } from "todoke/send";
  import type { Todoke, TodokeArgs, TodokeSubscriberArgs } from "todoke/sst";
  import { createSubscriber, type notificationEvent, type Trace, type WriteRefused } from "todoke/subscriber";
  import type * as Test from "todoke/test";
  const keep = <Value>(_: Value | undefined): never => { throw new Error(); };

  const route: typeof webhook = (name, options) => webhook(name, { ...options, secret: options.secret.slice(1) });
  const withRest: typeof webhook = (name, { to = "Ledger", ...rest }) => webhook(name, { ...rest, to: to.trim() });
  const withCopy: typeof webhook = (name, options) => { const copy = { ...options }; copy.secret = "a"; return webhook(name, copy); };
  const withTables: typeof Test.tryEvent = (_, __, options) => keep<Table>({ ...options?.tables }["Rows"]);
  type RouteOptions = Parameters<typeof webhook>[1];
  interface OwnOptions extends RouteOptions { path: string }
  const fakeRoute: typeof webhook = (_, options) => keep<WebhookOptions>(options);
  const typedRoute: typeof webhook = (name: string, options: WebhookOptions) => webhook(name, options);
  const request: typeof Test.signedRequest = (_, options) => keep<Test.SignedRequestOptions>(options);
  const toLedger: Send = (event, payloads, options) => send(event, payloads, { to: "Ledger", ...options });
  const fakeSend: Send = (_, __, options) => keep<SendOptions<any>>(options);
  const typedSend: Send = async (_: unknown, __: unknown, options?: { to?: string }) => {};
  const target: Send = (_, __, options) => keep<number>({ to: "Ledger", ...options }.to.length);
  const get: LoadContext["get"] = async (_: unknown, __: unknown, ___?: unknown, options?: { wrapNumbers?: boolean }) => null;
  const forever: typeof defineEvent = (options) => defineEvent({ keepForever: true, ...options });
  const fakeEvent: typeof defineEvent = (options) => keep<EventOptions<any, any, any, any, any, any>>(options);
  const content: typeof defineEvent = (options) => keep<NotificationContent | null>(options.notify?.(keep(0), keep(0)));
  const subscriber: typeof createSubscriber = (options) => keep<string>(options.name);
  const trial: typeof Test.tryEvent = (_, __, options = {}) => keep<Test.TryEventOptions>(options);
  const messages: typeof Test.tryConsumer = (_, all) => keep<readonly Test.TestMessage[]>(all);
  const handled: typeof Test.trySubscriber = (_, __, options) => keep<Test.TrySubscriberOptions>(options);

  type Fits<Wanted, Given extends Wanted | undefined> = Given;
  type All = [
    Fits<WebhookOptions, Parameters<typeof webhook>[1]>,
    Fits<SendOptions, Parameters<Send>[2]>,
    Fits<{ keepForever?: boolean }, Parameters<typeof defineEvent>[0]>,
    Fits<{ name: string }, Parameters<typeof createSubscriber>[0]>,
    Fits<Trace, Parameters<typeof notificationEvent>[0]["trace"]>,
    Fits<{ tables?: Record<string, Table> }, Parameters<typeof Test.tryEvent>[2]>,
    Fits<TodokeSubscriberArgs, Parameters<Todoke["subscribe"]>[1]>,
    Fits<TodokeArgs, ConstructorParameters<typeof Todoke>[1]>,
    Fits<{ waitSeconds?: number }, ConstructorParameters<typeof NotYet>[1]>,
    Fits<{ isFinal?: boolean }, ConstructorParameters<typeof WriteRefused>[1]>,
    Fits<{ indexes?: readonly number[] }, ConstructorParameters<typeof SendRefused>[1]>,
  ];`;

test.each([
  ["todoke/send", "webhook", ""],
  ["todoke/subscriber", "notificationEvent", ""],
  ["todoke/test", "signedRequest", ""],
  // Its caller has definitions, and so imports their types.
  ["todoke/test", "tryConsumer", 'import "todoke";'],
])("%s: an app can export a wrapper of %s", async (module, name, imports) => {
  const code = `import { ${name} } from "${module}"; ${imports}
    declare function trace<Args extends unknown[], Result>(call: (...args: Args) => Result): (...args: Args) => Result;
    export const traced = trace(${name});`;
  expect(await compile(code)).toBe("");
});

const CALLS = `import { send, webhook } from "todoke/send";
  import { signedRequest } from "todoke/test";
  webhook("b", { token: "", provider: { tokenHeader: "b", read: (data) => [{ id: data.id, type: "b", data }] } });
  signedRequest("payjp", { token: "", body: {} });
  const named = <Name extends "a" | "b">(all: Record<"a" | "b", { token: string }>, name: Name) => webhook(name, all[name]);
  const sendTo = (to?: string): typeof send => (event, payloads, options) => send(event, payloads, { ...options, to });
  // @ts-expect-error
  webhook("payjp", {});
  // @ts-expect-error
  webhook("b", { token: "", provider: "stripe" });`;

describe.each([false, true])("exactOptionalPropertyTypes is %s", (isExact) => {
  test("a wrapper or a fake does not have to handle a token, or undefined", async () => {
    expect(await compile(WRAPPERS, isExact)).toBe("");
  });

  test("a call can pass them, also from generic code", async () => {
    expect(await compile(CALLS, isExact)).toBe("");
  });
});

const DEFINING = `${SHAPE}
  import { createConsumer, defineEvent, type EventType, type Json, type NotificationContent } from "todoke";`;

test.each([
  ["writes: () => []", "'writes' does not exist"],
  ["write: () => {}", "'void' is not assignable"],
  [
    "notify: () => ({ subject: 'Paid', order_id: 1 })",
    "notify() returns order_id, which is not published",
  ],
  ["notify: () => ({ body: [1] })", "Symbol.iterator"],
  ["notify: ({ id }) => id.length && { body: { id } }", "'0' is not assignable"],
])("a definition with %s does not compile", async (mistake, error) => {
  const code = `${DEFINING} createConsumer({ events: [defineEvent({ ...shape, ${mistake} })] });`;
  await expect(compile(code)).rejects.toThrow(error);
});

test("false, a field that is also in body, a generic helper and JSON in a body compile", async () => {
  const code = `${DEFINING}
    import { createSubscriber } from "todoke/subscriber";
    const quiet = defineEvent({ ...shape, notify: ({ id }) => id !== "" && { id, body: { id } } });
    const define = <Content extends NotificationContent>(notify: () => Content): EventType => defineEvent({ ...shape, notify });
    const withBody = <Body extends object>(body: Body): EventType => defineEvent({ ...shape, notify: () => ({ body }) });
    const hook = defineEvent({ ...shape, type: "hook", schema: z.object({ data: z.json() }), notify: (body) => ({ body: { ...body, own: body as Json } }) });
    createConsumer({ events: [quiet, hook, define(() => ({})), withBody({})] });
    createSubscriber<[typeof quiet, typeof hook]>({
      on: { ping: async ({ body }) => void body.id.length, hook: async ({ body }) => void JSON.stringify([body.data, body.own]) },
    });`;
  expect(await compile(code)).toBe("");
});
