import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Tables } from "@todoke/core/dynamodb/tables";
import { afterAll, expect, test } from "vitest";
import { readRows } from "./rows.ts";

const folder = mkdtempSync(join(tmpdir(), "todoke-rows-"));
afterAll(() => rmSync(folder, { recursive: true }));

const tables: Tables = {
  Shops: {
    fields: { pk: "string", sk: "number" },
    primaryIndex: { hashKey: "pk", rangeKey: "sk" },
  },
};

function read(content: string | Buffer) {
  const file = join(folder, "a=b.json");
  writeFileSync(file, content);
  return readRows([`Shops=${file}`], tables).map(({ item }) => item);
}

const plain = `{"pk":"京都","sk":9007199254740993,"Item":{"S":"a"},"list":[0.12345678901234567890123,true,null]}`;
const row = {
  pk: { S: "京都" },
  sk: { N: "9007199254740993" },
  Item: { M: { S: { S: "a" } } },
  list: { L: [{ N: "0.12345678901234567890123" }, { BOOL: true }, { NULL: true }] },
};
const typed = JSON.stringify(row);

test.each<[string, string | Buffer]>([
  ["plain JSON", `\u{feff}${plain}\r\n`],
  ["an array", `[\n${plain}\n]`],
  ["DynamoDB's format", typed],
  ["an export to S3", `{"Item":${typed}}\n`],
  ["a scan", JSON.stringify({ Items: [row], Count: 1, ConsumedCapacity: null }, undefined, 4)],
  ["a scan that PowerShell saved", Buffer.from(`\u{feff}{"Items":[${typed}]}`, "utf16le")],
])("reads %s without changing a value", (_, content) => {
  expect(read(content)).toEqual([row]);
});

test("refuses another encoding, and says that --encoding does not help", () => {
  expect(() => read(Buffer.from('{"pk":"Renée","sk":1}', "latin1"))).toThrow(
    ":1: not valid UTF-8 text. Save it as UTF-8, because --encoding applies only to --input.",
  );
});

const key = '"pk":{"S":"a"},"sk":{"N":"1"}';

test("reads sets and bytes", () => {
  expect(
    read(`{${key},"b":{"B":"aGk="},"s":{"SS":["x"]},"n":{"NS":["1"]},"bs":{"BS":["aGk="]}}`),
  ).toMatchObject([
    {
      b: { B: Buffer.from("hi") },
      s: { SS: ["x"] },
      n: { NS: ["1"] },
      bs: { BS: [Buffer.from("hi")] },
    },
  ]);
});

test.each([
  ['{"pk":"a"}', /:2: the row needs the key "sk", as a number/],
  ['{"pk":7,"sk":1}', /:2: the row needs the key "pk", as a string/],
  ['{"pk":{"S":"b"},"sk":{"N":"1.0"}}', /:2: the row at .*json:1 has the same key/],
  [`{${key},"yen":5}`, /:2: the key is in DynamoDB's format, but 5 is not/],
  [`{${key},"photo":{"B":"not base64"}}`, /:2: the key is in DynamoDB's format, but/],
  ["12345678901234567890", /:2: not a JSON object/],
  ["pk,sk", /:2: not valid JSON/],
])("names the line and the cause of %s", (line, message) => {
  expect(() => read(`{"pk":"b","sk":1}\n${line}`)).toThrow(message);
});

test("refuses a file without rows", () => {
  expect(() => read('{"Items":[],"Count":0}')).toThrow("has no rows");
});

test.each([
  [
    "shops.json",
    'write TABLE=FILE, not "shops.json". The functions have these DynamoDB tables: Shops',
  ],
  ["ProcessedEvents=a.json", 'there is no table "ProcessedEvents"'],
  ["Shops=missing.json", "--rows missing.json cannot be read"],
])("--rows %s says what is wrong", (argument, message) => {
  expect(() => readRows([argument], tables)).toThrow(message);
});
