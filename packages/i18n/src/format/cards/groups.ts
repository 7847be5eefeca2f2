// The overview's cards for dead letters and undelivered notifications. Each group has its own card.

import type { DeadLetterGroup, Overview } from "@todoke/operations/contract";
import { describeEarlierAttemptOfAny } from "../earlier-attempt.ts";
import type { Format } from "../format.ts";
import {
  buildReasonAdvice,
  describeGroupStart,
  describeSuccesses,
  findReasonTexts,
  formatReasonTitle,
  hasOwnText,
  isMissed,
  lacksNotification,
} from "../reasons.ts";
import type { Wording } from "./card.ts";
import { isEmptyError } from "./errors.ts";
import type { CardFacts } from "./facts.ts";

export const groupCards = {
  dead_letters({ cause, overview, format }: CardFacts): Wording[] {
    const total = cause.count ?? overview.dead_letters?.count ?? 0;
    return describeGroups("dead_letter", total, overview, format);
  },

  undelivered({ overview, format }: CardFacts): Wording[] {
    return describeGroups("undelivered", overview.undelivered ?? 0, overview, format);
  },
};

function describeGroups(
  kind: DeadLetterGroup["kind"],
  total: number,
  overview: Overview,
  format: Format,
): Wording[] {
  const { cards, buttons } = format.t().overview;
  const groups = overview.groups.filter((group) => group.kind === kind);
  const otherCount = total - groups.reduce((sum, { count }) => sum + count, 0);
  const restCard = {
    title: cards.count[kind](format.number(otherCount)),
    isRest: true,
    advice: groups.length > 0 ? cards.otherCauses : cards.notReadYet[kind],
    button: buttons[kind],
    href: `/dead-letters?kind=${kind}`,
  };
  // The sweeper cannot import the dead letters, so the list that the card links to would be empty.
  const isUnread =
    groups.length === 0 &&
    overview.sweeper.failing_tasks?.some(({ name }) => name === "dead letters");
  const unreadOverrides = {
    advice: format.t().sweeper.tasks.unread,
    button: buttons.sweeper,
    href: "/sweeper",
  };
  return [
    ...groups.map((group) => withJob(describeGroup(group, format), group, format)),
    ...(otherCount > 0 ? [{ ...restCard, ...(isUnread && unreadOverrides) }] : []),
  ];
}

/**
 * The card of one group. It states the cause once: by the error's text, or else by the name of the
 * reason.
 */
function describeGroup(group: DeadLetterGroup, format: Format): Wording {
  const { t, number, moment, relative } = format;
  const { cards, buttons } = t().overview;
  const { id, kind, reason, event_type: type, deployed_at } = group;
  const count = number(group.count);
  const isCrash = reason === "ended_process";
  const chooseTitle = () => {
    if (kind === "undelivered")
      return cards.undelivered(count, group.subscriber ?? cards.noSubscriber, type ?? "");
    if (isCrash) return cards.crashed(count, type ?? "");
    if (type === undefined) return cards.messagesFailed(count);
    return cards.failed(count, type);
  };
  const text = group.example ?? group.error;
  const isEmpty = isEmptyError({ ...group, error: text });
  // The card leaves out the error of a crash, because its title already names the crash.
  const error = isCrash || isEmpty ? undefined : text;
  const isCauseStated = isCrash || (error && !hasOwnText(reason));
  const sinceNote = describeGroupStart(group, format);
  // Sending again is not enough if a deploy has removed the handler, or if the notification has
  // expired. Such a group gets the button of dead letters, which does not offer it.
  const needsOtherStep = reason === "handler_removed" || lacksNotification(group);
  // If an admin has erased the stored refusal, the notification can never finish. So the card does
  // not advise sending it again.
  const sendAgainAdvice = group.stored_refusal === "erased" ? "" : cards.advice.undelivered;
  return {
    title: chooseTitle(),
    why: formatReasonTitle(group, format),
    effect: isCauseStated ? "" : t().overview.state.sentence(formatReasonTitle(group, format)),
    advice:
      kind === "undelivered" && reason !== "handler_removed"
        ? (sendAgainAdvice + describeEarlierAttemptOfAny(group, format)).trim()
        : buildReasonAdvice(group, format, { isBrief: true }),
    group,
    error,
    errorHint: isEmpty && !group.example ? cards.errorHint(group.error_function) : undefined,
    notes: [
      kind === "dead_letter" && t().deadLetters.kinds.dead_letter,
      sinceNote,
      cards.latest(relative(group.last_at, 1)),
      describeSuccesses(group, format),
      deployed_at && cards.afterDeploy(moment(deployed_at)),
    ],
    sinceNote,
    button: buttons[needsOtherStep ? "dead_letter" : kind],
    href: `/dead-letters?${new URLSearchParams({ kind, group: id })}`,
    ...(isMissed(group) && describeMissed(group, format)),
  };
}

/**
 * Adds the job that works on the group. The title and the severity stay, because the rows are open
 * until the job has succeeded.
 */
function withJob(
  card: Wording,
  { job, kind, last_at }: DeadLetterGroup,
  { t, moment }: Format,
): Wording {
  if (job === undefined) return card;
  const { cards, buttons } = t().overview;
  const next = last_at > job.created_at ? cards.job.stillFails : cards.job.wait;
  return {
    ...card,
    advice: cards.job[kind](job.actor, moment(job.created_at)) + next,
    button: buttons.job,
    href: `/jobs/${encodeURIComponent(job.id)}`,
  };
}

function describeMissed(group: DeadLetterGroup, format: Format): Partial<Wording> {
  const { t, moment, relative } = format;
  const { means = "", action = "" } = findReasonTexts(group, format) ?? {};
  const sinceNote = t().missed.foundAt(moment(group.first_at));
  return {
    why: means,
    effect: `${means} `,
    advice: action,
    error: undefined,
    notes: [sinceNote, t().missed.lastFound(relative(group.last_at, 1))],
    sinceNote,
  };
}
