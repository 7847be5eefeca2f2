// Types that let a public function accept more in a call, without breaking apps that derive their
// own types from its signature.

/**
 * Lets a call pass `Value`, without adding it to the types that apps take from the function. It
 * looks up `Use` in an object type: the key "call" gives `Value`, and `string` gives `Otherwise`.
 *
 * An app's wrapper or fake can have the type `typeof webhook`, and read `options.secret`. It would
 * stop compiling if that parameter simply accepted more.
 *
 * Give the function a last type parameter `Use extends string = "call"`. In a call, TypeScript takes
 * the default, and this type is `Value`. Inside a wrapper, and in `Parameters`, it takes the constraint
 * `string`, and this type is `Otherwise`. The same is true in the function's own body, so the compiler
 * does not check that it handles `Value`.
 *
 * TypeScript must never infer `Use` from an argument. So pass it as `NoInfer<Use>`. `Lowercase` has
 * the same purpose: without it, an argument `all[key]` sets `Use` to the type of its key.
 *
 * A constructor cannot have type parameters, so it cannot use this type. Give it two overloads, and
 * put the narrower one last: `ConstructorParameters` reads that one.
 */
export type InCall<Use extends string, Value, Otherwise = never> = ({ call: Value } & Record<
  string,
  Otherwise
>)[Lowercase<Use>];

/**
 * A parameter of the type `Options`, for which a call may also pass `Other`.
 *
 * The third argument of `InCall` repeats the fields of `Options`, so that a wrapper's
 * `{ to, ...rest }` keeps them. See `withRest` in todoke/test/strict-types.test.ts.
 */
export type OrInCall<Use extends string, Options, Other> =
  | Options
  | InCall<
      NoInfer<Use>,
      Other,
      string extends Use ? never : { -readonly [Name in keyof Options]: Options[Name] }
    >;

/**
 * Lets each optional field be undefined, also with `exactOptionalPropertyTypes`.
 *
 * Use it with {@link InCall} on a parameter, and leave the exported type as it is. Apps also read those
 * types: with `| undefined` in them, `{ ...defaults, ...options }` would no longer compile.
 *
 * TypeScript cannot infer type arguments through this type. Where it must, or where options are
 * nested, the exported type has its own last parameter `Missing`: the type that its optional fields
 * accept besides their values. With `never` they stay as they are, and with `undefined` they may be
 * undefined.
 */
export type AllowUndefined<Fields, Missing = undefined> = {
  [Name in keyof Fields]: Fields[Name] | (undefined extends Fields[Name] ? Missing : never);
};

/** `AllowUndefined` at each level of plain data. */
export type AllowUndefinedDeep<Value> = Value extends object
  ? AllowUndefined<{ [Name in keyof Value]: AllowUndefinedDeep<Value[Name]> }>
  : Value;
