import { type Dirent, existsSync, globSync, readFileSync, writeFileSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import type { Configuration, Link } from "./configuration.ts";

const FILE = "sst-env.d.ts";
const HEADER = "/* Written by `todoke start`. SST replaces this file when it runs. */\n";
const FOOTER = '\nimport "sst"\nexport {}\n';

/**
 * Writes the types of `Resource` to the files that SST uses for them, so that SST later replaces
 * them and no declaration exists twice. A file that SST wrote only gains the names that it lacks:
 * SST knows the exact types, and the resources of other stages.
 */
export function writeResourceTypes(root: string, { app, links }: Configuration): void {
  const path = join(root, FILE);
  const stored = existsSync(path) ? readFileSync(path, "utf8") : undefined;
  const base =
    stored === undefined || stored.startsWith(HEADER.trim())
      ? `${HEADER}declare module "sst" {\n  export interface Resource {\n  }\n}\n${FOOTER}`
      : stored;
  const isDeclared = (name: string) =>
    new RegExp(`[\\s{;]["']?${RegExp.escape(name)}["']?\\??:`).test(base);
  const byName = new Map([...links.values()].map((link) => [String(link.name), link]));
  const added = [...byName].flatMap(([name, link]) => {
    const type = typeOfLink(link);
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

const strings = (...names: string[]) => Object.fromEntries(names.map((name) => [name, ""]));
const server = { ...strings("host", "username", "password"), port: 0 };
const database = { ...server, ...strings("database") };
const withUrl = [
  ...["Alb", "ApiGatewayV1", "ApiGatewayV2", "AppSync", "Auth", "Queue", "Router", "StaticSite"],
  ...[
    "Analog",
    "Astro",
    "Nextjs",
    "Nuxt",
    "React",
    "Remix",
    "SolidStart",
    "SvelteKit",
    "TanStackStart",
  ],
];

/** An example of each component's link in SST 4.17. Other components get their type from SST. */
const examples: Readonly<Record<string, object>> = {
  ...Object.fromEntries(withUrl.map((kind) => [kind, strings("url")])),
  ApiGatewayWebSocket: strings("url", "managementEndpoint"),
  Aurora: { ...database, ...strings("clusterArn", "secretArn") },
  Bucket: strings("name"),
  Bus: strings("name", "arn"),
  CognitoIdentityPool: strings("id"),
  CognitoUserPool: strings("id"),
  Dsql: strings("region", "endpoint"),
  Dynamo: strings("name"),
  Email: strings("sender", "configSet"),
  Function: strings("name", "url"),
  KinesisStream: strings("name"),
  Mysql: database,
  OpenSearch: strings("username", "password", "url"),
  Postgres: database,
  Realtime: strings("endpoint", "authorizer"),
  Redis: server,
  Secret: strings("value"),
  Service: strings("url", "service"),
  SnsTopic: strings("arn"),
  StepFunctions: strings("arn"),
  Todoke: strings(
    ...["queue", "deadLetterQueue", "undelivered", "topic", "inbox", "ops"],
    ...["deadLetters", "consumer", "sweeper", "api", "url"],
  ),
  Workflow: strings("name", "qualifier"),
};

function typeOfLink({ type, value }: Link): string | undefined {
  const example = type === "sst.sst.Linkable" ? value : examples[type.split(".").at(-1) ?? ""];
  if (example === undefined) return undefined;
  const properties = Object.entries(example).filter(([name]) => name !== "type");
  return `{ ${[`"type": "${type}"`, ...properties.map(toProperty)].join("; ")} }`;
}

const toProperty = ([name, value]: [string, unknown]): string =>
  `${JSON.stringify(name)}: ${typeOfValue(value)}`;

/** Arrays are `any`, as in SST's file. So are stand-ins, whose real values only AWS knows. */
function typeOfValue(value: unknown): string {
  if (["string", "number", "boolean"].includes(typeof value)) return typeof value;
  if (!value || Object.getPrototypeOf(value) !== Object.prototype) return "any";
  return `{ ${Object.entries(value).map(toProperty).join("; ")} }`;
}
