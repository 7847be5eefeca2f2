import type { Json } from "./frozen.ts";

/** Where an answer breaks a released schema. It may have more fields, and new values of an enum. */
export function answerFaults(released: Json, value: Json, schema: Json, place: string): string[] {
  if (schema.$ref) {
    return answerFaults(
      released,
      value,
      released.components.schemas[schema.$ref.split("/").at(-1)],
      place,
    );
  }
  const union: Json[] | undefined = schema.anyOf ?? schema.oneOf;
  if (union) {
    const each = union.map((one) => answerFaults(released, value, one, place));
    return each.toSorted((a, b) => a.length - b.length)[0] ?? [];
  }
  const all = (schema.allOf ?? []).flatMap((one: Json) =>
    answerFaults(released, value, one, place),
  );
  if (schema.const !== undefined && value !== schema.const)
    all.push(`${place} is not ${schema.const}`);
  const types = [schema.type ?? []].flat();
  if (types.length > 0 && !types.some((type) => isOf(value, type))) {
    return [
      ...all,
      `${place} is ${JSON.stringify(value)?.slice(0, 50)}, and was ${types.join(" or ")}`,
    ];
  }
  if (Array.isArray(value)) {
    return [
      ...all,
      ...value.flatMap((one, index) =>
        answerFaults(released, one, schema.items ?? {}, `${place}[${index}]`),
      ),
    ];
  }
  if (typeof value !== "object" || value === null) return all;
  for (const name of schema.required ?? []) {
    if (!(name in value)) all.push(`${place}.${name} is missing`);
  }
  for (const [name, one] of Object.entries<Json>(schema.properties ?? {})) {
    if (value[name] !== undefined)
      all.push(...answerFaults(released, value[name], one, `${place}.${name}`));
  }
  return all;
}

function isOf(value: Json, type: string) {
  if (type === "array") return Array.isArray(value);
  if (type === "null") return value === null;
  if (type === "integer") return Number.isInteger(value);
  if (type === "object")
    return typeof value === "object" && value !== null && !Array.isArray(value);
  return typeof value === type;
}
