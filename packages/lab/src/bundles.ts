import { createRequire } from "node:module";
import { join } from "node:path";
import { bundleHandlers } from "@todoke/local/lambda/bundle";
import { stop as stopBundler } from "esbuild";

/** The path of each bundle, by name. */
export type Bundles = ReadonlyMap<string, string>;

/** Bundles handlers as SST would. @param names files in `contestants/`, or `sweeper` */
export async function bundleProcesses(
  names: Iterable<string>,
  outDirectory: string,
): Promise<Bundles> {
  const sweeper = createRequire(import.meta.url).resolve("@todoke/lambda/sweeper");
  const toContestantPath = (name: string) => join(import.meta.dirname, "contestants", `${name}.ts`);
  const entries = [...names].map((name) => [
    name,
    name === "sweeper" ? sweeper : toContestantPath(name),
  ]);
  try {
    const bundles = await bundleHandlers(Object.fromEntries(entries), { outDirectory });
    return new Map(Object.entries(bundles).map(([name, { file }]) => [name, file]));
  } finally {
    await stopBundler();
  }
}
