// The app's transform of one table, queue or topic, as a `$transform` finds it in `args.transform`.
import { inOrder, isPlain } from "./function-args.ts";

export interface PartTransform {
  /** Apps call it, or spread it. So it is a function that has the properties of the app's object. */
  readonly shown: (args: object, opts: unknown, name: string) => undefined;
  /** The arguments that a `$transform` has copied, if it has not called the function. */
  copied(): string[];
  /** Ask when the resource has its arguments. */
  warning(): string | undefined;
}

/** @param part its name */
export function createPartTransform(part: string, transform: unknown): PartTransform {
  let isCalled = false;
  const read = new Set<string>();
  const shown: PartTransform["shown"] = (args, opts, name) => {
    isCalled = true;
    inOrder(transform)(args, opts, name);
  };
  const entries = Object.entries(isPlain(transform) ? transform : {});
  for (const [key, given] of entries) {
    let value = given;
    Object.defineProperty(shown, key, {
      enumerable: true,
      get() {
        read.add(key);
        return value;
      },
      set(changed) {
        value = changed;
      },
    });
  }
  const hasEffect = typeof transform === "function" || entries.length > 0;
  return {
    shown,
    copied: () => (isCalled ? [] : [...read]),
    warning: () =>
      hasEffect && !isCalled && read.size === 0
        ? `${part} does not get the transform that you pass to Todoke, because a $transform replaces it. In the $transform, spread it if it is an object, and call it if it is a function.`
        : undefined,
  };
}
