// A cache on disk for things that take seconds to create and are the same for many tests, such as
// bundles.
import { hash, randomUUID } from "node:crypto";
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import { asObject } from "@todoke/core/base/object";
import { findProcess } from "@todoke/local/base/own-process";
import { root } from "./root.ts";

/** Not in `node_modules`, where Todoke takes a bundle for a library, and reports no line of its errors. */
export const cacheDirectory = join(root, ".todoke/test-cache");
const dependencies = hash("sha256", readFileSync(join(root, "pnpm-lock.yaml")));

/**
 * Fills a folder once for all tests, also those of other processes and of later runs.
 *
 * @param name of one thing. Other `inputs` give a new version of it
 * @param inputs all that the content depends on. The versions in pnpm's lock file always count
 * @param fill gets an empty folder, which is moved afterwards
 * @returns the folder
 */
export async function createOnce(
  name: string,
  inputs: readonly string[],
  fill: (folder: string) => Promise<unknown>,
): Promise<string> {
  // The content can have absolute paths, so it is not valid in a moved repository.
  const key = hash("sha256", JSON.stringify([root, dependencies, inputs])).slice(0, 16);
  const folder = join(cacheDirectory, name, key);
  const lock = `${folder}.lock`;
  mkdirSync(join(cacheDirectory, name), { recursive: true });
  while (isHeld(lock)) await wait(100);
  if (existsSync(folder)) return folder;

  // The lock only saves work. Two processes can take it at the same moment, and the first move wins.
  writeFileSync(lock, describeProcess(process.pid));
  const partial = `${folder}.${randomUUID()}`;
  try {
    mkdirSync(partial);
    await fill(partial);
    renameSync(partial, folder);
    removeOldVersions(name, key);
  } catch (error) {
    if (!existsSync(folder)) throw error;
  } finally {
    for (const path of [partial, lock]) rmSync(path, { recursive: true, force: true });
  }
  return folder;
}

/** More than one stays, because a test that began before a change of the sources still uses its version. */
const KEPT_VERSIONS = 5;

function removeOldVersions(name: string, newKey: string): void {
  const changedAt = (folder: string) => statSync(folder, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  const versions = readdirSync(join(cacheDirectory, name))
    .filter((entry) => entry !== newKey && !entry.includes("."))
    .map((key) => join(cacheDirectory, name, key))
    .sort((a, b) => changedAt(b) - changedAt(a));
  for (const old of versions.slice(KEPT_VERSIONS - 1))
    rmSync(old, { recursive: true, force: true });
}

/** With the start time, because a later process can get the same id. */
const describeProcess = (pid: number): string => `${pid} ${findProcess(pid)?.started}`;

/** False for the lock of a process that was killed. */
function isHeld(lock: string): boolean {
  try {
    const owner = readFileSync(lock, "utf8");
    return owner === describeProcess(Number.parseInt(owner, 10));
  } catch (error) {
    if (asObject(error).code === "ENOENT") return false;
    throw error;
  }
}
