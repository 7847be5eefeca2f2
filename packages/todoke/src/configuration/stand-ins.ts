// Stand-ins for the parts of SST, Pulumi and the providers that the local system does not run. A
// stand-in is a proxy that accepts any use, so that `sst.config.ts` runs to its end without AWS.
import { asObject } from "@todoke/core/base/object";

/**
 * What a stand-in becomes in a string. This character is invisible, and shows later that the string
 * has an unknown part.
 */
export const UNKNOWN_TEXT = "\u2063";

let awaitedCalls = 0;
/** Grows when the configuration awaits a stand-in, such as the result of `aws.getCallerIdentity()`. */
export const countAwaitedCalls = (): number => awaitedCalls;

/** Any value. It can be called, constructed, extended and awaited, has every property, and does nothing. */
export const anything: object = new Proxy(nothing, {
  get(_, key, receiver) {
    // The result of a call can be awaited. A constructed resource must not look like a promise.
    if (key === "then") return receiver === anything ? resolveToStandIn : undefined;
    if (key === Symbol.toPrimitive || key === "toJSON") return () => UNKNOWN_TEXT;
    if (key === Symbol.iterator) return [].values;
    // Otherwise `links.concat(secret)` would take it for an empty list.
    if (key === Symbol.isConcatSpreadable) return undefined;
    return anything;
  },
  // Derived objects keep the properties that are set on them.
  set: (_, key, value, receiver) =>
    receiver === anything ||
    Reflect.defineProperty(receiver, key, {
      value,
      writable: true,
      enumerable: true,
      configurable: true,
    }),
  apply: () => anything,
  // A subclass keeps its own methods.
  construct: (_, __, newTarget) =>
    newTarget === anything ? anything : Object.create(newTarget.prototype),
});

/** Not an arrow function, because it must be constructible. */
function nothing(): void {}

/**
 * The `then` of `anything`. It resolves to a derived object, which has no `then`, so that `await`
 * ends.
 */
function resolveToStandIn(next?: (value: object) => unknown): object {
  awaitedCalls += 1;
  next?.(Object.create(anything));
  return anything;
}

const NO_PROPERTY = Symbol();

/** Only a stand-in has every property. */
export const isStandIn = (value: unknown): boolean => asObject(value)[NO_PROPERTY] === anything;

/** A stand-in with some real properties. */
export const createStandIn = (properties: object): object =>
  Object.assign(Object.create(anything), properties);

/** Decides what the members of a namespace do. An example of `path` is `aws.ssm.Parameter`. */
export interface Members {
  /** @returns the real member, or undefined for a stand-in */
  find(path: string): unknown;
  /** For `new`, and with `isExisting` for the class's `get`. */
  create(path: string, instance: object, args: readonly unknown[], isExisting: boolean): void;
  /** Adds to the prototype of a class, when that is first used. */
  prepare(path: string, prototype: object): void;
}

/**
 * A stand-in such as `aws`. Unlike `anything`, each name in it is a class of its own, so that
 * `$transform` and `Linkable.wrap` can tell them apart.
 */
export function createNamespace(path: string, members: Members): object {
  function Class(): void {}
  const prototype: object = Object.create(anything);
  Class.prototype = prototype;
  members.prepare(path, prototype);
  const create = (classPrototype: object, args: readonly unknown[], isExisting: boolean) => {
    const instance: object = Object.create(classPrototype);
    members.create(path, instance, args, isExisting);
    return instance;
  };
  const children = new Map<string | symbol, unknown>([
    ["prototype", prototype],
    ["then", undefined],
    ["get", (...args: unknown[]) => create(prototype, args, true)],
    [Symbol.hasInstance, Function.prototype[Symbol.hasInstance]],
  ]);
  return new Proxy(Class, {
    get(_, key) {
      if (children.has(key)) return children.get(key);
      if (typeof key === "symbol" || key === "toJSON") return Reflect.get(anything, key);
      const child = members.find(`${path}.${key}`) ?? createNamespace(`${path}.${key}`, members);
      children.set(key, child);
      return child;
    },
    apply: () => anything,
    construct: (_, args, newTarget) => create(newTarget.prototype, args, false),
  });
}
