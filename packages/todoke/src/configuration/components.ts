// The values of SST's components on this machine: what is known from their arguments, and what the
// local system provides instead.

import { asObject } from "@todoke/core/base/object";
import { OWN_LINKS } from "@todoke/functions/variables";
import type { Source } from "@todoke/local/base/late-values";
import { isPlain } from "../args/function-args.ts";
import type { Args, Declarations, LinkDefinition, Resource } from "./declarations.ts";
import { linkPropertiesOf } from "./link-properties.ts";
import { Unknown } from "./outputs.ts";
import { secretVariable } from "./secrets.ts";
import { standInWith } from "./stand-ins.ts";

/** The names of Todoke's own links. */
export const ownLinks: ReadonlySet<string> = new Set([
  ...OWN_LINKS.consumer,
  ...OWN_LINKS.subscriber,
]);

/** A table has its link's name, unless Todoke uses that. */
export const localTableName = (link: string): string => (ownLinks.has(link) ? `App-${link}` : link);

/** Code that only passes such a value on still works. Nothing listens at this URL. */
export const placeholdersOf = (name: string): Args => ({
  name,
  arn: name,
  url: `http://127.0.0.1:1/${name}`,
});

const from = (source: Source, placeholder?: unknown) =>
  new Unknown({ template: [{ source }], placeholder });

const DEV_DEFAULTS: Readonly<Record<string, Args>> = {
  "sst.aws.Postgres": { port: 5432, username: "postgres" },
  "sst.aws.Aurora": { port: 5432, username: "postgres" },
  "sst.aws.Mysql": { port: 3306, username: "root" },
  "sst.aws.Redis": { port: 6379, username: "default" },
};

/** What `dev` says, with SST's defaults. */
function serverOf({ type, args = {} }: Resource): Args {
  const { dev } = args;
  if (!isPlain(dev)) {
    if (type !== "sst.aws.Postgres" && type !== "sst.aws.Aurora") return {};
    const names = ["host", "port", "username", "password", "database"] as const;
    return Object.fromEntries(names.map((name) => [name, from(`database.${name}`)]));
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

/** A queue or topic of a component that runs, also one that the app has passed to it. */
function roleOf({ instance }: Resource, { running }: Declarations) {
  for (const { resource } of running) {
    const { queue, deadLetterQueue, topic, nodes }: Args = asObject(resource.instance);
    const parts = { queue, deadLetterQueue, topic, undelivered: asObject(nodes).undelivered };
    const roles = ["undelivered", "queue", "deadLetterQueue", "topic"] as const;
    const role = roles.find((one) => parts[one] === instance);
    if (role) return { component: resource.name, role };
  }
  return undefined;
}

/** @returns undefined if only AWS knows the value */
function localValueOf(resource: Resource, property: string, declarations: Declarations): unknown {
  const { type, name, args } = resource;
  const placeholder = placeholdersOf(name)[property];
  if (type in DEV_DEFAULTS) return serverOf(resource)[property === "reader" ? "host" : property];
  if (type === "sst.aws.Email" && property === "sender") return args?.sender;
  if (type === "sst.aws.Function" && property === "url") return from(`route.${name}`, placeholder);
  const { component, role } = roleOf(resource, declarations) ?? {};
  if (role === "topic") return from(`${component}.topic.arn`, placeholder);
  if (role && (property === "url" || property === "arn"))
    return from(`${component}.${role}.${property}`, placeholder);
  return undefined;
}

function secretOf({ name, givenArgs, at }: Resource, { outputs, warn }: Declarations): Args {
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

function tableOf({ name, args }: Resource, { outputs }: Declarations): Args {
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
    const properties = secretOf(resource, declarations);
    Object.assign(instance, properties, { name: functions.output(name) });
    return { properties };
  }
  if (type === "sst.aws.Dynamo") {
    const properties = tableOf(resource, declarations);
    Object.assign(instance, properties, { nodes: standInWith({ table: standInWith(properties) }) });
    return { properties };
  }
  const names = linkPropertiesOf(type);
  if (names === undefined)
    return { properties: new Unknown({ placeholder: placeholdersOf(name) }) };

  const linked = (property: string) =>
    lazy(
      () =>
        localValueOf(resource, property, declarations) ??
        new Unknown({ placeholder: placeholdersOf(name)[property] }),
    );
  // A variable gets no placeholder: code often tests whether a variable is set.
  const own = (property: string) =>
    lazy(async () => {
      const value = await resolve(linked(property));
      return value instanceof Unknown ? new Unknown({ template: value.facts.template }) : value;
    });
  for (const property of [...names, "arn"]) Object.assign(instance, { [property]: own(property) });
  return { properties: Object.fromEntries(names.map((one) => [one, linked(one)])) };
}
