// Locally a table has its link's name. On AWS it has a generated one, so code that spells the name
// out works here and fails there.
import { readFileSync } from "node:fs";
import { relative } from "node:path";

/**
 * Finds `TableName: "Billing"`, `table: "Billing"`, `const TABLE = "Billing"` and the like.
 *
 * @param names of the tables that get a generated name on AWS
 * @returns a warning for each line
 */
export function findSpelledTableNames(files: Iterable<string>, names: readonly string[]): string[] {
  if (names.length === 0) return [];
  const anyName = names.map((name) => RegExp.escape(name)).join("|");
  const pattern = new RegExp(
    `(?:(?:table|inbox)(?:_?name)?["']?\\s*[:=]|\\bget\\()\\s*["'\`](${anyName})["'\`]`,
    "gi",
  );
  return [...new Set(files)]
    .filter((file) => /\.[cm]?[jt]sx?$/.test(file))
    .flatMap((file) => {
      const text = readFileSync(file, "utf8");
      return [...text.matchAll(pattern)].flatMap(({ 0: matchedText, 1: name = "", index }) => {
        const lines = text.slice(0, index).split("\n");
        const isComment = /^\s*\*|\/[/*]/.test(lines.at(-1) ?? "");
        // Only the `get` of `load` is called without an object before it.
        const isOtherGet = /^get/i.test(matchedText) && text[index - 1] === ".";
        if (isComment || isOtherGet || !names.includes(name)) return [];
        const location = `${relative(".", file).replaceAll("\\", "/")}:${lines.length}`;
        return `Warning: "${name}" is a table's name only on this machine. On AWS it has a generated name. Use Resource.${name}.name (at ${location})`;
      });
    });
}
