// An app whose code a test writes, deploys and changes while it runs.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { App } from "@todoke/local/base/app";
import { app } from "./app.ts";

const START = `
import { DynamoDBClient, PutItemCommand } from "@aws-sdk/client-dynamodb";
import { defineEvent } from "@todoke/core/definition/event";
import { createConsumer } from "@todoke/lambda/create-consumer";
import { createSubscriber } from "@todoke/lambda/create-subscriber";
import * as z from "zod";
const schema = z.object({ id: z.string() });
const eventId = ({ id }) => id;
const event = (type, more) =>
  defineEvent({ type, schema, eventId, notify: (body) => ({ body }), ...more });
const add = (order_id) => ({
  Update: {
    TableName: "Orders",
    Key: { order_id },
    UpdateExpression: "ADD times :one",
    ExpressionAttributeValues: { ":one": 1 },
  },
});
const counts = (name) => ({ eventId }, { once }) => once([add(name + " " + eventId)]);
const fails = () => { throw new Error("The mail service answered 503"); };
const ownClient = new DynamoDBClient();
const writesLate = ({ id }) => {
  const put = { TableName: "Billing", Item: { pk: { S: id } } };
  setImmediate(() => ownClient.send(new PutItemCommand(put)));
  return [];
};
`;

/** The consumer's `events`, and the options of each subscriber. All are code. */
export interface Code {
  readonly events?: string;
  readonly Mail?: string;
  readonly Points?: string;
  readonly Bonus?: string;
  /** Whole modules as in the manual, by name. `consumer` and a subscriber's name are the functions. */
  readonly modules?: Readonly<Record<string, string>>;
}

const rewriteImports = (code: string): string =>
  code
    .replace(
      '{ createConsumer } from "todoke"',
      '{ createConsumer } from "@todoke/lambda/create-consumer"',
    )
    .replace('"todoke/subscriber"', '"@todoke/lambda/create-subscriber"')
    .replace('"todoke"', '"@todoke/core/definition/event"');

/**
 * `counts(NAME)` is a handler that adds one to `times` in the row `NAME EVENT_ID` of Orders.
 * `writesLate` is a `write` that causes the warning `late_write`.
 */
export function createChangingApp(initialCode: Code) {
  const folder = mkdtempSync(join(import.meta.dirname, ".changing-"));
  const toFunctionCode = (name: string) => ({ module: join(folder, `${name}.ts`) });
  function write({ events, modules = {}, ...subscribers }: Code): void {
    for (const [name, code] of Object.entries(modules))
      writeFileSync(toFunctionCode(name).module, rewriteImports(code));
    const save = (name: string, call: string) =>
      writeFileSync(toFunctionCode(name).module, `${START}export const handler = ${call};`);
    if (events) save("consumer", `createConsumer({ events: [${events}] })`);
    for (const [name, options] of Object.entries(subscribers))
      save(name, `createSubscriber({ ${options} })`);
  }
  write(initialCode);
  return {
    write,
    /** @param subscribers their settings in `subscribe` */
    appWith: (subscribers: Readonly<Record<string, object>>): App => ({
      ...app,
      alerts: {},
      tables: {
        ...app.tables,
        Billing: { fields: { pk: "string" }, primaryIndex: { hashKey: "pk" } },
      },
      consumer: toFunctionCode("consumer"),
      subscribers: Object.fromEntries(
        Object.entries(subscribers).map(([name, settings]) => [
          name,
          { ...toFunctionCode(name), ...settings },
        ]),
      ),
    }),
    remove: () => rmSync(folder, { recursive: true }),
  };
}
