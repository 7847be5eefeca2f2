import { globSync, mkdirSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import { root } from "@todoke/testing/root";
import { installPackages } from "@todoke/testing/shell";
import { installInto } from "../../install.ts";
import { frozenJson } from "./frozen.ts";

/**
 * Installs today's package, and the libraries of a release's app. For an exact version, the app gets
 * that version. For a range, it gets this repository's, unless that has another major version.
 */
export async function installLibraries(folder: string, release: string): Promise<void> {
  const { dependencies, devDependencies } = frozenJson(release, "app/package.json");
  // A deploy uses this repository's SST, and only `types.ts` needs the compiler.
  const { sst, typescript, ...libraries } = { ...dependencies, ...devDependencies };
  const isExact = (name: string) => /^\d/.test(libraries[name]);
  await installInto(
    folder,
    Object.keys(libraries).filter((name) => !isExact(name)),
  );
  for (const name of Object.keys(libraries)) {
    const link = join(folder, "node_modules", name);
    if (!isExact(name) && majorOf(versionIn(link)) === majorOf(libraries[name])) continue;
    rmSync(link, { force: true });
    mkdirSync(dirname(link), { recursive: true });
    symlinkSync(await findLibrary(folder, name, libraries[name]), link);
  }
}

const majorOf = (version: string) => /\d+/.exec(version)?.[0];
const versionIn = (folder: string): string =>
  JSON.parse(readFileSync(join(folder, "package.json"), "utf8")).version;

/** @returns the folder of this version. It is downloaded only if this repository does not have it. */
export async function findLibrary(app: string, name: string, version: string): Promise<string> {
  const id = name.replace("/", "+");
  // Inside the app, so that the library finds its peers.
  const own = join(app, ".libraries", id);
  const places = [join(root, `node_modules/.pnpm/${id}@${version}{,_*}`), own];
  const [found] = globSync(places.map((place) => join(place, "node_modules", name))).sort();
  if (found !== undefined) return found;
  await installPackages(own, `"${name}@${version}"`);
  return join(own, "node_modules", name);
}
