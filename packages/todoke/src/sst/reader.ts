// Deploys a reader: a Lambda function that processes a queue, with its event source mapping. The
// consumer and each subscriber are readers.
import { limits } from "@todoke/core/base/limits";
import { buildTableKeysVariable, LINK_PREFIX, type Variables } from "@todoke/lambda/variables";
import type { ReaderArgs } from "./args.ts";
import { checkHandler, VisibleError } from "./checks.ts";
import { createFunction, noteChosenArchitecture, transformFunction } from "./create-function.ts";
import { appCode, defaults } from "./functions.ts";
import { limitTimeoutToVisibility } from "./lambda-settings.ts";
import { buildReaderPermissions } from "./permissions.ts";
import { createRelay, isLive, LIVE_CONCURRENCY, shrinkStub } from "./relay.ts";
import type { Transform } from "./transform.ts";

interface ReaderOptions {
  readonly queue: sst.aws.Queue;
  /** The function as the app passed it. */
  readonly reader: string | ReaderArgs;
  /** Its business tables. */
  readonly tables: readonly sst.aws.Dynamo[];
  /** Todoke's own links and settings. */
  readonly variables: $util.Output<Variables>;
  /** The function gets its variables, which name its inbox, only when this has resolved. */
  readonly inboxCheck: $util.Output<unknown> | undefined;
  readonly ownLinks: readonly string[];
  readonly permissions: $util.Input<sst.aws.FunctionPermissionArgs[]>;
  readonly maximumConcurrency: number | undefined;
  readonly timeoutSeconds: number;
  readonly batchSize: number;
  readonly keepsRuntime?: boolean;
  readonly transform?: Transform<sst.aws.FunctionArgs> | undefined;
  /**
   * Returns the resources that must exist before the first message is read. It is called when the
   * function exists.
   */
  readonly startAfter?: () => $util.Resource[];
}

/** A function that processes batches from a queue: the consumer or a subscriber. */
export interface QueueFunction {
  readonly function: sst.aws.Function;
  readonly mapping: $util.Output<aws.lambda.EventSourceMapping>;
  /** It runs under `sst dev`, on the developer's machine. */
  readonly isLive: boolean;
}

export function createReader(
  name: string,
  options: ReaderOptions,
  opts: $util.ComponentResourceOptions,
): QueueFunction {
  const { queue, reader, tables, permissions, timeoutSeconds, batchSize, startAfter } = options;
  const appArgs = typeof reader === "string" ? { handler: reader } : reader;
  checkHandler(name, appArgs);
  if (appArgs.architecture) noteChosenArchitecture(name);
  const [args, functionOpts] = transformFunction(
    name,
    { ...defaults, ...appArgs, timeout: `${timeoutSeconds} seconds` },
    opts,
    options.transform,
  );
  const live = isLive(args);
  const lambdaFunction = createFunction(name, args, functionOpts, {
    ownLinks: options.ownLinks,
    keepsRuntime: options.keepsRuntime,
    environment: buildEnvironment(name, appArgs.link, options),
    // Without the tables' keys, the function uses the keys of the ElectroDB entities.
    optionalVariables: deriveTableKeysVariable(tables),
    permissions: $output([permissions, buildReaderPermissions(queue, tables)]).apply((lists) =>
      lists.flat(),
    ),
    // With the source map, an error in a definition names the app's file and line. An app with
    // settings of its own may need the modules that `appCode` leaves out.
    nodejs: { sourcemap: true, minify: true, ...(appArgs.nodejs === undefined && appCode.nodejs) },
    transform: appArgs.transform?.role ? undefined : appCode.transform,
    lastTransform: live ? { function: shrinkStub } : undefined,
    complete: (lambda) => limitTimeoutToVisibility(queue, name, lambda),
  });
  const invoked = live ? createRelay(name, lambdaFunction, queue, opts) : lambdaFunction;
  const maximumConcurrency = options.maximumConcurrency ?? (live ? LIVE_CONCURRENCY : undefined);
  const subscription = queue.subscribe(
    invoked.arn,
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
          args.functionName = chooseMappingTarget(invoked, args.functionName);
          if (maximumConcurrency) args.scalingConfig = { maximumConcurrency };
          // A deploy must not resume a function that an operator has paused. Only a deploy that
          // replaces the mapping, for example with another `queue`, ends the pause.
          mappingOptions.ignoreChanges = ["enabled"];
          if (startAfter) mappingOptions.dependsOn = lambdaFunction.arn.apply(startAfter);
        },
      },
    },
    opts,
  );
  return {
    function: lambdaFunction,
    mapping: subscription.apply(({ nodes }) => nodes.eventSourceMapping),
    isLive: live,
  };
}

/**
 * With `versioning`, the mapping must name the published version: provisioned concurrency belongs to
 * it, and the plain name runs `$LATEST`. The version is not passed to `subscribe`, because older
 * versions of SST drop it there.
 */
function chooseMappingTarget(
  { nodes }: sst.aws.Function,
  latest: $util.Input<string>,
): $util.Output<string> {
  return nodes.function.publish.apply((isPublished) =>
    isPublished ? nodes.function.qualifiedArn : $output(latest),
  );
}

function buildEnvironment(
  name: string,
  link: ReaderArgs["link"],
  { tables, variables, inboxCheck }: ReaderOptions,
): $util.Output<Record<string, string>> {
  const sources = $output({
    own: variables,
    business: sst.Linkable.env([...tables]),
    linked: sst.Linkable.env(link ?? []),
    inboxCheck,
  });
  return sources.apply(({ own, business, linked }): Record<string, string> => {
    const taken = Object.keys({ ...business, ...linked }).find((link) => link in own);
    if (taken !== undefined) {
      throw new VisibleError(
        `${name}: a linked resource is named ${taken.replace(LINK_PREFIX, "")}, and Todoke uses that name itself. Rename the resource.`,
      );
    }
    return { ...own, ...business };
  });
}

function deriveTableKeysVariable(tables: readonly sst.aws.Dynamo[]): $util.Output<Variables> {
  const keys = tables.map(({ nodes: { table } }) => ({
    table: table.name,
    key: [table.hashKey, table.rangeKey],
  }));
  return $output(keys).apply((resolved) => {
    const byTable = resolved.map(({ table, key }) => [table, key.filter(Boolean)]);
    return buildTableKeysVariable(Object.fromEntries(byTable));
  });
}
