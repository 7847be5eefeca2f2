// A part is one table, queue or topic of the component. An app can change a part in two ways: with
// a transform that it passes to Todoke, and with SST's global `$transform`, which finds the first
// in `args.transform`. One can cancel the other without an error:
//
// - `createPartTransform` wraps the app's transform, and notices if a `$transform` replaces it.
// - `watchForLostDefault` notices if a `$transform` tries to set a default there, without effect.
import { asObject } from "@todoke/core/base/object";
import { chainTransforms, isPlain } from "./function-args.ts";

export interface PartTransform {
  /**
   * What a `$transform` sees. Apps call it or spread it, so it is a function that has the
   * properties of the app's object.
   */
  readonly shown: (args: object, opts: unknown, name: string) => undefined;
  /**
   * The names of the arguments that a `$transform` has read from `shown`, as a spread does. Empty
   * if the function was called.
   */
  copied(): string[];
  /**
   * A warning if a `$transform` has replaced the app's transform. Call it after the resource has
   * its arguments.
   */
  warning(): string | undefined;
}

/** @param defaults they apply before the app's transform, if the function is called */
export function createPartTransform(
  part: string,
  transform: unknown,
  defaults?: object,
): PartTransform {
  let isCalled = false;
  const readKeys = new Set<string>();
  const shown: PartTransform["shown"] = (args, opts, name) => {
    isCalled = true;
    chainTransforms(defaults, transform)(args, opts, name);
  };
  const entries = Object.entries(isPlain(transform) ? transform : {});
  for (const [key, initial] of entries) {
    let value = initial;
    Object.defineProperty(shown, key, {
      enumerable: true,
      get() {
        readKeys.add(key);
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
    copied: () => (isCalled ? [] : [...readKeys]),
    warning: () =>
      hasEffect && !isCalled && readKeys.size === 0
        ? `${part} does not get the transform that you pass to Todoke, because a $transform replaces it. Let the $transform change the provider's resource instead, such as aws.dynamodb.Table. If the stage is deployed, first remove any name, key or FIFO setting from the transform that you pass, and read sst diff. Such a setting would replace the resource, and lose its content.`
        : undefined,
  };
}

/**
 * A `$transform` may set a default with `args.transform.queue ??= { … }`. That has no effect,
 * because Todoke's function `shown` is already there. Todoke cannot leave it undefined instead: the
 * default would then reach resources that are deployed without it, and a new key for a queue can
 * make SNS drop messages.
 *
 * @returns a function to call after each `$transform` has run. It returns a warning if one has read
 * `args.transform`, and none has changed it.
 */
export function watchForLostDefault(
  part: string,
  args: { transform?: unknown },
): () => string | undefined {
  let { transform } = args;
  const before = Object.entries(asObject(transform));
  let isRead = false;
  Object.defineProperty(args, "transform", {
    get() {
      isRead = true;
      return transform;
    },
    set(changed) {
      transform = changed;
    },
  });
  return () =>
    isRead && before.every(([key, shown]) => asObject(transform)[key] === shown)
      ? `${part} may lack a default that $transform sets in args.transform, because Todoke has already set that. Use a $transform of the provider's resource instead, such as aws.sqs.Queue.`
      : undefined;
}
