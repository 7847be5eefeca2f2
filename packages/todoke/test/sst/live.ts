import { createCipheriv } from "node:crypto";
import { globSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { commonJsBindings } from "@todoke/local/lambda/bundle";
import { build, stop } from "esbuild";
import { findHandler } from "../../src/args/handler.ts";
import type { Deployment } from "./deploy.ts";

/** The output `_live` of an `sst.aws.Function`, from which `sst dev` builds it. */
interface LiveFunction {
  readonly functionID: string;
  readonly handler: string;
  readonly links: readonly string[];
  readonly copyFiles: readonly { readonly from: string; readonly to: string }[];
  readonly properties: {
    readonly esbuild?: { readonly external?: string[]; readonly define?: Record<string, string> };
  };
}

/**
 * Builds the live functions of a `--dev` deployment as `sst dev` does: not minified, with symbolic links
 * to the copied files, and with the links in an encrypted file. In place of each deployed bundle it
 * writes a stub that forwards invocations to that build, so `runDeployed` can run the deployment.
 *
 * @returns the names of the functions
 * @see https://github.com/sst/sst/blob/dev/pkg/runtime/runtime.go
 * @see https://github.com/sst/sst/blob/dev/pkg/runtime/node/build.go
 */
export async function buildLive({ resources }: Deployment, app: string): Promise<string[]> {
  const references = resources.filter(({ type }) => type === "sst:sst:LinkRef");
  const links = new Map(references.map(({ outputs }) => [outputs.target, outputs.properties]));
  const functions = resources
    .filter(({ type, outputs }) => type === "sst:aws:Function" && outputs._live)
    .map(({ outputs }): LiveFunction => Object(outputs._live));
  for (const live of functions) {
    const folder = join(app, ".sst/artifacts", `${live.functionID}-dev`);
    const handler = await bundle(live, app, folder);
    const lambda = resources.find(({ name }) => name === `${live.functionID}Function`);
    const { SST_KEY, SST_KEY_FILE } = lambda?.inputs.environment.variables ?? {};
    const linked = Object.fromEntries(live.links.map((name) => [name, links.get(name)]));
    writeFileSync(join(folder, SST_KEY_FILE), encrypt(JSON.stringify(linked), SST_KEY));

    const runtime = join(app, ".sst/platform/dist/nodejs-runtime/index.js");
    const deployed = join(app, ".sst/artifacts", `${live.functionID}-src`);
    mkdirSync(deployed, { recursive: true });
    writeFileSync(
      join(deployed, "bundle.mjs"),
      `import { startStub } from ${JSON.stringify(new URL("live-stub.ts", import.meta.url))};
      export const handler = await startStub(...${JSON.stringify([runtime, handler, answerFile(app)])});`,
    );
  }
  await stop();
  return functions.map(({ functionID }) => functionID);
}

const answerFile = (app: string) => join(app, ".sst/answer-of-the-stub.json");

/** Stops `sst dev`: each stub then returns this answer. @returns a function that starts it again */
export function stopDev(app: string, answer: string): () => void {
  writeFileSync(answerFile(app), answer);
  return () => rmSync(answerFile(app), { force: true });
}

/** The functions whose stub has given that answer. */
export const stubbed = (app: string): string[] =>
  globSync("*.answered", { cwd: dirname(answerFile(app)) })
    .map((file) => file.replace(".answered", ""))
    .sort();

/** @returns the handler as SST's runtime takes it: `FOLDER/bundle.EXPORT` */
async function bundle(live: LiveFunction, app: string, folder: string): Promise<string> {
  const found = findHandler(app, live.handler);
  if (typeof found === "string") throw new Error(found);
  const { external = [], define = {} } = live.properties.esbuild ?? {};
  await build({
    entryPoints: [found.module],
    outfile: join(folder, "bundle.mjs"),
    bundle: true,
    platform: "node",
    format: "esm",
    target: "es2024",
    keepNames: true,
    sourcemap: true,
    mainFields: ["module", "main"],
    define,
    external: ["sharp", "pg-native", ...external],
    banner: { js: commonJsBindings },
  });
  for (const { from, to } of [{ from: "node_modules", to: "node_modules" }, ...live.copyFiles]) {
    mkdirSync(dirname(join(folder, to)), { recursive: true });
    symlinkSync(resolve(app, from), join(folder, to));
  }
  return join(folder, `bundle.${found.export}`);
}

function encrypt(text: string, key: string): Buffer {
  const cipher = createCipheriv("aes-256-gcm", Buffer.from(key, "base64"), Buffer.alloc(12));
  return Buffer.concat([cipher.update(text), cipher.final(), cipher.getAuthTag()]);
}
