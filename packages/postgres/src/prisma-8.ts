import { asObject } from "@todoke/core/base/object";

/** Whether this is a client or a transaction of Prisma 8. Like a client of `pg`, both have `query`. */
export function isPrisma8(client: unknown): boolean {
  const { orm, execute } = asObject(client);
  return orm !== undefined && typeof execute === "function";
}

export const PRISMA_8_RECIPE = "See node_modules/todoke/docs/recipes/prisma-8.md";
