import type { Json } from "./frozen.ts";

/**
 * Compares two OpenAPI documents. Every request that was valid must stay valid, and every field of an
 * answer must stay. Additions, descriptions and the names of schemas do not count.
 *
 * @returns what `now` has lost
 */
export function contractLosses(was: Json, now: Json): string[] {
  /** The alternatives of a schema, without `$ref` and `allOf`. */
  function variants(schema: Json, document: Json): Json[] {
    if (schema.$ref)
      return variants(document.components.schemas[schema.$ref.split("/").at(-1)], document);
    const { anyOf, oneOf, allOf = [], ...own } = schema;
    const parts: Json[][] = allOf.map((one: Json) => variants(one, document));
    if (anyOf ?? oneOf)
      parts.push((anyOf ?? oneOf).flatMap((one: Json) => variants(one, document)));
    const merge = (a: Json, b: Json) => ({
      ...a,
      ...b,
      properties: { ...a.properties, ...b.properties },
      required: [...(a.required ?? []), ...(b.required ?? [])],
    });
    return parts.reduce((all, part) => all.flatMap((a) => part.map((b) => merge(a, b))), [own]);
  }

  /** Each old alternative needs a new one that covers it. */
  const compare = (before: Json, after: Json, place: string, isRequest: boolean): string[] =>
    variants(before, was).flatMap((old) => {
      const each = variants(after, now).map((one) => compareOne(old, one, place, isRequest));
      return each.toSorted((a, b) => a.length - b.length)[0] ?? [];
    });

  function compareOne(old: Json, one: Json, place: string, isRequest: boolean): string[] {
    const [narrow, wide] = isRequest ? [old, one] : [one, old];
    const types = [wide.type ?? []]
      .flat()
      .flatMap((type) => (type === "number" ? [type, "integer"] : type));
    if (types.length > 0 && ![narrow.type].flat().every((type) => types.includes(type))) {
      return [`${place} is ${one.type}, and was ${old.type}`];
    }
    const all = (old.enum ?? [])
      .filter((word: string) => one.enum?.includes(word) === false)
      .map((word: string) => `${place} has lost "${word}"`);
    for (const name of (wide.required ?? []).filter(
      (each: Json) => !narrow.required?.includes(each),
    )) {
      all.push(`${place}.${name} is ${isRequest ? "required now" : "no longer always there"}`);
    }
    if (isRequest) {
      const lowered = ["maximum", "maxLength", "maxItems"].filter(
        (limit) => one[limit] < old[limit],
      );
      const raised = ["minimum", "minLength", "minItems"].filter(
        (limit) => one[limit] > old[limit],
      );
      all.push(
        ...[...lowered, ...raised].map(
          (limit) => `${place}: ${limit} is ${one[limit]}, and was ${old[limit]}`,
        ),
      );
    }
    for (const [name, field] of Object.entries<Json>(old.properties ?? {})) {
      const next = one.properties?.[name];
      all.push(
        ...(next
          ? compare(field, next, `${place}.${name}`, isRequest)
          : [`${place}.${name} is gone`]),
      );
    }
    return old.items
      ? [...all, ...compare(old.items, one.items ?? {}, `${place}[]`, isRequest)]
      : all;
  }

  const json = (part: Json) => part?.content?.["application/json"]?.schema ?? {};
  const parametersOf = ({ parameters = [] }) => ({
    properties: Object.fromEntries(parameters.map(({ name, schema }) => [name, schema])),
    required: parameters.filter(({ required }) => required).map(({ name }) => name),
  });
  return Object.entries<Json>(was.paths).flatMap(([path, methods]) =>
    Object.entries<Json>(methods).flatMap(([method, old]) => {
      const [route, one] = [`${method.toUpperCase()} ${path}`, now.paths[path]?.[method]];
      if (one === undefined) return `${route} is gone`;
      return [
        ...compare(parametersOf(old), parametersOf(one), `${route} parameters`, true),
        ...(old.requestBody
          ? compare(json(old.requestBody), json(one.requestBody), `${route} body`, true)
          : []),
        ...compare(
          json(old.responses["200"]),
          json(one.responses["200"]),
          `${route} answer`,
          false,
        ),
      ];
    }),
  );
}
