import type { Cause, DeadLetterGroup, Overview } from "@todoke/api/contract";
import { now } from "../../api/client.ts";
import { reasonTitle } from "../../rows/dead-letter-table.tsx";
import { causePlaces } from "../../state/session.ts";
import { countText, duration, moment, number, relative, t } from "../../text/text.ts";

/** One problem in words: its cause, its effect and what to do. */
export interface Card {
  readonly cause: Cause;
  readonly title: string;
  readonly body: string;
  /** Its reason has advice of its own. */
  readonly group?: DeadLetterGroup;
  readonly error: string | undefined;
  /** Times and other facts, in small print. */
  readonly notes: readonly (string | false | undefined)[];
  readonly button?: string;
  readonly href: string;
}
type Wording = Pick<Card, "title" | "body" | "button"> & Partial<Card>;

/** Without a newer attempt, the page does not claim that a service still fails. */
const CURRENT_MILLISECONDS = 25_000;

/** One card per cause, or per group of dead letters. The most urgent comes first. */
export const cardsOf = (overview: Overview): Card[] =>
  overview.causes.flatMap((cause) =>
    [describe(cause, overview)].flat().map((wording) => ({
      cause,
      error: cause.error,
      notes: [],
      href: causePlaces[cause.code],
      ...wording,
    })),
  );

function describe(cause: Cause, overview: Overview): Wording | Wording[] {
  const { backlog, sweeper, event_queue: queue } = overview;
  const { cards, buttons } = t().overview;
  const since = cause.since ? moment(cause.since) : "";
  const pending = countText(backlog.pending);
  const queued = queue ? cards.queued(number(queue.waiting + queue.in_flight)) : "";
  const subscriber = cause.subscriber ?? "";
  const types = cause.event_types?.join(", ") ?? "";
  const ofSweeper = { body: cards.sweeperBody(pending), button: buttons.sweeper };
  const ofSubscriber = { body: cards.subscriberBody, button: buttons.subscribers };
  switch (cause.code) {
    case "not_recording":
      return describeNotRecording(cause, queued, overview);
    case "load_failing":
      return {
        title: outageTitle(cause, cards.failing(cards.loadOf(types), since), cards.loadOf(types)),
        body: cards.loadBody,
        notes: [lastDeploy(overview)],
        ...toLog(overview),
      };
    case "not_yet":
      return {
        title: cards.notYet(types),
        body: cards.notYetBody,
        notes: [cards.since(since), cause.failed_at && cards.latest(relative(cause.failed_at, 1))],
        ...toLog(overview),
      };
    case "not_announcing":
      return {
        title: cause.source
          ? outageTitle(cause, cards.outages.sns(since), "SNS")
          : cards.notSent(since),
        body: cards.pending(pending) + publishingAdvice(cause, overview),
        button: buttons.events,
      };
    case "consumer_paused":
      return describePause(queued, overview);
    case "dev_not_running":
      return { title: cards.devStopped, body: queued + cards.devStoppedBody };
    case "awaiting_retry":
      return { title: cards.recovered, body: queued + cards.recoveredBody, button: buttons.events };
    case "catching_up": {
      const left = duration(Math.ceil((cause.seconds_left ?? 0) / 60) * 60);
      return {
        title: cards.catchingUp(pending, left),
        body: cards.catchingUpBody(since),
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
        body: cards.sweeperPausedBody(pending),
        notes: [cards.reason(reason), until && cards.resumes(relative(until))],
      };
    }
    case "parked":
      return {
        title: cards.stopped(countText(backlog.parked)),
        body: cards.stoppedBody,
        button: buttons.events,
      };
    case "dead_letters":
      return describeGroups("dead_letter", overview.dead_letters?.count ?? 0, overview);
    case "undelivered":
      return describeGroups("undelivered", overview.undelivered ?? 0, overview);
    case "subscriber_failing":
      return {
        ...ofSubscriber,
        title: outageTitle(cause, cards.failing(subscriber, since), subscriber),
      };
    case "subscriber_behind":
      return { ...ofSubscriber, title: cards.behind(subscriber, since) };
  }
}

