// Late values are values that `sst.config.ts` cannot know without AWS. The local system fills in
// some of them when it runs, such as the URL of its queue. It lists the others for the user.

import { asObject } from "@todoke/core/base/object";
import { LINK_PREFIX } from "@todoke/lambda/variables";
import type { Variables } from "./state.ts";

/** Something that the local system may run. A queue and a topic begin with their component's name. */
export type Source =
  | `${string}.${"queue" | "deadLetterQueue" | "undelivered"}.${"url" | "arn"}`
  | `${string}.topic.arn`
  | `database.${"url" | "host" | "port" | "username" | "password" | "database"}`
  | `route.${string}`;

export type Sources = Partial<Record<Source, string | number>>;

/** A text that is joined from these parts. If the only part is a source, its value keeps its type. */
export type Template = readonly (string | { readonly source: Source })[];

export interface LateValue {
  readonly variable: string;
  /** Inside the JSON of a link. Empty for the whole variable. */
  readonly path: readonly string[];
  /** Undefined if only AWS can know the value. */
  readonly template?: Template | undefined;
}

export interface WithLateValues {
  readonly environment?: Variables | undefined;
  /** Each is missing in `environment`, or has a placeholder there. */
  readonly late?: readonly LateValue[] | undefined;
}

/** Sets each late value whose sources are all there, and keeps the others in `late`. */
export function fillInLateValues<Target extends WithLateValues>(
  target: Target,
  sources: Sources,
): Target {
  const environment = { ...target.environment };
  const late = (target.late ?? []).filter(({ variable, path, template = [] }) => {
    const parts = template.map((part) => (typeof part === "string" ? part : sources[part.source]));
    if (parts.length === 0 || parts.includes(undefined)) return true;
    const value = parts.length === 1 ? parts[0] : parts.join("");
    environment[variable] =
      path.length === 0
        ? String(value)
        : JSON.stringify(withValue(JSON.parse(environment[variable] ?? "{}"), path, value));
    return false;
  });
  return { ...target, environment, late };
}

function withValue(json: unknown, [step, ...rest]: readonly string[], value: unknown): unknown {
  if (step === undefined) return value;
  const copy = Array.isArray(json) ? [...json] : { ...asObject(json) };
  return Object.assign(copy, { [step]: withValue(asObject(copy)[step], rest, value) });
}

/** @returns one line that names each value that is still late, or undefined if there is none */
export function describeLateValues(targets: readonly WithLateValues[]): string | undefined {
  const names = targets
    .flatMap(({ late = [] }) => late)
    .map(({ variable, path }) => [variable.replace(LINK_PREFIX, "Resource."), ...path].join("."));
  if (names.length === 0) return undefined;
  return `Only AWS knows these values, so they are missing or placeholders here: ${[...new Set(names)].join(", ")}`;
}
