import * as chain from "./en/chain.ts";
import * as common from "./en/common.ts";
import * as deadLetters from "./en/dead-letters.ts";
import * as erase from "./en/erase.ts";
import * as events from "./en/events.ts";
import * as lostWork from "./en/lost-work.ts";
import * as missed from "./en/missed.ts";
import * as pipeline from "./en/pipeline.ts";
import * as retrying from "./en/retrying.ts";
import * as runAgain from "./en/run-again.ts";
import * as sandbox from "./en/sandbox.ts";
import * as sendAgain from "./en/send-again.ts";
import * as status from "./en/status.ts";
import * as sweeper from "./en/sweeper.ts";
import * as system from "./en/system.ts";
import * as types from "./en/types.ts";

const actions = {
  ...events.actions,
  ...deadLetters.actions,
  ...sendAgain.actions,
  ...runAgain.actions,
  ...erase.actions,
  ...lostWork.actions,
  ...system.actions,
  ...sweeper.actions,
};
const labels: Readonly<Record<string, string>> = actions;

export const words = {
  ...common.words,
  ...status.words,
  ...system.words,
  ...pipeline.words,
  ...events.words,
  ...chain.words,
  ...retrying.words,
  ...deadLetters.words,
  ...missed.words,
  ...lostWork.words,
  ...sendAgain.words,
  ...runAgain.words,
  ...types.words,
  ...erase.words,
  ...sweeper.words,
  ...sandbox.words,
  activity: {
    actions,
    /** A newer API may have actions that this page does not know. */
    actionOf: (action: string) => labels[action] ?? action,
    by: (actor: string) => `by ${actor}`,
    because: (reason: string) => `“${reason}”`,
    publishingFailed: "Tried to send again to all, but publishing failed",
    until: (at: string) => `until ${at}`,
    none: "No manual actions yet",
    noneBody: "Each manual action is logged here with its reason, and kept for 400 days.",
    whole: "End of the log. Entries are kept for 400 days.",
  },
};
