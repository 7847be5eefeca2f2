// Decides which alerts to send: one when a problem needs action, and one when it is over.

import { limits } from "@todoke/core/base/limits";
import { QUIET_MILLISECONDS } from "@todoke/core/telemetry/lost-work-row";
import type { Card } from "@todoke/i18n/format/cards";
import type { Cause, DeadLetterGroup, Overview, Progress } from "@todoke/operations/contract";
import type { CauseRow } from "@todoke/operations/contract/causes";
import type { ClosedGroup, Followed } from "./closed-groups.ts";
import type { GroupStates, Unread } from "./read.ts";
import { isAboutSame, readSubject, subjectOf } from "./subject.ts";

/** A problem as earlier runs have seen it. Times are epoch milliseconds. */
export interface Known {
  /** `seen`: by one run, and not reported yet. `ending`: reported, and the last run did not see it. */
  readonly state: "seen" | "reported" | "ending";
  readonly severity: Cause["severity"];
  readonly title: string;
  readonly href: string;
  readonly since: number;
  /** The last run saw it as critical, and it was reported as a warning. Or it has come back. */
  readonly isWorse?: boolean | undefined;
  /**
   * The latest failure of a group of dead letters, or the latest warning of lost work. With `isMissed`,
   * the latest find that an alert has counted.
   */
  readonly lastAt?: number | undefined;
  /** Of lost work: the operator's last mark. */
  readonly fixedUpTo?: string | undefined;
  /** Its group has the reason `missed`, so `since` is when that was found. */
  readonly isMissed?: boolean | undefined;
  /** See {@link ClosedGroup.isReopened}. */
  readonly isReopened?: boolean | undefined;
  /** See {@link Card.afterwards}. */
  readonly afterwards?: string | undefined;
  /** The first run that no longer saw a need for action. */
  readonly calmAt?: number | undefined;
  /** The ids of the groups of dead letters that its waits or failures have become. */
  readonly groups?: readonly string[] | undefined;
  /** A stall that continues as a pause still needs the evidence of a stall's end. */
  readonly endsWith?: "progress";
  /** Of a group without open rows. */
  readonly followed?: Followed | undefined;
}

/** By subject: see subject.ts. */
export type KnownCauses = Readonly<Record<string, Known>>;

export type Alert = { readonly subject: string } & (
  | { readonly kind: "problem"; readonly card: Card; readonly reported: Known }
  | { readonly kind: "over"; readonly known: Known; readonly isMarked?: boolean }
);

export interface Plan {
  /** As they are while none of the alerts is sent. */
  readonly problems: KnownCauses;
  readonly alerts: readonly Alert[];
}

export interface Seen extends GroupStates {
  readonly overview: Overview;
  readonly cards: readonly Card[];
  readonly unread: Unread;
  /** The lost work that is marked as fixed. */
  readonly marked: readonly Cause[];
  readonly now: number;
}

/**
 * After this long without a need for action, a problem is a new one. It is less than half of the usual
 * waiting time. Dead letters and lost work stay open, so for them a quiet hour counts instead.
 */
const CALM_MILLISECONDS = 15 * 60_000;

/** The check has usually found the rest of a loss by then, so one more alert names all of it. */
const COLLECT_MILLISECONDS = limits.missedAfterSeconds * 1_000 + 5 * 60_000;

/**
 * Two runs in a row must agree, so that a single wrong figure wakes no one. A problem gets one alert
 * however many events it concerns, and its count is not updated. A second alert follows only if a
 * warning becomes critical, if the problem returns after a pause or an operator's mark, or if the check
 * finds more missed notifications.
 */
export function planAlerts(stored: KnownCauses, seen: Seen): Plan {
  const urgent = urgentCards(seen.cards);
  const before = withContinued(stored, urgent);
  const current = planProblems(before, urgent, seen.now, seen.missedGroups);
  const ends = planEnds(before, urgent, seen);
  return {
    problems: { ...current.problems, ...ends.problems },
    alerts: [...current.alerts, ...ends.alerts],
  };
}

/** Without an overview, nothing shows that a problem is over. */
export function planWithoutOverview(
  stored: KnownCauses,
  cards: readonly Card[],
  now: number,
): Plan {
  const { problems, alerts } = planProblems(stored, urgentCards(cards), now);
  return { problems: { ...stored, ...problems }, alerts };
}

