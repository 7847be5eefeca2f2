// Replaces Pulumi's CLI and engine. It runs the app's bundled configuration with Pulumi's own Node
// runner, compares each resource with the stage's state, and writes the resources to a file.
import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { appendFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { availableParallelism } from "node:os";
import { dirname, join } from "node:path";
import { text } from "node:stream/consumers";
import { isDeepStrictEqual } from "node:util";
import { type Resource, region } from "@todoke/testing/iam/resource";
import { aliasesOf } from "./aliases.ts";
import { startBuildCache } from "./builds.ts";
import { lookUp, outputsOf } from "./provider.ts";
import { refusalToRemove, removedFrom, updatedInputs } from "./replacement.ts";
import { refusalsOf } from "./rules.ts";

const PULUMI = "@pulumi/pulumi";
const {
  SST_TEST_PLATFORM = "",
  SST_TEST_RESOURCES = "",
  SST_TEST_EXISTING = "",
  SST_TEST_HOLD_REMOVAL,
  SST_TEST_CACHED_APP,
  SST_SERVER = "",
} = process.env;
const platform = createRequire(join(SST_TEST_PLATFORM, "package.json"));
const pulumi = createRequire(platform.resolve(PULUMI));

/** Where Pulumi's file backend keeps the state, and SST looks for links, hints and outputs. */
function stateFile(stack: string): string {
  const [, project = "", stage = ""] = stack.split("/");
  return join(".pulumi/stacks", project, `${stage}.json`);
}

function readState(stack: string): readonly Resource[] {
  if (!existsSync(stateFile(stack))) return [];
  return JSON.parse(readFileSync(stateFile(stack), "utf8")).checkpoint?.latest?.resources ?? [];
}

function saveState(stack: string, resources: readonly object[]): void {
  const file = stateFile(stack);
  const manifest = { time: new Date().toISOString(), magic: "", version: "" };
  mkdirSync(dirname(file), { recursive: true });
  const checkpoint = { stack, latest: { manifest, resources } };
  writeFileSync(file, JSON.stringify({ version: 3, checkpoint }));
}

const option = (name: string) => process.argv[process.argv.indexOf(name) + 1] ?? "";

/** `pulumi destroy`. SST itself refuses it for a protected stage. */
function destroy(): void {
  const removed = removedFrom(readState(option("--stack")), []);
  writeFileSync(SST_TEST_RESOURCES, JSON.stringify({ resources: [], removed }));
  saveState(option("--stack"), []);
  const summaryEvent = { resourceChanges: { delete: removed.length } };
  appendFileSync(option("--event-log"), `${JSON.stringify({ sequence: 1, summaryEvent })}\n`);
}

/** The values of `--config KEY=VALUE`. */
const config = (): Record<string, string> =>
  Object.fromEntries(
    process.argv
      .filter((_, index) => process.argv[index - 1] === "--config")
      .map((pair) => [pair.slice(0, pair.indexOf("=")), pair.slice(pair.indexOf("=") + 1)]),
  );

/**
 * @param command `preview` is for `sst diff`. It saves no state, and the outputs of a new resource are
 * unknown. `refresh` runs the configuration in the same way, and removes nothing
 * @returns the exit code of `pulumi up`, `pulumi preview` or `pulumi refresh`
 */
async function deploy(command: string | undefined): Promise<number> {
  const isPreview = command === "preview" || command === "refresh";
  const stack = option("--stack");
  const [organization, project = "", stage = ""] = stack.split("/");
  const main = /^main: (.*)$/m.exec(readFileSync("Pulumi.yaml", "utf8"))?.[1] ?? "";
  let sequence = 0;
  const emit = (event: object) => {
    sequence += 1;
    appendFileSync(
      option("--event-log"),
      `${JSON.stringify({ sequence, timestamp: 0, ...event })}\n`,
    );
  };

  const before = readState(stack);
  const now = new Date().toISOString();
  const resources = new Map<string, Resource>();
  const identify = (request: Message) => {
    const [type, name]: [string, string] = [request.getType(), request.getName()];
    // The types of its parents are part of a resource's name, except for the stack.
    const [, , within = ""] = request.getParent().split("::");
    const path = /^(pulumi:pulumi:Stack)?$/.test(within) ? type : `${within}$${type}`;
    const urn = `urn:pulumi:${stage}::${project}::${path}::${name}`;
    if (resources.has(urn)) throw new Error(`Duplicate resource URN '${urn}'`);
    return { urn, type, name };
  };
  /** A request names its provider as `URN::ID`, and the default one not at all. */
  const providerOf = (request: Message, type: string): string =>
    request.getProvider() ||
    `urn:pulumi:${stage}::${project}::pulumi:providers:${type.split(":")[0]}::default_${request.getVersion().replaceAll(".", "_")}::0`;
  const regionOf = (request: Message): string =>
    resources.get(request.getProvider().replace(/::[^:]*$/, ""))?.inputs.region ?? region;
  /** The former URN of each resource that an alias has found. */
  const renamed = new Map<string, string>();
  /** Pulumi begins to delete when the program says that it has finished. */
  let hasFinished = false;
  const monitor = await serve("resource", "ResourceMonitorService", {
    supportsFeature: ({ request }) => {
      // Without these, inputs arrive as plain values.
      const without = ["transforms", "invokeTransforms", "outputValues"];
      return reply("resource", "SupportsFeatureResponse", {
        Hassupport: !without.includes(request.getId()),
      });
    },
    invoke: ({ request }) => {
      const answer = lookUp(request.getTok(), plain(request.getArgs()), regionOf(request));
      return reply("provider", "InvokeResponse", { Return: struct(answer) });
    },
    registerResource: ({ request }) => {
      const { urn, type, name } = identify(request);
      const urns = [urn, ...aliasesOf(request, urn, renamed.get(request.getParent()))];
      const old = urns.map((wanted) => before.find((one) => one.urn === wanted)).find(Boolean);
      if (old && old.urn !== urn) renamed.set(urn, old.urn);
      const wanted = plain(request.getObject());
      const place: string = wanted.region ?? regionOf(request);
      const [ignored, forced] = [request.getIgnorechangesList(), request.getReplaceonchangesList()];
      const updated = old && updatedInputs(old, wanted, place, ignored, forced);
      const inputs = updated ?? wanted;
      const created = old && updated ? old.created : now;
      const outputs = request.getCustom() ? outputsOf({ type, name, inputs }, place) : {};
      const isProvider = type.startsWith("pulumi:providers");
      const id = isProvider ? (old?.id ?? randomUUID()) : outputs.id;
      const parent = resources.get(request.getParent());
      const options = {
        parent: request.getParent(),
        protect: request.hasProtect() ? request.getProtect() : parent?.protect === true,
        retain: request.hasRetainondelete() ? request.getRetainondelete() : parent?.retain === true,
        ignoreChanges: request.getIgnorechangesList(),
        dependsOn: request.getDependenciesList(),
        ...(request.getCustom() && !isProvider && { provider: providerOf(request, type) }),
      };
      resources.set(urn, { urn, type, name, id, inputs, outputs, created, ...options });
      const fields =
        isPreview && !updated
          ? { Urn: urn, Id: "", Object: request.getObject() }
          : { Urn: urn, Id: id ?? "", Object: struct(outputs) };
      return reply("resource", "RegisterResourceResponse", fields);
    },
    readResource: ({ request }) => {
      const { urn, type, name } = identify(request);
      // The id is a name, or an ARN or URL that ends with it.
      const file = join(SST_TEST_EXISTING, request.getId().replace(/.*[:/]/, ""));
      if (!existsSync(file)) throw new Error(`resource '${request.getId()}' does not exist`);
      const inputs = JSON.parse(readFileSync(file, "utf8"));
      const outputs = outputsOf({ type, name, inputs }, regionOf(request));
      const options = {
        protect: false,
        retain: false,
        ignoreChanges: [],
        dependsOn: [],
        external: true,
      } as const;
      const { id } = outputs;
      resources.set(urn, { urn, type, name, id, inputs, outputs, created: now, ...options });
      return reply("resource", "ReadResourceResponse", { Urn: urn, Properties: struct(outputs) });
    },
    registerResourceOutputs: ({ request }) => {
      Object.assign(resources.get(request.getUrn()) ?? {}, {
        outputs: plain(request.getOutputs()),
      });
      return nothing();
    },
    registerPackage: () => reply("resource", "RegisterPackageResponse", { Ref: "package" }),
    registerStackTransform: nothing,
    registerStackInvokeTransform: nothing,
    registerResourceHook: nothing,
    signalAndWaitForShutdown: () => {
      hasFinished = true;
      return nothing();
    },
  });
  let root = "";
  const engine = await serve("engine", "EngineService", {
    log: ({ request }) => {
      const severity = ["debug", "info", "warning", "error"][request.getSeverity()];
      const diagnosticEvent = { message: request.getMessage(), color: "never", severity };
      if (severity !== "debug") emit({ diagnosticEvent });
      return nothing();
    },
    getRootResource: () => reply("engine", "GetRootResourceResponse", { Urn: root }),
    setRootResource: ({ request }) => {
      root = request.getUrn();
      return reply("engine", "SetRootResourceResponse", {});
    },
  });

  // The arguments and variables of Pulumi's language host. NODE_OPTIONS stays as SST has set it.
  // https://github.com/pulumi/pulumi/blob/master/sdk/nodejs/cmd/pulumi-language-nodejs/main.go
  const args = {
    monitor,
    engine,
    organization,
    project,
    "root-directory": process.cwd(),
    stack: stage,
    pwd: dirname(main),
    parallel: 4 * availableParallelism(),
    ...(isPreview && { "dry-run": true }),
  };
  const options = Object.entries(args).map(([name, value]) => `--${name}=${value}`);
  const program = spawn("node", [platform.resolve(`${PULUMI}/cmd/run`), ...options, main], {
    stdio: ["ignore", "pipe", "pipe"],
    env: {
      ...process.env,
      ...(SST_TEST_CACHED_APP && {
        SST_SERVER: await startBuildCache(SST_SERVER, SST_TEST_CACHED_APP),
      }),
      PULUMI_CONFIG: JSON.stringify(config()),
      PULUMI_CONFIG_SECRET_KEYS: "[]",
      PULUMI_NODEJS_TYPESCRIPT: "true",
    },
  });
  const [status, stdout, stderr] = await Promise.all([
    new Promise<number | null>((ended) => program.once("close", ended)),
    text(program.stdout),
    text(program.stderr),
  ]);
  for (const [severity, printed] of Object.entries({ info: stdout, "info#err": stderr })) {
    for (const message of printed.split("\n").filter(Boolean))
      emit({ diagnosticEvent: { message, color: "never", severity } });
  }
  const all = [...resources.values()];
  const current = all.map((one) => ({ ...one, urn: renamed.get(one.urn) ?? one.urn }));
  const deletes = (status === 0 || hasFinished) && command !== "refresh";
  const removed = deletes ? removedFrom(before, current) : [];
  // AWS sees only what a deploy creates or changes.
  const isUnchanged = ({ urn, inputs }: Resource) =>
    isDeepStrictEqual(
      JSON.parse(JSON.stringify(inputs)),
      before.find((old) => old.urn === urn)?.inputs,
    );
  const sent = isPreview ? [] : all.filter((one) => !one.external && !isUnchanged(one));
  const refusals = [
    ...sent.flatMap((one) => refusalsOf(one, all)),
    ...removed.flatMap((one) => refusalToRemove(one, resources.get(one.urn)) ?? []),
  ];
  for (const message of refusals) {
    emit({ diagnosticEvent: { message, color: "never", severity: "error" } });
  }
  const succeeded = status === 0 && refusals.length === 0;
  writeFileSync(SST_TEST_RESOURCES, JSON.stringify({ resources: all, removed }));
  saveState(
    stack,
    (succeeded && !isPreview ? all : before).map((one) => ({
      ...one,
      custom: one.id !== undefined,
      dependencies: one.dependsOn,
    })),
  );
  emit({ summaryEvent: { resourceChanges: { create: all.length } } });
  // gRPC's servers would keep this process running.
  setImmediate(() => process.exit());
  return succeeded ? 0 : 255;
}

// Pulumi's messages are generated and have no types: a getter and a setter for each field.
// biome-ignore lint/suspicious/noExplicitAny: the generated modules have no types.
type Message = any;
type Handler = (call: { readonly request: Message }) => Message;

function reply(file: string, name: string, fields: Readonly<Record<string, unknown>>): Message {
  const message: Message = new (pulumi(`${PULUMI}/proto/${file}_pb.js`)[name])();
  for (const [field, value] of Object.entries(fields)) message[`set${field}`]?.(value);
  return message;
}

function nothing(): Message {
  return new (pulumi("google-protobuf/google/protobuf/empty_pb.js").Empty)();
}

const struct = (value: unknown): Message =>
  pulumi("google-protobuf/google/protobuf/struct_pb.js").Struct.fromJavaScript(
    JSON.parse(JSON.stringify(value)),
  );

/** @returns the address */
async function serve(file: string, service: string, handlers: Record<string, Handler>) {
  const grpc = pulumi("@grpc/grpc-js");
  const server = new grpc.Server({ "grpc.max_receive_message_length": -1 });
  const methods = Object.entries(handlers).map(([name, handle]) => [
    name,
    (call: { request: Message }, answer: (error: object | null, reply?: Message) => void) => {
      try {
        answer(null, handle(call));
      } catch (error) {
        answer({ code: 2, details: String(error) });
      }
    },
  ]);
  server.addService(
    pulumi(`${PULUMI}/proto/${file}_grpc_pb.js`)[service],
    Object.fromEntries(methods),
  );
  const credentials = grpc.ServerCredentials.createInsecure();
  const port = await new Promise<number>((resolve, reject) => {
    server.bindAsync("127.0.0.1:0", credentials, (error: Error | null, bound: number) =>
      error ? reject(error) : resolve(bound),
    );
  });
  return `127.0.0.1:${port}`;
}

/**
 * Unwraps Pulumi's secrets, assets and references to resources.
 *
 * @see https://github.com/pulumi/pulumi/blob/master/sdk/nodejs/runtime/rpc.ts
 */
function plain(message: Message | undefined): Resource["inputs"] {
  const SIGNATURE = "4dabf18193072939515e22adb298388d";
  return JSON.parse(JSON.stringify(message?.toJavaScript?.() ?? {}), (_, value) =>
    value?.[SIGNATURE] ? (value.value ?? value.urn ?? value.path ?? "asset") : value,
  );
}

const [command, , stackToInit = ""] = process.argv.slice(2);
if (command === "version") {
  // SST asks for the version that its own libraries have.
  process.stdout.write(`v${platform(`${PULUMI}/package.json`).version}\n`);
} else if (command === "stack") {
  saveState(stackToInit, []);
} else if (command === "destroy" && SST_TEST_HOLD_REMOVAL) {
  // A removal that takes minutes, as on AWS. The test sees in this file that it has begun.
  writeFileSync(SST_TEST_HOLD_REMOVAL, "waiting");
  setTimeout(destroy, 120_000);
} else if (command === "destroy") {
  destroy();
} else {
  process.exitCode = await deploy(command);
}
