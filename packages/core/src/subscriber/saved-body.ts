// A SQL function can run again after a rollback, and its first run may have changed the
// notification's body, for example with `items.pop()`. The handler holds references to the body's
// parts, so they are restored in place.
import { inspect } from "node:util";

/**
 * @returns a function that restores the body. It returns false if a change remains: a handler can
 * put anything into the body, such as a `Map`.
 */
export function saveBody(body: unknown): () => boolean {
  const asText = () => inspect(body, { depth: null, maxArrayLength: null, maxStringLength: null });
  const initialText = asText();
  const saved = new Map<object, PropertyDescriptorMap>();
  const parts = [body];
  for (const part of parts) {
    if (typeof part !== "object" || part === null || saved.has(part)) continue;
    const fields = Object.getOwnPropertyDescriptors(part);
    saved.set(part, fields);
    for (const { value } of Object.values(fields)) parts.push(value);
  }
  return () => {
    if (asText() === initialText) return true;
    for (const [part, fields] of saved) {
      // All are deleted first, so that the fields get their order back.
      for (const name of Object.keys(part)) Reflect.deleteProperty(part, name);
      for (const [name, field] of Object.entries(fields)) Reflect.defineProperty(part, name, field);
    }
    return asText() === initialText;
  };
}
