// Writes the files that a new release freezes. They go to `.todoke/frozen`, so no frozen file changes.
import {
  cpSync,
  globSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { writeInto } from "@todoke/testing/manual";
import { root } from "@todoke/testing/root";
import { shell } from "@todoke/testing/shell";
import { expect } from "vitest";
import { buildProject } from "../../snippets/compile.ts";
import { findSnippets, inMarkdown } from "../../snippets/find.ts";
import { type App, expectStatus } from "./app.ts";
import { OWN_FILES } from "./clone.ts";
import type { Fields, Json } from "./frozen.ts";
import type { SystemProcess } from "./process.ts";
import type { System } from "./system.ts";

function outputOf({ release }: App, name: string): string {
  const folder = join(root, ".todoke/frozen", release);
  mkdirSync(folder, { recursive: true });
  return join(folder, name);
}

/** @param depth at which a value gets one line */
export function recordJson(app: App, name: string, whole: Fields, depth: number): void {
  function format(value: Json, indent: string): string {
    const hasFields = value?.constructor === Object && Object.keys(value).length > 0;
    if (!hasFields || indent.length === depth) return JSON.stringify(value);
    const lines = Object.keys(value).map(
      (key) => `${indent} ${JSON.stringify(key)}: ${format(value[key], `${indent} `)}`,
    );
    return `{\n${lines.join(",\n")}\n${indent}}`;
  }
  writeFileSync(outputOf(app, name), `${format(JSON.parse(JSON.stringify(whole)), "")}\n`);
}

/** Without the descriptions, because wording is not frozen. */
export async function recordOpenapi({ app, address }: SystemProcess): Promise<void> {
  const text = await (await fetch(`${address()}/api/openapi.json`)).text();
  const { openapi, paths, components } = JSON.parse(text, (name, value) =>
    ["description", "summary"].includes(name) && typeof value === "string" ? undefined : value,
  );
  recordJson(app, "openapi.json", { openapi, paths, components }, 3);
}

/** Copies the files that a clone owns. */
export function recordClone(app: App): void {
  const folder = outputOf(app, "clone");
  rmSync(folder, { recursive: true, force: true });
  const filter = (file: string) => !file.endsWith(".test.ts");
  for (const name of globSync(OWN_FILES, { cwd: root }))
    cpSync(join(root, name), join(folder, name), { recursive: true, filter });
}

/** Packs the manual's code as one TypeScript project, with a folder for each page. */
export async function recordManual(app: App): Promise<void> {
  const snippets = findSnippets(["README*.md", "docs/*.md", "docs/recipes/*.md"], inMarkdown);
  const { files, errors } = buildProject(snippets);
  expect([...errors.values()]).toEqual([]);
  for (const [path, text] of files) writeInto(app.path("manual"), path, text);
  await packFolder(app, "manual", "manual.tar.gz");
}

const packFolder = (app: App, folder: string, archive: string) =>
  shell(app.folder, `tar czf "${outputOf(app, archive)}" --owner=0 --group=0 ${folder}`);

/** @param schema creates the app's own tables */
export async function recordPostgres(
  { app, query }: System,
  schema: string,
  tables: readonly string[],
): Promise<void> {
  const literal = (value: unknown) =>
    value === null ? "null" : `'${String(value).replaceAll("'", "''")}'`;
  const statements = [expectStatus(0, await app.todoke(["sql"])), schema];
  for (const table of tables) {
    const rows = await query(`select to_json(one) as found from ${table} one`);
    expect(rows, table).not.toEqual([]);
    for (const { found } of rows) {
      const values = Object.values(found).map(literal).join(", ");
      statements.push(
        `insert into ${table} (${Object.keys(found).join(", ")}) values (${values});`,
      );
    }
  }
  writeFileSync(outputOf(app, "postgres.sql"), `${statements.join("\n")}\n`);
}

/** Each start makes these again, or they name this machine. PGlite's folder is too large. */
const LEFT_OUT = [
  "bundles",
  "functions.log",
  "environment.json",
  "local.env",
  "database.json",
  "sources.json",
  "aws-config",
  "engine",
  "lock",
  "pglite",
];

/**
 * Stops the system, and packs its state folder.
 *
 * @param expected what the API has shown of it
 * @param prefix of the two files
 */
export async function recordState(
  { app, stop }: System,
  expected: Fields,
  prefix = "",
): Promise<void> {
  // npm ends with the signal that it has got.
  expect([0, "SIGINT"]).toContain(await stop());
  const madeAt = new Date();
  const stoppedAt = new Date(madeAt.getTime() + Number(app.read("state/clock")));
  recordJson(app, `${prefix}expected.json`, { madeAt, stoppedAt, ...expected }, 3);
  for (const name of LEFT_OUT) rmSync(app.path("state", name), { recursive: true, force: true });
  for (const file of globSync(app.path("state/**/*.db"))) {
    const database = new DatabaseSync(file);
    database.exec("vacuum");
    database.close();
  }
  const withPaths = readdirSync(app.path("state"), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name))
    .filter((file) => [app.folder, root].some((path) => readFileSync(file).includes(path)));
  expect(withPaths, "files that name a folder of this machine").toEqual([]);
  await packFolder(app, "state", `${prefix}state.tar.gz`);
}
