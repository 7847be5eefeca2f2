import { type Dirent, existsSync, globSync, readFileSync, writeFileSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { isPlain } from "../args/function-args.ts";
import { getLinkDefinition, isLinkable, type Resource } from "./declarations.ts";
import { findLinkProperties } from "./link-properties.ts";
import type { Configuration } from "./run.ts";

const FILE = "sst-env.d.ts";
const HEADER = "/* Written by `todoke start`. SST replaces this file when it runs. */\n";
const FOOTER = '\nimport "sst"\nexport {}\n';

/**
 * Writes the types of `Resource` to the files that SST uses for them, so that SST later replaces
 * them and no declaration exists twice. A file that SST wrote only gains the names that it lacks:
 * SST knows the exact types, and the resources of other stages.
 */
export function writeResourceTypes({ root, app, declarations }: Configuration): void {
  const path = join(root, FILE);
  const stored = existsSync(path) ? readFileSync(path, "utf8") : undefined;
  const base =
    stored === undefined || stored.startsWith(HEADER.trim())
      ? `${HEADER}declare module "sst" {\n  export interface Resource {\n  }\n}\n${FOOTER}`
      : stored;
  const isDeclared = (name: string) =>
    new RegExp(`[\\s{;]["']?${RegExp.escape(name)}["']?\\??:`).test(base);
  // Of Todoke's own resources, SST declares only the inboxes of subscribers, which have no parent.
  const links = [...declarations.resources.values()].filter(
    (resource) => isLinkable(resource) && (!resource.isOwn || !resource.hasParent),
  );
  const byName = new Map(links.map((link) => [link.name, link]));
  const added = [...byName].flatMap(([name, link]) => {
    const type = formatLinkType(link);
    return type === undefined || isDeclared(name) ? [] : `\n    ${JSON.stringify(name)}: ${type}`;
  });
  const text = base.replace(/interface Resource\s*\{/, (start) => start + added.sort().join(""));
  if (text !== stored) writeFileSync(path, text);

  // Each package of a monorepo has its own tsconfig, which does not include the root's file.
  const ignored = (app.types?.ignore ?? []).map((folder) => resolve(root, folder));
  const exclude = (entry: Dirent) =>
    entry.name === "node_modules" || ignored.includes(resolve(root, entry.parentPath, entry.name));
  for (const entry of globSync("**/package.json", { cwd: root, exclude, withFileTypes: true })) {
    const folder = resolve(root, entry.parentPath);
    if (existsSync(join(folder, FILE))) continue;
    const target = relative(folder, path).replaceAll("\\", "/");
    writeFileSync(join(folder, FILE), `${HEADER}/// <reference path="${target}" />\n${FOOTER}`);
  }
}

/**
 * @returns an object with the names and types of a link's properties, or undefined if they are not
 * known
 */
function createExampleProperties({ type, instance }: Resource): object | undefined {
  const standardNames = findLinkProperties(type);
  let properties: unknown;
  try {
    ({ properties } = getLinkDefinition(instance));
  } catch {
    // The error is reported elsewhere: a function that links this resource gets a warning.
  }
  // If `Linkable.wrap` has given the component other properties than SST's standard ones, those
  // count.
  if (isPlain(properties) && Object.keys(properties).join() !== standardNames?.join())
    return properties;
  return (
    standardNames &&
    Object.fromEntries(standardNames.map((name) => [name, name === "port" ? 0 : ""]))
  );
}

function formatLinkType(resource: Resource): string | undefined {
  const { type } = resource;
  const example = createExampleProperties(resource);
  if (example === undefined) return undefined;
  const properties = Object.entries(example).filter(([name]) => name !== "type");
  return `{ ${[`"type": "${type}"`, ...properties.map(formatProperty)].join("; ")} }`;
}

const formatProperty = ([name, value]: [string, unknown]): string =>
  `${JSON.stringify(name)}: ${formatValueType(value)}`;

/** Arrays are `any`, as in SST's file. Outputs are `any` too, because they are not resolved here. */
function formatValueType(value: unknown): string {
  if (["string", "number", "boolean"].includes(typeof value)) return typeof value;
  if (!value || Object.getPrototypeOf(value) !== Object.prototype) return "any";
  return `{ ${Object.entries(value).map(formatProperty).join("; ")} }`;
}
