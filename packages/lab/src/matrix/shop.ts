// A shop that sells shipping labels. The crash matrix uses it to test a subscriber's outside call
// with `remember`.
import { createServer } from "node:http";
import { close, listen } from "@todoke/local/base/server";
import type { OnExchange } from "./exchange.ts";

export const BUY_LABEL = "buy a label";

/** A call that the shop has executed. */
export interface Sale {
  readonly eventId: string;
  /** DynamoDB had already stored another label of this event. */
  readonly isAfterStore: boolean;
}

export interface Shop {
  /** The label of a sale is its position in this list. */
  readonly sales: readonly Sale[];
  /** The shop reports the calls to this URL under the name `caller`. */
  urlFor(caller: string): string;
  /** Looks for labels in a request that DynamoDB has executed. */
  noteStored(request: string): void;
  stop(): Promise<void>;
}

/** An outside service on loopback. It has no idempotency key: each call buys a new label. */
export async function startShop(onExchange: OnExchange): Promise<Shop> {
  const sales: Sale[] = [];
  const stored = new Set<string | undefined>();
  const server = createServer(async ({ url = "" }, response) => {
    const [, caller = "", eventId = ""] = url.split("/");
    const call = { caller, operation: BUY_LABEL, request: eventId };
    if ((await onExchange({ ...call, phase: "request" })) === "drop") return response.destroy();
    const label = sales.push({ eventId, isAfterStore: stored.has(eventId) }) - 1;
    if ((await onExchange({ ...call, phase: "response" })) === "drop") return response.destroy();
    return response.end(JSON.stringify({ label }));
  });
  const port = await listen(server);
  return {
    sales,
    urlFor: (caller) => `http://127.0.0.1:${port}/${caller}`,
    noteStored(request) {
      for (const [, label] of request.matchAll(/label\W+(\d+)/g))
        stored.add(sales[Number(label)]?.eventId);
    },
    stop: () => close(server),
  };
}
