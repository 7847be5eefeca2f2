// The overview's problems in words. The page shows them, and the sweeper function sends them as alerts.

import type { Cause, DeadLetterGroup, Overview, Progress } from "@todoke/api/contract";
import { causeTable, shortError } from "@todoke/api/contract/causes";
import { describeEarlierAttemptOfAny } from "./earlier-attempt.ts";
import type { Format } from "./format.ts";
import { describeHeldGroups } from "./held-groups.ts";
import {
  adviceOf,
  hasOwnText,
  isMissed,
  lacksNotification,
  textsOf,
  titleOfReason,
} from "./reasons.ts";

/** One problem in words: its cause, its effect and what to do. */
export interface Card {
  readonly cause: Cause;
  /** Short enough for the subject of an alert. */
  readonly title: string;
  /** How many, and since when if the title does not say it. */
  readonly effect: string;
  /** It marks code with backticks. */
  readonly advice: string;
  /** What is left to do when it is over. The alert of its end says it. */
  readonly afterwards?: string;
  readonly group?: DeadLetterGroup;
  readonly error: string | undefined;
  /** Times and other facts, in small print. */
  readonly notes: readonly (string | false | undefined)[];
  /** The note that says when it began. An alert says that in its own words. */
  readonly sinceNote?: string;
  readonly button?: string;
  readonly href: string;
}
type Wording = Pick<Card, "title" | "advice"> & Partial<Card>;

/** The list of the events that the consumer, or a subscriber, retries. */
export function retryingPath(
  subscriber: string | undefined,
  filter: Readonly<Partial<Record<"reason" | "type" | "group", string | undefined>>> = {},
): string {
  const query = new URLSearchParams({
    reader: subscriber ? `subscriber:${subscriber}` : "consumer",
  });
  for (const [name, value] of Object.entries(filter)) if (value) query.set(name, value);
  return `/retrying?${query}`;
}

function rankOf({ code, severity }: Cause): number {
  const { rank, rankAsInfo = rank } = causeTable[code];
  return severity === "info" ? rankAsInfo : rank;
}

/** Without a newer attempt, the page does not claim that a service still fails. */
const CURRENT_MILLISECONDS = 25_000;

const PENDING_PATH = "/events?state=pending";

/** One card per cause, or per group of dead letters, in the order of their effect. */
export const cardsOf = (overview: Overview, format: Format): Card[] =>
  overview.causes
    .toSorted((a, b) => rankOf(a) - rankOf(b))
    .flatMap((cause) =>
      [describe(cause, overview, format)].flat().map((wording) => ({
        cause,
        effect: "",
        error: addsToTitle(cause, wording.title) ? cause.error : undefined,
        notes: [],
        href: pageOf(cause, overview),
        ...wording,
      })),
    );

/** The tab of the events that are not sent. The tab Pending lacks the overdue ones, which matter more. */
export const unsentPath = (overview: Overview | undefined): string =>
  overview?.backlog.stale.count ? "/events?state=stale" : PENDING_PATH;

function pageOf({ code }: Cause, overview: Overview): string {
  const { page } = causeTable[code];
  return page === PENDING_PATH ? unsentPath(overview) : page;
}

/** A viewer's error can be cut down to "Postgres", which the title has said, or to no class at all. */
function addsToTitle(cause: Cause, title: string): boolean {
  const { error, error_class = "Error" } = cause;
  if (error === undefined || title.includes(error)) return false;
  const isOnlyClass = error === error_class || error === shortError(cause);
  return !isOnlyClass || error_class !== "Error";
}

function adviceForWait({ reason, subscriber }: Cause, { t }: Format): string {
  const { advice } = t().overview.cards;
  if (reason === "row_missing") return advice.rowMissing;
  if (reason === "not_committed") return advice.notCommitted;
  return subscriber ? advice.subscriberWaits : advice.notYet;
}

