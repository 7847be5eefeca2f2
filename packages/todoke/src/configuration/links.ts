// Turns resolved links and values into the variables of a function.

import { asObject } from "@todoke/core/base/object";
import { LINK_PREFIX } from "@todoke/functions/variables";
import type { LateValue } from "@todoke/local/base/late-values";
import { isPlain } from "../args/function-args.ts";
import { placeholdersOf } from "./components.ts";
import { type Args, type Declarations, isLinkable, linkOf, type Resource } from "./declarations.ts";
import { Unknown, unknownsIn } from "./outputs.ts";
import { isStandIn } from "./stand-ins.ts";

/** Some variables of a function, and the values in them that are not known yet. */
export interface Environment {
  readonly environment: Record<string, string>;
  readonly late: LateValue[];
}

/** @param values resolved, by the name of the variable */
export function toEnvironment(values: Args): Environment {
  const environment: Record<string, string> = {};
  const late: LateValue[] = [];
  for (const [variable, value] of Object.entries(values)) {
    const known = (one: unknown, path: readonly string[]): unknown => {
      if (Array.isArray(one)) return one.map((item, index) => known(item, [...path, `${index}`]));
      if (isPlain(one)) {
        const entries = Object.entries(one).map(([key, item]) => [
          key,
          known(item, [...path, key]),
        ]);
        return Object.fromEntries(entries);
      }
      // A whole resource is no value.
      if (isStandIn(one)) return known(new Unknown(), path);
      if (!(one instanceof Unknown)) return one;
      const { template, placeholder, isReported, json } = one.facts;
      if (json !== undefined && path.length === 0) return JSON.stringify(known(json, path));
      if (!isReported) late.push({ variable, path, template });
      return placeholder;
    };
    const result = known(value, []);
    if (result !== undefined && result !== null) environment[variable] = String(result);
  }
  return { environment, late };
}

/** @returns the link's variable, and the variables that it includes */
export async function resolveLink(resource: Resource, declarations: Declarations): Promise<Args> {
  const { name, type, instance } = resource;
  const { outputs, warn } = declarations;
  const read = async () => {
    const { properties, include } = linkOf(instance);
    const list: unknown[] = Array.isArray(include) ? include : [];
    // Permissions are not enforced, so their outputs are not resolved.
    const variables = list.filter(isPlain).filter((one) => one.type === "environment");
    return outputs.resolve({ properties, included: variables.map(({ env }) => env) });
  };
  const { properties = {}, included = [] }: { properties?: unknown; included?: unknown[] } =
    asObject(
      await read().catch((error: unknown) => {
        warn(`The link of ${name} has failed: ${error}`, error);
        return { properties: new Unknown() };
      }),
    );
  const json =
    properties instanceof Unknown
      ? new Unknown({ placeholder: { ...asObject(properties.facts.placeholder), type } })
      : { ...withPlaceholders(resource, asObject(properties)), type };
  return { ...Object.assign({}, ...included.filter(isPlain)), [LINK_PREFIX + name]: toJson(json) };
}

/** A component keeps its placeholders if `Linkable.wrap` makes its link. */
function withPlaceholders({ name, type }: Resource, properties: Args): Args {
  const placeholders = type.startsWith("sst.aws.") ? placeholdersOf(name) : {};
  const all = Object.entries(properties).map(([key, value]) => [
    key,
    value instanceof Unknown
      ? new Unknown({ placeholder: placeholders[key], ...value.facts })
      : value,
  ]);
  return Object.fromEntries(all);
}

function toJson(json: unknown): string | Unknown {
  const hasResource = (value: unknown): boolean =>
    Array.isArray(value) || isPlain(value)
      ? Object.values(value).some(hasResource)
      : isStandIn(value);
  return unknownsIn(json).length > 0 || hasResource(json)
    ? new Unknown({ json })
    : JSON.stringify(json);
}

/** `sst.Linkable.env(links)` */
export const linksAsOutput = (links: unknown, others: Args, declarations: Declarations): object =>
  declarations.outputs.lazy(async () => {
    const list = await declarations.outputs.resolve(links);
    if (!Array.isArray(list)) return new Unknown();
    const linkable = list
      .flatMap((one) => declarations.resources.get(one) ?? [])
      .filter(isLinkable);
    const all = await Promise.all(linkable.map((one) => resolveLink(one, declarations)));
    const variables = Object.entries(Object.assign({}, ...all, others));
    return Object.fromEntries(variables.filter(([name]) => name.startsWith(LINK_PREFIX)));
  });
