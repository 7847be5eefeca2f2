/**
 * Gives each link its own variable `SST_RESOURCE_NAME`. On Windows, which ignores the case of such
 * names, `sst shell` sets only `SST_RESOURCES_JSON`, with all links.
 *
 * @returns the variables without that one. Its links win, as they do in SST's `Resource`.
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
