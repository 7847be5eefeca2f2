import { retryingPath, unsentPath } from "@todoke/i18n/format/cards";
import type { Cause, Overview, Progress, Subscriber } from "@todoke/operations/contract";
import { type CauseRow, causeTable } from "@todoke/operations/contract/causes";
import type { IconName } from "../../components/icon.tsx";
import { type ShownState, shownState } from "../../components/pill.tsx";
import { countText, number, t } from "../../text/text.ts";

/** One box of the pipeline picture. */
export interface Part {
  readonly name: string;
  readonly icon: IconName;
  readonly href: string;
  /** `missing`: a subscriber whose subscription is gone. */
  readonly state: ShownState;
  /** Events get no further than this. A part before it is stalled too, but is not the cause. */
  readonly isStuck: boolean;
  readonly waiting?: string | undefined;
  readonly arriving?: string | undefined;
  readonly rate?: string | undefined;
  readonly givenUp?: string | undefined;
  readonly mark?: Mark | undefined;
  /** A link of its own. */
  readonly retrying?: { readonly text: string; readonly href: string } | undefined;
}

/** A problem that a part's state does not show. Its card has the details. */
export interface Mark {
  readonly kind: keyof ReturnType<typeof t>["pipeline"]["marks"];
  readonly severity: Cause["severity"];
}

export interface Parts {
  /** The consumer and the topic. The queue and the database have no state but the consumer's. */
  readonly main: readonly Part[];
  /** Those with a problem first. */
  readonly subscribers: readonly Part[];
  /** Subscriptions that report no progress, such as mail or another app's queue. */
  readonly others: { readonly count: number; readonly mark?: Mark | undefined };
}

function placeOf({ code, subscriber }: Cause, { subscribers = [] }: Overview): CauseRow["part"] {
  if (subscriber !== undefined) return "subscriber";
  // Their subscriber is known only after the sweeper's next run.
  if (code === "undelivered" && !subscribers.some((one) => one.undelivered > 0)) return "topic";
  return causeTable[code].part;
}

/** @param causes the most urgent first */
function markOf(causes: readonly Cause[]): Mark | undefined {
  return causes.flatMap(({ code, severity, source, error, paused_until }) => {
    const kind = paused_until ? "retrying" : causeTable[code].mark;
    // Without a source or an error, these only say that the part is stalled or behind.
    const isSilent = (code === "not_recording" || code === "not_announcing") && !source && !error;
    return kind !== "none" && !isSilent ? [{ kind, severity }] : [];
  })[0];
}

const isAbout = (cause: Cause, { name, undelivered }: Subscriber): boolean =>
  cause.code === "undelivered" ? undelivered > 0 : cause.subscriber === name;

const figure = (text: (count: string) => string, value: number | undefined): string | undefined =>
  value === undefined ? undefined : text(number(value));

const retryingOf = ({ retrying }: Progress, subscriber?: string): Part["retrying"] =>
  retrying
    ? { text: t().pipeline.retrying(number(retrying)), href: retryingPath(subscriber) }
    : undefined;

const UNKNOWN = { state: "unknown", isStuck: false } as const;

/** What the picture shows. Without an overview, the main parts are unknown. */
export function partsOf(overview: Overview | undefined): Parts {
  const { consumer, topic } = t().pipeline;
  const known = overview && mainPartsOf(overview);
  const main: Part[] = [
    { name: consumer, icon: "function", href: "/system", ...(known?.consumer ?? UNKNOWN) },
    {
      name: topic,
      icon: "subscribers",
      href: unsentPath(overview),
      ...(known?.topic ?? UNKNOWN),
    },
  ];
  const others = overview?.subscribers?.filter(({ progress }) => !progress) ?? [];
  const causes = overview?.causes.filter((cause) => others.some((one) => isAbout(cause, one)));
  return {
    main,
    subscribers: overview ? subscribersOf(overview) : [],
    others: { count: others.length, mark: markOf(causes ?? []) },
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

function mainPartsOf(overview: Overview): Record<"consumer" | "topic", Status> {
  const words = t().pipeline;
  const { consumer, publishing } = overview.pipeline;
  const markAt = (place: CauseRow["part"]) =>
    markOf(overview.causes.filter((cause) => placeOf(cause, overview) === place));
  const isStalled = shownState(consumer) === "stalled";
  // On a FIFO queue, an outage of SNS stalls the consumer too. It then has no cause of its own.
  const isHeldBack =
    publishing.state === "stalled" &&
    !overview.causes.some(
      (cause) =>
        placeOf(cause, overview) === "consumer" && !causeTable[cause.code].isOfSingleEvents,
    );
  return {
    consumer: {
      state: shownState(consumer),
      isStuck: isStalled && !isHeldBack,
      waiting: figure(words.waiting, consumer.waiting),
      arriving: figure(words.arriving, consumer.arriving_per_minute),
      rate: figure(words.finished, consumer.finished_per_minute),
      givenUp: figure(words.givenUp, consumer.given_up_per_minute),
      mark: markAt("consumer"),
      retrying: retryingOf(consumer),
    },
    topic: {
      state: shownState(publishing),
      isStuck: shownState(publishing) === "stalled",
      waiting: words.pending(countText(overview.backlog.pending)),
      rate: figure(words.sent, publishing.finished_per_minute),
      mark: markAt("topic"),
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
const MARKED = 3;

const rankOf = ({ state, mark }: Part): number => Math.min(RANKS[state], mark ? MARKED : Infinity);

export const hasProblem = (part: Part): boolean => rankOf(part) <= MARKED;

function subscribersOf({ subscribers = [], causes }: Overview): Part[] {
  const words = t().pipeline;
  const link = { icon: "function", href: "/subscribers" } as const;
  const monitored = subscribers.flatMap((one): Part[] => {
    const { name, progress } = one;
    if (progress === undefined) return [];
    const status: Status = {
      state: shownState(progress),
      isStuck: progress.state === "stalled",
      waiting: figure(words.waiting, progress.waiting),
      rate: figure(words.finished, progress.finished_per_minute),
      givenUp: figure(words.givenUp, progress.given_up_per_minute),
      mark: markOf(causes.filter((cause) => isAbout(cause, one))),
      retrying: retryingOf(progress, name),
    };
    return [{ ...link, name, ...status }];
  });
  const missing = causes
    .filter(({ code }) => code === "subscriber_missing")
    .map(
      ({ subscriber: name = "" }): Part => ({ ...link, name, state: "missing", isStuck: false }),
    );
  return [...monitored, ...missing].toSorted(
    (a, b) => rankOf(a) - rankOf(b) || a.name.localeCompare(b.name),
  );
}
