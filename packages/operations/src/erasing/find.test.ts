import { createHash } from "node:crypto";
import { gzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { createValueFinder } from "./find.ts";

const base64 = (text: string) => Buffer.from(text).toString("base64");
const base64url = (text: string) => Buffer.from(text).toString("base64url");

/** Its base64 has `+` and `/`, or `-` and `_`. */
const NAME = "鈴木 美咲 🌸>>>???";

test.each([
  ["another case and width", "Hanako@Example.com", "to ＨＡＮＡＫＯ@example.com"],
  ["another space", "田中 太郎", "田中\u3000太郎"],
  ["no space", "田中 太郎", "田中太郎"],
  ["an added space", "田中太郎", "田中 太郎"],
  ["a key of broken JSON", "a+b@example.com", '{"a+b@example.com": tru'],
  ["escapes in an envelope", "田中", JSON.stringify({ Message: String.raw`{"n":"\u7530\u4e2d"}` })],
  ["a form", "田中 太郎", "name=%E7%94%B0%E4%B8%AD+%E5%A4%AA%E9%83%8E"],
  ["base64", "田中", JSON.stringify({ data: base64(String.raw`{"name":"\u7530\u4e2d"}`) })],
  ...["a", "ab", "abc", "abcd"].map((folder) => [
    `base64 behind /${folder}/ in a path`,
    "misaki@mail.test",
    `https://app.test/${folder}/${base64("misaki@mail.test")}/edit`,
  ]),
  ["base64 behind a prefix", "misaki", `cus_${base64url("misaki")}-2`],
  ["a JWT", NAME, `${base64url('{"alg":"HS256"}')}.${base64url(`{"name":"${NAME}"}`)}.q1-_Zw`],
  ["percent-encoded base64", NAME, `?state=${encodeURIComponent(base64(NAME))}`],
  ["base64 of four bytes", "7042", `{"pin":"${base64("7042")}"}`],
  ["base64 of two kanji", "鈴木", base64("鈴木")],
  ["base64 in lines", NAME, JSON.stringify(base64(NAME).replace(/.{12}/g, "$&\r\n"))],
  [
    "base64 of binary data",
    "misaki",
    Buffer.from("\xff\x06misaki\x80", "latin1").toString("base64"),
  ],
  [
    "a JWT in base64 in two envelopes",
    "鈴木",
    JSON.stringify(
      JSON.stringify({ data: base64(`t=a.${base64url(String.raw`"\u9234\u6728"`)}`) }),
    ),
  ],
  ["four levels of base64", "misaki", base64(base64(base64(base64("misaki"))))],
])("a value is found in %s", (_, value, text) => {
  expect(createValueFinder(value)(undefined, "other", text)).toBeDefined();
});

test("a value is text and no pattern, and a missing value is found nowhere", () => {
  expect(createValueFinder("a.c")("abc")).toBeUndefined();
  expect(createValueFinder("(a[")("x (A[ y")).toBe("x (a[ y");
  expect(createValueFinder(undefined)("abc")).toBeUndefined();
});

test.each([
  ["base64 of three bytes", "Ito", base64("Ito")],
  ["five levels of base64", "misaki", base64(base64(base64(base64(base64("misaki")))))],
  ["hex", "misaki", "6d6973616b69"],
  ["HTML entities", "鈴木", "&#37428;&#26408;"],
  ["quoted-printable", "鈴木", "=E9=88=B4=E6=9C=A8"],
  ["UTF-16", "misaki", Buffer.from("misaki", "utf16le").toString("base64")],
  ["gzip", "misaki", gzipSync("misaki ".repeat(9)).toString("base64")],
])("as the manual says, a value is not found in %s", (_, value, text) => {
  expect(createValueFinder(value)(text)).toBeUndefined();
});

test("hashes do not match a name by chance", () => {
  const hashes = Array.from({ length: 5_000 }, (_, index) =>
    createHash("sha256").update(`${index}`).digest("hex"),
  );
  for (const name of ["Sato", "鈴木"]) expect(createValueFinder(name)(...hashes)).toBeUndefined();
});
