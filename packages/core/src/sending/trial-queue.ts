import { trackTrials } from "../hooks/current-trial.ts";
import type { QueueSender } from "./send.ts";

/** Inside `tryApp`, `send` and `webhook` use the test's queue in place of a linked component. This finds it by their option `to`. */
export const trialQueue = trackTrials<(to: string | undefined) => QueueSender | undefined>();
