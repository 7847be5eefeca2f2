// What an ElectroDB write says about its entity.
import type { BusinessWrite } from "./business-write.ts";

/** What ElectroDB would pass to a transaction of its own. Empty for hand-written parameters. */
export const callCommit = (business: BusinessWrite): object =>
  "commit" in business && typeof business.commit === "function" ? business.commit() : {};

interface EntityKey {
  readonly field: string;
  readonly composite?: readonly string[];
}

export interface EntityIndex {
  readonly index?: string;
  readonly pk: EntityKey;
  readonly sk?: EntityKey;
  /** Decides whether a row is in the index. */
  readonly condition?: unknown;
}

interface EntitySchema {
  readonly model?: { readonly entity?: string };
  readonly attributes?: Readonly<Record<string, { readonly field?: string }>>;
  readonly indexes?: Readonly<Record<string, EntityIndex>>;
}

/** ElectroDB attaches the entity to the result of commit(), under a symbol that it does not export. */
export function getEntitySchema(business: BusinessWrite): EntitySchema {
  const commit = callCommit(business);
  const [symbol] = Object.getOwnPropertySymbols(commit);
  return (symbol && Reflect.get(commit, symbol)?.()?.entity?.schema) ?? {};
}

/** The key attributes that the write's entity declares. */
export function findEntityKeyNames(business: BusinessWrite): readonly string[] | undefined {
  const { indexes = {} } = getEntitySchema(business);
  const primary = Object.values(indexes).find(({ index }) => !index);
  return primary && [primary.pk.field, ...(primary.sk ? [primary.sk.field] : [])];
}
