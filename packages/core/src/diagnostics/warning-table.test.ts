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

/** The rows of one group of the table, such as `writes`. */
function rowsOf(group: string): string[] {
  const [source = ""] = new RegExp(`^const ${group} = {$.*?^};`, "ms").exec(read(TABLE)) ?? [];
  const entries = source.matchAll(/^(?: {2}\/\*\*(.*?)\*\/\n)? {2}(\w+): \(/gms);
  return Array.from(entries, ([, comment = "", code = ""]) => {
    // The reader has the whole text in the log. Its first sentence says what is wrong.
    const [text] = Reflect.get(WARNING_TEXTS, code)(placeholders).split(". ");
    // Of the comment, the page gets only a last sentence that starts with "See".
    const [link = ""] = / See \[.*/.exec(comment.replace(/\n +\*? ?/g, " ").trimEnd()) ?? [];
    return `| \`${code}\` | ${LOST_WORK.has(code) ? "**Alert.** " : ""}${text}.${link} |\n`;
  });
}

test("docs/warnings.md has each warning as the table has it", async () => {
  const generated = read(PAGE).replace(
    /^(<!-- generated: (\w+) -->\n\n)(?:\|.*\n)*/gm,
    (_, mark, group) => `${mark}| code | what is wrong |\n| --- | --- |\n${rowsOf(group).join("")}`,
  );
  const missing = Object.keys(WARNING_TEXTS).filter(
    (code) => !generated.includes(`| \`${code}\` |`),
  );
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
