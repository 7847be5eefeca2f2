// A part of the pipeline can be stalled or behind while its cause needs no action: SNS has been
// down for a minute, or an outage is over and SQS has not retried yet. The part is then marked as
// `recovering`, so that the overview's diagram says the same as its heading.
import { type CauseCode, type CauseRow, causeTable } from "../../contract/causes.ts";
import type * as c from "../../contract.ts";

/**
 * By part, the causes that can explain a harmless delay. On a FIFO queue, SNS holds the consumer
 * back too.
 */
const EXPLAINING = {
  consumer: ["awaiting_retry", "consumer_paused", "not_announcing"],
  topic: ["not_announcing", "catching_up"],
} satisfies Partial<Record<CauseRow["part"], CauseCode[]>>;

export function withRecovering(
  progress: c.Progress,
  part: keyof typeof EXPLAINING,
  causes: readonly c.Cause[],
): c.Progress {
  if (progress.state !== "stalled" && progress.state !== "behind") return progress;
  const explaining: readonly CauseCode[] = EXPLAINING[part];
  const isExplained = causes.some(
    ({ code, severity }) => severity === "info" && explaining.includes(code),
  );
  const needsAction = causes.some(
    ({ code, severity }) =>
      severity !== "info" && causeTable[code].part === part && !causeTable[code].isOfSingleEvents,
  );
  return isExplained && !needsAction ? { ...progress, recovering: true } : progress;
}
