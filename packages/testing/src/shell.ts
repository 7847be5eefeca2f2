import { exec } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify, stripVTControlCharacters } from "node:util";
import { root } from "./root.ts";

export const PNPM = `npx --yes ${/pnpm@[\d.]+/.exec(readFileSync(join(root, "packages/tools/src/install.mjs"), "utf8"))}`;
/** Several threads would each check the same types, and other tests need the cores. */
export const TSC = `node "${join(root, "node_modules/typescript/bin/tsc")}" --singleThreaded`;
export const INSTALL_MILLISECONDS = 600_000;

/**
 * @returns stderr and then stdout, without colors. Some tools print them even into a pipe.
 * @throws Error with both, if a command fails
 */
export async function shell(cwd: string, script: string, env = process.env): Promise<string> {
  const options = { cwd, env, timeout: INSTALL_MILLISECONDS };
  const { stdout, stderr } = await promisify(exec)(`set -e; ${script}`, options).catch((error) => {
    throw new Error(stripVTControlCharacters(`${error.message}\n${error.stdout}`));
  });
  return stripVTControlCharacters(stderr + stdout);
}

/** Installs packages in npm's flat layout. pnpm is faster, because it links them from its store. */
export async function installPackages(folder: string, packages: string): Promise<void> {
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, "package.json"), '{ "type": "module" }');
  writeFileSync(join(folder, "pnpm-workspace.yaml"), "nodeLinker: hoisted\n");
  await shell(folder, `${PNPM} add --ignore-scripts --prefer-offline ${packages}`);
}
