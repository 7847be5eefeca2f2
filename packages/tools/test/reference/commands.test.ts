import { globSync } from "node:fs";
import { root } from "@todoke/testing/root";
import { expect, test } from "vitest";
import { all, read, sectionsOf, termsOf } from "./page.ts";

const page = read("docs/commands.md");
const CLI = "packages/todoke/src/cli.ts";

/** Where each command has its flags and its help. The first two tests keep this complete. */
const commands = {
  start: "packages/local/src/commands/flags.ts",
  exec: "packages/todoke/src/exec/command.ts",
  check: "packages/todoke/src/check/command.ts",
  token: "packages/todoke/src/stage/token.ts",
  sql: CLI,
  "mark-applied": "packages/todoke/src/mark-applied/command.ts",
  recover: "packages/todoke/src/recover/command.ts",
};

/** The options of Node's `parseArgs`. */
const flagsIn = (source: string): string[] =>
  all(source, /([\w-]+)"?: \{[^{}]*\btype: "(?:string|boolean)"/g);

test("the page has exactly the commands of the CLI", () => {
  // Any other word goes to `token`, because its flags may stand before it.
  const names = [...new Set(all(read(CLI), /command === "(\w[\w-]*)"/g)), "token"].sort();
  const options = all(read(CLI), /command === "(-[\w-]+)"/g);
  expect(names).toEqual(Object.keys(commands).sort());
  const headings = sectionsOf(page).map(({ heading }) => heading.replace("todoke ", ""));
  expect(headings.sort()).toEqual(names);
  expect(options.filter((option) => !page.includes(`${option}\``))).toEqual([]);
});

test("no other file of the CLI has flags", () => {
  const others = globSync("packages/{todoke,local}/src/**/*.ts", { cwd: root })
    .map((file) => file.replaceAll("\\", "/"))
    .filter((file) => !file.endsWith(".test.ts") && !Object.values(commands).includes(file));
  expect(others.filter((file) => flagsIn(read(file)).length > 0)).toEqual([]);
});

test.each(Object.entries(commands))("todoke %s has exactly its flags and steps", (name, file) => {
  const { text = "" } = sectionsOf(page).find(({ heading }) => heading === `todoke ${name}`) ?? {};
  // The page says once that every command has --help.
  const flags = flagsIn(read(file)).filter((flag) => flag !== "help");
  const documented = termsOf(text).flatMap((code) => all(code, /^--([\w-]+)/g));
  expect(documented.sort()).toEqual(flags.sort());

  // Such as `todoke token create`, at the start of a line of the help or of an example.
  const step = new RegExp(`^(?: {2}|npx )todoke ${name} ([a-z]+)`, "gm");
  expect(new Set(all(text, step))).toEqual(new Set(all(read(file), step)));
});
