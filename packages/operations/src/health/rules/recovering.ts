// A part can be stalled or behind while its cause needs no action: SNS has been down for a minute, or
// an outage is over and SQS has not retried yet. The picture must then say the same as the heading.
import { type CauseCode, type CauseRow, causeTable } from "../../contract/causes.ts";
import type * as c from "../../contract.ts";

/** The causes that can explain such a state. On a FIFO queue, SNS holds the consumer back too. */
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
