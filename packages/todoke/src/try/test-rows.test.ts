import assert from "node:assert/strict";
import { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { NumberValue } from "@aws-sdk/lib-dynamodb";
import { Entity } from "electrodb";
import { expect, test } from "vitest";
import * as z from "zod";
import { defineEvent, type WriteInput } from "../index.ts";
import { EventRefused } from "./tried-event.ts";
import { type TryOptions, tryConsumer, tryEvent } from "./try-event.ts";
import { trySubscriber } from "./try-subscriber.ts";

const client = new DynamoDBClient({ endpoint: "http://127.0.0.1:1" });
const Account = new Entity(
  {
    model: { service: "bank", entity: "account", version: "2" },
    attributes: { id: { type: "string", required: true }, yen: { type: "number" } },
    indexes: {
      byId: { pk: { field: "pk", composite: ["id"] }, sk: { field: "sk", composite: [] } },
    },
  },
  { client, table: "Accounts" },
);
const ACCOUNT = { pk: "$bank#id_a", sk: "$account_2", id: "a", yen: 100 };

const shape = { type: "changed", schema: z.object({}), eventId: () => "1" };
const defineWrites = (...writes: WriteInput[]) => defineEvent({ ...shape, write: () => writes });
const openAccount = () => tryEvent(defineWrites(Account.put({ id: "a", yen: 100 })), {});

/** @returns the account as ElectroDB finds it among these rows */
async function findAccount(options: Pick<TryOptions, "rows" | "tables">) {
  let account: unknown;
  const on = async () => {
    account = (await Account.get({ id: "a" }).go()).data;
  };
  const notification = { eventId: "1", eventType: "changed", body: {} };
  const { errors } = await trySubscriber({ on }, notification, { ...options, clients: [client] });
  expect(errors).toEqual([]);
  return account;
}

test("a row has ElectroDB's markers, and comparisons of the whole row leave them out", async () => {
  const { rows } = await openAccount();
  expect([rows[0]?.__edb_e__, rows[0]?.__edb_v__]).toEqual(["account", "2"]);
  expect(rows).toStrictEqual([ACCOUNT]);
  assert.deepEqual(rows, [ACCOUNT]);
});

test("ElectroDB finds a row that has gone through several results", async () => {
  const first = await openAccount();
  const second = await tryEvent(defineWrites(), {}, { rows: first.rows });
  const third = await tryConsumer({ events: [defineWrites()] }, [], { rows: second.rows });
  expect(await findAccount({ rows: third.rows })).toEqual({ id: "a", yen: 100 });
});

test("ElectroDB finds a row that is the Item of a Put, with or without a declared table", async () => {
  const first = await openAccount();
  const rows = first.rows.map((Item) => ({ Put: { TableName: "Accounts", Item } }));
  const primaryIndex = { hashKey: "pk", rangeKey: "sk" };
  const tables = { Accounts: { fields: { pk: "string", sk: "string" }, primaryIndex } } as const;
  expect(await findAccount({ rows })).toEqual({ id: "a", yen: 100 });
  expect(await findAccount({ rows, tables })).toEqual({ id: "a", yen: 100 });
});

test("a write after a row changes it, and the earlier result stays as it was", async () => {
  const first = await openAccount();
  const rows = [...first.rows, Account.patch({ id: "a" }).add({ yen: 5 })];
  expect(await findAccount({ rows })).toEqual({ id: "a", yen: 105 });
  expect(first.rows).toEqual([ACCOUNT]);
});

test("the rows of a refusal can be passed on", async () => {
  const refusal = await tryEvent(defineWrites(), "no object", {
    rows: [Account.put({ id: "a", yen: 100 })],
  }).catch((error: unknown) => error);
  assert.ok(refusal instanceof EventRefused);
  expect(await findAccount({ rows: refusal.rows })).toEqual({ id: "a", yen: 100 });
});

test("rows of several tables keep their table, their key and every kind of value", async () => {
  const bytes = new Uint8Array([0, 255]);
  const file = {
    hash: bytes,
    version: 2n ** 60n,
    exact: NumberValue.from("0.12345678901234567890123"),
    tags: new Set(["a"]),
    sizes: new Set([2n ** 61n]),
    chunks: new Set([bytes]),
    nested: { list: [1.5, null, true, { bytes }] },
    // An attribute can have the name of a write's field.
    params: "a text",
  };
  const first = await tryEvent(
    defineWrites(Account.put({ id: "a", yen: 100 }), { Put: { TableName: "Files", Item: file } }),
    {},
    {
      tables: {
        Files: {
          fields: { hash: "binary", version: "number" },
          primaryIndex: { hashKey: "hash", rangeKey: "version" },
        },
      },
    },
  );
  const touchFile = defineWrites({
    Update: {
      TableName: "Files",
      Key: { hash: bytes, version: 2n ** 60n },
      UpdateExpression: "SET seen = :seen",
      ExpressionAttributeValues: { ":seen": true },
    },
  });
  const { rows } = await tryEvent(touchFile, {}, { rows: first.rows });
  expect(rows).toEqual([{ ...file, seen: true }, ACCOUNT]);
  expect(rows[0]).not.toHaveProperty("__edb_e__");
});

test("a copy of a row is refused, and plain values do not compile", async () => {
  const copies = (await openAccount()).rows.map((row) => ({ ...row, yen: 5 }));
  const advice = "A copy of a row does not know its table";
  await expect(tryEvent(defineWrites(), {}, { rows: copies })).rejects.toThrow(advice);
  // @ts-expect-error: these values are not a write
  await expect(tryEvent(defineWrites(), {}, { rows: [ACCOUNT] })).rejects.toThrow(advice);
});
