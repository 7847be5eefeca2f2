// Decides which alerts to send: one when a problem needs action, and one when it is over. It
// compares the overview's cards with the problems that earlier runs of the sweeper have stored. A
// "subject" is the key of a problem (see subject.ts). A "mark" is an operator's statement that lost
// work is fixed up to a certain time. A card is "urgent" if it is critical or a warning.
//
// `planAlerts` has three steps:
// 1. `withContinued` gives a reported problem its new subject, if only its explanation has changed.
// 2. `planProblems` takes each urgent card. The first run notes it, and the second alerts.
// 3. `planEnds` takes each reported problem without an urgent card. If two runs in a row find the
//    evidence of its end (`isOver`), the second sends the alert that it is over.

import { limits } from "@todoke/core/base/limits";
import { QUIET_MILLISECONDS } from "@todoke/core/telemetry/lost-work-row";
import type { Card } from "@todoke/i18n/format/cards";
import type { Cause, DeadLetterGroup, Overview, Progress } from "@todoke/operations/contract";
import type { CauseRow } from "@todoke/operations/contract/causes";
import type { ClosedGroup, Followed } from "./closed-groups.ts";
import type { GroupStates, Unread } from "./read.ts";
import { buildAlertSubject, isAboutSame, parseAlertSubject } from "./subject.ts";

/** A problem as earlier runs have seen it. Times are epoch milliseconds. */
export interface KnownProblem {
  /** `seen`: by one run, and not reported yet. `ending`: reported, and the last run did not see it. */
  readonly state: "seen" | "reported" | "ending";
  readonly severity: Cause["severity"];
  readonly title: string;
  readonly href: string;
  readonly since: number;
  /**
   * The last run has seen the reported problem get worse: a warning has become critical, or its
   * card has come back after a calm time. If the next run agrees, it sends an alert.
   */
  readonly isWorse?: boolean | undefined;
  /**
   * The latest failure of a group of dead letters, or the latest warning of lost work. With
   * `isMissed`, when the check found the latest missed notification that an alert has counted.
   */
  readonly lastAt?: number | undefined;
  /** Of lost work: the operator's last mark. */
  readonly fixedUpTo?: string | undefined;
  /** The problem's group has the reason `missed`, so `since` is when the loss was found. */
  readonly isMissed?: boolean | undefined;
  /** The group's notifications were sent again, and missed again. */
  readonly isReopened?: boolean | undefined;
  /** What is left to do when the problem is over. The alert about its end includes this. */
  readonly afterwards?: string | undefined;
  /** The first run that no longer saw a need for action. */
  readonly calmAt?: number | undefined;
  /** The ids of the groups of dead letters that its waits or failures have become. */
  readonly groups?: readonly string[] | undefined;
  /**
   * Set if the problem began as a stall, and has another subject now, such as that of a pause. Its
   * end still needs the evidence of a stall's end.
   */
  readonly endsWith?: "progress";
  /** For a group without open rows: what has become of its rows, which may only have moved. */
  readonly followed?: Followed | undefined;
}

/** By subject: see subject.ts. */
export type KnownCauses = Readonly<Record<string, KnownProblem>>;

/** `reported` is what is stored for the problem once its alert is sent. */
export type Alert = { readonly subject: string } & (
  | { readonly kind: "problem"; readonly card: Card; readonly reported: KnownProblem }
  | { readonly kind: "over"; readonly known: KnownProblem; readonly isMarked?: boolean }
);

export interface Plan {
  /** The problems as they are while none of the alerts has been sent. */
  readonly problems: KnownCauses;
  readonly alerts: readonly Alert[];
}

/** What this run has read. */
export interface Seen extends GroupStates {
  readonly overview: Overview;
  readonly cards: readonly Card[];
  readonly unread: Unread;
  /** The lost work that is marked as fixed. */
  readonly marked: readonly Cause[];
  readonly now: number;
}

/**
 * If a problem needs no action for this long and then returns, it gets a new alert. This is less
 * than half of an event's default waiting time, which is one hour. Dead letters and lost work stay
 * open without new failures, so for them an hour between two failures counts instead
 * (`QUIET_MILLISECONDS`).
 */
