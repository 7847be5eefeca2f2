import * as z from "zod";

/** Text that SNS and logs accept: not empty, and without control characters. */
const text = (maxLength: number) =>
  z
    .string()
    .min(1)
    .max(maxLength)
    .regex(/^\P{Cc}*$/u, "holds a control character");

const amount = z.number().nonnegative().max(1e12);

export const OrderLine = z.object({
  productId: text(100),
  quantity: z.int().positive().max(1e9),
  unitPrice: amount,
  /** A fraction of the price: 0.15 is 15 % off. */
  discount: z.number().min(0).max(1).default(0),
});

export const Order = z.object({
  orderId: text(1_024),
  customerId: text(200),
  orderedAt: z.iso.datetime({ offset: true }),
  /** ISO 4217. */
  currency: z.string().regex(/^[A-Z]{3}$/, "is not an ISO 4217 code such as JPY"),
  shipTo: z.object({
    city: text(200),
    region: text(200).nullish(),
    postalCode: text(50).nullish(),
    country: text(100),
  }),
  freight: amount.default(0),
  lines: z.array(OrderLine).min(1),
});

export type Order = z.infer<typeof Order>;

/** Goods and freight, in the order's currency, to the cent. */
export function orderTotal(order: Order): number {
  const goods = order.lines.reduce(
    (sum, line) => sum + line.quantity * line.unitPrice * (1 - line.discount),
    0,
  );
  return Math.round((goods + order.freight) * 100) / 100;
}

/** How many of each product, by its id: an order may name one in several lines. */
export function piecesOf({ lines }: Order): Readonly<Record<string, number>> {
  const byProduct = Map.groupBy(lines, ({ productId }) => productId);
  return Object.fromEntries(
    [...byProduct].map(([id, productLines]) => [
      id,
      productLines.reduce((sum, { quantity }) => sum + quantity, 0),
    ]),
  );
}
