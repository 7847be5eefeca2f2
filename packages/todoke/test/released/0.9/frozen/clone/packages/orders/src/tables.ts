import type { Tables } from "todoke";

/**
 * The business tables, as arguments of SST's `Dynamo`. Links, permissions and the local tables
 * are derived from this.
 */
export const tables = {
  OrderRecords: {
    fields: { order_id: "string" },
    primaryIndex: { hashKey: "order_id" },
  },
  Stock: {
    fields: { product_id: "string" },
    primaryIndex: { hashKey: "product_id" },
  },
} as const satisfies Tables;

/** What the local system calls the subscriber of this domain. */
export const subscriberName = "Stock";

// Types `Resource.OrderRecords.name` before SST has generated its own declarations.
type Links = { readonly [Link in keyof typeof tables]: { name: string; type: "sst.aws.Dynamo" } };
declare module "sst" {
  export interface Resource extends Links {}
}