function describe(cause: Cause, overview: Overview, format: Format): Wording | Wording[] {
  const { t, moment, relative, duration, number, countText } = format;
  const { backlog, sweeper, event_queue: queue, deployed_at, log_url } = overview;
  const { cards, buttons } = t().overview;
  const since = cause.since ? moment(cause.since) : "";
  const waited = duration((format.now() - Date.parse(cause.since ?? "")) / 1_000 || 0, 1);
  const pending = countText(backlog.pending);
  const queued = queue ? cards.queued(number(queue.waiting + queue.in_flight)) : "";
  const types = cause.event_types?.join(", ") ?? "";
  const subscriber = cause.subscriber ?? "";
  const its = overview.subscribers?.find(({ name }) => name === subscriber);
  const waiting = its?.waiting ?? 0;
  const progress = cause.subscriber ? its?.progress : overview.pipeline.consumer;
  const latest = cause.failed_at && cards.latest(relative(cause.failed_at, 1));
  const lastDeploy = deployed_at && cards.lastDeploy(moment(deployed_at));
  const toRetrying = (filter?: Parameters<typeof retryingPath>[1]) => ({
    button: buttons.retrying,
    href: retryingPath(cause.subscriber, filter),
  });
  // Messages that crash the consumer, or that it has not received, are in no list. Only its log can name them.
  const isListed = Boolean(progress?.retrying && (cause.error || cause.reason));
  const unlisted = log_url ? { button: buttons.log, href: log_url } : toRetrying();
  const sinceNote = since && cards.since(since);
  const held = describeHeldGroups(cause, progress, format);
  const groupsWait = overview.fifo && !held ? cards.fifo.groupsWait : "";
  const earlierAttempt = describeEarlierAttemptOfAny(cause, format);
  const subscriberAdvice = cards.advice.subscriber + groupsWait + earlierAttempt;
  const ofConsumer = {
    effect: queued + held,
    notes: [types, lastDeploy],
    ...(isListed ? toRetrying({ reason: cause.reason }) : unlisted),
  };
  const ofSweeper = {
    effect: cards.notRetried(pending),
    advice: cards.advice.sweeper,
    button: buttons.sweeper,
  };
  const ofSubscriber = {
    effect: cards.subscriberWaiting(number(waiting)) + held,
    notes: [latest],
    ...(isListed ? toRetrying({ reason: cause.reason }) : { button: buttons.subscribers }),
  };
  const outageTitle = (current: string, name: string) =>
    !cause.failed_at || format.now() - Date.parse(cause.failed_at) < CURRENT_MILLISECONDS
      ? current
      : cards.lastFailed(name, moment(cause.failed_at));
  switch (cause.code) {
    case "not_recording": {
      const { source } = cause;
      if (source === undefined) {
        return {
          ...ofConsumer,
          title: cards.consumerStalled,
          effect: cards.nothingFinished(since) + queued,
          advice: cards.advice.stalled,
        };
      }
      const isTable = cause.error_case === "table_inaccessible";
      const advice = cards.advice[isTable ? "table" : source];
      if (cause.failed_minutes) {
        return {
          ...ofConsumer,
          ...toRetrying(),
          title: cards.recurs(cards.sources[source]),
          effect: cards.failedMinutes(number(cause.failed_minutes)) + queued,
          advice,
        };
      }
      const title = outageTitle(cards.outages[source](since), cards.sources[source]);
      return { ...ofConsumer, title, advice };
    }
    case "consumer_behind":
      return {
        ...ofConsumer,
        title: cards.consumerBehind(waited),
        ...describeBehind(cards.sources.consumer, queued, cause, progress, overview, format),
      };
    case "consumer_slow":
      return { ...ofConsumer, title: cards.consumerSlow(waited), advice: cards.advice.slow };
    case "subscriber_slow":
      return { ...ofSubscriber, title: cards.slow(subscriber, waited), advice: cards.advice.slow };
    case "load_failing": {
      const isSql = cause.error_function === "transaction()";
      const name = isSql ? cards.transactionOf(types) : cards.loadOf(types);
      const advice = isSql ? cards.advice.transaction : cards.advice.load;
      return {
        title: outageTitle(cards.failing(name, since), name),
        effect: cards.retried(number(cause.count ?? 0)) + held,
        advice: (overview.fifo ? cards.fifo.othersContinue : cards.othersContinue) + advice,
        notes: [lastDeploy],
        ...toRetrying({ reason: "load_failed", type: types }),
      };
    }
    case "not_yet": {
      const { reason, count = 0, past_half = 0, deadline } = cause;
      const usual = reason === "not_committed" ? cards.notCommitted(types) : cards.notYet(types);
      return {
        title:
          cause.severity === "info" ? usual : cards.waitEnds(number(past_half), types, subscriber),
        effect:
          (deadline ? cards.waits(number(count), moment(deadline), relative(deadline, 1)) : "") +
          held,
        advice:
          (cause.severity === "info" ? "" : cards.advice.waitEnds) +
          adviceForWait(cause, format) +
          groupsWait +
          earlierAttempt,
        notes: [subscriber, sinceNote, latest],
        sinceNote,
        ...toRetrying({ reason, type: types }),
      };
    }
    case "webhook_refused": {
      const { webhook, reason = "", count = 0, accepted_at, deadline } = cause;
      const words = cards.webhook;
      const [why, advice] = new Map(Object.entries(words.reasons)).get(reason) ?? words.unknown;
      const end =
        accepted_at && deadline
          ? words.accepted(moment(accepted_at), moment(deadline))
          : words.ends;
      return {
        title: webhook === undefined ? words.unnamed : words.title(webhook, why),
        effect: words.effect(number(count)),
        advice: advice + cards.sendAgain + (webhook === undefined ? "" : end),
        afterwards: words.effect(number(count)) + cards.sendAgain,
        notes: [reason, sinceNote, latest],
        sinceNote,
      };
    }
    case "type_ignored":
      return {
        title: cards.typeIgnored(types),
        effect: cards.deleted(number(cause.count ?? 0)),
        advice: cards.advice.typeIgnored,
        afterwards: cards.deleted(number(cause.count ?? 0)) + cards.sendAgain,
        notes: [sinceNote, latest, lastDeploy],
        sinceNote,
        button: buttons.types,
      };
    case "lost_work": {
      const { reason = "", warning = "", event_id, failed_at = "", deadline = "" } = cause;
      const words = cards.lostWork;
      const lastSeen = words.lastSeen(moment(failed_at));
      const advice = reason === "handler_removed" ? words.handlerRemoved : words.advice;
      return {
        title: words.title(cause.subscriber ?? cards.sources.consumer, types),
        effect: warning,
        advice: advice + lastSeen + words.stays(moment(deadline)),
        afterwards: lastSeen + words.mayRemain,
        // Only the consumer's deploys are known.
        notes: [
          reason,
          event_id && words.firstEvent(event_id),
          sinceNote,
          !subscriber && lastDeploy,
        ],
        sinceNote,
        ...(event_id && { button: buttons.event, href: `/events/${encodeURIComponent(event_id)}` }),
      };
    }
    case "type_missed": {
      const { reason, wanted = "" } = cause;
      const words = cards.typeMissed;
      const isFilteredOut = its?.types?.includes(types) === false;
      const places = words.places(isFilteredOut);
      const replay = words.replay(types);
      return {
        title: words.title(subscriber, types),
        effect:
          (isFilteredOut ? words.filtered : words.skipped) +
          (reason === "alias" ? words.alias(wanted) : words.misspelled(wanted)),
        advice: (reason === "alias" ? words.add(types, places) : words.correct(places)) + replay,
        afterwards: replay,
        button: buttons.subscribers,
      };
    }
    case "no_database":
      return {
        title: cards.noDatabase,
        effect: queued + held,
        advice: cards.advice.noDatabase,
        ...toRetrying({ reason: "no_database" }),
      };
    case "commit_unknown":
      return {
        title: cards.commitUnknown,
        effect: queued + held,
        advice: cards.advice.commitUnknown,
        ...toRetrying({ reason: "commit_unknown" }),
      };
    case "not_announcing": {
      const later = sweeper.pause ? cards.sentAfterResume : cards.sentLater;
      const urgent = cause.source || cause.error ? cards.advice.sns : cards.advice.publishing;
      return {
        title: cause.source ? outageTitle(cards.outages.sns(since), "SNS") : cards.notSent(since),
        effect: cards.pending(pending),
        advice: cause.severity === "info" ? later : urgent,
        button: buttons.events,
      };
    }
    case "consumer_paused":
      return { ...describePause(overview, format), effect: queued };
    case "dev_not_running":
      return { title: cards.devStopped, effect: queued, advice: cards.advice.devStopped };
    case "awaiting_retry":
      return {
        title: cards.recovered,
        effect: queued,
        advice: cards.advice.recovered,
        ...toRetrying(),
      };
    case "catching_up": {
      const left = duration(Math.ceil((cause.seconds_left ?? 0) / 60) * 60);
      return {
        title: cards.catchingUp(pending, left),
        effect: cards.oldestFrom(since),
        advice: cards.advice.catchingUp,
        button: buttons.events,
      };
    }
    case "sweeper_late":
      return { ...ofSweeper, title: since ? cards.sweeperLate(since) : cards.sweeperNever };
    case "sweeper_failing":
      return { ...ofSweeper, title: cards.sweeperFailing };
    case "sweeper_paused": {
      const { by = "", reason = "", until } = sweeper.pause ?? {};
      return {
        ...ofSweeper,
        title: cards.sweeperPaused(by, since),
        advice: cards.advice.sweeperPaused,
        notes: [cards.reason(reason), until && cards.resumes(relative(until))],
      };
    }
    case "parked":
      return {
        title: cards.stopped(countText(backlog.parked)),
        advice: cards.advice.stopped,
        button: buttons.events,
      };
    case "dead_letters": {
      const total = cause.count ?? overview.dead_letters?.count ?? 0;
      return describeGroups("dead_letter", total, overview, format);
    }
    case "undelivered":
      return describeGroups("undelivered", overview.undelivered ?? 0, overview, format);
    case "subscriber_stalled":
      return {
        ...ofSubscriber,
        title: cards.stalled(subscriber),
        effect: cards.nothingFinished(since) + ofSubscriber.effect,
        advice: cause.error ? subscriberAdvice : cards.advice.stalled,
      };
    case "subscriber_failing":
      return {
        ...ofSubscriber,
        title: outageTitle(cards.failing(subscriber, since), subscriber),
        advice: subscriberAdvice,
      };
    case "subscriber_behind":
      return {
        ...ofSubscriber,
        title: cards.behind(subscriber, waited),
        ...describeBehind(subscriber, ofSubscriber.effect, cause, progress, overview, format),
      };
    // Any other cause needs only its words. Without them, this does not compile.
    default:
      return cards.byCause[cause.code]({
        since,
        subscriber,
        types,
        count: number(cause.count ?? 0),
      });
  }
}

