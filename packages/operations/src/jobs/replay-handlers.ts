// Whether a subscriber skips what a replay has sent, because it has no handler for the type.
//
// A subscriber reports its handlers when it finishes a batch. A replay often follows the deploy
// that adds a handler, and the last report is then from the old code. So a replay never leaves an
// event out because of a missing handler. The replay sends the event, and then reads the report
// that its own messages cause.
import type { ProgressColumns } from "@todoke/core/ops/columns";
import { REPEAT_MILLISECONDS } from "@todoke/core/telemetry/progress";
import { isOneSubscriber, parseStoredNames } from "@todoke/core/telemetry/subscriber-names";
import type { Target } from "./replay-target.ts";
import { STEP_MILLISECONDS, type Worker } from "./worker.ts";

/**
 * `no_handler`: a current report lacks the type. `handler_unknown`: an older report lacks it, and
 * no new one came in time.
 */
export type HandlerDetail = "no_handler" | "handler_unknown";

/** Enough for a cold start. A worker waits only once, because some subscribers never report. */
const POLLS = 8;
const POLL_MILLISECONDS = 500;

/**
 * Whether the report shows that the subscriber has no handler for the type. False if that is
 * unknown.
 *
 * If the function calls several subscribers, the report has the handlers of only one. So it counts
 * only if the function has one subscriber, or if at most one subscriber name has read this queue.
 */
export const reportsNoHandler = (report: ProgressColumns, eventType: string): boolean =>
  (isOneSubscriber(report) ||
    new Set(parseStoredNames(report).map(({ name }) => name)).size <= 1) &&
  report.handlers?.includes(eventType) === false;

/**
 * @returns a function that finds the types without a handler, among those of a batch that was just
 * sent. It never throws.
 */
export function createHandlerCheck(target: Target, { context, timeLeft }: Worker) {
  // A subscriber's process does not report again within this time. So a report from this long ago
  // still counts as current.
  const since = context.clock() - REPEAT_MILLISECONDS;
  let { report } = target;
  let pollsLeft = POLLS;
  const isCurrent = () => (report.handlers_at ?? 0) >= since;
  const readAgain = async () => {
    report = await target.readReport().catch(() => report);
  };
  return async (types: readonly string[]): Promise<ReadonlyMap<string, HandlerDetail>> => {
    const listUnhandledTypes = () => types.filter((type) => reportsNoHandler(report, type));
    // The report is old, and either lists no handlers or lacks a type. A new one may differ.
    const isInDoubt = () =>
      !isCurrent() && (report.handlers === undefined || listUnhandledTypes().length > 0);
    if (types.length === 0) return new Map();
    if (!isCurrent() || listUnhandledTypes().length > 0) await readAgain();
    for (; pollsLeft > 0 && isInDoubt() && timeLeft() > STEP_MILLISECONDS; pollsLeft--) {
      await context.sleep(POLL_MILLISECONDS);
      await readAgain();
    }
    return new Map(
      listUnhandledTypes().map((type) => [type, isCurrent() ? "no_handler" : "handler_unknown"]),
    );
  };
}
