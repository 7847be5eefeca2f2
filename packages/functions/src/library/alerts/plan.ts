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

/** By subject, such as `consumer` or `subscriber Mail`. */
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
 * Two runs in a row must agree, so that a single wrong figure wakes no one.
 *
 * @returns `problems` as they are while none of the alerts is sent
 */
export function planAlerts(before: Problems, seen: Seen): { problems: Problems; alerts: Alert[] } {
  const problems: Record<string, Known> = {};
  const alerts: Alert[] = [];
  const urgent = seen.cards.filter(({ cause }) => cause.severity !== "info");
  for (const [subject, cards] of Map.groupBy(urgent, subjectOf)) {
    const card = cards.find(({ cause }) => cause.severity === "critical") ?? cards[0];
    if (subject === undefined || card === undefined) continue;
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
    const hasEnded = isOver(subject, seen);
    problems[subject] = { ...known, isWorse: false, state: hasEnded ? "ending" : "reported" };
    if (hasEnded && known.state === "ending") alerts.push({ subject, kind: "over", known });
  }
  return { problems, alerts };
}

/** The problems after an alert was sent. */
export function withSent(problems: Problems, alert: Alert): Problems {
  const { [alert.subject]: _, ...others } = problems;
  return alert.kind === "problem" ? { ...others, [alert.subject]: alert.reported } : others;
}

/** One part of the pipeline is one problem, also if its explanation changes. @returns undefined for no alert */
function subjectOf({ cause, group }: Card): string | undefined {
  switch (cause.code) {
    case "not_recording":
    case "consumer_behind":
    case "consumer_slow":
    case "consumer_paused":
    case "dev_not_running":
    case "awaiting_retry":
    case "load_failing":
    case "not_yet":
      return "consumer";
    case "not_announcing":
    case "catching_up":
      return "publishing";
    case "subscriber_stalled":
    case "subscriber_behind":
    case "subscriber_slow":
    case "subscriber_failing":
    case "subscriber_missing":
      return `subscriber ${cause.subscriber}`;
    case "sweeper_failing":
    case "sweeper_paused":
      return "sweeper";
    case "parked":
      return "stopped";
    case "dead_letters":
    case "undelivered":
      return group && `group ${group.id}`;
    // The sweeper is running this, and an alert cannot report that alerts fail.
    case "sweeper_late":
    case "alerts_failing":
      return undefined;
  }
}

/** The problem of a part is over when that part makes progress, not when its error is gone. */
function isOver(subject: string, { overview, openGroups }: Seen): boolean {
  const { pipeline, subscribers, unanswered } = overview;
  const works = ({ state }: Progress) => state === "idle" || state === "flowing";
  const [kind, name = ""] = subject.split(/ (.*)/s);
  if (kind === "consumer") return works(pipeline.consumer) && !unanswered.includes("Lambda");
  if (kind === "publishing") return works(pipeline.publishing);
  if (kind === "group") return !openGroups.has(name);
  if (kind !== "subscriber") return true;
  // A subscriber that the app has removed is in no list.
  return (
    subscribers?.every((one) => one.name !== name || !one.progress || works(one.progress)) ?? false
  );
}
