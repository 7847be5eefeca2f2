import { expect, test } from "vitest";
import type { Json } from "../base/json.ts";
import { shareValues, withoutPayload } from "./payload-values.ts";

test.each<[form: string, value: Json, inError: string]>([
  ["unchanged", "hanako@example.com", "hanako@example.com"],
  ["a short name", "田中", "田中"],
  ["a name of one character", "林", "林"],
  ["a short Latin name", "Li", "LI"],
  ["lower case", "Hanako@Example.com", "hanako@example.com"],
  ["upper case", "Straße", "STRASSE"],
  ["trimmed", " \u3000Hanako \n", "Hanako"],
  ["other spacing", "田中\u3000太郎", "田中  太郎"],
  ["without its space", "Taro Yamada", "taroyamada"],
  ["a part of a name", "田中 太郎", "田中"],
  ["the name of an address", "hanako.t@example.com", "hanako.t"],
  ["full width", "ｶﾞｸ１２", "ガク12"],
  ["decomposed", "José", "Jose\u0301"],
  ["JSON escapes", 'O"Neil\nJr', String.raw`O\"Neil\nJr`],
  ["escaped twice", 'O"Neil', String.raw`O\\\"Neil`],
  ["Unicode escapes", "𠮷田", String.raw`\ud842\udfb7\u7530`],
  ["percent-encoded", "田中+a@b.jp", "%E7%94%B0%E4%B8%AD%2Ba%40b.jp"],
  ["percent-decoded", "%E7%94%B0%E4%B8%AD", "田中"],
  ["HTML", "O'Neil", "O&#39;Neil"],
  ["cut", "hanako.tanaka.1985@example.com", "hanako.tanaka.198"],
  ["a short number", 42, "42"],
  ["a number with commas", 1_234_567, "1,234,567"],
  ["a bigint", 9_007_199_254_740_993n, "9007199254740993"],
  ["a phone number without hyphens", "090-1234-5678", "09012345678"],
  ["inside JSON in a text", '{"name":"田中"}', "田中"],
  ["inside a form", "name=%E7%94%B0%E4%B8%AD&x=1", "田中"],
  ["an address as a key", { "a@b.jp": true }, "a@b.jp"],
])("a value is removed from an error: %s", (_, value, inError) => {
  const text = withoutPayload(`Error: no account for ${inError}.`, { customer: [value] });
  expect(text).toBe("Error: no account for ….");
});

test("a value is removed from a Japanese sentence, a key and quotes", () => {
  const payload = { name: "田中", login: "Sato", grade: "B", note: "hello world, hello all" };
  const redact = (text: string) => withoutPayload(text, payload);
  expect(redact("顧客田中様が見つかりません")).toBe("顧客…様が見つかりません");
  expect(redact("user_sato42 has grade 'b'")).toBe("user_…42 has grade '…'");
  expect(redact('cannot read "world, hel..."')).toBe('cannot read "…..."');
  expect(redact(`Unexpected token 'x', ..."a":"b c",x"... is not valid JSON`)).toBe(
    `Unexpected token 'x', ..."…"... is not valid JSON`,
  );
});

test.each([
  "TypeError: Cannot read properties of undefined (reading 'name')",
  "Error: there is no row in the table, and it is not a list",
  "Too small: expected array to have >=1 items",
  "Request failed with status 503 after 1200 ms",
  'Invalid value type at entity path: "paid_at". Received value of type "object"',
])("short values leave an ordinary error readable: %s", (text) => {
  const countries = ["IN", "IS", "IT", "NO", "AT", "TO", "LI", "ST"];
  const payload = {
    countries,
    grade: "a",
    level: "error",
    counts: [0, 1, 12, 50],
    none: ["", "-"],
  };
  expect(withoutPayload(text, payload)).toBe(text);
});

test("a long error is cut, and leaves no piece of a value", () => {
  const names = Array.from({ length: 20_000 }, (_, index) => `customer-${index}`);
  expect(withoutPayload(names.join(" "), names)).toMatch(/^[… ]+$/);
});

test("of long values with one beginning, the one that matches furthest is removed", () => {
  const values = ["a", "bb-one", "bb-two", "c"].map((end) => `customer-number-${end}`);
  expect(withoutPayload("no customer-number-bb-two here", values)).toBe("no … here");
  expect(withoutPayload("no customer-number-bb-tw", values)).toBe("no …");
});

test("the values that the events of a message share are read once", () => {
  let reads = 0;
  const record = {
    get name() {
      reads += 1;
      return "Hanako";
    },
  };
  const Records = shareValues([record]);
  const texts = ["Sato", "Kato"].map((own) =>
    withoutPayload(`Hanako and ${own}`, { Records, own }),
  );
  expect([texts, reads]).toEqual([["… and …", "… and …"], 1]);
});
