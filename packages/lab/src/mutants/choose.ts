import { readFileSync } from "node:fs";
import { join } from "node:path";
import { UsageError } from "@todoke/local/base/usage-error";
import type { Bug } from "./bug.ts";
import { bugs } from "./bugs.ts";

/**
 * The bugs whose name contains `text`. Scripts may still name a bug of `retired.txt`, which has no
 * code. Such a bug is not returned, and a line on standard error says so.
 *
 * @throws UsageError if no name contains `text`, retired or not
 */
export function chooseBugs(text: string): readonly Bug[] {
  if (text === "") return bugs;
  const chosen = bugs.filter(({ name }) => name.includes(text));
  const retired = readFileSync(join(import.meta.dirname, "retired.txt"), "utf8")
    .split(/\r?\n/)
    .filter((name) => name.includes(text));
  if (chosen.length + retired.length === 0)
    throw new UsageError(`No bug has "${text}" in its name; npm run lab -- mutants lists them`);
  for (const name of retired) process.stderr.write(`Not planted: "${name}" is retired.\n`);
  return chosen;
}
