import { setTimeout as wait } from "node:timers/promises";
import { block } from "@todoke/testing/manual";
import { beforeAll, expect, test } from "vitest";
import { isPrepared } from "../../../infra/platform.ts";
import { compile } from "./snippets/compile.ts";
import { findSnippets, inMarkdown, inSource, type Snippet } from "./snippets/find.ts";

const snippets = [
  ...findSnippets(["*.md", "docs/**/*.md", "packages/*/*.md"], inMarkdown),
  ...findSnippets(["packages/*/src/**/*.{ts,tsx}"], inSource),
];

/** One mistake in each place where snippets are found, and the compiler's words for it. */
const mistakes: [string, Snippet[], string][] = [
  [
    "a block",
    inMarkdown("a.md", "```ts\nconst yen: number = null;\n```"),
    "'null' is not assignable",
  ],
  ["a file's imports", inMarkdown("b.md", "```ts\n// src/b.ts\nz.int();\n```"), "name 'z'"],
  ["an option's name", inMarkdown("c.md", "Set `ordered: true`."), "'ordered' does not exist"],
  ["an option's value", inMarkdown("d.md", "Set `fifo: 1`."), "'number' is not assignable"],
  ["an example", inSource("e.ts", "/**\n * @example\n * tryEvent();\n */"), "arguments"],
  [
    "a message",
    inSource("f.ts", 'fail("Pass new Pool({ most: 1 }) to it.")'),
    "'most' does not exist",
  ],
  [
    "the dashboard",
    inSource("g.ts", 'show("`identity: ({ retry }) => retry` で")'),
    "'retry' does not exist",
  ],
];

/** The manual's subscriber, without its check for the old body. */
const unchecked: Snippet = {
  source: "docs/changing-events.md",
  kind: "block",
  code: block("changing-events.md", "// src/cashback.ts").replace(
    /"cashback" in .*/,
    "body.cashback;",
  ),
};

let errors: Map<Snippet, string>;
beforeAll(async () => {
  while (!isPrepared()) await wait(500);
  errors = compile([...snippets, unchecked, ...mistakes.flatMap(([, found]) => found)]);
});

test("every snippet of the docs, docstrings, messages and dashboard compiles", () => {
  expect(snippets.map(({ source }) => source)).toEqual(
    expect.arrayContaining([
      "CHANGELOG.md",
      "README.ja.md",
      "docs/events.md",
      "packages/todoke/src/sst/args.ts",
      "packages/i18n/src/locales/ja/dead-letters.ts",
    ]),
  );
  const failed = snippets.filter((one) => errors.has(one));
  expect(failed.map((one) => `${one.source}\n${one.code}\n${errors.get(one)}`)).toEqual([]);
});

test.each(mistakes)("a mistake in %s is found", (_, found, words) => {
  expect(found.map((one) => errors.get(one))).toEqual([expect.stringContaining(words)]);
});

test("with the manual's return type of notify, a subscriber cannot forget the old body", () => {
  expect(errors.get(unchecked)).toContain("'cashback' does not exist");
});
