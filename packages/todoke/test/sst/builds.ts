// Most deploys of the tests have the same sweeper and API, and bundling them takes seconds.
// So SST bundles each once, and later deploys get a copy. It always bundles the app's own functions.
import { hash } from "node:crypto";
import { once } from "node:events";
import { copyFileSync, globSync, readFileSync, realpathSync, writeFileSync } from "node:fs";
import { createServer, request as httpRequest } from "node:http";
import { basename, dirname, join, relative, resolve } from "node:path";
import { json } from "node:stream/consumers";
import { listen } from "@todoke/local/base/server";
import { createOnce } from "@todoke/testing/cache";

/** The argument of SST's call `Runtime.Build`. */
interface BuildInput {
  readonly handler: string;
  readonly runtime: string;
  /** The function's `nodejs`, and its architecture. */
  readonly properties: Readonly<Record<string, unknown>>;
}

interface BuildResponse {
  readonly result?: { readonly out: string; readonly errors: readonly string[] };
}

type Build = (input: BuildInput) => Promise<BuildResponse>;

/** With any other setting, such as `plugins`, a bundle may depend on files that the cache does not compare. */
const KNOWN_SETTINGS = ["architecture", "banner", "esbuild", "format", "minify", "sourcemap"];

/**
 * Starts a proxy between the app's configuration and SST's CLI. It runs until the process ends.
 *
 * @returns its URL, for `SST_SERVER`
 */
export async function startBuildCache(sstServer: string, app: string): Promise<string> {
  const server = createServer(async (request, response) => {
    // On a busy machine, an idle connection can time out just when it is used again.
    response.setHeader("connection", "close");
    const call = Object(await json(request));
    const forward = async (...params: unknown[]) => {
      // Not `fetch`, whose first call takes a good part of what the cache saves.
      const outgoing = httpRequest(sstServer + request.url, { method: "POST", agent: false });
      const [incoming] = await once(outgoing.end(JSON.stringify({ ...call, params })), "response");
      return Object(await json(incoming));
    };
    const result =
      call.method === "Runtime.Build" && isReusable(call.params[0], app)
        ? buildOnce(call.params[0], app, forward)
        : forward(...call.params);
    response.end(JSON.stringify(await result.catch((error) => ({ error: String(error) }))));
  });
  return `http://127.0.0.1:${await listen(server)}`;
}

const isReusable = ({ handler, properties }: BuildInput, app: string): boolean =>
  dirname(resolve(app, handler)) === join(app, "node_modules/todoke/functions") &&
  Object.keys(properties).every((name) => KNOWN_SETTINGS.includes(name));

async function buildOnce(input: BuildInput, app: string, build: Build): Promise<BuildResponse> {
  const home = join(app, "node_modules/todoke");
  const read = (file: string) => readFileSync(join(home, file));
  // `installInto` links each library from pnpm's store, where the path has the version.
  const libraries = Object.keys(JSON.parse(String(read("package.json"))).dependencies);
  const paths = globSync(libraries, { cwd: dirname(home) })
    .sort()
    .map((name) => relative(app, realpathSync(join(dirname(home), name))));
  const settings = hash("sha256", JSON.stringify([input.runtime, input.properties, paths]));
  const name = join("deployed", `${basename(input.handler)}-${settings.slice(0, 16)}`);
  const code = globSync(["*.js", "functions/*.js"], { cwd: home })
    .sort()
    .map((file) => hash("sha256", read(file)));

  let built: BuildResponse | undefined;
  const inputs = [...code, readFileSync(import.meta.filename, "utf8")];
  const cached = await createOnce(name, inputs, async (folder) => {
    built = await build(input);
    copyBundle(outputFolder(built), folder);
  });
  if (built) return built;

  // SST also writes the function's links into its folder. So it still builds, but an empty handler.
  writeFileSync(join(app, ".sst/empty.js"), "");
  const empty = await build({ ...input, handler: join(app, ".sst/empty.handler") });
  copyBundle(cached, outputFolder(empty));
  return empty;
}

function outputFolder(response: BuildResponse): string {
  if (response.result?.errors.length === 0) return response.result.out;
  throw new Error(`SST's build has failed: ${JSON.stringify(response)}`);
}

function copyBundle(from: string, to: string): void {
  for (const file of globSync("bundle.*", { cwd: from }))
    copyFileSync(join(from, file), join(to, file));
}