function planProblems(
  before: KnownCauses,
  urgent: ReadonlyMap<string, Card>,
  now: number,
  missedGroups?: Seen["missedGroups"],
): Plan {
  const problems: Record<string, Known> = {};
  const alerts: Alert[] = [];
  for (const [subject, card] of urgent) {
    const { title, href, cause, group, afterwards } = card;
    const known = before[subject];
    const lost = cause.code === "lost_work" ? cause : undefined;
    const lastAt = group ? Date.parse(group.last_at) : lost && Date.parse(lost.failed_at ?? "");
    const began = Date.parse(group?.first_at ?? cause.since ?? "") || now;
    const since = lost ? began : (known?.since ?? began);
    const current = {
      severity: cause.severity,
      title,
      href,
      since,
      lastAt,
      fixedUpTo: cause.fixed_up_to,
      afterwards,
      isMissed: group?.reason === "missed" || undefined,
      isReopened: group?.error_case === "missed_again" || undefined,
    };
    if (known === undefined) {
      problems[subject] = { ...current, state: "seen" };
      continue;
    }
    // An alert that only lacks the evidence of its end must not hide the next problem.
    const areSameFailures = !cause.past_half && Date.parse(cause.since ?? "") < (known.calmAt ?? 0);
    const isBack =
      !group && !areSameFailures && now - (known.calmAt ?? Infinity) > CALM_MILLISECONDS;
    const isWorse = isBack || (cause.severity === "critical" && known.severity !== "critical");
    // A mark and the next warning can both come between two runs.
    const isAfterMark = (cause.fixed_up_to ?? "") > (known.fixedUpTo ?? "");
    const hasMoreMissed =
      missedGroups?.get(group?.id ?? "") === "refilled" &&
      now - (known.lastAt ?? 0) >= COLLECT_MILLISECONDS;
    const hasReturned =
      isAfterMark ||
      hasMoreMissed ||
      (lastAt ?? 0) - (known.lastAt ?? Infinity) > QUIET_MILLISECONDS;
    // A webhook that accepts again can stay open for hours. Its next outage needs an alert.
    const severity = cause.accepted_at ? cause.severity : known.severity;
    const calmAt = isBack ? known.calmAt : undefined;
    if (known.state === "seen" || (isWorse && known.isWorse) || hasReturned) {
      problems[subject] = known;
      alerts.push({ subject, kind: "problem", card, reported: { ...current, state: "reported" } });
    } else
      problems[subject] = {
        ...known,
        severity,
        lastAt: known.isMissed ? known.lastAt : lastAt,
        isWorse,
        calmAt,
        afterwards,
        followed: undefined,
        state: "reported",
      };
  }
  return { problems, alerts };
}

function planEnds(before: KnownCauses, urgent: ReadonlyMap<string, Card>, seen: Seen): Plan {
  const problems: Record<string, Known> = {};
  const alerts: Alert[] = [];
  for (const [subject, known] of Object.entries(before)) {
    if (urgent.has(subject) || known.state === "seen") continue;
    const others = [...urgent.keys()].filter((other) => isAboutSame(other, subject));
    const hasOthers = others.length > 0 && others.every((other) => isReported(before[other]));
    const calm = {
      ...known,
      calmAt: known.calmAt ?? seen.now,
      groups: endedIn(subject, known, seen),
      followed: seen.closedGroups.get(groupIdOf(subject) ?? ""),
    };
    const hasEnded = isOver(subject, calm, hasOthers, seen);
    problems[subject] = { ...calm, isWorse: false, state: hasEnded ? "ending" : "reported" };
    const isMarked = seen.marked.some((cause) => subjectOf({ cause }) === subject);
    if (hasEnded && known.state === "ending")
      alerts.push({ subject, kind: "over", known: calm, isMarked });
  }
  return { problems, alerts };
}

function groupIdOf(subject: string): string | undefined {
  const { endsWith, owner } = readSubject(subject);
  return endsWith === "closing" ? owner : undefined;
}

/** The groups of dead letters that have an alert. */
export const reportedGroups = (problems: KnownCauses): ClosedGroup[] =>
  Object.entries(problems).flatMap(([subject, known]) => {
    const id = groupIdOf(subject);
    const { since, lastAt = since, followed, isMissed, isReopened } = known;
    return id !== undefined && isReported(known)
      ? { id, since, lastAt, followed, isMissed, isReopened }
      : [];
  });

/** The most urgent card of each subject that needs action. */
function urgentCards(cards: readonly Card[]): Map<string, Card> {
  const urgent = new Map<string, Card>();
  for (const severity of ["critical", "warning"]) {
    for (const card of cards.filter(({ cause }) => cause.severity === severity)) {
      const subject = subjectOf(card);
      if (subject !== undefined && !urgent.has(subject))
        urgent.set(subject, { ...card, ...card.inAlert });
    }
  }
  return urgent;
}

const isReported = (known: Known | undefined): boolean =>
  known !== undefined && known.state !== "seen";

/**
 * A problem is the same if only its explanation changes: a probe finds the error of a stall, or a
 * stall leaves a backlog. It then gets the new subject, in place of a second alert.
 */
