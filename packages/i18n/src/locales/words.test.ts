import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { problemCodes } from "@todoke/operations/contract";
import { expect, test } from "vitest";
import { words as en } from "./en.ts";
import { words as ja } from "./ja.ts";

/** Lists every text with its path, such as "events.columns.age". Functions are called with "1". */
function flatten(words: object, path = ""): [string, string][] {
  return Object.entries(words).flatMap(([name, word]): [string, string][] => {
    const key = `${path}${name}`;
    if (typeof word === "object") return flatten(word, `${key}.`);
    const text = typeof word === "function" ? word("1", "1") : word;
    return typeof text === "object" ? flatten(text, `${key}.`) : [[key, String(text)]];
  });
}

test("both languages have the same keys", () => {
  const names = (words: object) =>
    flatten(words)
      .map(([key]) => key)
      .toSorted();
  expect(names(ja)).toEqual(names(en));
});

test("every Japanese text is translated", () => {
  const english = new Map(flatten(en));
  const same = flatten(ja).filter(([key, word]) => word !== "" && english.get(key) === word);
  // Product names and figures are the same in both languages.
  expect(
    same.map(([, word]) => word).filter((word) => !/^([A-Z]\S*|[^a-z]*|1\+)$/.test(word)),
  ).toEqual([]);
});

test("no text calls a state by its value in the API", () => {
  const texts = [...flatten(en), ...flatten(ja)].map(([, text]) => text);
  expect(texts.filter((text) => /\b(stale|parked)\b/i.test(text))).toEqual([]);
});

test("every problem code has a text", () => {
  expect(Object.keys(en.problems)).toEqual(expect.arrayContaining(Object.keys(problemCodes)));
});

test("every text is used by a page or an alert", () => {
  const source = join(import.meta.dirname, "../../..");
  const files = globSync("{dashboard/src,i18n/src/format}/**/*.{ts,tsx}", { cwd: source });
  // Activity looks up its labels by the actions of the audit entries.
  const others = ["sweeper/src/alerts/message.ts", "operations/src/activity/activity.ts"];
  const code = [...files, ...others]
    .filter((file) => !file.includes(".test."))
    .map((file) => readFileSync(join(source, file), "utf8"))
    .join("\n");
  const unused = flatten(en)
    .map(([key]) => key.split(".").toReversed())
    .filter(([name = "", group = ""]) => {
      // Used by name, or looked up in its group by a value from the API.
      return !new RegExp(`\\b${name}\\b|\\b${group}\\[`).test(code);
    });
  expect(unused).toEqual([]);
});
