import { createHash } from "node:crypto";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** Every file that can change a build. */
const INPUTS = [
  "{package.json,pnpm-lock.yaml,CHANGELOG.md}",
  "docs/**/*.md",
  "packages/*/*.{ts,html,md}",
  "packages/*/{src,public}/**/*.{ts,tsx,js,mjs,json,css,svg}",
];

/**
 * The version of a build: the manifest's version and a hash of the sources. It does not use the
 * commit: an archive from GitHub has no `.git`, and a clone may have uncommitted changes.
 *
 * @returns for example `0.4.0-b1a2b3c4d`. The `b` keeps a hash of only digits valid in semver.
 */
export function buildVersion(repository: string): string {
  const read = (file: string): string => readFileSync(join(repository, file), "utf8");
  const files = globSync(INPUTS, { cwd: repository })
    .map((file) => file.replaceAll("\\", "/"))
    .filter((file) => !/\.test\.tsx?$|sst-env\.d\.ts$|^packages\/testing\//.test(file));
  const hash = createHash("sha256");
  for (const file of files.toSorted()) {
    // Git on Windows may change the line ends.
    hash.update(`${file}\0${read(file).replaceAll("\r\n", "\n")}\0`);
  }
  const { version }: { version: string } = JSON.parse(read("package.json"));
  return `${version}-b${hash.digest("hex").slice(0, 8)}`;
}
