// What the role `viewer` may see of the API's responses. Each text in a response's schema has a
// mark: public, payload (hidden from viewers) or error (shortened for viewers). `filterForRole`
// applies the marks.
import { z } from "@hono/zod-openapi";
import type { Role } from "./caller.ts";

/** The object that holds a field, before anything in it is hidden. */
export type Siblings = Readonly<Record<string, unknown>>;

/** Returns the part of an error that viewers get. Its own result must pass it unchanged. */
export type Shorten = (error: string, siblings: Siblings) => string | undefined;

export type Mark =
  | { readonly kind: "public" }
  | { readonly kind: "payload"; readonly when: (siblings: Siblings) => boolean }
  | { readonly kind: "error"; readonly shorten: Shorten };

type Schema = z.core.$ZodType;

// The marks are not in Zod's metadata, which would appear in the OpenAPI document. `.describe()`
// and `.openapi()` keep a schema's definition, and so its mark. A check such as `.min()` must come
// before the mark.
const marks = new WeakMap<z.core.$ZodTypeDef, Mark>();

export const getVisibilityMark = (schema: Schema): Mark | undefined => marks.get(schema._zod.def);

function withMark<S extends Schema>(schema: S, mark: Mark): S {
  const definition: S["_zod"]["def"] = z.core.util.mergeDefs(schema._zod.def);
  const marked = z.core.clone(schema, definition, { parent: true });
  marks.set(marked._zod.def, mark);
  return marked;
}

/**
 * Every role gets the field. An object cannot be public as a whole: a new field would be public
 * too.
 */
export const markPublic = <S extends Schema & { type: "string" | "record" | "unknown" }>(
  schema: S,
): S => withMark(schema, { kind: "public" });

/**
 * Viewers do not get the field.
 *
 * @param when for a field that is payload only in some responses
 */
export const markPayload = <S extends Schema>(
  schema: S,
  when: (siblings: Siblings) => boolean = () => true,
): S => withMark(schema, { kind: "payload", when });

/** An error, of which viewers get a part. */
export const markError = (shorten: Shorten) => withMark(z.string(), { kind: "error", shorten });

/**
 * AWS's messages name resources and accounts. Of `ThrottlingException: …` this keeps the name, and
 * any text of ours before it. It keeps a text without such a name, so it is not for the app's errors.
 */
export const withoutAwsMessage = (error: string): string =>
  error.replace(/\b([A-Z][A-Za-z0-9.]*): [\s\S]*$/, "$1");

export const PublicText = markPublic(z.string());
export const PayloadText = markPayload(z.string());
export const AwsError = markError(withoutAwsMessage);

/**
 * Copies what this role may see of a value. A second call with the result changes nothing.
 *
 * No role gets a field that the schema lacks. Viewers also get no text that lacks a mark.
 */
export function filterForRole<S extends z.ZodType>(
  schema: S,
  value: z.output<S>,
  role: Role,
): z.output<S> {
  const seesAll = role === "operator" || role === "admin";
  // A test checks that each payload field of a viewer's response is optional.
  return copyVisible(schema, value, {}, seesAll) as z.output<S>;
}

/** @returns undefined to leave the value out */
function copyVisible(
  schema: Schema,
  value: unknown,
  siblings: Siblings,
  seesAll: boolean,
): unknown {
  if (value === undefined || value === null) return value;
  const mark = seesAll ? undefined : getVisibilityMark(schema);
  if (mark?.kind === "payload" && mark.when(siblings)) return undefined;
  if (mark?.kind === "error")
    return typeof value === "string" ? mark.shorten(value, siblings) : undefined;

  const definition = getZodDefinition(schema);
  switch (definition.type) {
    case "optional":
      return copyVisible(definition.innerType, value, siblings, seesAll);
    case "object":
      return isObject(value) ? copyFields(definition.shape, value, seesAll) : undefined;
    case "array":
      if (!Array.isArray(value)) return undefined;
      return value
        .map((item) => copyVisible(definition.element, item, siblings, seesAll))
        .filter((item) => item !== undefined);
    case "union": {
      const option = chooseUnionOption(definition, value);
      return option && copyVisible(option, value, siblings, seesAll);
    }
    case "number":
    case "boolean":
    case "enum":
    case "literal":
      return isObject(value) ? undefined : value;
    default:
      if (!seesAll && mark === undefined) return undefined;
      return isObject(value) ? structuredClone(value) : value;
  }
}

function copyFields(shape: z.core.$ZodShape, fields: Siblings, seesAll: boolean): Siblings {
  const visible: Record<string, unknown> = {};
  for (const name of Object.keys(fields)) {
    const schema = Object.hasOwn(shape, name) ? shape[name] : undefined;
    const value = schema && copyVisible(schema, fields[name], fields, seesAll);
    if (value !== undefined) visible[name] = value;
  }
  return visible;
}

/**
 * If the union has a discriminator, that alone decides. A timeline step of an old row must not
 * vanish only because its time is invalid.
 */
function chooseUnionOption(union: z.core.$ZodUnionDef, value: unknown): Schema | undefined {
  if (!("discriminator" in union))
    return union.options.find((option) => z.safeParse(option, value).success);
  const name = String(union.discriminator);
  return union.options.find((option) => {
    const values: ReadonlySet<unknown> | undefined = option._zod.propValues?.[name];
    return isObject(value) && values?.has(value[name]);
  });
}

// `$ZodTypes` is the union of all of Zod's schemas, so that `type` narrows the definition.
export const getZodDefinition = (schema: Schema) => (schema as z.core.$ZodTypes)._zod.def;

const isObject = (value: unknown): value is Siblings => typeof value === "object" && value !== null;
