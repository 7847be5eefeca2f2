// Reads, sets and verifies the version of a library in a copy of the repository.
import { existsSync, globSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Library } from "./libraries.ts";

const readInCopy = (copy: string, file: string): string => readFileSync(join(copy, file), "utf8");

export function readPinnedVersion(
  copy: string,
  { name, pins: [[file, pattern]] }: Library,
): string {
  const version = pattern.exec(readInCopy(copy, file))?.[0];
  if (version === undefined) throw new Error(`${file} has no version of ${name}.`);
  return version;
}

/**
 * `package.json` names neither the alias of Drizzle 1.0 nor Prisma 8. For those two, the range is
 * the pinned version and every later one.
 */
export function readAllowedRange(copy: string, library: Library): string {
  const { dependencies, peerDependencies } = JSON.parse(readInCopy(copy, "package.json"));
  return (
    { ...dependencies, ...peerDependencies }[library.name] ??
    `>=${readPinnedVersion(copy, library)}`
  );
}

/**
 * Considers only releases and release candidates. Drizzle also publishes builds such as
 * `1.0.0-rc.5-ab785fc`.
 */
export function findNewestVersion(versions: readonly string[]): string | undefined {
  // A release comes after its candidates.
  const toSortKey = (version: string) => (version.includes("-") ? version : `${version}-z`);
  return versions
    .filter((version) => /^[\d.]+(-rc\.\d+)?$/.test(version))
    .toSorted((a, b) => toSortKey(a).localeCompare(toSortKey(b), "en", { numeric: true }))
    .at(-1);
}

export function setVersion(copy: string, { name, pins }: Library, version: string): void {
  for (const [file, pattern] of pins) {
    const text = readInCopy(copy, file);
    if (!pattern.test(text)) throw new Error(`${file} has no version of ${name}.`);
    writeFileSync(join(copy, file), text.replace(pattern, version));
  }
}

/**
 * Each version that a test can load. Call this after the tests, which install Prisma and SST's
 * components.
 */
export function readInstalledVersions(copy: string, { name }: Library): string[] {
  const exists = (file: string) => existsSync(join(copy, file));
  const versions = [".", ...globSync(["packages/*", ".todoke/*"], { cwd: copy })]
    .map((folder) => join(folder, "node_modules", name, "package.json"))
    .filter(exists)
    .map((file): string => JSON.parse(readInCopy(copy, file)).version);
  const sstPlatformVersionFile = ".sst/platform/version";
  if (name === "sst" && exists(sstPlatformVersionFile))
    versions.push(readInCopy(copy, sstPlatformVersionFile).trim());
  return [...new Set(versions)].sort();
}
