import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseJson } from "@todoke/core/base/json";
import { afterAll, expect, test, vi } from "vitest";
import { readInput } from "./input.ts";
import { findJsonValues } from "./json-values.ts";

const folder = mkdtempSync(join(tmpdir(), "todoke-input-"));
afterAll(() => rmSync(folder, { recursive: true }));

function read(content: string | Buffer, encoding?: string, onNote = (_: string) => {}) {
  const file = join(folder, "in.json");
  writeFileSync(file, content);
  return readInput(file, { encoding }, onNote).map(({ body }) => body);
}

function readWrapped(content: string) {
  const file = join(folder, "in.json");
  writeFileSync(file, content);
  return readInput(file, { withAttributes: true }, () => {});
}

const a = '{"id":9007199254740993,"name":"𠮷田 \\"}],\\\\"}';
const b = '{"yen":1.50}';
const formatted = '{\r\n  "lines": [\r\n    {}\r\n  ]\r\n}';
const deep = `{"a":${"[".repeat(20_000)}${"]".repeat(20_000)}}`;
const utf16 = (text: string) => Buffer.from(text, "utf16le");

test.each<[string, string | Buffer, string[]]>([
  ["JSON lines with a byte order mark and CRLF", `\u{feff}${a}\r\n\r\n${b}\r\n`, [a, b]],
  ["two joined files", `\u{feff}${a}\n\u{feff}${b}`, [a, b]],
  ["an array", `[\n  ${a},\n  ${b}\n]\n`, [a, b]],
  ["formatted objects", `${formatted}\n${formatted}`, [formatted, formatted]],
  ["an array among lines, as one message", `${a}\n[${a},${b}]`, [a, `[${a},${b}]`]],
  ["an array in an array, as one message", `[[${a},${b}]]`, [`[${a},${b}]`]],
  ["deep nesting", deep, [deep]],
  ["UTF-16LE", utf16(`\u{feff}${a}\r\n`), [a]],
  ["UTF-16BE", utf16(`\u{feff}${a}`).swap16(), [a]],
  ["UTF-16 without a byte order mark", utf16(a), [a]],
])("reads %s without changing the text", (_, content, bodies) => {
  expect(read(content)).toEqual(bodies);
});

const named = (hex: string) =>
  Buffer.concat([Buffer.from(`${b}\n{"name":"`), Buffer.from(hex, "hex"), Buffer.from('"}')]);

test("detects Shift_JIS by its kana, and says so", () => {
  const onNote = vi.fn();
  // The second byte of ソ and of 表 is a backslash.
  expect(read(named("835c83748367955c"), undefined, onNote)).toEqual([b, '{"name":"ソフト表"}']);
  expect(onNote).toHaveBeenCalledWith(expect.stringContaining("is read as Shift_JIS"));
});

test("does not guess an ambiguous encoding, and takes it from --encoding", () => {
  const ambiguous = named("52656ee965");
  expect(() => read(ambiguous)).toThrow(/in\.json:2: not valid UTF-8\..*--encoding/);
  expect(read(ambiguous, "windows-1252")).toEqual([b, '{"name":"Renée"}']);
  expect(() => read(ambiguous, "ansi")).toThrow('not "ansi"');
});

test.each([
  [`${a}\n{"id":1\n${b}`, ':2: not valid JSON: expected "," or "}" but found the end of the line.'],
  [
    '{\n  "a": 1,\n}',
    ':3: not valid JSON: expected a name in double quotes but found "}", in the value from line 1',
  ],
  [`${a}\r\n{"paid":True}`, ':2: not valid JSON: expected a value but found "True}"'],
  ['{"path":"C:\\data"}', ":1: not valid JSON: expected a string with a closing quote"],
  [`[\n${a},\n7\n]`, ":3: not a JSON object"],
  [`${a}\n{"a":"\u{ffff}"}`, ":2: SQS refuses"],
  [`\n{"a":"${"x".repeat(1_048_576)}"}`, ":2: the message is larger than"],
  ["[]\n", " has no messages"],
])("names the line and the cause of invalid file %#", (content, message) => {
  expect(() => read(content)).toThrow(`in.json${message}`);
});

const wrapped = `{"attributes":{"shop":"京都"},"body":${a}}`;

test("an entry with body and attributes is itself the body, unless the flag is given", () => {
  const onNote = vi.fn();
  expect(read(wrapped, undefined, onNote)).toEqual([wrapped]);
  expect(onNote).toHaveBeenCalledWith(expect.stringContaining("add --with-attributes"));
});

test.each([
  ["lines", (entries: string[]) => entries.join("\r\n")],
  ["an array", (entries: string[]) => `[${entries.join(",\n")}]`],
])("--with-attributes reads %s without changing a body", (_, save) => {
  const entries = [wrapped, `{"body":[${b}],"attributes":null}`, '{"body":"id=7&note=\\"a\\""}'];
  expect(readWrapped(save(entries))).toEqual([
    {
      body: a,
      group: "all",
      messageAttributes: { shop: { dataType: "String", stringValue: "京都" } },
    },
    { body: `[${b}]`, group: "all", messageAttributes: {} },
    { body: 'id=7&note="a"', group: "all" },
  ]);
});

const eleven = JSON.stringify(Object.fromEntries([..."abcdefghijk"].map((name) => [name, "x"])));

test.each([
  [b, 'the field "yen" is not expected. With --with-attributes'],
  ['{"body":{},"headers":{}}', 'the field "headers" is not expected'],
  ['{"body":{},"body":{}}', 'the field "body" is not expected'],
  ['{"attributes":{}}', "there is no body"],
  ['{"body":7}', "not a JSON object"],
  ['{"body":""}', "the body is empty"],
  ['{"body":"\\u0000"}', "the body is empty, or has a character"],
  ['{"body":{},"attributes":["shop"]}', "the attributes are not an object"],
  ['{"body":{},"attributes":{"shop":7}}', 'SQS refuses the attribute "shop"'],
  ['{"body":{},"attributes":{"my shop":"a"}}', 'SQS refuses the attribute "my shop"'],
  [`{"body":{},"attributes":${eleven}}`, "It has 11 attributes"],
  [`{"body":{},"attributes":{"a":"${"x".repeat(1_048_576)}"}}`, "the message is larger than"],
])("--with-attributes names the line and the cause of invalid entry %#", (entry, message) => {
  expect(() => readWrapped(`${wrapped}\n${entry}`)).toThrow(`in.json:2: ${message}`);
});

test("agrees with JSON.parse on every change of one character", () => {
  const valid = '{"a":[1,-0.5e+3,true,null,{ }],"b\\u0041\\n":{"c":""}}';
  for (let at = 1; at < valid.length - 1; at += 1) {
    for (const character of ["", ...'{}[],:"\\ \t\n0-.ex']) {
      const text = valid.slice(0, at) + character + valid.slice(at + 1);
      const found = findJsonValues(text);
      expect(!("cause" in found) && found.length === 1, text).toBe(parseJson(text) !== undefined);
    }
  }
});
