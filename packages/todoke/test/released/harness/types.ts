import { join } from "node:path";
import { root } from "@todoke/testing/root";
import { type App, expectStatus } from "./app.ts";
import { frozenJson } from "./frozen.ts";
import { findLibrary } from "./libraries.ts";

/** Compiles the app with its own version of TypeScript. */
export async function typeErrors(app: App): Promise<string[]> {
  const { typescript } = frozenJson(app.release, "app/package.json").devDependencies;
  return compile(
    app,
    await findLibrary(app.folder, "typescript", typescript),
    "-p",
    "tsconfig.json",
  );
}

/** With this repository's compiler, which reads SST's sources much faster. It needs an account. */
export const configTypeErrors = (app: App, project = "tsconfig.config.json"): Promise<string[]> =>
  compile(app, join(root, "node_modules/typescript"), "-p", project, "--singleThreaded");

async function compile(app: App, compiler: string, ...flags: string[]): Promise<string[]> {
  const ended = await app.node([join(compiler, "bin/tsc"), "--pretty", "false", ...flags]);
  const errors = ended.stdout.split("\n").filter((line) => line.includes("error TS"));
  if (errors.length === 0) expectStatus(0, ended);
  // SST's declarations have errors of their own.
  return errors.filter((line) => !/^([^(:]*\/)?(node_modules\/(?!todoke\/)|\.sst\/)/.test(line));
}
