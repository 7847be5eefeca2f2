import { events } from "./events.ts";

/** The app's own API. Its URL is public, and its webhook answers 503 until the secret is set. */
export const server = new sst.aws.Function("Server", {
  handler: "packages/functions/src/server.handler",
  url: { cors: false },
  link: [events, new sst.Secret("ShopWebhookSecret", "")],
  // SST would let the whole account assume the role. Only `sst dev` needs that.
  ...(!$dev && {
    transform: {
      role: {
        assumeRolePolicy: aws.iam.assumeRolePolicyForPrincipal({ Service: "lambda.amazonaws.com" }),
      },
    },
  }),
});
