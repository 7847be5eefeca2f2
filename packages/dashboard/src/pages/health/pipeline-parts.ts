// Turns the overview into the boxes of the pipeline picture: consumer, topic and subscribers.
// `pipeline.tsx` draws them.
import { buildRetryingPath, chooseUnsentPath } from "@todoke/i18n/format/cards";
import type { Cause, Overview, Progress, Subscriber } from "@todoke/operations/contract";
import { type CauseRow, causeTable } from "@todoke/operations/contract/causes";
import type { IconName } from "../../components/icon.tsx";
import { type ShownState, toShownState } from "../../components/pill.tsx";
import { countText, number, t } from "../../text/text.ts";

/** One box of the pipeline picture. */
export interface Part {
  readonly name: string;
  readonly icon: IconName;
  readonly href: string;
  /** `missing`: a subscriber whose subscription is gone. */
  readonly state: ShownState;
  /**
   * Events get no further than this part. A part before it may be stalled too, but is not the
   * cause.
   */
  readonly isStuck: boolean;
  readonly waiting?: string | undefined;
  readonly arriving?: string | undefined;
  readonly rate?: string | undefined;
  readonly givenUp?: string | undefined;
  readonly mark?: Mark | undefined;
  /** The count of retrying events, with a link to their list. */
  readonly retrying?: { readonly text: string; readonly href: string } | undefined;
}

/**
 * A label on a part, for a problem that its state does not show. The problem's card has the
 * details.
 */
export interface Mark {
  readonly kind: keyof ReturnType<typeof t>["pipeline"]["marks"];
  readonly severity: Cause["severity"];
}

export interface Parts {
  /** The consumer and the topic. The queue and the database have no state but the consumer's. */
  readonly main: readonly Part[];
  /** Subscribers with a problem come first. */
  readonly subscribers: readonly Part[];
  /** Subscriptions that report no progress, such as mail or another app's queue. */
  readonly others: { readonly count: number; readonly mark?: Mark | undefined };
}

/** The part of the picture at which a cause is shown. */
function locateCause(
  { code, subscriber }: Cause,
  { subscribers = [] }: Overview,
): CauseRow["part"] {
  if (subscriber !== undefined) return "subscriber";
  // The subscriber of an undelivered notification is known only after the sweeper's next run.
  if (code === "undelivered" && !subscribers.some((candidate) => candidate.undelivered > 0))
    return "topic";
  return causeTable[code].part;
}

/**
 * Returns the mark of the first cause that has one.
 *
 * @param causes the most urgent first
 */
function chooseMark(causes: readonly Cause[]): Mark | undefined {
  return causes.flatMap(({ code, severity, source, error, paused_until }) => {
    const kind = paused_until ? "retrying" : causeTable[code].mark;
    // Without a source or an error, these two codes only say that the part is stalled or behind.
    const repeatsState =
      (code === "not_recording" || code === "not_announcing") && !source && !error;
    return kind !== "none" && !repeatsState ? [{ kind, severity }] : [];
  })[0];
}

const isAbout = (cause: Cause, { name, undelivered }: Subscriber): boolean =>
  cause.code === "undelivered" ? undelivered > 0 : cause.subscriber === name;

const formatFigure = (
  text: (count: string) => string,
  value: number | undefined,
): string | undefined => (value === undefined ? undefined : text(number(value)));

const toRetryingLink = ({ retrying }: Progress, subscriber?: string): Part["retrying"] =>
  retrying
    ? { text: t().pipeline.retrying(number(retrying)), href: buildRetryingPath(subscriber) }
    : undefined;

const UNKNOWN = { state: "unknown", isStuck: false } as const;

/** What the picture shows. Without an overview, the main parts are unknown. */
export function buildPipelineParts(overview: Overview | undefined): Parts {
  const { consumer, topic } = t().pipeline;
  const statuses = overview && buildMainStatuses(overview);
  const main: Part[] = [
    { name: consumer, icon: "function", href: "/system", ...(statuses?.consumer ?? UNKNOWN) },
    {
      name: topic,
      icon: "subscribers",
      href: chooseUnsentPath(overview),
      ...(statuses?.topic ?? UNKNOWN),
    },
  ];
  const unmonitored = overview?.subscribers?.filter(({ progress }) => !progress) ?? [];
  const causes = overview?.causes.filter((cause) =>
    unmonitored.some((subscriber) => isAbout(cause, subscriber)),
  );
  return {
    main,
    subscribers: overview ? buildSubscriberParts(overview) : [],
    others: { count: unmonitored.length, mark: chooseMark(causes ?? []) },
  };
}

