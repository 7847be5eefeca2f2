/** An object whose fields must each be checked before use. */
export type UnknownObject = Readonly<Record<PropertyKey, unknown>>;

/**
 * Lets you read the fields of any value, such as a thrown one. It is JavaScript's `Object(value)`,
 * which TypeScript types as `any`.
 *
 * @returns an object, array, function or proxy itself, without reading from it; `{}` for null and
 *   undefined; and a wrapper such as `new String("a")` for any other value
 */
export const asObject: (value: unknown) => UnknownObject = Object;
