// Where the value of an `sst.Secret` comes from on this machine. `todoke start` reads `.env`, and
// `todoke/test` does not, because that file often has real keys.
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

/** Finds a secret as `todoke start` does, without loading the files into `process.env`. */
export function findSecret(name: string, stage: string): string | undefined {
  const variable = secretVariable(name);
  if (process.env[variable] !== undefined) return process.env[variable];
  for (const file of listEnvFiles(findRoot(), stage)) {
    const value = readEnvFile(file)[variable];
    if (value !== undefined) return value;
  }
  return undefined;
}

/** Finds a secret for `todoke/test`: in the shell, or else in `.env.test`. */
export const findTestSecret = (name: string): string | undefined =>
  process.env[secretVariable(name)] ?? readTestVariables()[secretVariable(name)];

/**
 * The variables of `.env.test`. They are not loaded into `process.env`: SST reads this file for a
 * stage with the name `test`, so a variable such as `DATABASE_URL` could lead a test to real data.
 */
export const readTestVariables = (): NodeJS.Dict<string> =>
  readEnvFile(join(findRoot(), ".env.test"));

const readEnvFile = (file: string): NodeJS.Dict<string> =>
  isEnvFile(file) ? parseEnv(readFileSync(file, "utf8")) : {};

const findRoot = (): string => findAppFolder(process.cwd()) ?? process.cwd();

/** In a monorepo, tests run in a package's folder, but the `.env` files are beside `sst.config.ts`. */
export function findAppFolder(folder: string): string | undefined {
  if (existsSync(join(folder, "sst.config.ts"))) return folder;
  return dirname(folder) === folder ? undefined : findAppFolder(dirname(folder));
}
