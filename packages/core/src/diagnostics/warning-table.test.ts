import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "@todoke/testing/root";
import { expect, test } from "vitest";
import { LOST_WORK, WARNING_TEXTS } from "./warning-table.ts";

const read = (path: string): string => readFileSync(join(root, path), "utf8");
const TABLE = "packages/core/src/diagnostics/warning-table.ts";
const PAGE = "docs/warnings.md";

/** The page's text for one group of the table, such as `retries`. */
function sectionOf(group: string): string {
  const [source = ""] = new RegExp(`^const ${group} = {$.*?^};`, "ms").exec(read(TABLE)) ?? [];
  const entries = source.matchAll(/^(?: {2}\/\*\*(.*?)\*\/\n)? {2}(\w+): \(/gms);
  // The reader has the whole text in the log, so the page adds only a link and the alert.
  const codes = Array.from(entries, ([, comment = "", code = ""]) => {
    const [, link] = / See \[.*?\]\((.*?)\)/.exec(comment.replace(/\n +\*? ?/g, " ")) ?? [];
    const text = link ? `[\`${code}\`](${link})` : `\`${code}\``;
    return LOST_WORK.has(code) ? `**${text}**` : text;
  });
  return `${codes.join(", ")}\n`;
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
  const sources = globSync("packages/{core,lambda,postgres}/src/**/*.ts", { cwd: root })
    .filter((file) => !file.endsWith(".test.ts"))
    .map((file) => read(file).replace(/^ *(\/\/|\/?\*).*/gm, ""))
    .join("\n");
  const unused = Object.keys(WARNING_TEXTS).filter((code) => !sources.includes(`code: "${code}"`));
  expect(unused).toEqual([]);
});
