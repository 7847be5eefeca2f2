import type { HiddenMessage } from "../engines/hidden-messages.ts";
import { type Chain, MAX_INVOCATIONS } from "../lambda/chains.ts";
import { isConsumer } from "../lambda/functions.ts";

const REPEAT_MILLISECONDS = 30_000;

/**
 * Handles the messages at which Lambda's loop detection has stopped a chain of events (see
 * `lambda/chains.ts`), and tells the user.
 */
export function watchStoppedChains(onProblem: (problem: string) => void) {
  const reportedAt = new Map<string, number>();
  return {
    get hasAny() {
      return reportedAt.size > 0;
    },
    /**
     * On AWS, Lambda drops every receive of such a batch until SQS gives up on it, which can take two
     * days. Here those receives all count as made. That is the worst case: on AWS, a message with a low
     * count may later get into another batch.
     */
    stop(
      messages: readonly HiddenMessage[],
      maxAttempts: number,
      functionName: string,
      chain: Chain,
    ) {
      for (const message of messages) message.countReceives(maxAttempts);
      const problem = describeStoppedChain(functionName, chain);
      if (Date.now() - (reportedAt.get(problem) ?? 0) < REPEAT_MILLISECONDS) return;
      reportedAt.set(problem, Date.now());
      onProblem(problem);
    },
  };
}

function describeStoppedChain(functionName: string, chain: Chain): string {
  const formatFunctionName = (name: string) => `the ${name.replace("-", " ")}`;
  const others = [...chain.keys()].filter((name) => name !== functionName).toSorted();
  const through =
    others.length > 0 ? `, through ${others.map(formatFunctionName).join(" and ")}` : "";
  const result = isConsumer(functionName) ? "a dead letter (too_many_receives)" : "undelivered";
  return `Stopped a chain of events that has invoked ${formatFunctionName(functionName)} ${MAX_INVOCATIONS} times${through}. Lambda stops it too, because it looks like a loop. Each message of that batch becomes ${result}. A batch shares one count, so steady traffic can cause this too. See docs/recipes/chains.md.`;
}
