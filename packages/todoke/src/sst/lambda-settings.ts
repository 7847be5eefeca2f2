// Corrects the runtime and timeout of the component's Lambda functions, and warns about their
// layers. This happens after all transforms of the app, so it does not matter which of them has set
// a value.
import {
  chooseUsableRuntime,
  findLayerWarning,
  findRuntimeWarning,
  findVisibilityFault,
  formatLongTimeoutWarning,
} from "../args/settings.ts";
import { throwIfFault, warn } from "./checks.ts";
import { warnOfSstMismatch } from "./insides.ts";
import { readDeployed } from "./state.ts";

type Args = aws.lambda.FunctionArgs;

/** @param isKept a runtime that is too old only gets a warning, and is not replaced */
export function withUsableRuntime(name: string, lambda: Args, isKept = false): Args {
  // A function from a container image has no runtime.
  if (lambda.runtime === undefined) return lambda;
  const runtime = $output(lambda.runtime).apply((wanted) => {
    warn(findRuntimeWarning(name, wanted, isKept));
    return isKept ? wanted : chooseUsableRuntime(wanted);
  });
  return { ...lambda, runtime };
}

export function warnOfLayers(name: string, { layers, architectures }: Args): void {
  // SST passes `architectures` as a list with an output. Any other form means that a transform has
  // chosen it.
  if (!Array.isArray(architectures) || !$util.Output.isInstance(architectures[0])) return;
  $output({ layers, architectures }).apply((resolved) => {
    if (resolved.architectures[0] === "arm64") warn(findLayerWarning(name, resolved.layers ?? []));
  });
}

/** Shortens a timeout that is longer than the visibility timeout of the function's queue. */
export function limitTimeoutToVisibility(queue: sst.aws.Queue, name: string, lambda: Args): Args {
  const timeouts = { seconds: lambda.timeout, most: queue.nodes.queue.visibilityTimeoutSeconds };
  // These defaults are AWS's.
  const timeout = $output(timeouts).apply(({ seconds = 3, most = 30 }) => {
    if (seconds <= most) return seconds;
    const isKept = isDeployedWithTimeout(name, seconds);
    if (!isKept) throwIfFault(findVisibilityFault(name, most));
    const used = isKept ? seconds : most;
    warn(formatLongTimeoutWarning(name, seconds, most, used));
    return used;
  });
  return { ...lambda, timeout };
}

/**
 * Whether the deployed function already has this timeout and an event source mapping. Also true if
 * the stage's state cannot be read. Lambda compares the function's timeout with the queue's only
 * when a mapping is created or changed. So a function whose timeout was raised later does run, and
 * may need that time.
 */
function isDeployedWithTimeout(name: string, timeoutSeconds: number): boolean {
  const deployed = readDeployed();
  if (deployed === undefined) {
    warnOfSstMismatch(
      "Todoke cannot read the stage's state, so it shortens no function's timeout. If Lambda refuses a timeout, shorten it yourself.",
    );
    return true;
  }
  const lambda = deployed.find(({ urn }) => urn.endsWith(`/function:Function::${name}Function`));
  return (
    lambda?.inputs.timeout === timeoutSeconds &&
    deployed.some(
      ({ urn, dependencies }) =>
        urn.includes(":EventSourceMapping::") && dependencies.includes(lambda.urn),
    )
  );
}
