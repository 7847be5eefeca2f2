import { findCallingLine } from "./calling-line.ts";

/**
 * Calls `onChoice` if a transform assigns a Lambda function's architecture. The value alone cannot
 * show that, because Todoke has already set it to "arm64". It must stay set: with undefined,
 * `args.architecture ??= "x86_64"` would move a deployed function to another architecture.
 */
export function watchArchitecture(args: { architecture?: unknown }, onChoice: () => void): void {
  let { architecture } = args;
  let lastReadLine: string | undefined;
  function get(): unknown {
    lastReadLine = findCallingLine(get);
    return architecture;
  }
  function set(value: unknown): void {
    // `args.architecture = args.architecture ?? "x86_64"` only assigns Todoke's value again.
    if (value !== architecture || findCallingLine(set) !== lastReadLine) onChoice();
    architecture = value;
  }
  Object.defineProperty(args, "architecture", { get, set, enumerable: true, configurable: true });
}
