import { type CallingLine, lineThatCalled } from "./calling-line.ts";
import { copyOf } from "./function-args.ts";

/** As in `...args.link`, `args.link.length` and `args.link?.includes(db)`. */
export type Use = "spread" | "length" | "property";

/** Set while `structuredClone` copies a watched value for this line. */
let cloningLine: CallingLine | undefined;
let isCloningAllowed = false;

/** Reports each use of the value, with its line. Call `allowCloning` before the app's code runs. */
export function watched(
  value: object,
  onUse: (use: Use, line: CallingLine | undefined) => void,
): object {
  // A clone is never undefined, so `structuredClone(args.link) ?? [mine]` is like `args.link.map(…) ?? [mine]`.
  const report = (use: Use, line: CallingLine | undefined) =>
    cloningLine ? onUse("property", cloningLine) : onUse(use, line);
  function get(target: object, key: string | symbol): unknown {
    const use = key === Symbol.iterator ? "spread" : key === "length" ? "length" : "property";
    report(use, lineThatCalled(get));
    return Reflect.get(target, key);
  }
  function ownKeys(target: object): (string | symbol)[] {
    report("spread", lineThatCalled(ownKeys));
    return Reflect.ownKeys(target);
  }
  return new Proxy(value, { get, ownKeys });
}

/**
 * `structuredClone` throws for a Proxy. After this, it tries again with a plain copy. That stays so,
 * because a transform can keep a watched value for a later `apply`.
 */
export function allowCloning(): void {
  if (isCloningAllowed) return;
  isCloningAllowed = true;
  const { structuredClone } = globalThis;
  globalThis.structuredClone = function clone(value, options) {
    try {
      return structuredClone(value, options);
    } catch {
      cloningLine = lineThatCalled(clone);
      try {
        return structuredClone(copyOf(value), options);
      } finally {
        cloningLine = undefined;
      }
    }
  };
}
