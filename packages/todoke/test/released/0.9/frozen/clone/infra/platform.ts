import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";

const repository = resolve(import.meta.dirname, "..");
/** Written last, so that an interrupted installation is done again. */
const MARKER = ".sst/platform/installed";

/**
 * Installs SST's components in the version of the installed CLI: `tsc -p infra` reads
 * them, and the tests of a deploy run them. Needs a package registry the first time, and no AWS
 * account. Does nothing if they are installed.
 *
 * @param root the app's folder
 * @throws Error when it fails; SST has printed why
 */
export async function preparePlatform(root: string = repository): Promise<void> {
  if (isPrepared(root)) return;
  const version = installedVersion(root);
  console.log(
    `Installing the components of SST ${version} in .sst/platform: infra is checked against ` +
      "their types and tested on their code. About a minute and 350 MB, once.",
  );
  const child = spawn(process.execPath, ["node_modules/sst/bin/sst.mjs", "install"], {
    cwd: root,
    env: {
      ...process.env,
      SST_SKIP_DEPENDENCY_CHECK: "1",
      SST_NO_BUN: "1",
      SST_TELEMETRY_DISABLED: "1",
      SST_STAGE: "ci",
    },
    stdio: "inherit",
  });
  const [status] = await once(child, "exit");
  if (status !== 0) throw new Error(`sst install ended with ${status}`);
  writeFileSync(join(root, MARKER), version);
}

export const isPrepared = (root: string = repository): boolean =>
  existsSync(join(root, MARKER)) &&
  readFileSync(join(root, MARKER), "utf8") === installedVersion(root);

function installedVersion(root: string): string {
  const manifest = readFileSync(join(root, "node_modules/sst/package.json"), "utf8");
  const { version }: { version: string } = JSON.parse(manifest);
  return version;
}

if (import.meta.main) await preparePlatform();
