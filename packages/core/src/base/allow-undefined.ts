/**
 * Lets each optional field be undefined, also with `exactOptionalPropertyTypes`.
 *
 * Use it on a public function's parameter, and leave the exported type as it is. Apps also read those
 * types: with `| undefined` in them, `{ ...defaults, ...options }` would no longer compile.
 *
 * TypeScript cannot infer type arguments through this type. Where it must, or where options are
 * nested, the exported type has a last parameter `Missing`. The function passes {@link Unset} for it.
 */
export type AllowUndefined<Fields> = {
  [Name in keyof Fields]: Fields[Name] | (undefined extends Fields[Name] ? undefined : never);
};

/**
 * `undefined` if the app sets `exactOptionalPropertyTypes`. Otherwise an optional field accepts
 * undefined anyway, and `never` lets a function's parameter be the same type as the exported one.
 */
export type Unset = { field: undefined } extends { field?: string } ? never : undefined;

/** `AllowUndefined` at each level of plain data. */
export type AllowUndefinedDeep<Value> = Value extends object
  ? AllowUndefined<{ [Name in keyof Value]: AllowUndefinedDeep<Value[Name]> }>
  : Value;
