import { Entity } from "electrodb";
import { expect, test } from "vitest";
import { check, toBusinessWrites, type WriteInput } from "../definition/business-write.ts";
import { fromBusinessWrite } from "../definition/write.ts";
import { compareWrites, digestWrites } from "./compared-writes.ts";

const defineEntity = (entity: string, table = "Shop") =>
  new Entity(
    {
      model: { service: "shop", entity, version: "1" },
      attributes: { id: { type: "string", required: true }, yen: { type: "number" } },
      indexes: { byId: { pk: { field: "pk", composite: ["id"] } } },
    },
    { table },
  );
const [Charge, Decline] = [defineEntity("charge"), defineEntity("decline")];
const Restored = defineEntity("charge", "Shop-restored");

const charge = (id = "1") => Charge.put({ id });
const decline = () => Decline.put({ id: "1" });
const put = (Item: object, TableName = "Shop") => ({ Put: { TableName, Item } });
const set = (pk: string, name: string) => ({
  Update: {
    TableName: "Shop",
    Key: { pk },
    UpdateExpression: "SET #name = :one",
    ExpressionAttributeNames: { "#name": name },
    ExpressionAttributeValues: { ":one": 1 },
  },
});
const exists = (entity: typeof Charge) =>
  check(entity, { id: "2" }).where(({ id }, { exists }) => exists(id));

function digest(inputs: readonly WriteInput[]) {
  const writes = toBusinessWrites(inputs);
  const rows = writes.map((write) => fromBusinessWrite(write, { Shop: ["pk"] }));
  return digestWrites(writes, rows);
}

test("99 rows have a digest, and writes with hundreds of attributes have none", () => {
  expect(digest(Array.from({ length: 99 }, (_, id) => charge(`${id}`)))).toBeDefined();
  const attributes = Array.from({ length: 300 }, (_, number) => [`name${number}`, 1]);
  expect(digest([put({ pk: "a", ...Object.fromEntries(attributes) })])).toBeUndefined();
});

test("the order of writes, their numbers and their times do not count", () => {
  const committed = digest([charge(), put({ pk: "a", at: "09:00" })]);
  const retry = digest([put({ pk: "a", at: "09:05" }), Charge.put({ id: "1", yen: 5 })]);
  expect(compareWrites(committed, retry)).toBe("same");
});

test.each<[string, WriteInput[], WriteInput[]]>([
  ["another entity", [charge()], [decline()]],
  ["another entity beside a common row", [set("a", "yen"), charge()], [set("a", "yen"), decline()]],
  [
    "another status without the charge",
    [set("wallet", "yen"), put({ pk: "order", status: "paid" })],
    [put({ pk: "order", status: "declined" })],
  ],
  [
    "another flag without the charge",
    [set("wallet", "yen"), put({ pk: "order", isPaid: true })],
    [put({ pk: "order", isPaid: false })],
  ],
  ["a put of other attributes", [put({ pk: "a", yen: 1 })], [put({ pk: "b", reason: "" })]],
  ["an update of other attributes", [set("a", "yen")], [set("b", "declines")]],
])("%s replaces a committed write", (_, committed, retry) => {
  expect(compareWrites(digest(committed), digest(retry))).toBe("replaced");
});

test.each<[string, WriteInput[], WriteInput[]]>([
  ["a random key", [charge("7f3a")], [charge("c041")]],
  ["a random key and a new attribute", [charge("7f3a")], [Charge.put({ id: "c041", yen: 1 })]],
  ["a random key in a put", [put({ pk: "7f3a", at: 1 })], [put({ at: 2, pk: "c041" })]],
  ["a random key and an optional attribute", [put({ pk: "7f3a" })], [put({ pk: "c041", at: 2 })]],
  ["the key of another day", [set("05-20", "yen")], [set("05-21", "yen")]],
  ["an update of the created row", [put({ pk: "a", yen: 1 })], [set("a", "yen")]],
  ["a further write", [charge()], [charge(), decline()]],
  ["fewer writes", [charge(), decline()], [charge()]],
  [
    "fewer writes with another time",
    [charge(), put({ pk: "order", at: "09:00" })],
    [put({ pk: "order", at: "09:05" })],
  ],
  ["fewer writes with an update", [charge(), put({ pk: "a", name: "Aoi" })], [set("a", "yen")]],
  ["another name", [put({ pk: "a", name: "Aoi" })], [put({ pk: "a", name: "Aoi Sato" })]],
  [
    "a random key without its optional attribute, beside another name",
    [put({ pk: "7f3a", yen: 1, at: 2 }), put({ pk: "a", name: "Aoi" })],
    [put({ pk: "c041", yen: 1 }), put({ pk: "a", name: "Aoi Sato" })],
  ],
  ["no write", [charge()], []],
  ["a write after none", [], [charge()]],
  ["another check", [charge(), exists(Decline)], [charge(), set("a", "yen")]],
  ["a restored table", [charge()], [Restored.put({ id: "1" })]],
  [
    "a put whose key is not known",
    [put({ pk: "a", yen: 1 }, "Other")],
    [{ Update: { ...set("a", "yen").Update, TableName: "Other" } }],
  ],
])("%s replaces no committed write", (_, committed, retry) => {
  expect(compareWrites(digest(committed), digest(retry))).toBe("unclear");
});
