// The tests take their code and commands from the manual, so that it stays correct.
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { root } from "./root.ts";

export const readDocsPage = (name: string): string =>
  readFileSync(join(root, "docs", name), "utf8");

/** The first code block of a page that starts with this text. */
export function block(name: string, start: string): string {
  const blocks = [...readDocsPage(name).matchAll(/^( *)```\w+\n(.*?)^\1```/gms)].map(
    // A block in a list is indented.
    ([, indent, code = ""]) => code.replace(new RegExp(`^${indent}`, "gm"), ""),
  );
  const match = blocks.find((code) => code.startsWith(start));
  if (match === undefined) throw new Error(`docs/${name} has no block that starts with ${start}`);
  return match;
}

export function writeInto(app: string, file: string, text: string): void {
  mkdirSync(dirname(join(app, file)), { recursive: true });
  writeFileSync(join(app, file), text);
}

/** Writes the three files of "Getting started". */
export function writeExample(app: string): void {
  for (const file of ["src/events.ts", "src/consumer.ts", "sst.config.ts"]) {
    writeInto(app, file, block("getting-started.md", `// ${file}`));
  }
}
