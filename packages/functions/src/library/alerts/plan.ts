// Decides which alerts to send: one when a problem needs action, and one when it is over.
import type { Cause, Overview, Progress } from "@todoke/api/contract";
import type { Card } from "@todoke/dashboard/sentences/cards";

/** A problem as earlier runs have seen it. Times are epoch milliseconds. */
export interface Known {
  /** `seen`: by one run, and not reported yet. `ending`: reported, and the last run did not see it. */
  readonly state: "seen" | "reported" | "ending";
  readonly severity: Cause["severity"];
  readonly title: string;
  readonly href: string;
  readonly since: number;
  /** The last run saw it as critical, and it was reported as a warning. */
  readonly isWorse?: boolean | undefined;
  /** The latest failure of a group of dead letters. */
  readonly lastAt?: number | undefined;
}

/**
 * By subject: a part, such as `consumer` or `subscriber Mail`, and for a problem other than a stall
 * its name after `#`. Version 0.3 stored each problem under its part alone.
 */
export type Problems = Readonly<Record<string, Known>>;

export type Alert = { readonly subject: string } & (
  | { readonly kind: "problem"; readonly card: Card; readonly reported: Known }
  | { readonly kind: "over"; readonly known: Known }
);

export interface Seen {
  readonly overview: Overview;
  readonly cards: readonly Card[];
  /** The ids of all open groups of dead letters. The overview has only the most urgent ones. */
  readonly openGroups: ReadonlySet<string>;
  readonly now: number;
}

/** Dead letters after this long a pause are a new problem, although older ones are still open. */
const PAUSE_MILLISECONDS = 3_600_000;

/**
 * Two runs in a row must agree, so that a single wrong figure wakes no one. A problem gets one alert
 * however many events it concerns, and its count is not updated. A second alert follows only if a
 * warning becomes critical, or if a group of dead letters grows again after a pause.
 *
 * @returns `problems` as they are while none of the alerts is sent
 */
export function planAlerts(stored: Problems, seen: Seen): { problems: Problems; alerts: Alert[] } {
  const problems: Record<string, Known> = {};
  const alerts: Alert[] = [];
  const urgent = urgentCards(seen.cards);
  const before = withContinued(stored, urgent);
  for (const [subject, card] of urgent) {
    const { title, href, cause, group } = card;
    const known = before[subject];
    const lastAt = group && Date.parse(group.last_at);
    const since = known?.since ?? (Date.parse(group?.first_at ?? cause.since ?? "") || seen.now);
    const current = { severity: cause.severity, title, href, since, lastAt };
    if (known === undefined) {
      problems[subject] = { ...current, state: "seen" };
      continue;
    }
    const isWorse = cause.severity === "critical" && known.severity !== "critical";
    const hasReturned = (lastAt ?? 0) - (known.lastAt ?? Infinity) > PAUSE_MILLISECONDS;
    if (known.state === "seen" || (isWorse && known.isWorse) || hasReturned) {
      problems[subject] = known;
      alerts.push({ subject, kind: "problem", card, reported: { ...current, state: "reported" } });
    } else problems[subject] = { ...known, lastAt, isWorse, state: "reported" };
  }
  for (const [subject, known] of Object.entries(before)) {
    if (subject in problems || known.state === "seen") continue;
    const others = [...urgent.keys()].filter((other) => partOf(other) === partOf(subject));
    const hasOthers = others.length > 0 && others.every((other) => isReported(before[other]));
    const hasEnded = isOver(subject, known, hasOthers, seen);
    problems[subject] = { ...known, isWorse: false, state: hasEnded ? "ending" : "reported" };
    if (hasEnded && known.state === "ending") alerts.push({ subject, kind: "over", known });
  }
  return { problems, alerts };
}