/**
 * It has a title only if the queue has grown.
 *
 * @param queued the sentence that says how much waits
 */
function describeBehind(
  name: string,
  queued: string,
  { since = "", reason, count = 0 }: Cause,
  progress: Progress | undefined,
  { fifo }: Overview,
  { t, moment, number }: Format,
): Partial<Wording> & Pick<Wording, "advice"> {
  const { cards } = t().overview;
  const {
    growing_since,
    arriving_per_minute: arriving = 0,
    finished_per_minute: finished = 0,
  } = progress ?? {};
  const isHotRow = reason === "row_changed" || reason === "transaction_conflict";
  const retried = isHotRow ? cards.conflicts(number(count)) : cards.retried(number(count));
  const why = reason === undefined ? "" : retried;
  const topic = isHotRow ? "hotRow" : "behind";
  const advice = cards.advice[topic] + (fifo ? cards.fifo[topic] : "");
  if (growing_since === undefined)
    return { effect: queued + (since && cards.oldestFrom(moment(since))) + why, advice };
  return {
    title: arriving < finished ? cards.shrinks(name) : cards.grows(name),
    effect: queued + cards.rates(number(arriving), number(finished)) + why,
    advice,
  };
}

function describePause({ consumer }: Overview, { t, moment }: Format): Wording {
  const { cards, buttons } = t().overview;
  const { state = "paused", pause, error } = consumer ?? {};
  const isPaused = state === "paused";
  return {
    title:
      isPaused && pause
        ? cards.consumerPaused(pause.by, moment(pause.at))
        : t().consumer.states[state === "running" ? "resuming" : state],
    advice: isPaused ? cards.advice.paused : error ? cards.changeRefused : cards.changing,
    notes: [pause ? cards.reason(pause.reason) : isPaused && cards.pausedElsewhere],
    button: buttons.system,
  };
}

