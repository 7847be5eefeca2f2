/** Returns a number in [0, 1), as `Math.random` does. */
type Random = () => number;

/** A message for the demo, as its producer would send it. */
export interface DemoMessage {
  readonly body: string;
  /** Its message group on a FIFO queue: letters, digits and punctuation. */
  readonly group: string;
}

const customers = ["C-101 高橋", "C-102 Müller", "C-103 佐藤", "C-104 O'Neill", "C-105 鈴木"];
const places = [
  { city: "札幌市", region: "北海道", postalCode: "060-0001", country: "JP" },
  { city: "神戸市", region: "兵庫県", postalCode: "650-0001", country: "JP" },
  { city: "Reims", region: null, postalCode: "51100", country: "FR" },
];
const products = ["茶-煎茶", "茶-玄米茶", "器-湯呑", "器-急須", "菓子-羊羹"];

/**
 * A made-up order.
 *
 * @param number makes the id unique within one millisecond
 * @param now epoch milliseconds
 */
export function demoMessage(number: number, now: number, random: Random): DemoMessage {
  // The lists are not empty, and the index is in range.
  const pick = <T>(choices: readonly T[]): T => choices[Math.floor(random() * choices.length)] as T;
  const customerId = pick(customers);
  const order = {
    orderId: `DEMO-${now.toString(36)}-${number}`,
    customerId,
    orderedAt: new Date(now).toISOString(),
    currency: "JPY",
    shipTo: pick(places),
    freight: 550,
    lines: Array.from({ length: 1 + Math.floor(random() * 3) }, () => ({
      productId: pick(products),
      quantity: 1 + Math.floor(random() * 5),
      unitPrice: 100 * (3 + Math.floor(random() * 40)),
      discount: 0,
    })),
  };
  return { body: JSON.stringify(order), group: customerId.slice(0, 5) };
}

/** The body of a made-up request of the shop's webhook. @param now epoch milliseconds */
export const demoWebhook = (now: number) => ({
  type: "order.paid",
  data: { orderId: `DEMO-${now.toString(36)}`, yen: 4_950 },
});

/** Damages a message in a random way, so that it becomes a dead letter. */
export function malformed({ body, group }: DemoMessage, random: Random): DemoMessage {
  const ways = [
    body.slice(0, -20),
    body.replace('"quantity":', '"quantity":-'),
    JSON.stringify({ type: "order.teleported", data: JSON.parse(body) }),
    body.replace(/"orderId":"[^"]*"/, '"orderId":""'),
  ];
  return { body: ways[Math.floor(random() * ways.length)] ?? "", group };
}
