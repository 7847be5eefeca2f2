// Chooses the title and the advice for the reason of a dead letter or an undelivered notification.
// The dashboard's pages, the overview's cards and the alerts use them.
import type { DeadLetterGroup, OwnTextReason } from "@todoke/operations/contract";
import type { ReasonWords } from "../locales/en/dead-letters.ts";
import { describeEarlierAttemptOfAny, type EarlierAttempt } from "./earlier-attempt.ts";
import type { Format } from "./format.ts";

/** The fields of a dead letter, or of a group of them, that decide its advice. */
export type Advised = Pick<
  DeadLetterGroup,
  "reason" | "error_case" | "sender" | "quiet_since_deploy_at"
> &
  EarlierAttempt;

/**
 * A missed notification has no error, because nothing has failed. Its times say when the sweeper
 * found it.
 */
export const isMissed = ({ reason }: { readonly reason?: string | undefined }): boolean =>
  reason === "missed";

/**
 * The event had expired when the sweeper found the missed notification, so the notification cannot
 * be sent.
 */
export const lacksNotification = ({ error_case }: Pick<Advised, "error_case">): boolean =>
  error_case === "rerun_expired";

/** SQS gives up on a message with these reasons, after retries that can take half a day. */
const MOVED_BY_SQS: readonly string[] = ["too_many_receives", "subscriber_failed"];

/** The earliest time at which the group is known to have failed. */
export const findGroupStart = ({
  first_at,
  first_failed_at = first_at,
}: DeadLetterGroup): string => (first_failed_at < first_at ? first_failed_at : first_at);

/** Says since when the group fails. If only the end of its retries is known, it says that instead. */
export function describeGroupStart(group: DeadLetterGroup, { t, moment }: Format): string {
  const time = moment(findGroupStart(group));
  return group.first_failed_at === undefined && MOVED_BY_SQS.includes(group.reason)
    ? t().deadLetters.listedSince(time)
    : t().overview.cards.since(time);
}

/** Shows whether all events of the type fail, or only a few. Undefined if that is not known. */
export const describeSuccesses = (
  { succeeded }: DeadLetterGroup,
  { t, number, moment }: Format,
): string | undefined =>
  succeeded &&
  t().deadLetters.succeededMeanwhile(
    number(succeeded.count),
    moment(succeeded.from),
    moment(succeeded.to),
  );

/** @returns undefined for a reason that this version does not know */
export function findReasonTexts({ reason, error_case }: Advised, { t }: Format) {
  const { reasons, undeliveredReasons, cases } = t().deadLetters;
  const allReasons: ReasonWords<string> = { ...reasons, ...undeliveredReasons };
  const allCases: ReasonWords<string> = { ...cases, ...t().missed.cases };
  return allCases[error_case ?? ""] ?? allReasons[reason];
}

/**
 * The reasons whose error is a text of the app. This repeats core's table, because the page imports
 * only types from the server. The compiler keeps the two equal.
 */
const OWN_TEXTS: Readonly<Record<OwnTextReason, true>> = {
  not_yet: true,
  given_up: true,
  subscriber_gave_up: true,
};

/** Whether the error is the app's own text, which may not say what has happened. */
export const hasOwnText = (reason: string): boolean => Object.hasOwn(OWN_TEXTS, reason);

export const formatReasonTitle = (cause: Advised, format: Format): string =>
  findReasonTexts(cause, format)?.title ?? cause.reason;

/** @returns what to do, if the stored facts show which of a reason's causes it is */
function chooseActionByFacts(
  { reason, error_case, sender }: Advised,
  { t }: Format,
): string | undefined {
  const { byCase, bySender } = t().deadLetters;
  return byCase[error_case ?? ""] ?? (sender && bySender[reason]?.(sender));
}

/**
 * What a reason means and what to do. The texts mark code with backticks, as in the docs.
 *
 * @param isBrief only what to do about the likely cause. A dead letter's own page has the rare ones too.
 */
export function buildReasonAdvice(
  group: Advised,
  format: Format,
  { isBrief }: { readonly isBrief?: boolean } = {},
): string {
  const { error_case, quiet_since_deploy_at } = group;
  const words = format.t().deadLetters;
  if (error_case === "unconfirmed_subscription") return words.unconfirmed;
  // The consumer was deployed after the last failure, and a deploy can fix this reason.
  if (quiet_since_deploy_at) return words.redriveNow(format.moment(quiet_since_deploy_at));
  const texts = findReasonTexts(group, format);
  if (texts === undefined) return "";
  const byFacts = chooseActionByFacts(group, format);
  // A case with its own texts replaces all advice of its reason.
  const likely = Object.hasOwn(words.cases, error_case ?? "")
    ? undefined
    : words.likely[group.reason];
  const usualSteps = isBrief
    ? (byFacts ?? likely ?? texts.action)
    : [byFacts, texts.action].filter(Boolean).join(words.otherwise);
  const steps = (error_case === "due_event" && words.forDueEvent[group.reason]) || usualSteps;
  const action = steps + describeEarlierAttemptOfAny(group, format);
  return isBrief ? action : `${texts.means} ${action}`;
}

const STILL_MILLISECONDS = 60_000;

/**
 * Whether a group's failures go on. A burst counts as ended when it has been over for as long as it
 * lasted, or for a minute. The API's `ongoing` lasts five minutes.
 *
 * @param readAt when the group was read. The page knows nothing about the time since.
 */
export function describeGroupStanding(
  group: Pick<DeadLetterGroup, "first_at" | "last_at" | "quiet_since_deploy_at">,
  readAt: string,
  { t, duration }: Format,
): { readonly isHappening: boolean; readonly text: string } {
  const words = t().deadLetters;
  if (group.quiet_since_deploy_at) return { isHappening: false, text: words.quietSinceDeploy };
  const last = Date.parse(group.last_at);
  const quiet = Math.max(0, Date.parse(readAt) - last);
  const isHappening = quiet < Math.min(STILL_MILLISECONDS, last - Date.parse(group.first_at));
  return {
    isHappening,
    text: isHappening ? words.ongoing : words.quiet(duration(quiet / 1_000, 1)),
  };
}
