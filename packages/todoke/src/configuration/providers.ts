// SST gives each provider a global, such as `cloudflare`. Only SST knows its exact name.
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { asObject } from "@todoke/core/base/object";
import type { AppSettings } from "@todoke/local/base/app";

/**
 * The names of the providers and their packages, in lower case and without punctuation. The name of a
 * provider's global is such a name, or a part of it.
 */
export function readProviderNames({ providers = {}, home }: AppSettings, root: string): string[] {
  const packages = Object.values(providers).map((settings) => asObject(settings).package);
  // SST adds the provider that stores the app's state. The home "local" needs none.
  const names = [...Object.keys(providers), ...packages, home !== "local" && home]
    .filter((name) => typeof name === "string")
    .map((name) => name.replace(/^@pulumi\w*\//, ""));
  const lock = join(root, ".sst/provider-lock.json");
  const installed = existsSync(lock) ? readFileSync(lock, "utf8") : "";
  const aliases = [...installed.matchAll(/"alias":\s*"(\w+)"/g)].map(([, alias = ""]) => alias);
  return [...names, ...aliases].map((name) => name.replace(/\W/g, "").toLowerCase());
}
