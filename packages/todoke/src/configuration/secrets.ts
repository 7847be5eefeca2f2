// Where the value of an `sst.Secret` comes from on this machine. `todoke start` and `todoke/test`
// both use these rules.
import { existsSync, readFileSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { parseEnv } from "node:util";
import { defaultIdentity } from "@todoke/local/base/app";

export const secretVariable = (name: string): string => `SST_SECRET_${name}`;

/**
 * A variable of the shell wins over these files. Otherwise the first file that has the variable
 * wins.
 */
export const listEnvFiles = (root: string, stage: string): string[] =>
  [`.env.${stage}`, `.env.${defaultIdentity.stage}`, ".env"].map((name) => join(root, name));

/** In a Python project, `.env` can be a folder. */
export const isEnvFile = (path: string): boolean =>
  existsSync(path) && !statSync(path).isDirectory();

/**
 * Finds a secret as `todoke start` does. It does not load the files into `process.env`: their other
 * variables, such as `DATABASE_URL`, could lead a test to real data.
 */
export function findSecret(name: string, stage: string): string | undefined {
  const variable = secretVariable(name);
  if (process.env[variable] !== undefined) return process.env[variable];
  for (const file of listEnvFiles(findAppFolder(process.cwd()) ?? process.cwd(), stage)) {
    if (!isEnvFile(file)) continue;
    const value = parseEnv(readFileSync(file, "utf8"))[variable];
    if (value !== undefined) return value;
  }
  return undefined;
}

/** In a monorepo, tests run in a package's folder, but the `.env` files are beside `sst.config.ts`. */
export function findAppFolder(folder: string): string | undefined {
  if (existsSync(join(folder, "sst.config.ts"))) return folder;
  return dirname(folder) === folder ? undefined : findAppFolder(dirname(folder));
}
