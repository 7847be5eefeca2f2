import { readFileSync } from "node:fs";
import { SourceMap } from "node:module";
import { isAbsolute, relative } from "node:path";
import { fileURLToPath } from "node:url";

/**
 * Finds where in the app's own code an error was thrown. If a library threw it, this is the line
 * that called the library.
 *
 * A bundle's source map is read on the first error. Node's `--enable-source-maps` would read it on
 * every cold start.
 *
 * @param sourceMaps the maps read so far. Pass an empty one if a bundle may have been rebuilt.
 * @returns e.g. `src/events.ts:12`; undefined if the stack has no frame of the app
 */
export function sourceLocation(
  error: unknown,
  sourceMaps: SourceMaps = cached,
): string | undefined {
  if (!(error instanceof Error) || typeof error.stack !== "string") return undefined;
  // The message is removed first, because it may quote a payload that looks like a stack.
  for (const frame of error.stack.replace(error.message, "").split("\n")) {
    const [, file, line, column] = FRAME.exec(frame) ?? [];
    if (file === undefined || file.startsWith("node:") || NOT_THE_APP.test(file)) continue;
    const location = findOriginalLocation(file, Number(line), Number(column), sourceMaps);
    if (location !== undefined && !NOT_THE_APP.test(location)) return location;
  }
  return undefined;
}

const FRAME = /^\s+at (?:.*? \(|async )?(.+):(\d+):(\d+)\)?$/;
const NOT_THE_APP = /(^|[\\/])node_modules[\\/]/;

type SourceMaps = Map<string, SourceMap | undefined>;
const cached: SourceMaps = new Map();

function findOriginalLocation(
  file: string,
  line: number,
  column: number,
  sourceMaps: SourceMaps,
): string | undefined {
  const path = file.startsWith("file:///") ? fileURLToPath(file) : file;
  if (!sourceMaps.has(path)) sourceMaps.set(path, readSourceMap(path));
  const map = sourceMaps.get(path);
  if (map === undefined) return `${shortenPath(path)}:${line}`;
  const entry = map.findEntry(line - 1, column - 1);
  if (!("originalSource" in entry)) return undefined;
  return `${shortenPath(entry.originalSource)}:${entry.originalLine + 1}`;
}

function readSourceMap(path: string): SourceMap | undefined {
  try {
    return new SourceMap(JSON.parse(readFileSync(`${path}.map`, "utf8")));
  } catch {
    return undefined; // Not bundled, or deployed without its map.
  }
}

/** A map's paths start at the build folder, which is inside the app: `../../../src/events.ts`. */
const shortenPath = (path: string): string =>
  (isAbsolute(path) ? relative(".", path) : path).replaceAll("\\", "/").replace(/^(\.\.\/)+/, "");

/** An error whose stack starts at the app's call of `callee`. It is never thrown. */
export function captureCallSite(callee: (...args: never[]) => unknown): Error {
  const site = new Error();
  Error.captureStackTrace(site, callee);
  return site;
}
