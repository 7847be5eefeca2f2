// Events and rows of the example app, for the clones.
import type { System } from "./system.ts";

/** An order of the example's domain. No demo event has its product. */
export const teaOrder = (orderId: string, quantity: number) => ({
  orderId,
  customerId: "C-1",
  orderedAt: "2026-01-01T00:00:00Z",
  currency: "JPY",
  shipTo: { city: "Kyoto", country: "Japan" },
  lines: [{ productId: "frozen-tea", quantity, unitPrice: 500 }],
});

/** What the example's subscriber has reserved for these orders. */
export async function countReservedTea({ dynamodb }: System): Promise<number> {
  const Key = { product_id: { S: "frozen-tea" } };
  const { Item } = await dynamodb("GetItem", { TableName: "Stock", Key, ConsistentRead: true });
  return Number(Item?.reserved.N ?? 0);
}
