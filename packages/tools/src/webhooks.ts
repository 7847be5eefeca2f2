// The example's API in the local system, and the domain's demo webhooks.
import { randomBytes } from "node:crypto";
import { createRequire } from "node:module";
import { linkVariables } from "@todoke/functions/variables";
import { type App, defaultIdentity } from "@todoke/local/base/app";
import type { DemoRequests } from "@todoke/local/commands/run";
import type { Demo } from "@todoke/local/system/producer";
import type { System } from "@todoke/local/system/system";
import { demoWebhook } from "./domain.ts";

const DEMO_PAUSE_MILLISECONDS = 3_000;

const secret = `whsec_${randomBytes(24).toString("base64")}`;

/** As `infra/server.ts` deploys it. */
export const routes: App["routes"] = {
  Server: {
    module: createRequire(import.meta.url).resolve("@todoke/functions/server"),
    linkedComponents: [defaultIdentity.component],
    environment: linkVariables({ ShopWebhookSecret: { value: secret } }),
  },
};

export async function sendWebhooks(system: System, demo: Demo | undefined): Promise<DemoRequests> {
  const { signedRequest } = await import("todoke/test");
  const url = `${system.routes.Server}webhooks/shop`;
  const timer = setInterval(() => {
    if (!demoWebhook || !demo?.on) return;
    const body = demoWebhook(system.clock.now());
    // A demo webhook that cannot be sent is dropped.
    fetch(signedRequest("shop", { provider: "standard", secret, url, body }))
      .then((response) => response.text())
      .catch(() => {});
  }, DEMO_PAUSE_MILLISECONDS);
  return {
    rows: [["Webhook", `${url}  Standard Webhooks, with this run's secret ${secret}`]],
    stop: () => clearInterval(timer),
  };
}
