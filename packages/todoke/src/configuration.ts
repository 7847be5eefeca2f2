import { randomUUID } from "node:crypto";
import { existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Table } from "@todoke/core/dynamodb/tables";
import type { AlertWording } from "@todoke/functions/alerts/settings";
import { COMPONENT_TYPE } from "@todoke/functions/linked-queue";
import { type AppSettings, defaultIdentity } from "@todoke/local/base/app";
import { type DatabaseArgs, databaseLink } from "@todoke/local/engines/postgres";
import { commonJsBindings } from "@todoke/local/lambda/bundle";
import { inboxOf } from "@todoke/local/lambda/environment";
import { build, type Plugin } from "esbuild";
import { Anything, anything, known, standInWith } from "./stand-ins.ts";

/** What an `sst.config.ts` declares. */
export interface Configuration {
  readonly app: AppSettings;
  readonly components: Component[];
  /** By the object that the configuration passes to `link` or `tables`. */
  readonly links: Map<unknown, Link>;
  /** Those of `$transform(sst.aws.Function, …)`. */
  readonly functionTransforms: unknown[];
}

export interface Link {
  readonly name: string;
  /** As SST names it, for example `sst.aws.Dynamo`. */
  readonly type: string;
  /** What a local function finds in `Resource`. */
  readonly value?: object;
  readonly table?: Table;
}

/** One `new Todoke(…)`, with the arguments that have an effect locally. */
export interface Component {
  readonly name: string;
  readonly args: {
    readonly consumer: string | FunctionArgs;
    readonly tables?: readonly unknown[];
    readonly fifo?: boolean;
    readonly retentionDays?: number;
    readonly quickRetries?: boolean;
    readonly alerts?: AlertWording;
    readonly transform?: { readonly consumer?: unknown };
  };
  readonly subscribers: Record<string, FunctionArgs>;
}

export interface FunctionArgs {
  readonly handler: string;
  readonly runtime?: unknown;
  readonly transform?: { readonly function?: unknown };
  readonly link?: unknown;
  readonly environment?: object;
  readonly tables?: readonly unknown[];
  readonly timeout?: unknown;
  readonly maxAttempts?: unknown;
  readonly quickRetries?: unknown;
  readonly types?: unknown;
}

/**
 * Runs `sst.config.ts` without AWS, with stand-ins for SST's globals. They stay defined afterwards.
 *
 * @throws whatever the configuration or its bundling throws
 */
export async function runConfiguration(root: string, stage: string): Promise<Configuration> {
  const bundle = await bundleConfiguration(root);
  // A variable that is already set is kept, so the first file wins.
  for (const name of [`.env.${stage}`, `.env.${defaultIdentity.stage}`, ".env"]) {
    if (existsSync(join(root, name))) process.loadEnvFile(join(root, name));
  }
  return run(bundle, root, stage, []).finally(() => rmSync(bundle));
}

async function run(
  bundle: string,
  root: string,
  stage: string,
  providers: readonly string[],
): Promise<Configuration> {
  const declared: Declared = { components: [], links: new Map(), functionTransforms: [] };
  Object.assign(globalThis, globalsFor(declared, root));
  for (const name of providers) Object.assign(globalThis, { [name]: anything });
  try {
    const { default: config } = await import(`${pathToFileURL(bundle)}?${randomUUID()}`);
    const app: AppSettings = await config.app({ stage });
    Object.assign(globalThis, { $app: { protect: false, removal: "remove", ...app, stage } });
    await config.run();
    return { app, ...declared };
  } catch (error) {
    // Only SST knows the global name of a provider. Learn it from the error, and run again.
    const name = /^(\S+) is not defined$/.exec(Object(error).message)?.[1];
    if (!(error instanceof ReferenceError) || !name || providers.includes(name)) throw error;
    return run(bundle, root, stage, [...providers, name]);
  }
}

type Declared = Omit<Configuration, "app">;

const MODULES = "$todokeModules";

