// Drizzle and Kysely send a write only at the end of a chain of calls. This file follows each chain,
// so that the gate knows of a complete write that the function never sends.
import { asObject } from "@todoke/core/base/object";
import { type Gate, intercept, type UnsentWrite } from "./gate.ts";

/** Before one of these methods, a builder has nothing to write, so code may drop it. */
const COMPLETES = /^(values|defaultValues|select|expression|set|then[A-Z]\w*)$/;

/** @param methods those of `tx` that start a write. Each maps to whether that write is complete already. */
export function watchBuilders(tx: object, methods: Record<string, boolean>, gate: Gate): void {
  for (const [name, isComplete] of Object.entries(methods))
    intercept(tx, name, (build, args) => watchBuilder(asObject(build(...args)), isComplete, gate));
}

/** @returns the builder for the app's function */
export function watchBuilder(first: object, isComplete: boolean, gate: Gate): object {
  let write: UnsentWrite | undefined = isComplete ? gate.expectWrite() : undefined;
  const follow = (builder: object): object =>
    new Proxy(builder, {
      get(_, name) {
        const member = Reflect.get(builder, name);
        if (typeof member !== "function" || name in Object.prototype) return member;
        return (...args: unknown[]) => {
          const result = Reflect.apply(member, builder, args);
          if (COMPLETES.test(String(name))) write ??= gate.expectWrite();
          if (isBuilder(result)) return follow(result);
          // The app has sent the write, or has taken its SQL or a prepared statement.
          write?.use();
          return result;
        };
      },
    });
  return follow(first);
}

const BUILDER_METHODS = ["returning", "values", "set", "using", "thenDoNothing"];

const isBuilder = (value: unknown): value is object =>
  BUILDER_METHODS.some((name) => typeof asObject(value)[name] === "function");
