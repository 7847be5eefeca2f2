// Builds an earlier release from this repository's history.
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { writeInto } from "@todoke/testing/manual";
import { shell } from "@todoke/testing/shell";
import { build } from "esbuild";
import { repository } from "./sst/deploy.ts";

/** Version 0.2. */
const COMMIT = "2eb1e18";

/** False in a shallow clone, and in a download without history. */
export const hasRelease = (): boolean =>
  spawnSync("git", ["cat-file", "-e", COMMIT], { cwd: repository }).status === 0;

/**
 * Builds what a deploy needs of version 0.2: the component, the handlers, the sweeper and the API.
 * Its own build would need an install, and spends most of its time on types and the page.
 */
export async function buildRelease(folder: string): Promise<void> {
  const sources = mkdtempSync(join(tmpdir(), "todoke-release-"));
  try {
    await shell(repository, `git archive ${COMMIT} "*.json" packages | tar x -C "${sources}"`);
    const sourceOf = (name: string) => join(sources, "packages", name, "src");
    const { scripts, files, devDependencies, ...manifest } = JSON.parse(
      readFileSync(join(sources, "package.json"), "utf8").replaceAll("packages/todoke/dist/", ""),
    );
    const builds = [
      { index: "todoke/src/index.ts", subscriber: "todoke/src/subscriber.ts" },
      { sst: "todoke/src/sst/todoke.ts" },
      { "functions/api": "functions/src/api.ts", "functions/sweeper": "functions/src/sweeper.ts" },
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
        packages: "external",
        alias: Object.fromEntries(
          ["api", "core", "functions"].map((name) => [`@todoke/${name}`, sourceOf(name)]),
        ),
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
