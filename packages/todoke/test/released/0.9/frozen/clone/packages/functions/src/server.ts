import { Hono } from "hono";
import { handle } from "hono/aws-lambda";
import { Resource } from "sst";
import { webhook } from "todoke/send";

declare module "sst" {
  export interface Resource {
    ShopWebhookSecret: { type: "sst.sst.Secret"; value: string };
  }
}

// The secret is empty until you set it. A default would let anyone sign a request.
const secret = Resource.ShopWebhookSecret.value;
const shop = secret ? webhook("shop", { provider: "standard", secret }) : undefined;

/** The example app's own API. The domain defines the webhook's events, as `shop.TYPE`. */
export const app = new Hono()
  .get("/", (c) => c.text("Send signed events to POST /webhooks/shop.\n"))
  .post("/webhooks/shop", async (c) =>
    shop ? shop(c.req.raw) : c.text("The secret ShopWebhookSecret is not set.\n", 503),
  );

export const handler = handle(app);
