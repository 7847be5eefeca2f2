import { LINK_PREFIX } from "@todoke/lambda/variables";

/**
 * Gives each link its own variable `SST_RESOURCE_NAME`. On Windows, which ignores the case of such
 * names, `sst shell` sets only `SST_RESOURCES_JSON`, with all links.
 *
 * @returns the variables without `SST_RESOURCES_JSON`. A link in it overrides a variable of the
 * same name, as in SST's `Resource`.
 */
export function withLinkVariables<Value extends string | undefined>({
  SST_RESOURCES_JSON,
  ...others
}: Readonly<Record<string, Value>>): Record<string, Value | string> {
  const links = Object.entries(JSON.parse(SST_RESOURCES_JSON || "{}")).map(([name, link]) => [
    `SST_RESOURCE_${name}`,
    JSON.stringify(link),
  ]);
  return { ...others, ...Object.fromEntries(links) };
}

/**
 * Also puts a link into `SST_RESOURCES_JSON` if its name is not valid for a shell variable. `sh`
 * drops the variable of a link such as `postgres-v2`, and npm runs each script with `sh`.
 */
export function withShellProofLinks<Value extends string | undefined>(
  variables: Readonly<Record<string, Value>>,
): Record<string, Value | string> {
  const links = Object.entries(variables)
    .filter(([name, value]) => name.startsWith(LINK_PREFIX) && /\W/.test(name) && value)
    .map(([name, value]) => [name.slice(LINK_PREFIX.length), JSON.parse(String(value))]);
  if (links.length === 0) return variables;
  return { ...variables, SST_RESOURCES_JSON: JSON.stringify(Object.fromEntries(links)) };
}
