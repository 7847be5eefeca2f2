import { createDecipheriv } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Resource } from "@todoke/testing/iam/resource";

/** The real links of a deployed function. SST stores them beside its bundle, encrypted. */
export function readLinks(app: string, { name, inputs }: Resource) {
  const { SST_KEY, SST_KEY_FILE } = inputs.environment.variables;
  const folder = join(app, ".sst/artifacts", name.replace(/Function$/, "-src"));
  const file = readFileSync(join(folder, SST_KEY_FILE));
  const key = Buffer.from(SST_KEY, "base64");
  const decipher = createDecipheriv("aes-256-gcm", key, Buffer.alloc(12));
  return JSON.parse(String(decipher.update(file.subarray(0, -16))));
}
