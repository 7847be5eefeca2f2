import { lineThatCalled } from "./calling-line.ts";

/**
 * Calls `onChoice` if a transform assigns the function's architecture. The value cannot show that,
 * because it is "arm64" already. It must stay so: with undefined, `args.architecture ??= "x86_64"`
 * would move a deployed function.
 */
export function watchArchitecture(args: { architecture?: unknown }, onChoice: () => void): void {
  let { architecture } = args;
  let readIn: string | undefined;
  function get(): unknown {
    readIn = lineThatCalled(get)?.text;
    return architecture;
  }
  function set(value: unknown): void {
    // `args.architecture = args.architecture ?? "x86_64"` only assigns Todoke's value again.
    if (value !== architecture || lineThatCalled(set)?.text !== readIn) onChoice();
    architecture = value;
  }
  Object.defineProperty(args, "architecture", { get, set, enumerable: true, configurable: true });
}