/** SST's globals. Their constructors add what they are given to `components` and `links`. */
function globalsFor({ components, links, functionTransforms }: Declared, root: string): object {
  class Dynamo extends Anything {
    readonly name: object;
    constructor(name: string, table?: Table) {
      super();
      this.name = known(name);
      links.set(this, { name, type: "sst.aws.Dynamo", value: { name }, ...(table && { table }) });
    }
    static get(name: string): object {
      return new Dynamo(name);
    }
  }
  /** A bucket, for example. Functions can read its name, but no service runs for it. */
  const otherComponent = (kind: string) =>
    class Other extends Anything {
      constructor(name: string) {
        super();
        const value = { name, arn: name, url: `http://127.0.0.1:1/${name}` };
        links.set(this, { name, type: `sst.aws.${kind}`, value });
      }
      static get(name: string): object {
        return new Other(name);
      }
    };
  const LambdaFunction = otherComponent("Function");
  const databaseComponent = (type: string) =>
    class Database extends Anything {
      constructor(name: string, args: DatabaseArgs = {}) {
        super();
        const value = { name, ...databaseLink(type, args, Object(globalThis).$app?.name ?? "") };
        links.set(this, { name, type, value });
      }
      static get(name: string): object {
        return new Database(name);
      }
    };
  class Secret extends Anything {
    readonly value: object;
    constructor(name: string, placeholder = "") {
      super();
      const value = process.env[`SST_SECRET_${name}`] ?? placeholder;
      this.value = known(value);
      links.set(this, { name, type: "sst.sst.Secret", value: { value } });
    }
  }
  class Linkable extends Anything {
    constructor(name: string, { properties }: { properties: object }) {
      super();
      links.set(this, { name, type: "sst.sst.Linkable", value: properties });
    }
  }
  class Todoke extends Anything {
    readonly subscribers: Record<string, FunctionArgs> = {};
    constructor(name: string, args: Component["args"]) {
      super();
      components.push({ name, args, subscribers: this.subscribers });
      // The component that runs gets its real link later. No queue exists for the others.
      const value = { type: COMPONENT_TYPE, queue: `http://127.0.0.1:1/${name}-does-not-run` };
      links.set(this, { name, type: COMPONENT_TYPE, value });
    }
    subscribe(name: string, args: FunctionArgs) {
      this.subscribers[name] = args;
      // Only for its type: the local system creates each subscriber's inbox itself.
      new Dynamo(inboxOf(name));
      return anything;
    }
  }

  const others = [
    ...["aws", "$util", "$linkable", "$output", "$resolve", "$asset"],
    ...["$concat", "$interpolate", "$jsonParse", "$jsonStringify"],
  ];
  return {
    [MODULES]: { "todoke/sst": standInWith({ Todoke }) },
    $config: (config: unknown) => config,
    $transform(component: unknown, transform: unknown) {
      if (component === LambdaFunction) functionTransforms.push(transform);
    },
    $dev: true,
    $cli: { command: "dev", paths: { root } },
    sst: standInWith({
      aws: new Proxy(
        {
          Dynamo,
          Function: LambdaFunction,
          Postgres: databaseComponent("sst.aws.Postgres"),
          Aurora: databaseComponent("sst.aws.Aurora"),
        },
        {
          get: (own, name) =>
            Reflect.get(own, name) ??
            (/^[A-Z]/.test(String(name)) ? otherComponent(String(name)) : anything),
        },
      ),
      Secret,
      Linkable,
    }),
    ...Object.fromEntries(others.map((name) => [name, anything])),
  };
}

/** Replaces the modules that would call AWS. */
const standIn: Plugin = {
  name: "stand-in",
  setup(build) {
    build.onResolve({ filter: /^(todoke\/sst|@pulumi\/.+)$/ }, ({ path }) => ({
      path,
      namespace: "stand-in",
    }));
    build.onLoad({ filter: /./, namespace: "stand-in" }, ({ path }) => ({
      contents: `module.exports = ${MODULES}[${JSON.stringify(path)}] ?? Object.create($util);`,
    }));
  },
};

async function bundleConfiguration(root: string): Promise<string> {
  const scratch = join(root, ".todoke");
  mkdirSync(scratch, { recursive: true });
  writeFileSync(join(scratch, ".gitignore"), "*\n");
  // Several components of one app may start at the same time.
  const outfile = join(scratch, `sst.config.${process.pid}.mjs`);
  await build({
    absWorkingDir: root,
    entryPoints: ["sst.config.ts"],
    outfile,
    bundle: true,
    platform: "node",
    format: "esm",
    target: "es2024",
    banner: { js: commonJsBindings },
    logLevel: "silent",
    plugins: [standIn],
  });
  return outfile;
}