const CALM_MILLISECONDS = 15 * 60_000;

/**
 * The check for missed notifications finds a large loss bit by bit. This long after the last
 * finding that an alert has counted, it has usually found the rest. So one more alert names all of
 * it.
 */
const COLLECT_MILLISECONDS = limits.missedAfterSeconds * 1_000 + 5 * 60_000;

/**
 * Two runs in a row must agree, so that a single wrong figure sends no alert. A problem gets one
 * alert however many events it concerns, and its count is not updated. A second alert follows only
 * if a warning becomes critical, if the problem returns after a pause or an operator's mark, or if
 * the check finds more missed notifications.
 */
export function planAlerts(stored: KnownCauses, seen: Seen): Plan {
  const urgent = findUrgentCards(seen.cards);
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
  const { problems, alerts } = planProblems(stored, findUrgentCards(cards), now);
  return { problems: { ...stored, ...problems }, alerts };
}

function planProblems(
  before: KnownCauses,
  urgent: ReadonlyMap<string, Card>,
  now: number,
  missedGroups?: Seen["missedGroups"],
): Plan {
  const problems: Record<string, KnownProblem> = {};
  const alerts: Alert[] = [];
  for (const [subject, card] of urgent) {
    const { title, href, cause, group, afterwards } = card;
    const previous = before[subject];
    const lostWork = cause.code === "lost_work" ? cause : undefined;
    const lastAt = group
      ? Date.parse(group.last_at)
      : lostWork && Date.parse(lostWork.failed_at ?? "");
    const began = Date.parse(group?.first_at ?? cause.since ?? "") || now;
    const since = lostWork ? began : (previous?.since ?? began);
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
    if (previous === undefined) {
      problems[subject] = { ...current, state: "seen" };
      continue;
    }
    // A reported problem stays open after its card has gone (`calmAt`), until there is evidence of
    // its end. If the card returns long afterwards with new failures, it needs a new alert. Waits
    // that have used half of their time (`past_half`) count as new failures.
    const areSameFailures =
      !cause.past_half && Date.parse(cause.since ?? "") < (previous.calmAt ?? 0);
    const isBackAfterCalm =
      !group && !areSameFailures && now - (previous.calmAt ?? Infinity) > CALM_MILLISECONDS;
    const isWorse =
      isBackAfterCalm || (cause.severity === "critical" && previous.severity !== "critical");
    // An operator has marked the lost work as fixed, and more was lost since. Both can happen
    // between two runs, so that no run has seen the card go.
    const isAfterMark = (cause.fixed_up_to ?? "") > (previous.fixedUpTo ?? "");
    const hasMoreMissed =
      missedGroups?.get(group?.id ?? "") === "refilled" &&
      now - (previous.lastAt ?? 0) >= COLLECT_MILLISECONDS;
    // The last condition is a new failure after a quiet hour.
    const hasNewFailures =
      isAfterMark ||
      hasMoreMissed ||
      (lastAt ?? 0) - (previous.lastAt ?? Infinity) > QUIET_MILLISECONDS;
    // The stored severity normally stays that of the alert. But the problem of a webhook that
    // accepts requests again (`accepted_at`) can stay open for hours. Its stored severity follows
    // the card, so that its next outage counts as worse, and gets an alert.
    const severity = cause.accepted_at ? cause.severity : previous.severity;
    const calmAt = isBackAfterCalm ? previous.calmAt : undefined;
    // Alert if this is the second run that sees the problem, or the second that sees it worse, or
    // if it has new failures. Until the alert is sent, the stored problem stays as it was.
    if (previous.state === "seen" || (isWorse && previous.isWorse) || hasNewFailures) {
      problems[subject] = previous;
      alerts.push({ subject, kind: "problem", card, reported: { ...current, state: "reported" } });
    } else
      problems[subject] = {
        ...previous,
        severity,
        lastAt: previous.isMissed ? previous.lastAt : lastAt,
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
  const problems: Record<string, KnownProblem> = {};
  const alerts: Alert[] = [];
  for (const [subject, known] of Object.entries(before)) {
    if (urgent.has(subject) || known.state === "seen") continue;
    // The urgent problems about the same thing, such as the same subscriber.
    const relatedSubjects = [...urgent.keys()].filter((other) => isAboutSame(other, subject));
    const hasOtherReported =
      relatedSubjects.length > 0 && relatedSubjects.every((other) => isReported(before[other]));
    const calmProblem = {
      ...known,
      calmAt: known.calmAt ?? seen.now,
      groups: findResultingGroups(subject, known, seen),
      followed: seen.closedGroups.get(parseGroupId(subject) ?? ""),
    };
    const hasEnded = isOver(subject, calmProblem, hasOtherReported, seen);
    problems[subject] = { ...calmProblem, isWorse: false, state: hasEnded ? "ending" : "reported" };
    const isMarked = seen.marked.some((cause) => buildAlertSubject({ cause }) === subject);
    if (hasEnded && known.state === "ending")
      alerts.push({ subject, kind: "over", known: calmProblem, isMarked });
  }
  return { problems, alerts };
}

/** @returns undefined unless the subject is that of a group of dead letters */
function parseGroupId(subject: string): string | undefined {
  const { endsWith, owner } = parseAlertSubject(subject);
  return endsWith === "closing" ? owner : undefined;
}

/** The groups of dead letters that have an alert. */
export const listReportedGroups = (problems: KnownCauses): ClosedGroup[] =>
  Object.entries(problems).flatMap(([subject, known]) => {
    const id = parseGroupId(subject);
    const { since, lastAt = since, followed, isMissed, isReopened } = known;
    return id !== undefined && isReported(known)
      ? { id, since, lastAt, followed, isMissed, isReopened }
      : [];
  });

/** The most urgent card of each subject that needs action. */
function findUrgentCards(cards: readonly Card[]): Map<string, Card> {
  const urgent = new Map<string, Card>();
  for (const severity of ["critical", "warning"]) {
    for (const card of cards.filter(({ cause }) => cause.severity === severity)) {
      const subject = buildAlertSubject(card);
      if (subject !== undefined && !urgent.has(subject))
        urgent.set(subject, { ...card, ...card.inAlert });
    }
  }
  return urgent;
}

const isReported = (known: KnownProblem | undefined): boolean =>
  known !== undefined && known.state !== "seen";

/**
 * A problem is the same if only its explanation changes: a probe finds the error of a stall, or a
 * stall leaves a backlog. It then gets the new subject, in place of a second alert.
 */
function withContinued(stored: KnownCauses, urgent: ReadonlyMap<string, Card>): KnownCauses {
  const problems = new Map(Object.entries(stored));
  for (const [subject, { cause }] of urgent) {
    if (problems.get(subject)?.state !== "seen") continue;
    // Find a reported problem about the same thing whose card has gone. One of the two must say
    // only that work waits (`isUnexplained`). A warning cannot continue as a critical problem.
    const earlier = [...problems].find(
      ([other, known]) =>
        isReported(known) &&
        !urgent.has(other) &&
        isAboutSame(other, subject) &&
        (parseAlertSubject(other).isUnexplained || parseAlertSubject(subject).isUnexplained) &&
        (known.severity === "critical" || cause.severity !== "critical"),
    );
    if (earlier === undefined) continue;
    problems.delete(earlier[0]);
    const { endsWith } = findRule(...earlier);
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
 * The groups of dead letters that the problem's failing events can have become, whatever their
 * reason: a deploy can remove a handler, or make it give up. The groups are remembered, because a
 * group also closes when its work only moves.
 */
function findResultingGroups(
  subject: string,
  known: KnownProblem,
  seen: Seen,
): string[] | undefined {
  const { since, groups = [] } = known;
  const { endsWith, part, owner, eventType } = findRule(subject, known);
  if (endsWith !== "waiting" && endsWith !== "progress") return undefined;
  // A group that names no subscriber or no event type can belong to any.
  const current = [...seen.openGroups].filter(
    ([, { kind, subscriber = owner, event_type, first_at, last_at }]) => {
      if (kind !== toDeadLetterKind(part) || subscriber !== owner) return false;
      if (eventType === undefined || event_type === eventType) return Date.parse(last_at) >= since;
      // A producer that has long sent unreadable messages must not keep the alert of one type open.
      return event_type === undefined && Date.parse(first_at) >= since;
    },
  );
  return [...new Set([...groups, ...current.map(([id]) => id)])];
}

const toDeadLetterKind = (part: CauseRow["part"]): DeadLetterGroup["kind"] =>
  part === "subscriber" ? "undelivered" : "dead_letter";

/** What `causeTable` says about a subject. A stored `endsWith` overrides that of the table. */
const findRule = (
  subject: string,
  { endsWith }: KnownProblem,
): ReturnType<typeof parseAlertSubject> => ({
  ...parseAlertSubject(subject),
  ...(endsWith && { endsWith }),
});

/**
 * A cause that the overview no longer shows is over only with the evidence that its row in
 * `causeTable` asks for. `AlertRule.endsWith` explains each kind of evidence.
 *
 * @param hasOtherReported other urgent problems are about the same thing, and all of them are
 * reported
 */
function isOver(
  subject: string,
  known: KnownProblem,
  hasOtherReported: boolean,
  seen: Seen,
): boolean {
  const { part, endsWith, owner } = findRule(subject, known);
  // A backlog (`behind`) keeps this problem open, unless other reported problems already cover it.
  const isFlowing = ({ state, caught_up }: Progress) =>
    state === "behind"
      ? hasOtherReported
      : (state === "idle" || state === "flowing") && caught_up !== false;
  // A queue also gets empty if a broken function's messages become dead letters, or undelivered. So
  // the part must not have given up its latest work. After a critical alert, it must also have
  // finished something since the problem began.
  const hasFinished = ({ finished_at = "", gave_up_last }: Progress) =>
    !gave_up_last && (known.severity !== "critical" || Date.parse(finished_at) > known.since);
  const progress = findProgress(part, owner, seen.overview);
  // Whether a card that needs no action still shows the old failures. One healthy event can end a
  // stall, and lower its cause to `info`, while the same events still fail. Waits count only if one
  // has used half of its time (`past_half`).
  const doFailuresRemain = seen.cards
    .filter((card) => buildAlertSubject(card) === subject)
    .some(
      ({ cause }) => cause.past_half !== 0 && Date.parse(cause.since ?? "") < (known.calmAt ?? 0),
    );
  const isOpen = (id: string) => seen.openGroups.has(id) || seen.closedGroups.get(id)?.isOpen;
  const areGroupsClosed = !known.groups?.some(isOpen) && !seen.unread[toDeadLetterKind(part)];
  // Events that were pending before the problem calmed down are still not sent.
  const areOldEventsPending = seen.cards.some(
    ({ cause }) =>
      cause.code === "not_announcing" && Date.parse(cause.since ?? "") < (known.calmAt ?? 0),
  );
  switch (endsWith) {
    case "flow":
      return progress.every(isFlowing);
    case "progress":
      return (
        !doFailuresRemain &&
        progress.every(isFlowing) &&
        progress.every(hasFinished) &&
        areGroupsClosed
      );
    case "sending":
      return !areOldEventsPending && progress.every(isFlowing);
    case "waiting":
      return !doFailuresRemain && progress.every(isFlowing) && areGroupsClosed;
    case "recording":
      return seen.overview.pipeline.recorded_per_minute > 0;
    case "closing":
      // The end of a group of missed notifications waits while the check can still find more
      // (`incomplete`). With unconfirmed rows it need not wait: the alert then says "Not
      // confirmed", and not that the loss is over.
      return (
        !isOpen(owner) &&
        (known.followed?.hasUnconfirmed || seen.missedGroups.get(owner) !== "incomplete")
      );
    case "deploy":
      return Date.parse(seen.overview.deployed_at ?? "") > known.since;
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
