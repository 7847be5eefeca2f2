export * from "../src/dynamodb/get-items.ts";

export type { TableClient } from "../src/dynamodb/handle.ts";
