// Whether a deploy replaces a queue or a table, judged by its arguments after all transforms.
import { isDeepStrictEqual } from "node:util";
import type { DeployedResource } from "./state.ts";
import type { Child } from "./tree.ts";

/** A change of one of these replaces a table, a queue or a topic. */
export const REPLACING_ARGS: RegExp =
  /^(name|namePrefix|region|fifo(Queue|Topic)|(hash|range)Key|localSecondaryIndexes|restore.*)$/;

/** Pulumi stores a secret as an object with this key, and encrypts its value. */
const SECRET = "4dabf18193072939515e22adb298388d";

/** @returns the argument whose change replaces the resource, if there is one */
export function findReplacingChange(
  old: DeployedResource,
  { resource, props, opts }: Child,
): $util.Output<string | undefined> {
  const { ignoreChanges = [], replaceOnChanges = [] } = opts;
  if (opts.import && opts.import.split("/").at(-1) !== old.awsName) return $output("import");
  const region = props.region ?? aws.getRegionOutput({}, { parent: resource }).region;
  // The inputs in the state can lack the region, and have the name only as a secret.
  const before: Record<string, unknown> = { ...old.inputs, name: old.awsName, region: old.region };
  const after: Record<string, unknown> = { ...props, region };
  const isForced = (name: string) =>
    replaceOnChanges.includes(name) || (replaceOnChanges.includes("*") && name in props);
  const names = Object.keys({ ...before, ...after })
    .filter((name) => REPLACING_ARGS.test(name) || isForced(name))
    .filter((name) => !ignoreChanges.includes(name) && (name !== "region" || old.region));
  return $output(names.map((name) => after[name])).apply((values) =>
    names.find((name, index) => hasChanged(before[name], values[index])),
  );
}

function hasChanged(before: unknown, after: unknown): boolean {
  if (JSON.stringify(before)?.includes(SECRET)) return false;
  return !isDeepStrictEqual(withoutEmpty(before), withoutEmpty(after));
}

/** For the provider, an empty value is the same as none. It lists its defaults in `__defaults`. */
function withoutEmpty(input: unknown): unknown {
  const text = JSON.stringify(input, (key, value) =>
    key === "__defaults" || !value || value.length === 0 ? undefined : value,
  );
  return text && JSON.parse(text);
}
