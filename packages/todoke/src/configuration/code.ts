// Finds a function's code for the local system, from its arguments `handler`, `nodejs` and
// `copyFiles` in `sst.config.ts`.
import { existsSync } from "node:fs";
import { isAbsolute, join, normalize, resolve } from "node:path";
import { asObject } from "@todoke/core/base/object";
import type { FunctionCode, NodeSettings } from "@todoke/local/base/app";
import { isPlain } from "../args/function-args.ts";
import { findHandler } from "../args/handler.ts";
import type { Args } from "./declarations.ts";
import { findUnknowns } from "./outputs.ts";

type Warn = (text: string) => void;

/**
 * @param args the function's arguments, with their outputs resolved
 * @returns an error message if there is no such handler
 */
export function findFunctionCode(
  root: string,
  { handler, bundle, nodejs, copyFiles }: Args,
  warn: Warn,
): (FunctionCode & { readonly export: string }) | string {
  if (typeof handler !== "string") return "its handler is not a path that is known without AWS.";
  // Looks in `bundle` first, and then in the app's folder.
  const inBundle = typeof bundle === "string" ? findHandler(resolve(root, bundle), handler) : "";
  const found = typeof inBundle === "string" ? findHandler(root, handler) : inBundle;
  if (typeof found === "string") return found;
  return {
    ...found,
    nodejs: isPlain(nodejs) ? toNodeSettings(root, nodejs, warn) : undefined,
    copyFiles: Array.isArray(copyFiles) ? parseCopyFiles(root, copyFiles, warn) : undefined,
  };
}

/** @returns undefined if nothing differs from the defaults, so that one build can make all bundles */
function toNodeSettings(root: string, nodejs: Args, warn: Warn): NodeSettings | undefined {
  const pick = (options: unknown, path: string, names: readonly string[]): Args => {
    const entries = Object.entries(asObject(options)).filter(([name, value]) => {
      const isKnown = findUnknowns(value).length === 0;
      if (!isKnown)
        warn(`${path}.${name} has a value that only AWS knows, and is not applied here`);
      return isKnown && names.includes(name) && value !== undefined;
    });
    return Object.fromEntries(entries);
  };
  const { esbuild: givenEsbuild, ...others } = nodejs;
  const { install, plugins, ...rest } = pick(others, "nodejs", NODEJS);
  const esbuild = pick(givenEsbuild, "nodejs.esbuild", ESBUILD);
  const settings = {
    ...rest,
    ...(install !== undefined && {
      install: Array.isArray(install) ? install : Object.keys(asObject(install)),
    }),
    ...(typeof plugins === "string" && { plugins: resolve(root, plugins) }),
    ...(Object.keys(esbuild).length > 0 && { esbuild }),
  };
  // esbuild checks the types, and its error names the setting.
  return Object.keys(settings).length > 0 ? (settings as NodeSettings) : undefined;
}

const NODEJS = ["loader", "install", "banner", "format", "plugins"];
const ESBUILD = ["define", "banner", "external", "inject", "nodePaths", "mainFields", "conditions"];

export function parseCopyFiles(root: string, copyFiles: readonly unknown[], warn: Warn) {
  return copyFiles.flatMap((entry) => {
    const { from, to: target }: Args = isPlain(entry) ? entry : {};
    const to = target || from;
    if (typeof from !== "string" || typeof to !== "string") {
      warn('an entry of copyFiles is left out. Write it as { from: "templates" }');
      return [];
    }
    if (isAbsolute(to) || /^\.\.([\\/]|$)/.test(normalize(to))) {
      warn(`copyFiles cannot copy to ${to}. Set \`to\` to a path inside the function's folder`);
      return [];
    }
    if (!existsSync(join(root, from)))
      warn(`copyFiles names ${from}, which does not exist. A deploy fails`);
    return { from: join(root, from), to };
  });
}
