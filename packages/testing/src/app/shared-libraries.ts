// The plugins of esbuild for `cachedBundler`. A few libraries are most of each bundle, and no test
// changes them. So they are bundled once, and each function imports them from there.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { commonJsBindings } from "@todoke/local/lambda/bundle";
import { build, type Plugin } from "esbuild";
import { createOnce } from "../cache.ts";
import { root } from "../root.ts";

const libraries = [
  "@aws-sdk/client-dynamodb",
  "@aws-sdk/client-sns",
  "@aws-sdk/client-sqs",
  "electrodb",
  "zod",
];
const toFileName = (library: string): string => library.replace(/.*\//, "");

async function bundleLibraries(folder: string): Promise<void> {
  for (const library of libraries) {
    // ElectroDB is a CommonJS module, so esbuild does not know its exports.
    const names =
      library === "electrodb"
        ? `{ default, ${Object.keys((await import(library)).default).join(", ")} }`
        : "*";
    writeFileSync(join(folder, `${toFileName(library)}.js`), `export ${names} from "${library}";`);
  }
  await build({
    entryPoints: [join(folder, "*.js")],
    // An alias is resolved from the working folder. The root can have other versions of the SDK.
    absWorkingDir: join(root, "packages/lambda"),
    alias: Object.fromEntries(libraries.map((library) => [library, library])),
    outdir: folder,
    outExtension: { ".js": ".mjs" },
    bundle: true,
    splitting: true,
    minify: true,
    keepNames: true,
    platform: "node",
    format: "esm",
    mainFields: ["module", "main"],
    banner: { js: commonJsBindings },
  });
}

const sharedLibraries: Plugin = {
  name: "shared-libraries",
  async setup({ onResolve }) {
    const inputs = [readFileSync(import.meta.filename, "utf8"), commonJsBindings];
    // With this name in the path, Todoke does not report a library's line as the place of an error.
    const folder = await createOnce("node_modules", inputs, bundleLibraries);
    onResolve({ filter: new RegExp(`^(${libraries.join("|")})$`) }, ({ path, kind }) => {
      const file = join(folder, `${toFileName(path)}.mjs`);
      const target = kind === "require-call" ? file : pathToFileURL(file).href;
      return { path: target, external: true, sideEffects: false };
    });
  },
};

export default [sharedLibraries];