function outageTitle({ failed_at }: Cause, current: string, name: string): string {
  if (!failed_at || now() - Date.parse(failed_at) < CURRENT_MILLISECONDS) return current;
  return t().overview.cards.lastFailed(name, moment(failed_at));
}

function describeNotRecording(cause: Cause, queued: string, overview: Overview): Wording {
  const { cards } = t().overview;
  const source = cause.source ?? "unknown";
  return {
    title: outageTitle(
      cause,
      cards.outages[source](moment(cause.since ?? now())),
      cards.sources[source],
    ),
    body: queued + cards.advice[source],
    notes: [cause.event_types?.join(", "), lastDeploy(overview)],
    button: t().overview.buttons.events,
    ...toLog(overview),
  };
}

const lastDeploy = ({ deployed_at }: Overview): string | undefined =>
  deployed_at && t().overview.cards.lastDeploy(moment(deployed_at));

/** Events that are still queued are in no list. Only the log names them. */
const toLog = ({ log_url }: Overview): Partial<Card> =>
  log_url ? { button: t().overview.buttons.log, href: log_url } : {};

function publishingAdvice({ severity }: Cause, { sweeper }: Overview): string {
  const { cards } = t().overview;
  if (severity !== "info") return cards.advice.sns;
  return sweeper.pause ? cards.sentAfterResume : cards.sentLater;
}

function describePause(queued: string, { consumer }: Overview): Wording {
  const { cards } = t().overview;
  const { state = "paused", pause, error } = consumer ?? {};
  const isPaused = state === "paused";
  return {
    title:
      isPaused && pause
        ? cards.consumerPaused(pause.by, moment(pause.at))
        : t().consumer.states[state],
    body: queued + (isPaused ? cards.pausedBody : error ? cards.changeRefused : cards.changing),
    notes: [pause ? cards.reason(pause.reason) : isPaused && cards.pausedElsewhere],
    button: t().overview.buttons.system,
  };
}

function describeGroups(
  kind: DeadLetterGroup["kind"],
  total: number,
  overview: Overview,
): Wording[] {
  const { cards, buttons } = t().overview;
  const groups = overview.groups.filter((group) => group.kind === kind);
  const others = total - groups.reduce((sum, { count }) => sum + count, 0);
  const rest = {
    title: cards.count[kind](number(others)),
    body: groups.length > 0 ? cards.otherCauses : cards.notReadYet,
    button: buttons[kind],
    href: `/dead-letters?kind=${kind}`,
  };
  return [...groups.map(describeGroup), ...(others > 0 ? [rest] : [])];
}

function describeGroup(group: DeadLetterGroup): Wording {
  const { cards, buttons } = t().overview;
  const { id, kind, error, ongoing, deployed_at } = group;
  const count = number(group.count);
  const first = moment(group.first_at);
  const type = group.event_type;
  const failure = type
    ? cards[ongoing ? "failing" : "failed"](type, first)
    : cards.rejected(count, first);
  // "notify() threw TypeError" says more than the title of its reason.
  const why = error?.match(/^\w+\(\) \w+:? \w*Error/)?.[0] ?? reasonTitle(group.reason);
  const isUndelivered = kind === "undelivered";
  return {
    title: isUndelivered
      ? cards.undelivered(count, group.subscriber ?? cards.noSubscriber)
      : cards.because(failure, why),
    body: isUndelivered ? cards.undeliveredBody : "",
    group,
    error,
    notes: [
      isUndelivered ? failure : cards.count[kind](count),
      cards.latest(relative(group.last_at, 1)),
      deployed_at && cards.afterDeploy(moment(deployed_at)),
    ],
    button: buttons[kind],
    href: `/dead-letters?${new URLSearchParams({ kind, group: id })}`,
  };
}
