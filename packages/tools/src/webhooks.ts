// The example's API in the local system, and the domain's demo webhooks.
import { randomBytes } from "node:crypto";
import { toLinkVariables } from "@todoke/lambda/variables";
import { type App, defaultIdentity, type Route } from "@todoke/local/base/app";
import type { DemoRequests } from "@todoke/local/commands/run";
import type { Demo } from "@todoke/local/system/producer";
import type { System } from "@todoke/local/system/system";
import { findSecret, secretVariable } from "../../todoke/src/configuration/secrets.ts";
import { demoWebhook, resolveHandlerFile } from "./domain.ts";

const DEMO_PAUSE_MILLISECONDS = 3_000;

const SECRET = "ShopWebhookSecret";
const generatedSecret = `whsec_${randomBytes(24).toString("base64")}`;

/** Call it in the app's folder, before the configuration runs. The user's own secret wins. */
export function provideWebhookSecret(stage: string): void {
  process.env[secretVariable(SECRET)] = findSecret(SECRET, stage) || generatedSecret;
}

/** The routes to serve if `sst.config.ts` cannot be loaded. */
export const routes: App["routes"] = {
  Server: {
    module: resolveHandlerFile("server"),
    linkedComponents: [defaultIdentity.component],
    environment: toLinkVariables({ [SECRET]: { value: generatedSecret } }),
  },
};

export const isExampleServer = ({ module }: Route): boolean =>
  module === resolveHandlerFile("server");

export async function sendWebhooks(
  system: System,
  demo: Demo | undefined,
): Promise<DemoRequests | undefined> {
  const served = Object.entries(system.settings.app.routes ?? {});
  const [name = "", server] = served.find(([, route]) => isExampleServer(route)) ?? [];
  const link = server?.environment?.[`SST_RESOURCE_${SECRET}`];
  if (link === undefined) return undefined;

  // Not `todoke/test`, which would change the time zone of this process.
  const { signedRequest } = await import("../../todoke/src/try/signed-request.ts");
  const { value: secret }: { value: string } = JSON.parse(link);
  const url = `${system.routes[name]}webhooks/shop`;
  const post = async (body: object) =>
    (await fetch(signedRequest("shop", { provider: "standard", secret, url, body }))).text();
  const timer = setInterval(() => {
    // A demo webhook that cannot be sent is dropped.
    if (demoWebhook && demo?.on) post(demoWebhook(system.clock.now())).catch(() => {});
  }, DEMO_PAUSE_MILLISECONDS);
  const secretLabel =
    secret === generatedSecret ? `this run's secret ${secret}` : `your ${secretVariable(SECRET)}`;
  return {
    name,
    rows: [["Webhook", `${url}  to try it, sign a Standard Webhooks request with ${secretLabel}`]],
    stop: () => clearInterval(timer),
  };
}
