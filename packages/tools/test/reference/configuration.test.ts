import { globSync } from "node:fs";
import { root } from "@todoke/testing/root";
import { expect, test } from "vitest";
import { readExports } from "./exports.ts";
import { all, read, sectionsOf, termsOf } from "./page.ts";

const page = read("docs/configuration.md");
const sections = sectionsOf(page).map(({ heading, text }) => ({
  name: heading.replace("new ", ""),
  text,
}));
const exported = readExports(sections.map(({ name }) => name));

test("the table of modules has exactly the package's exports", () => {
  const rows = [...page.matchAll(/^\| (`todoke[`/][^|]*)\|(.+)/gm)];
  const documented = rows.flatMap(([, modules = "", names = ""]) =>
    all(modules, /`(.+?)`/g).flatMap((module) =>
      all(names, /`(\w+)`/g).map((name) => `${module}: ${name}`),
    ),
  );
  expect(documented.sort()).toEqual(exported.names.sort());
});

// The next test does not notice a value without fields or arguments, such as an error class.
test("each exported value has a section of its own", () => {
  const headings = sections.map(({ name }) => name);
  expect(exported.values).toContain("WriteRefused");
  expect(exported.values.filter((name) => !headings.includes(name))).toEqual([]);
});

test("each section has exactly the fields and the arguments that the package has", () => {
  const documented = sections.flatMap(({ name: section, text }) => {
    // `jwt.issuer` is the field issuer, and `load(payload, context)` the field load.
    const fields = termsOf(text).flatMap((code) => all(code, /(\w+)(?:\(.*\))?$/g));
    const calls = [...text.matchAll(/`(?:new |\w+\.)?(\w+)\(([\w?, ]+)\)`/g)].map(
      ([, name, parameters = ""]) => `${name}(${parameters.split(",").length})`,
    );
    return [...fields, ...new Set(calls)].map((entry) => `${section}: ${entry}`);
  });
  expect(documented.sort()).toEqual(exported.entries.sort());
  expect(sections.filter(({ name }) => !exported.sections.has(name))).toEqual([]);
});

test("the manual has exactly the reserved link names", () => {
  const source = read("packages/lambda/src/variables.ts");
  const [lists = ""] = /^const RESOURCES = .*?^\} as const/ms.exec(source) ?? [];
  const [paragraph = ""] = /link names are reserved.*?\n\n/s.exec(page) ?? [];
  expect(all(lists, /"(\w+)"/g)).toContain("ProcessedEvents");
  expect(new Set(all(paragraph, /`(\w+)`/g))).toEqual(new Set(all(lists, /"(\w+)"/g)));
});

test("the manual has exactly Todoke's variables", () => {
  const sources = globSync("packages/*/src/**/*.ts", { cwd: root }).map(read).join("\n");
  // TODOKE_VERSION is a constant of the bundler. CONTRIBUTING.md has the variables of the tests.
  const namesIn = (text: string) => new Set(all(text, /\b(TODOKE_(?!VERSION|TEST_)[A-Z_]+)/g));
  expect(namesIn(page)).toEqual(namesIn(sources));
});
