// Finds the source line that has called a function. Todoke uses it to see what an app's transform
// does with an argument.
import { existsSync, readFileSync } from "node:fs";

/** A line of the bundled configuration. */
export interface CallingLine {
  readonly text: string;
  /** The column of the call. It counts from 1. */
  readonly column: number;
}

const linesByFile = new Map<string, readonly string[]>();

/** @returns the line that has called `callee`, or undefined if its file cannot be read */
export function findCallingLine(callee: (...args: never[]) => unknown): CallingLine | undefined {
  // A built-in function, such as `Object.keys`, has no file.
  const site = captureCallSites(callee).find((candidate) => candidate.getFileName());
  const [file, number] = [site?.getFileName(), site?.getLineNumber()];
  if (!file || !number) return undefined;
  const text = readLines(file)[number - 1];
  if (text === undefined) return undefined;
  return { text, column: site?.getColumnNumber() ?? 1 };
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
