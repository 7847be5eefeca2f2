import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "@todoke/testing/root";
import { expect, test } from "vitest";
import { LOST_WORK, WARNING_TEXTS } from "./warning-table.ts";

const read = (path: string): string => readFileSync(join(root, path), "utf8");
const TABLE = "packages/core/src/diagnostics/warning-table.ts";
const PAGE = "docs/warnings.md";

/** Gives each variable part its own name, such as `TABLE`. */
const placeholders = new Proxy({}, { get: (_, name) => String(name).toUpperCase() });

/** The page's text for one group of the table, such as `writes`. */
function sectionOf(group: string): string {
  const [source = ""] = new RegExp(`^const ${group} = {$.*?^};`, "ms").exec(read(TABLE)) ?? [];
  const entries = source.matchAll(/^(?: {2}\/\*\*(.*?)\*\/\n)? {2}(\w+): \(/gms);
  const rows: string[] = [];
  const others: string[] = [];
  for (const [, comment = "", code = ""] of entries) {
    const [text] = Reflect.get(WARNING_TEXTS, code)(placeholders).split(". ");
    // Of the comment, the page gets only a last sentence that starts with "See".
    const [link = ""] = / See \[.*/.exec(comment.replace(/\n +\*? ?/g, " ").trimEnd()) ?? [];
    const alert = LOST_WORK.has(code) ? "**Alert.** " : "";
    // The reader has the whole text in the log, so a row must add something to it.
    if (alert || link) rows.push(`| \`${code}\` | ${alert}${text}.${link} |\n`);
    else others.push(`\`${code}\``);
  }
  if (rows.length === 0) return `Codes: ${others.join(", ")}.\n`;
  const table = `| code | what is wrong |\n| --- | --- |\n${rows.join("")}`;
  return others.length === 0 ? table : `${table}\nOther codes: ${others.join(", ")}.\n`;
}

test("docs/warnings.md has each warning as the table has it", async () => {
  let sections = "";
  const generated = read(PAGE).replace(
    /^(<!-- generated: (\w+) -->\n\n).*?(?=\n## )/gms,
    (_, mark, group) => {
      const section = sectionOf(group);
      sections += section;
      return mark + section;
    },
  );
  const missing = Object.keys(WARNING_TEXTS).filter((code) => !sections.includes(`\`${code}\``));
  expect(missing).toEqual([]);
  await expect(generated).toMatchFileSnapshot(join(root, PAGE));
});

test("each code is used", () => {
  const sources = globSync("packages/{core,functions,postgres}/src/**/*.ts", { cwd: root })
    .filter((file) => !file.endsWith(".test.ts"))
    .map((file) => read(file).replace(/^ *(\/\/|\/?\*).*/gm, ""))
    .join("\n");
  const unused = Object.keys(WARNING_TEXTS).filter((code) => !sources.includes(`code: "${code}"`));
  expect(unused).toEqual([]);
});
