import type { StandardSchemaV1 } from "@standard-schema/spec";
import { asObject } from "../base/object.ts";

/** A schema can also be a function, as those of ArkType are. */
export const isStandardSchema = (schema: unknown): schema is StandardSchemaV1 =>
  typeof asObject(asObject(schema)["~standard"]).validate === "function";

/** @param owner an event type, or the function that has got the schema */
export const describeNonStandardSchema = (owner: string): string =>
  `The schema of ${owner} is not a Standard Schema. Use zod, Valibot or ArkType in a current version. A JSON Schema, such as TypeBox builds, needs an adapter to Standard Schema`;
