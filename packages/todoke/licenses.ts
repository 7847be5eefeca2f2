import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/**
 * The licence notices of the libraries in a build, as Markdown. Their licences ask for this.
 *
 * @param modules the paths of all bundled files
 * @throws Error if a library has no notice
 */
export function licensesOf(modules: Iterable<string>): string {
  // The last `node_modules` counts: pnpm's store nests one inside the other.
  const libraryFolder = /^.*[\\/]node_modules[\\/](@[^\\/]+[\\/])?[^\\/]+/;
  const folders = new Set([...modules].flatMap((path) => libraryFolder.exec(path)?.[0] ?? []));
  return [
    "# Licenses",
    "The package contains these libraries. Those of the dashboard are in `page/licenses.md`.",
    ...[...folders].map(noticeOf).toSorted(),
  ].join("\n\n");
}

function noticeOf(folder: string): string {
  const read = (file: string) => readFileSync(join(folder, file), "utf8").trim();
  const { name, version, license } = JSON.parse(read("package.json"));
  const files = readdirSync(folder).filter((file) => /^(licen[cs]e|notice)\b/i.test(file));
  const notice = files.map(read).join("\n\n");
  if (!notice) throw new Error(`${name} has no licence notice, so it cannot be bundled`);
  return `## ${name} - ${version} (${license})\n\n${notice}`;
}
