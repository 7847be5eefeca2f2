import { type CallingLine, lineThatCalled } from "./calling-line.ts";

/** As in `...args.link`, and as in `args.link?.includes(db)`. */
export type Use = "spread" | "property";

/** A spread of an object reads each key, also a symbol. Pulumi and JSON read no symbol. */
const SPREAD = Symbol("spread");

/**
 * Reports the uses of an empty list or object, each with its line. It cannot see `length` or
 * `Object.keys`. A Proxy around the value could, but `structuredClone` throws for a Proxy.
 *
 * @returns the function that makes the value an ordinary one again
 */
export function watchUses(
  empty: object,
  onUse: (use: Use, line: CallingLine | undefined) => void,
): () => void {
  const prototype: object = Object.getPrototypeOf(empty);
  function get(target: object, key: string | symbol, receiver: unknown): unknown {
    onUse(key === Symbol.iterator ? "spread" : "property", lineThatCalled(get));
    return Reflect.get(target, key, receiver);
  }
  function spread(): void {
    onUse("spread", lineThatCalled(spread));
  }
  Object.setPrototypeOf(empty, new Proxy(Object.create(prototype), { get }));
  Object.defineProperty(empty, SPREAD, { get: spread, enumerable: true, configurable: true });
  return () => {
    Object.setPrototypeOf(empty, prototype);
    Reflect.deleteProperty(empty, SPREAD);
  };
}