function describeGroups(
  kind: DeadLetterGroup["kind"],
  total: number,
  overview: Overview,
  format: Format,
): Wording[] {
  const { cards, buttons } = format.t().overview;
  const groups = overview.groups.filter((group) => group.kind === kind);
  const others = total - groups.reduce((sum, { count }) => sum + count, 0);
  const rest = {
    title: cards.count[kind](format.number(others)),
    advice: groups.length > 0 ? cards.otherCauses : cards.notReadYet[kind],
    button: buttons[kind],
    href: `/dead-letters?kind=${kind}`,
  };
  return [...groups.map((group) => describeGroup(group, format)), ...(others > 0 ? [rest] : [])];
}

/** The cause is said once: by the error, or else by the name of the reason. */
function describeGroup(group: DeadLetterGroup, format: Format): Wording {
  const { t, number, moment, relative } = format;
  const { cards, buttons } = t().overview;
  const { id, kind, reason, event_type: type, out_of = 0, deployed_at } = group;
  const count = number(group.count);
  const isCrash = reason === "ended_process";
  const titleOf = () => {
    if (kind === "undelivered")
      return cards.undelivered(count, group.subscriber ?? cards.noSubscriber);
    if (isCrash) return cards.crashed(count);
    if (type === undefined) return cards.messagesFailed(count);
    return out_of > group.count
      ? cards.failedOf(count, number(out_of), type)
      : cards.failed(count, type);
  };
  const text = group.example ?? group.error;
  // The title names a crash. For a viewer, only the name of the function may be left.
  const isOnlyFunction = group.error_class === undefined && text === shortError(group);
  const error = isCrash || isOnlyFunction ? undefined : text;
  const isSaid = isCrash || (error && !hasOwnText(reason));
  const sinceNote = cards.since(moment(group.first_at));
  const needsOtherStep = reason === "handler_removed" || lacksNotification(group);
  const sendAgain = group.stored_refusal === "erased" ? "" : cards.advice.undelivered;
  return {
    title: titleOf(),
    effect: isSaid ? "" : t().overview.state.sentence(titleOfReason(group, format)),
    advice:
      kind === "undelivered" && reason !== "handler_removed"
        ? (sendAgain + describeEarlierAttemptOfAny(group, format)).trim()
        : adviceOf(group, format, { isBrief: true }),
    group,
    error,
    notes: [
      kind === "dead_letter" && t().deadLetters.kinds.dead_letter,
      (kind === "undelivered" || isCrash) && type,
      sinceNote,
      cards.latest(relative(group.last_at, 1)),
      deployed_at && cards.afterDeploy(moment(deployed_at)),
    ],
    sinceNote,
    button: buttons[needsOtherStep ? "dead_letter" : kind],
    href: `/dead-letters?${new URLSearchParams({ kind, group: id })}`,
    ...(isMissed(group) && describeMissed(group, format)),
  };
}

function describeMissed(group: DeadLetterGroup, format: Format): Partial<Wording> {
  const { t, moment, relative } = format;
  const { means = "", action = "" } = textsOf(group, format) ?? {};
  const sinceNote = t().missed.foundAt(moment(group.first_at));
  return {
    effect: `${means} `,
    advice: action,
    error: undefined,
    notes: [group.event_type, sinceNote, t().missed.lastFound(relative(group.last_at, 1))],
    sinceNote,
  };
}