function withContinued(stored: KnownCauses, urgent: ReadonlyMap<string, Card>): KnownCauses {
  const problems = new Map(Object.entries(stored));
  for (const [subject, { cause }] of urgent) {
    if (problems.get(subject)?.state !== "seen") continue;
    const earlier = [...problems].find(
      ([other, known]) =>
        isReported(known) &&
        !urgent.has(other) &&
        isAboutSame(other, subject) &&
        (readSubject(other).isUnexplained || readSubject(subject).isUnexplained) &&
        (known.severity === "critical" || cause.severity !== "critical"),
    );
    if (earlier === undefined) continue;
    problems.delete(earlier[0]);
    const { endsWith } = ruleOf(...earlier);
    problems.set(subject, { ...earlier[1], ...(endsWith === "progress" && { endsWith }) });
  }
  return Object.fromEntries(problems);
}

/** The problems after an alert was sent. */
export function withSent(problems: KnownCauses, alert: Alert): KnownCauses {
  const { [alert.subject]: _, ...others } = problems;
  return alert.kind === "problem" ? { ...others, [alert.subject]: alert.reported } : others;
}

/**
 * The groups that its work can have become, whatever their reason: a deploy can remove a handler, or
 * make it give up. They are remembered, because a group also closes when its work only moves.
 */
function endedIn(subject: string, known: Known, seen: Seen): string[] | undefined {
  const { since, groups = [] } = known;
  const { endsWith, part, owner, eventType } = ruleOf(subject, known);
  if (endsWith !== "waiting" && endsWith !== "progress") return undefined;
  // A group without a subscriber or a type can be of any.
  const current = [...seen.openGroups].filter(
    ([, { kind, subscriber = owner, event_type, first_at, last_at }]) => {
      if (kind !== kindOf(part) || subscriber !== owner) return false;
      if (eventType === undefined || event_type === eventType) return Date.parse(last_at) >= since;
      // A producer that has long sent unreadable messages must not keep the alert of one type open.
      return event_type === undefined && Date.parse(first_at) >= since;
    },
  );
  return [...new Set([...groups, ...current.map(([id]) => id)])];
}

const kindOf = (part: CauseRow["part"]): DeadLetterGroup["kind"] =>
  part === "subscriber" ? "undelivered" : "dead_letter";

const ruleOf = (subject: string, { endsWith }: Known): ReturnType<typeof readSubject> => ({
  ...readSubject(subject),
  ...(endsWith && { endsWith }),
});

/**
 * A cause that the overview no longer shows is over only with the evidence that its row asks for.
 *
 * @param hasOthers its part has other causes, and all of them are reported
 */
function isOver(subject: string, known: Known, hasOthers: boolean, seen: Seen): boolean {
  const { part, endsWith, owner } = ruleOf(subject, known);
  const flows = ({ state, caught_up }: Progress) =>
    state === "behind"
      ? hasOthers
      : (state === "idle" || state === "flowing") && caught_up !== false;
  // A queue also gets empty if a broken function's messages become dead letters, or undelivered.
  const hasFinished = ({ finished_at = "", gave_up_last }: Progress) =>
    !gave_up_last && (known.severity !== "critical" || Date.parse(finished_at) > known.since);
  const progress = findProgress(part, owner, seen.overview);
  // One healthy event can end a stall, and lower its cause to `info`, while the same events still fail.
  // A wait counts only if it is late.
  const remains = seen.cards
    .filter((card) => subjectOf(card) === subject)
    .some(
      ({ cause }) => cause.past_half !== 0 && Date.parse(cause.since ?? "") < (known.calmAt ?? 0),
    );
  const isOpen = (id: string) => seen.openGroups.has(id) || seen.closedGroups.get(id)?.isOpen;
  const areClosed = !known.groups?.some(isOpen) && !seen.unread[kindOf(part)];
  const arePending = seen.cards.some(
    ({ cause }) =>
      cause.code === "not_announcing" && Date.parse(cause.since ?? "") < (known.calmAt ?? 0),
  );
  switch (endsWith) {
    case "flow":
      return progress.every(flows);
    case "progress":
      return !remains && progress.every(flows) && progress.every(hasFinished) && areClosed;
    case "sending":
      return !arePending && progress.every(flows);
    case "waiting":
      return !remains && progress.every(flows) && areClosed;
    case "recording":
      return seen.overview.pipeline.recorded_per_minute > 0;
    case "closing":
      // "Not confirmed" need not wait for the check, because it does not say that the loss is over.
      return (
        !isOpen(owner) &&
        (known.followed?.hasUnconfirmed || seen.missedGroups.get(owner) !== "incomplete")
      );
    case "absence":
    case "silence":
      return true;
  }
}

const UNKNOWN: Progress = { state: "unknown" };

/** @returns nothing for a subscriber that the app has removed */
function findProgress(
  part: CauseRow["part"],
  subscriber: string,
  { pipeline, subscribers, unanswered }: Overview,
): Progress[] {
  switch (part) {
    case "consumer":
      return [unanswered.includes("Lambda") ? UNKNOWN : pipeline.consumer];
    case "topic":
      return [pipeline.publishing];
    case "subscriber":
      if (subscribers === undefined) return [UNKNOWN];
      return subscribers.flatMap(({ name, progress }) => (name === subscriber && progress) || []);
    case "none":
      return [];
  }
}
