import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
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
const unusual = '{"é\u{feff}?":"\\ud83d\\ude00\\ud800😀\u{2028}\u{feff}"}';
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
  ["joined files without a last line break", `${a}\u{feff}${b}`, [a, b]],
  ["lines with commas", `${a},\n${b},\n`, [a, b]],
  ["escapes and characters that are not ASCII", `${unusual} ${unusual}`, [unusual, unusual]],
])("reads %s without changing the text", (_, content, bodies) => {
  expect(read(content)).toEqual(bodies);
});

const named = (hex: string) =>
  Buffer.concat([Buffer.from(`${b}\n{"name":"`), Buffer.from(hex, "hex"), Buffer.from('"}')]);

test.each([
  // The second byte of ソ and of 表 is a backslash.
  ["shift_jis", named("835c83748367955c"), 2, "ソフト表"],
  ["windows-1252", named("52656ee96580"), 2, "Renée€"],
  ["utf-16le", utf16(`${b}\n{"name":"Ito"}`), 1, "Ito"],
  ["utf-16be", utf16(`${b}\n{"name":"Ito"}`).swap16(), 1, "Ito"],
])("does not guess %s, and takes it from --encoding", (encoding, bytes, line, name) => {
  expect(() => read(bytes)).toThrow(
    new RegExp(`in.json:${line}: not valid UTF-8 text.* name its encoding: --encoding`),
  );
  expect(read(bytes, encoding)).toEqual([b, `{"name":"${name}"}`]);
});

test("names a NUL character as the cause", () => {
  expect(() => read(`${b}\n{"a":"\0"}`)).toThrow(":2: not valid UTF-8 text, because it has a NUL");
});

test("a byte order mark wins over --encoding", () => {
  expect(read(`\u{feff}${a}`, "windows-1252")).toEqual([a]);
});

test("refuses an unknown encoding", () => {
  expect(() => read(b, "ansi")).toThrow('not "ansi"');
});

test.each(["utf-8", "windows-1252"])("refuses an archive as %s", (encoding) => {
  expect(() => read(gzipSync(b), encoding)).toThrow(/in\.json:1: not valid .* text.* unpack it/);
});

test.each([
  [`${a}\n{"id":1\n${b}`, ':2: not valid JSON: expected "," or "}" but found the end of the line.'],
  [
    '{\n  "a": 1,\n}',
    ':3: not valid JSON: expected a name in double quotes but found "}", in the value from line 1',
  ],
  [`${a}\r\n{"paid":True}`, ':2: not valid JSON: expected a value but found "True}"'],
  ['{"path":"C:\\data"}', ":1: not valid JSON: expected a string with a closing quote"],
  [`${a}\n{"a" 1}`, ':2: not valid JSON: expected ":" but found "1}"'],
  [`[${a},\n${b}`, ':2: not valid JSON: expected "," or "]" but found the end of the line'],
  [`${a}\n\né`, ':3: not valid JSON: expected a value but found "é"'],
  [
    '{"a":\u{a0}1}',
    ":1: not valid JSON: expected a value but found the invisible character U+00A0",
  ],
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
    for (const character of ["", ...'{}[],:"\\ \t\n0-.ex?é\u{feff}']) {
      const text = valid.slice(0, at) + character + valid.slice(at + 1);
      const found = findJsonValues(text);
      expect(!("cause" in found) && found.length === 1, text).toBe(parseJson(text) !== undefined);
    }
  }
});