/** The most urgent card of each subject that needs action. */
function urgentCards(cards: readonly Card[]): Map<string, Card> {
  const urgent = new Map<string, Card>();
  for (const severity of ["critical", "warning"]) {
    for (const card of cards.filter(({ cause }) => cause.severity === severity)) {
      const subject = subjectOf(card);
      if (subject !== undefined && !urgent.has(subject)) urgent.set(subject, card);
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
function withContinued(stored: Problems, urgent: ReadonlyMap<string, Card>): Problems {
  const problems = new Map(Object.entries(stored));
  for (const [subject, { cause }] of urgent) {
    if (problems.get(subject)?.state !== "seen") continue;
    const earlier = [...problems].find(
      ([other, known]) =>
        isReported(known) &&
        !urgent.has(other) &&
        partOf(other) === partOf(subject) &&
        (isUnexplained(other) || isUnexplained(subject)) &&
        (known.severity === "critical" || cause.severity !== "critical"),
    );
    if (earlier === undefined) continue;
    problems.delete(earlier[0]);
    problems.set(subject, earlier[1]);
  }
  return Object.fromEntries(problems);
}

const partOf = (subject: string): string =>
  subject.startsWith("group ") ? subject : subject.replace(/#.*/s, "");

const isUnexplained = (subject: string): boolean =>
  [partOf(subject), `${partOf(subject)}#behind`].includes(subject);

/** The problems after an alert was sent. */
export function withSent(problems: Problems, alert: Alert): Problems {
  const { [alert.subject]: _, ...others } = problems;
  return alert.kind === "problem" ? { ...others, [alert.subject]: alert.reported } : others;
}

/** Each problem has its own, so that an open one hides no other. @returns undefined for no alert */
function subjectOf({ cause, group }: Card): string | undefined {
  const subscriber = `subscriber ${cause.subscriber}`;
  switch (cause.code) {
    case "not_recording":
      return cause.source ? `consumer#${cause.source}` : "consumer";
    case "consumer_behind":
      return "consumer#behind";
    case "consumer_paused":
    case "dev_not_running":
      return "consumer#paused";
    case "load_failing":
      return `consumer#load ${cause.event_types}`;
    case "no_database":
      return "consumer#database";
    case "commit_unknown":
      return "consumer#commits";
    case "all_ignored":
      return "ignored";
    case "all_rolled_back":
      return "rollbacks";
    case "not_announcing":
    case "catching_up":
      return "publishing";
    case "subscriber_stalled":
      return subscriber;
    case "subscriber_behind":
      return `${subscriber}#behind`;
    case "subscriber_failing":
      return `${subscriber}#failing`;
    case "subscriber_missing":
      return `${subscriber}#missing`;
    case "sweeper_failing":
    case "sweeper_paused":
      return "sweeper";
    case "parked":
      return "stopped";
    case "dead_letters":
    case "undelivered":
      return group && `group ${group.id}`;
    // These never need action.
    case "consumer_slow":
    case "subscriber_slow":
    case "awaiting_retry":
    case "not_yet":
      return undefined;
    // The sweeper is running this, and an alert cannot report that alerts fail.
    case "sweeper_late":
    case "alerts_failing":
      return undefined;
  }
}

/**
 * A problem that the overview no longer shows is over only with evidence. A function must be idle or
 * flowing, without a backlog, and after a stall it must have finished something. All dead letters of
 * a group must be resolved or discarded. After a deploy that ignored all events, one must be recorded.
 *
 * @param hasOthers its part has other problems, and all of them are reported
 */
function isOver(subject: string, known: Known, hasOthers: boolean, seen: Seen): boolean {
  const { pipeline, subscribers, unanswered } = seen.overview;
  const works = ({ state, caught_up }: Progress) =>
    state === "behind"
      ? hasOthers
      : (state === "idle" || state === "flowing") && caught_up !== false;
  // A queue also gets empty if a broken function's messages become dead letters, or undelivered.
  const needsProgress = known.severity === "critical" && !/#(paused|missing)$/.test(subject);
  const hasRecovered = (progress: Progress) =>
    works(progress) && (!needsProgress || Date.parse(progress.finished_at ?? "") > known.since);
  const [kind, name = ""] = partOf(subject).split(/ (.*)/s);
  if (kind === "consumer") return hasRecovered(pipeline.consumer) && !unanswered.includes("Lambda");
  if (kind === "publishing") return works(pipeline.publishing);
  if (kind === "ignored") return pipeline.recorded_per_minute > 0;
  if (kind === "group") return !seen.openGroups.has(name);
  if (kind !== "subscriber") return true;
  // A subscriber that the app has removed is in no list.
  return (
    subscribers?.every((one) => one.name !== name || !one.progress || hasRecovered(one.progress)) ??
    false
  );
}