/** The same parts in the same order, without anything that may no longer be true. */
export function asUnknown({ main, subscribers, others }: Parts): Parts {
  const forget = ({ name, icon, href }: Part): Part => ({ name, icon, href, ...UNKNOWN });
  return {
    main: main.map(forget),
    subscribers: subscribers.map(forget),
    others: { count: others.count },
  };
}

type Status = Omit<Part, "name" | "icon" | "href">;

function buildMainStatuses(overview: Overview): Record<"consumer" | "topic", Status> {
  const words = t().pipeline;
  const { consumer, publishing } = overview.pipeline;
  const chooseMarkAt = (place: CauseRow["part"]) =>
    chooseMark(overview.causes.filter((cause) => locateCause(cause, overview) === place));
  const isStalled = toShownState(consumer) === "stalled";
  // On a FIFO queue, an outage of SNS stalls the consumer too. The consumer then has no cause of
  // its own.
  const isHeldBack =
    publishing.state === "stalled" &&
    !overview.causes.some(
      (cause) =>
        locateCause(cause, overview) === "consumer" && !causeTable[cause.code].isOfSingleEvents,
    );
  return {
    consumer: {
      state: toShownState(consumer),
      isStuck: isStalled && !isHeldBack,
      waiting: formatFigure(words.waiting, consumer.waiting),
      arriving: formatFigure(words.arriving, consumer.arriving_per_minute),
      rate: formatFigure(words.finished, consumer.finished_per_minute),
      givenUp: formatFigure(words.givenUp, consumer.given_up_per_minute),
      mark: chooseMarkAt("consumer"),
      retrying: toRetryingLink(consumer),
    },
    topic: {
      state: toShownState(publishing),
      isStuck: toShownState(publishing) === "stalled",
      waiting: words.pending(countText(overview.backlog.pending)),
      rate: formatFigure(words.sent, publishing.finished_per_minute),
      mark: chooseMarkAt("topic"),
    },
  };
}

/** Idle and flowing have one rank, so that healthy subscribers keep their order. */
const RANKS = {
  stalled: 0,
  missing: 1,
  givingUp: 2,
  behind: 2,
  recovering: 3,
  unknown: 3,
  flowing: 5,
  idle: 5,
} as const;
/** The lowest rank comes first. A part with a mark has this rank, unless its state has a lower one. */
const MARKED_RANK = 3;

const rankPart = ({ state, mark }: Part): number =>
  Math.min(RANKS[state], mark ? MARKED_RANK : Infinity);

export const hasProblem = (part: Part): boolean => rankPart(part) <= MARKED_RANK;

function buildSubscriberParts({ subscribers = [], causes }: Overview): Part[] {
  const words = t().pipeline;
  const link = { icon: "function", href: "/subscribers" } as const;
  const monitored = subscribers.flatMap((subscriber): Part[] => {
    const { name, progress } = subscriber;
    if (progress === undefined) return [];
    const status: Status = {
      state: toShownState(progress),
      isStuck: progress.state === "stalled",
      waiting: formatFigure(words.waiting, progress.waiting),
      rate: formatFigure(words.finished, progress.finished_per_minute),
      givenUp: formatFigure(words.givenUp, progress.given_up_per_minute),
      mark: chooseMark(causes.filter((cause) => isAbout(cause, subscriber))),
      retrying: toRetryingLink(progress, name),
    };
    return [{ ...link, name, ...status }];
  });
  const missing = causes
    .filter(({ code }) => code === "subscriber_missing")
    .map(
      ({ subscriber: name = "" }): Part => ({ ...link, name, state: "missing", isStuck: false }),
    );
  return [...monitored, ...missing].toSorted(
    (a, b) => rankPart(a) - rankPart(b) || a.name.localeCompare(b.name),
  );
}
