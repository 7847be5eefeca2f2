import type { Bug } from "./bug.ts";
import { commitBugs } from "./commits.ts";
import { deadLetterBugs } from "./dead-letters.ts";
import { decisionBugs } from "./decisions.ts";
import { mergingBugs } from "./merging.ts";
import { postgresBugs } from "./postgres.ts";
import { publishingBugs } from "./publishing.ts";
import { recordingBugs } from "./recording.ts";
import { subscriberBugs } from "./subscriber.ts";
import { timerBugs } from "./timers.ts";

/**
 * All planted bugs. Each shows that one of the explorer's checks can fail, so the explorer must
 * find them all.
 */
export const bugs: readonly Bug[] = [
  ...recordingBugs,
  ...publishingBugs,
  ...deadLetterBugs,
  ...postgresBugs,
  ...decisionBugs,
  ...mergingBugs,
  ...subscriberBugs,
  ...commitBugs,
  ...timerBugs,
];
