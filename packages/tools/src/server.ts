import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { join } from "node:path";
import { killOwn, spawnOwn } from "@todoke/local/base/own-process";
import { readEnvironment } from "@todoke/local/base/state";
import { UsageError } from "@todoke/local/base/usage-error";
import type { AppServer } from "@todoke/local/commands/run";
import type { Demo } from "@todoke/local/system/producer";
import type { System } from "@todoke/local/system/system";
import { signedRequest } from "todoke/test";
import { demoWebhook } from "./domain.ts";

const DEMO_PAUSE_MILLISECONDS = 3_000;

/**
 * Runs the example's API with the links of the local system, and sends it the domain's demo webhooks.
 *
 * @throws UsageError if it does not start
 */
export async function startServer(system: System, demo: Demo | undefined): Promise<AppServer> {
  const secret = `whsec_${randomBytes(24).toString("base64")}`;
  const child = spawnOwn(process.execPath, [join(import.meta.dirname, "serve.ts")], {
    // Nothing else of the shell, whose variables may name an AWS account.
    env: {
      ...readEnvironment(system.state.directory),
      AWS_IGNORE_CONFIGURED_ENDPOINT_URLS: "false",
      NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE,
      SST_RESOURCE_ShopWebhookSecret: JSON.stringify({ value: secret }),
    },
    stdio: ["ignore", "pipe", "inherit", "ipc"],
  });
  child.stdout?.setEncoding("utf8").on("data", (lines: string) => system.log(lines.trimEnd()));
  const [port] = await Promise.race([once(child, "message"), once(child, "exit").then(() => [])]);
  if (port === undefined) throw new UsageError("The app's API did not start. Its error is above.");

  const url = `http://127.0.0.1:${port}/webhooks/shop`;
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
    stop() {
      clearInterval(timer);
      killOwn(child);
    },
  };
}
