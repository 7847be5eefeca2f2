// Finds the attributes that the schema of a `get` names, so that the row's guard can also check the
// missing ones. A Standard Schema cannot list its attributes.
import { asObject } from "../base/object.ts";

export interface WatchedRow {
  /** Give this to the schema. */
  readonly row: object;
  /**
   * Call it after the schema has run.
   *
   * @returns false if the schema works on a copy of the row, and its attributes cannot be found
   */
  addNamesBehindCopy(schema: unknown): boolean;
}

/**
 * Wraps the row in a proxy that notes which attributes are asked for. A schema asks the row for
 * each of its attributes, also for the missing ones. That fails behind a step that copies the row,
 * such as `z.preprocess` or `.pipe`: the next step asks the copy. The names are then taken from the
 * schema's definition.
 *
 * @param names receives the name of each attribute that the schema asks for
 * @param onRead gets each attribute whose value is read, also later if the schema returns the row itself
 */
export function watchRow(
  row: Record<string, unknown>,
  names: Set<string>,
  onRead?: (name: string) => void,
): WatchedRow {
  let hasAskedBeforeCopy = false;
  let isCopied = false;
  const note = (name: string | symbol) => {
    if (typeof name !== "string" || name in Object.prototype) return;
    names.add(name);
    hasAskedBeforeCopy ||= !isCopied;
  };
  const proxy = new Proxy(row, {
    get(_, name) {
      note(name);
      if (typeof name === "string") onRead?.(name);
      return Reflect.get(row, name);
    },
    has(_, name) {
      note(name);
      return name in row;
    },
    getOwnPropertyDescriptor(_, name) {
      note(name);
      return Reflect.getOwnPropertyDescriptor(row, name);
    },
    ownKeys() {
      // Code that lists the row's keys is taken to be copying it.
      isCopied = true;
      return Reflect.ownKeys(row);
    },
  });
  return {
    row: proxy,
    addNamesBehindCopy(schema) {
      if (!isCopied) return true;
      const declared = findDeclaredNames(schema);
      for (const name of declared) names.add(name);
      return hasAskedBeforeCopy || declared.length > 0;
    },
  };
}

/** Where Zod 3, Zod 4 and Valibot keep the schemas that get the same value as the outer one. */
const INNER_SCHEMAS = "in out schema innerType type options left right pipe wrapped".split(" ");

/** The attributes of each object schema that gets the whole row. Empty for other libraries. */
function findDeclaredNames(schema: unknown): string[] {
  const names: string[] = [];
  // A set visits each schema once, also in a recursive one.
  const schemas = new Set([schema]);
  for (const current of schemas) {
    if (typeof current !== "object" || current === null) continue;
    const { _zod, _def } = asObject(current);
    const definition = asObject(asObject(_zod).def ?? _def ?? current);
    const { shape, entries, getter } = definition;
    names.push(...Object.keys((typeof shape === "function" ? shape() : (shape ?? entries)) ?? {}));
    for (const inner of INNER_SCHEMAS.flatMap((field) => definition[field])) schemas.add(inner);
    // z.lazy(). Valibot's getter needs the value.
    if (definition !== current && typeof getter === "function") schemas.add(getter());
  }
  return names;
}
