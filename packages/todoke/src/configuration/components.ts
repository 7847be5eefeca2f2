// The values of SST's components on this machine: what is known from their arguments, and what the
// local system provides instead. `describeComponent`, at the end, is the entry.

import { asObject } from "@todoke/core/base/object";
import { OWN_LINKS } from "@todoke/lambda/variables";
import type { Source } from "@todoke/local/base/late-values";
import { isPlain } from "../args/function-args.ts";
import type { Args, Declarations, LinkDefinition, Resource } from "./declarations.ts";
import { findLinkProperties } from "./link-properties.ts";
import { Unknown } from "./outputs.ts";
import { secretVariable } from "./secrets.ts";
import { createStandIn } from "./stand-ins.ts";

export const ownLinks: ReadonlySet<string> = new Set([
  ...OWN_LINKS.consumer,
  ...OWN_LINKS.subscriber,
]);

/** A table has its link's name, unless Todoke uses that. */
export const localTableName = (link: string): string => (ownLinks.has(link) ? `App-${link}` : link);

/**
 * Values for a resource that does not exist locally, so that code that only passes them on still
 * works. Nothing listens at the URL.
 */
export const createPlaceholders = (name: string): Args => ({
  name,
  arn: name,
  url: `http://127.0.0.1:1/${name}`,
});

/** A value that is filled in from `source` later, when the local system has started. */
const createLateValue = (source: Source, placeholder?: unknown) =>
  new Unknown({ template: [{ source }], placeholder });

const DEV_DEFAULTS: Readonly<Record<string, Args>> = {
  "sst.aws.Postgres": { port: 5432, username: "postgres" },
  "sst.aws.Aurora": { port: 5432, username: "postgres" },
  "sst.aws.Mysql": { port: 3306, username: "root" },
  "sst.aws.Redis": { port: 6379, username: "default" },
};

/**
 * The host, port and credentials of a database or cache: from its argument `dev`, with SST's
 * defaults. Without `dev`, Postgres and Aurora use the local system's database.
 */
function getConnectionSettings({ type, args = {} }: Resource): Args {
  const { dev } = args;
  if (!isPlain(dev)) {
    if (type !== "sst.aws.Postgres" && type !== "sst.aws.Aurora") return {};
    const names = ["host", "port", "username", "password", "database"] as const;
    return Object.fromEntries(names.map((name) => [name, createLateValue(`database.${name}`)]));
  }
  const appName = String(Reflect.get(globalThis, "$app")?.name);
  return {
    host: dev.host ?? "localhost",
    port: dev.port ?? DEV_DEFAULTS[type]?.port,
    username: dev.username ?? args.username ?? DEV_DEFAULTS[type]?.username,
    password: dev.password ?? args.password ?? "",
    database: dev.database ?? args.database ?? appName.replaceAll("-", "_"),
  };
}

/**
 * Finds the running Todoke component that has this queue or topic, and what it uses it as. The app
 * may also have passed the resource to the component.
 */
function findRole({ instance }: Resource, { running }: Declarations) {
  for (const { resource } of running) {
    const { queue, deadLetterQueue, topic, nodes }: Args = asObject(resource.instance);
    const parts = { queue, deadLetterQueue, topic, undelivered: asObject(nodes).undelivered };
    const roles = ["undelivered", "queue", "deadLetterQueue", "topic"] as const;
    const role = roles.find((candidate) => parts[candidate] === instance);
    if (role) return { component: resource.name, role };
  }
  return undefined;
}

/** @returns undefined if only AWS knows the value */
function findLocalValue(resource: Resource, property: string, declarations: Declarations): unknown {
  const { type, name, args } = resource;
  const placeholder = createPlaceholders(name)[property];
  if (type in DEV_DEFAULTS)
    return getConnectionSettings(resource)[property === "reader" ? "host" : property];
  if (type === "sst.aws.Email" && property === "sender") return args?.sender;
  if (type === "sst.aws.Function" && property === "url")
    return createLateValue(`route.${name}`, placeholder);
  const { component, role } = findRole(resource, declarations) ?? {};
  if (role === "topic") return createLateValue(`${component}.topic.arn`, placeholder);
  if (role && (property === "url" || property === "arn"))
    return createLateValue(`${component}.${role}.${property}`, placeholder);
  return undefined;
}

function createSecretProperties(
  { name, givenArgs, at }: Resource,
  { outputs, warn }: Declarations,
): Args {
  const value = process.env[secretVariable(name)] ?? givenArgs?.placeholder;
  const compute = () => {
    if (value !== undefined) return value;
    warn(
      `The secret ${name} has no value, so it is empty here. Put ${secretVariable(name)}=… into .env. A deploy fails until you run sst secret set ${name}`,
      at,
    );
    return new Unknown({ placeholder: "", isReported: true });
  };
  return { value: outputs.lazy(compute, typeof value === "string" ? value : undefined) };
}

/** A table from `get` has no `args`, and its name is unknown. */
function createTableProperties({ name, args }: Resource, { outputs }: Declarations): Args {
  const local = localTableName(name);
  return { name: outputs.lazy(() => (args ? local : new Unknown({ placeholder: name })), local) };
}

/** Gives a component of SST its properties. @returns its link */
export function describeComponent(resource: Resource, declarations: Declarations): LinkDefinition {
  const { type, name, instance, args } = resource;
  const { lazy, resolve, functions } = declarations.outputs;
  if (type === "sst.sst.Linkable") {
    Object.assign(instance, { name: functions.output(name), properties: args?.properties });
    return args ?? {};
  }
  if (type === "sst.sst.Secret") {
    const properties = createSecretProperties(resource, declarations);
    Object.assign(instance, properties, { name: functions.output(name) });
    return { properties };
  }
  if (type === "sst.aws.Dynamo") {
    const properties = createTableProperties(resource, declarations);
    Object.assign(instance, properties, {
      nodes: createStandIn({ table: createStandIn(properties) }),
    });
    return { properties };
  }
  const names = findLinkProperties(type);
  if (names === undefined)
    return { properties: new Unknown({ placeholder: createPlaceholders(name) }) };

  const createLinkOutput = (property: string) =>
    lazy(
      () =>
        findLocalValue(resource, property, declarations) ??
        new Unknown({ placeholder: createPlaceholders(name)[property] }),
    );
  // A property of the instance may become an environment variable. It gets no placeholder, because
  // code often tests whether a variable is set.
  const createPropertyOutput = (property: string) =>
    lazy(async () => {
      const value = await resolve(createLinkOutput(property));
      return value instanceof Unknown ? new Unknown({ template: value.facts.template }) : value;
    });
  for (const property of [...names, "arn"])
    Object.assign(instance, { [property]: createPropertyOutput(property) });
  return {
    properties: Object.fromEntries(names.map((property) => [property, createLinkOutput(property)])),
  };
}
