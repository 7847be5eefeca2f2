import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { spawnOwn } from "@todoke/local/base/own-process";
import { onTestFinished } from "vitest";

/** Runs `npm run lab` or `npm run bench` in a process of its own. `output` has both streams. */
export async function run(script: "lab" | "bench", ...args: readonly string[]) {
  const file = join(import.meta.dirname, `../src/${script}.ts`);
  const child = spawnOwn(process.execPath, [file, ...args], { stdio: ["ignore", "pipe", "pipe"] });
  onTestFinished(() => void child.kill());
  let output = "";
  for (const stream of [child.stdout, child.stderr]) {
    stream?.setEncoding("utf8").on("data", (text) => {
      output += text;
    });
  }
  const [status] = await once(child, "close");
  return { status, output };
}

export function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), "todoke-test-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

/** For tests that take up to a minute on an idle machine. */
export const SLOW = { timeout: 600_000 };
