// The installed package, with the strict options that `tsc --init` writes.
import { mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { writeInto } from "@todoke/testing/manual";
import { shell } from "@todoke/testing/shell";
import { afterAll, beforeAll, expect, test } from "vitest";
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

function compile(code: string): Promise<string> {
  writeInto(app, "app.ts", code);
  return checkTypes(app, { declaration: true, exactOptionalPropertyTypes: true, types: ["node"] });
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
    export const writes = [todoke.mergeable(checked), todoke.unlessSuperseded(checked)];`,
  "todoke/subscriber": `
    export const handler = todoke.createSubscriber({ on: async () => {} });
    export const events = [todoke.notificationEvent(${NOTIFICATION}), todoke.noticeEvent(${NOTIFICATION})];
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

test("without exactOptionalPropertyTypes, a function's parameter is the exported type", async () => {
  const code = `import { webhook, type WebhookOptions } from "todoke/send";
    import type { Todoke, TodokeArgs } from "todoke/sst";
    export const args = (given: ConstructorParameters<typeof Todoke>[1]): TodokeArgs => given;
    export const options = (given: Parameters<typeof webhook>[1]): WebhookOptions => given;
    export const fake: typeof webhook = (name: string, given: WebhookOptions) => webhook(name, given);
    export const wrapper: typeof webhook = (name, given) => webhook(name, { ...given, secret: "test" });
    webhook("b", { token: "", provider: { tokenHeader: "b", read: (data) => [{ id: data.id, type: "b", data }] } });`;
  writeInto(app, "app.ts", code);
  expect(await checkTypes(app, { types: ["node"] })).toBe("");
});
