import { globSync, readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { pathToFileURL } from "node:url";
import { Entity } from "electrodb";
import { expect, test } from "vitest";
import * as items from "./stored-items.ts";

const core = join(import.meta.dirname, "..");

function toTable(keyNames: string[], rows: readonly items.StoredItem[]): string {
  const head = [...keyNames, "content", "lifetime", "written by", "module"];
  const lines = rows.map(({ key, content, lifetime, writers, module }) => [
    ...key.map((part) => `\`${part?.replaceAll("\t", "\\t")}\``),
    content,
    lifetime,
    writers,
    `[${module.replaceAll("../", "")}](${posix.join("src", module)}.ts)`,
  ]);
  return [head, head.map(() => "---"), ...lines]
    .map((cells) => `| ${cells.join(" | ")} |\n`)
    .join("");
}

test("storage.md shows each kind of item; --update writes its tables", async () => {
  const tables = [
    toTable(["event_id"], items.inbox),
    toTable(["event_id"], items.subscriberInbox),
    toTable(["pk", "sk"], items.deadLetters),
    toTable(["kind", "id"], items.opsEntities),
    toTable(["kind", "id"], Object.values(items.opsKinds)),
    toTable(["table", "component", "event_id"], items.postgres),
  ];
  const file = join(core, "storage.md");
  const page = readFileSync(file, "utf8").replace(
    /(?<=<!-- generated -->\n\n)(\|.*\n)+/g,
    () => tables.shift() ?? "",
  );
  expect(tables).toEqual([]);
  await expect(page).toMatchFileSnapshot(file);
});

test("the page has each entity of Ops", async () => {
  const files = globSync(join(core, "src/ops/*.ts")).filter((file) => !file.endsWith(".test.ts"));
  const modules = await Promise.all(files.map((file) => import(pathToFileURL(file).href)));
  const entities = modules.flatMap(Object.values).filter((value) => value instanceof Entity);
  expect(entities.length).toBeGreaterThan(0);
  const missing = entities.filter(
    (entity) => !items.opsEntities.some((item) => item.entity === entity),
  );
  expect(
    missing.map(({ schema }) => schema.model.entity),
    "add it to stored-items.ts",
  ).toEqual([]);
});
