// Builds an earlier release from this repository's history.
import { spawnSync } from "node:child_process";
import {
  globSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readDocsPage, writeInto } from "@todoke/testing/manual";
import { shell } from "@todoke/testing/shell";
import { build } from "esbuild";
import { repository } from "./sst/deploy.ts";

/** The manual's table of releases. */
const rows = [...readDocsPage("upgrading.md").matchAll(/^\| ([\d.]+) \| `([\da-f]+)` \|/gm)];

export const releases: readonly string[] = rows.map(([, version = ""]) => version);

export function commitOf(release: string): string {
  const commit = rows.find(([, version]) => version === release)?.[2];
  if (commit === undefined) throw new Error(`docs/upgrading.md has no commit for ${release}`);
  return commit;
}

/** Where a release has the sources of its own functions. Those before 0.5 cannot be built here. */
const functionsFolderOf = (release: string) =>
  ["0.5", "0.6", "0.7", "0.8"].includes(release) ? "functions/src/library" : "lambda/src";

/** False in a shallow clone, and in a download without history. */
export const hasRelease = (release: string): boolean =>
  spawnSync("git", ["cat-file", "-e", commitOf(release)], { cwd: repository }).status === 0;

/**
 * Puts a release beside today's package in an app.
 *
 * @returns the function that installs the release, or `today`
 */
export async function addRelease(app: string, release: string) {
  const shelf = (version: string) => join(app, "node_modules", `.todoke-${version}`);
  await buildRelease(release, shelf(release));
  let installed = "today";
  return (version: string): void => {
    const home = join(app, "node_modules/todoke");
    renameSync(home, shelf(installed));
    renameSync(shelf(version), home);
    installed = version;
  };
}

/**
 * Builds what a deploy needs: the component, the handlers, the sweeper and the API. The release's
 * own build would need an install, and spends most of its time on types and the page.
 */
async function buildRelease(release: string, folder: string): Promise<void> {
  const commit = commitOf(release);
  const sources = mkdtempSync(join(tmpdir(), "todoke-release-"));
  try {
    await shell(repository, `git archive ${commit} "*.json" packages | tar x -C "${sources}"`);
    mkdirSync(join(sources, "node_modules"));
    symlinkSync(join(sources, "packages"), join(sources, "node_modules/@todoke"));
    const { scripts, files, devDependencies, ...manifest } = JSON.parse(
      readFileSync(join(sources, "package.json"), "utf8").replaceAll("packages/todoke/dist/", ""),
    );
    const today = JSON.parse(readFileSync(join(repository, "package.json"), "utf8"));
    const builds = [
      { index: "todoke/src/index.ts", subscriber: "todoke/src/subscriber.ts" },
      { sst: "todoke/src/sst/todoke.ts" },
      Object.fromEntries(
        ["api", "relay", "sweeper"].map((name) => [
          `functions/${name}`,
          `${functionsFolderOf(release)}/${name}.ts`,
        ]),
      ),
    ];
    for (const entryPoints of builds) {
      await build({
        absWorkingDir: join(sources, "packages"),
        entryPoints,
        outdir: folder,
        bundle: true,
        splitting: true,
        platform: "node",
        format: "esm",
        // The app has only the libraries that today's package installs.
        external: Object.keys({ ...today.dependencies, ...manifest.peerDependencies }),
        // For the libraries that a release bundles.
        nodePaths: globSync(join(repository, "packages/*/node_modules")),
        define: { TODOKE_VERSION: JSON.stringify(manifest.version) },
      });
    }
    const imports = { "#functions/*": "./functions/*.js", "#page/*": "./page/*" };
    writeInto(folder, "package.json", JSON.stringify({ ...manifest, imports }));
    writeInto(folder, "page/index.html", "<title>Todoke</title>");
  } finally {
    rmSync(sources, { recursive: true });
  }
}
