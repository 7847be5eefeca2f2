// Builds the environment variables of a function for the local system, which runs `sst.config.ts`
// without AWS. As in SST, each link becomes one variable with the JSON of its properties.
//
// A value that only a deploy would know is an `Unknown`. It gets a placeholder here, and is listed as a
// `LateValue`, so that the local system can fill it in or report it.

import { asObject } from "@todoke/core/base/object";
import { LINK_PREFIX } from "@todoke/lambda/variables";
import type { LateValue } from "@todoke/local/base/late-values";
import { isPlain } from "../args/function-args.ts";
import { createPlaceholders } from "./components.ts";
import {
  type Args,
  type Declarations,
  getLinkDefinition,
  isLinkable,
  type Resource,
} from "./declarations.ts";
import { findUnknowns, Unknown } from "./outputs.ts";
import { isStandIn } from "./stand-ins.ts";

/** Some variables of a function, and the values in them that are not known yet. */
export interface Environment {
  readonly environment: Record<string, string>;
  readonly late: LateValue[];
}

/** @param values by the name of the variable, with their outputs resolved */
export function toEnvironment(values: Args): Environment {
  const environment: Record<string, string> = {};
  const late: LateValue[] = [];
  for (const [variable, value] of Object.entries(values)) {
    const filled = replaceUnknowns(value, [], (path, template) => {
      late.push({ variable, path, template });
    });
    if (filled !== undefined && filled !== null) environment[variable] = String(filled);
  }
  return { environment, late };
}

/**
 * @param path the keys that lead to `value` inside its variable
 * @param onLateValue is called for each replaced value that has no warning yet
 * @returns a copy of `value`, with a placeholder for each unknown part
 */
function replaceUnknowns(
  value: unknown,
  path: readonly string[],
  onLateValue: (path: readonly string[], template: LateValue["template"]) => void,
): unknown {
  const replaceChild = (child: unknown, key: string | number) =>
    replaceUnknowns(child, [...path, `${key}`], onLateValue);
  if (Array.isArray(value)) return value.map(replaceChild);
  if (isPlain(value)) {
    const entries = Object.entries(value).map(([key, child]) => [key, replaceChild(child, key)]);
    return Object.fromEntries(entries);
  }
  // The app has passed a whole resource where a value belongs.
  if (isStandIn(value)) return replaceUnknowns(new Unknown(), path, onLateValue);
  if (!(value instanceof Unknown)) return value;
  const { template, placeholder, isReported, json } = value.facts;
  // The variable is the JSON of a link, and only some of its properties are unknown.
  if (json !== undefined && path.length === 0) {
    return JSON.stringify(replaceUnknowns(json, path, onLateValue));
  }
  if (!isReported) onLateValue(path, template);
  return placeholder;
}

/** @returns the link's own variable, and the variables that its `include` adds */
export async function resolveLink(resource: Resource, declarations: Declarations): Promise<Args> {
  const { name, type } = resource;
  const link = await readLink(resource, declarations).catch((error: unknown) => {
    declarations.warn(`The link of ${name} has failed: ${error}`, error);
    return { properties: new Unknown() };
  });
  const { properties = {}, included = [] }: { properties?: unknown; included?: unknown[] } =
    asObject(link);
  const content =
    properties instanceof Unknown
      ? new Unknown({ placeholder: { ...asObject(properties.facts.placeholder), type } })
      : { ...withPlaceholders(resource, asObject(properties)), type };
  const includedVariables = Object.assign({}, ...included.filter(isPlain));
  return { ...includedVariables, [LINK_PREFIX + name]: toJson(content) };
}

/** @returns the link's `properties`, and as `included` the variables of each entry of its `include` */
async function readLink({ instance }: Resource, { outputs }: Declarations): Promise<unknown> {
  const { properties, include } = getLinkDefinition(instance);
  const entries: unknown[] = Array.isArray(include) ? include : [];
  // The other entries, such as permissions, have no effect in the local system. They are not resolved.
  const environments = entries.filter(isPlain).filter(({ type }) => type === "environment");
  return outputs.resolve({ properties, included: environments.map(({ env }) => env) });
}

/**
 * Gives each unknown property of one of SST's components its usual placeholder. The app can replace such
 * a link with `Linkable.wrap`, and its properties would then have none.
 */
function withPlaceholders({ name, type }: Resource, properties: Args): Args {
  const placeholders = type.startsWith("sst.aws.") ? createPlaceholders(name) : {};
  const entries = Object.entries(properties).map(([key, value]) => [
    key,
    value instanceof Unknown
      ? new Unknown({ placeholder: placeholders[key], ...value.facts })
      : value,
  ]);
  return Object.fromEntries(entries);
}

/** With an unknown part, the text cannot be written yet. {@link toEnvironment} then writes it. */
function toJson(json: unknown): string | Unknown {
  const isIncomplete = findUnknowns(json).length > 0 || containsResource(json);
  return isIncomplete ? new Unknown({ json }) : JSON.stringify(json);
}

const containsResource = (value: unknown): boolean =>
  Array.isArray(value) || isPlain(value)
    ? Object.values(value).some(containsResource)
    : isStandIn(value);

/**
 * Stands in for `sst.Linkable.env(links)`.
 *
 * @returns an output with the variable of each link, and the links' variables among `otherVariables`
 */
export const createLinksOutput = (
  links: unknown,
  otherVariables: Args,
  declarations: Declarations,
): object =>
  declarations.outputs.lazy(async () => {
    const instances = await declarations.outputs.resolve(links);
    if (!Array.isArray(instances)) return new Unknown();
    const resources = instances
      .flatMap((instance) => declarations.resources.get(instance) ?? [])
      .filter(isLinkable);
    const variablesOfLinks = await Promise.all(
      resources.map((resource) => resolveLink(resource, declarations)),
    );
    const variables = Object.entries(Object.assign({}, ...variablesOfLinks, otherVariables));
    return Object.fromEntries(variables.filter(([name]) => name.startsWith(LINK_PREFIX)));
  });
