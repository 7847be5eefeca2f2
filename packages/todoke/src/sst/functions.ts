import { createRequire } from "node:module";
import { dirname, join, relative } from "node:path";
import { limits } from "@todoke/core/base/limits";
import { version } from "@todoke/core/base/version";
import type { ReaderArgs } from "./args.ts";
import { checkHandler, VisibleError } from "./checks.ts";
import { readerPermissions } from "./permissions.ts";

export type Variables = Record<string, $util.Input<string>>;

/** The package has its version built in. In a clone, SST bundles the sources. */
const define = { TODOKE_VERSION: JSON.stringify(version) };

/** The settings of all functions. */
export const lambda = {
  // 20 % cheaper per millisecond than x86_64: https://aws.amazon.com/lambda/pricing/
  architecture: "arm64",
  // The handlers log JSON. One query then also finds Lambda's lines about timeouts and memory.
  logging: { format: "json" },
  nodejs: {
    minify: true,
    esbuild: {
      define,
      // On Lambda the credentials are in variables, so the SDK never loads these providers.
      // Under `sst dev` the function runs on a laptop and needs them.
      external: $dev
        ? []
        : [
            "@aws-sdk/credential-provider-http",
            "@aws-sdk/credential-provider-ini",
            "@aws-sdk/credential-provider-login",
            "@aws-sdk/credential-provider-process",
            "@aws-sdk/credential-provider-sso",
            "@aws-sdk/credential-provider-web-identity",
            "@aws-sdk/nested-clients",
          ],
    },
  },
  transform: {
    // SST 4.17 lets the whole account assume every function's role, because it compares an Output
    // with false. Only `sst dev` needs that.
    role: $dev
      ? {}
      : {
          assumeRolePolicy: aws.iam.assumeRolePolicyForPrincipal({
            Service: "lambda.amazonaws.com",
          }),
        },
  },
} as const satisfies Partial<sst.aws.FunctionArgs>;

/**
 * Links as variables, in the form that `sst.Linkable.env` documents. They grant no permission.
 * Real links would not work: SST refuses two of one name, and each component has its own `Ops`.
 */
export const linksOf = (
  links: Record<string, Record<string, $util.Input<string | boolean>>>,
): Variables =>
  Object.fromEntries(
    Object.entries(links).map(([link, value]) => [`SST_RESOURCE_${link}`, $jsonStringify(value)]),
  );

interface ReaderOptions {
  readonly queue: sst.aws.Queue;
  /** The function as the app passed it. */
  readonly reader: string | ReaderArgs;
  /** Its business tables. */
  readonly tables: readonly sst.aws.Dynamo[];
  /** Todoke's own links and settings. */
  readonly variables: Variables;
  readonly permissions: sst.aws.FunctionPermissionArgs[];
  readonly maximumConcurrency: number | undefined;
  readonly timeoutSeconds: number;
  readonly batchSize: number;
}

/** A function that processes batches from a queue: the consumer or a subscriber. */
export interface Reader {
  readonly function: sst.aws.Function;
  readonly mapping: $util.Output<aws.lambda.EventSourceMapping>;
}

export function createReader(
  name: string,
  options: ReaderOptions,
  opts: $util.ComponentResourceOptions,
): Reader {
  const { queue, reader, tables, permissions, maximumConcurrency, timeoutSeconds, batchSize } =
    options;
  const given = typeof reader === "string" ? { handler: reader } : reader;
  checkHandler(name, given);
  const own = [...permissions, ...readerPermissions(queue, tables)];
  const nodejs: ReaderArgs["nodejs"] = given.nodejs ?? lambda.nodejs;
  const lambdaFunction = new sst.aws.Function(
    name,
    {
      ...lambda,
      ...given,
      // With the source map, an error in a definition names the app's file and line.
      nodejs: $output(nodejs).apply((others) => ({
        sourcemap: true,
        ...others,
        esbuild: { ...others.esbuild, define: { ...define, ...others.esbuild?.define } },
      })),
      transform: { ...lambda.transform, ...given.transform },
      timeout: `${timeoutSeconds} seconds`,
      environment: environmentOf(name, given, options),
      permissions: $output(given.permissions ?? []).apply((others) => [...own, ...others]),
    },
    opts,
  );
  const subscription = queue.subscribe(
    lambdaFunction.arn,
    {
      // Without partial responses, which is SST's default, Lambda deletes the whole batch although
      // the handler reported failed messages. Those events would be lost.
      batch: {
        size: batchSize,
        window: `${limits.batchWindowSeconds} seconds`,
        partialResponses: true,
      },
      transform: {
        eventSourceMapping: (args, mappingOptions) => {
          if (maximumConcurrency) args.scalingConfig = { maximumConcurrency };
          // A deploy must not resume a function that an operator has paused.
          mappingOptions.ignoreChanges = ["enabled"];
        },
      },
    },
    opts,
  );
  return {
    function: lambdaFunction,
    mapping: subscription.apply(({ nodes }) => nodes.eventSourceMapping),
  };
}

/** Lambda's 4 KB, less the variables that SST adds. */
const ENVIRONMENT_BYTES = 3_500;

function environmentOf(
  name: string,
  given: ReaderArgs,
  { tables, variables }: ReaderOptions,
): $util.Output<Record<string, string>> {
  const all = $output({
    own: variables,
    business: sst.Linkable.env([...tables]),
    linked: sst.Linkable.env(given.link ?? []),
    others: given.environment ?? {},
    keys: tables.map(({ nodes: { table } }) => ({
      table: table.name,
      key: [table.hashKey, table.rangeKey],
    })),
  });
  return all.apply(({ own, business, linked, others, keys }): Record<string, string> => {
    const taken = Object.keys({ ...business, ...linked }).find((link) => link in own);
    if (taken !== undefined) {
      throw new VisibleError(
        `${name}: a linked resource is named ${taken.replace("SST_RESOURCE_", "")}, and Todoke uses that name itself. Rename the resource.`,
      );
    }
    const required = { ...own, ...business, ...others };
    const byTable = keys.map(({ table, key }) => [table, key.filter(Boolean)]);
    const complete = {
      TODOKE_TABLE_KEYS: JSON.stringify(Object.fromEntries(byTable)),
      ...required,
    };
    // Without the tables' keys, the function uses the keys of the ElectroDB entities.
    return Buffer.byteLength(JSON.stringify(complete)) <= ENVIRONMENT_BYTES ? complete : required;
  });
}

export const ownHandler = (name: string): string =>
  ownFile(`#functions/${name}`).replace(/\.[jt]s$/, ".handler");

export const ownPage = (): string => dirname(ownFile("#page/index.html"));

/**
 * A file of this package, as a path from the app's root. `import.meta` is of no use here, because
 * SST bundles this file into another.
 */
function ownFile(specifier: string): string {
  const { root } = $cli.paths;
  // From inside node_modules: at the root of a clone, "todoke" means the build and not the sources.
  const home = createRequire(join(root, "node_modules/")).resolve("todoke/package.json");
  return relative(root, createRequire(home).resolve(specifier));
}
