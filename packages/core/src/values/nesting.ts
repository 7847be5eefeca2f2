// `JSON.stringify`, copies and recursive schemas overflow the stack on a value with some thousands of
// levels. The exact depth depends on the runtime, so a value is refused only when that has happened.
import { DefinitionFault } from "../base/errors.ts";
import { limits } from "../base/limits.ts";
import { markAsOwnError } from "../base/quoting.ts";

/** The figure is `limits.jsonLevelCount`. Formatting it would load ICU's data in each cold start. */
export const TOO_DEEP = "is nested too deeply. Keep it within 1,000 levels";

export class NestedTooDeeply extends DefinitionFault {}

/**
 * Runs a function that recurses into a value.
 *
 * @param name what the message calls the value. It must hold nothing of a payload.
 * @throws NestedTooDeeply in place of a stack overflow, if the value's depth explains it
 */
export function explainOverflow<Result>(value: unknown, name: string, run: () => Result): Result {
  try {
    return run();
  } catch (error) {
    // A `toJSON()` or a transform of the app can also call itself without end.
    if (!isStackOverflow(error) || !isTooDeep(value)) throw error;
    throw markAsOwnError(new NestedTooDeeply(`${name} ${TOO_DEEP}`));
  }
}

/** Not `instanceof`, because jest runs tests with another `RangeError`. */
const isStackOverflow = (error: unknown): boolean =>
  isObject(error) && /^Maximum call stack/.test(String(Reflect.get(error, "message")));

const isObject = (value: unknown): value is object => typeof value === "object" && value !== null;

/** Call it only after a failure, because many values beyond the limit work. */
export function isTooDeep(value: unknown): boolean {
  let level = [value].filter(isObject);
  for (let depth = 0; depth < limits.jsonLevelCount && level.length > 0; depth++)
    level = [...new Set(level.flatMap((part) => Object.values(part).filter(isObject)))];
  return level.length > 0;
}
