// Finds the source line that has called a function. Todoke uses it to see whether an app's transform
// chooses an architecture.
import { existsSync, readFileSync } from "node:fs";

const linesByFile = new Map<string, readonly string[]>();

/** @returns the line that has called `callee`, or undefined if its file cannot be read */
export function findCallingLine(callee: (...args: never[]) => unknown): string | undefined {
  // A built-in function, such as `Object.keys`, has no file.
  const site = captureCallSites(callee).find((candidate) => candidate.getFileName());
  const [file, number] = [site?.getFileName(), site?.getLineNumber()];
  if (!file || !number) return undefined;
  return readLines(file)[number - 1];
}

/**
 * Uses call sites, and not the text of a stack: SST runs Node with `--enable-source-maps`, so that
 * text names the source file, with a line that SST's added imports have moved.
 */
function captureCallSites(callee: (...args: never[]) => unknown): NodeJS.CallSite[] {
  const { prepareStackTrace } = Error;
  Error.prepareStackTrace = (_, sites) => sites;
  try {
    const trace: { stack?: unknown } = {};
    Error.captureStackTrace(trace, callee);
    return Array.isArray(trace.stack) ? trace.stack : [];
  } finally {
    Error.prepareStackTrace = prepareStackTrace;
  }
}

function readLines(file: string): readonly string[] {
  const cached = linesByFile.get(file);
  if (cached) return cached;
  const path = file.startsWith("file:") ? new URL(file) : file;
  const lines = existsSync(path) ? readFileSync(path, "utf8").split("\n") : [];
  linesByFile.set(file, lines);
  return lines;
}
