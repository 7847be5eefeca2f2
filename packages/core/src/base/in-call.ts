/**
 * Lets a call pass `Value`, without adding it to the types that apps take from the function.
 *
 * An app's wrapper or fake can have the type `typeof webhook`, and read `options.secret`. It would
 * stop compiling if that parameter simply accepted more.
 *
 * Give the function a last type parameter `Use extends string = "call"`. In a call, TypeScript takes
 * the default, and this type is `Value`. Inside a wrapper, and in `Parameters`, it takes the constraint
 * `string`, and this type is `never`. The same is true in the function's own body, so the compiler does
 * not check that it handles `Value`.
 *
 * A constructor has no type parameters. Give it two overloads: `ConstructorParameters` reads the last.
 */
export type InCall<Use extends string, Value> = ({ call: Value } & Record<string, never>)[Use];

/**
 * Lets each optional field be undefined, also with `exactOptionalPropertyTypes`. A public function
 * passes `InCall<Use, undefined>` for `Missing`.
 *
 * Use it on the function's parameter, and leave the exported type as it is. Apps also read those
 * types: with `| undefined` in them, `{ ...defaults, ...options }` would no longer compile.
 *
 * TypeScript cannot infer type arguments through this type. Where it must, or where options are
 * nested, the exported type has its own last parameter `Missing`.
 */
export type AllowUndefined<Fields, Missing = undefined> = {
  [Name in keyof Fields]: Fields[Name] | (undefined extends Fields[Name] ? Missing : never);
};

/** `AllowUndefined` at each level of plain data. */
export type AllowUndefinedDeep<Value, Missing = undefined> = Value extends object
  ? AllowUndefined<{ [Name in keyof Value]: AllowUndefinedDeep<Value[Name], Missing> }, Missing>
  : Value;
