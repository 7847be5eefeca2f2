import { limits } from "@todoke/core/base/limits";
import { isoTime, type TimeLeft } from "@todoke/core/base/time";
import { findDeadLetters } from "@todoke/core/dead-letters/copy-ids";
import { queryRows, readCounters } from "@todoke/core/dead-letters/queries";
import type { DeadLetterRow } from "@todoke/core/dead-letters/row";
import type { InboxRow } from "@todoke/core/inbox/row";
import pMap from "p-map";
import * as z from "zod";
import type { OperationsContext } from "../base/context.ts";
import { readCursor, writeCursor } from "../base/cursor.ts";
import { ApiProblem } from "../base/problem.ts";
import { listSubscriptions, type Subscription } from "../base/subscriptions.ts";
import type { Caller } from "../contract/caller.ts";
import { Instant } from "../contract/common.ts";
import type * as c from "../contract.ts";
import { deadLettersOfEvent } from "../dead-letters/search.ts";
import { listRows, readReceipts, readRows } from "../events/events.ts";
import { lacksNotification, queuesByName } from "./dead-letters.ts";
import { keyOf, nameOf, type Reaction, readReactions } from "./forecast.ts";
import { type Former, findFormerSubscribers } from "./former-subscribers.ts";
import { earliest, obstacleOf, type Skip, skipOf, wasCounted } from "./replay-selection.ts";
import { findTarget, type Target } from "./replay-target.ts";
import { readRerunnable } from "./rerun.ts";
import { expiredBeforeOf } from "./retention.ts";
import { filterAsSeen } from "./selection.ts";
import { STEP_MILLISECONDS } from "./worker.ts";

// What a job that sends notifications again would do: which events it sends, and what each
// subscriber does with them. It only reads.

type ResendRequest = Extract<c.JobPreviewBody, { letters: unknown }>;
type EventsRequest = Exclude<c.JobPreviewBody, ResendRequest>;

/** One selected event or undelivered notification. */
interface Forecast {
  readonly event_type: string;
  readonly job: c.JobForecast;
  readonly deliveries: readonly {
    subscriber: string;
    forecast: c.SubscriberForecast | c.RerunSkip;
  }[];
}

/** Where a page begins: at an index of the given ids, or at a list's cursor. */
const Position = z.object({
  at: Instant,
  offset: z.number().int().min(0).optional(),
  cursor: z.string().optional(),
});
type Position = z.infer<typeof Position>;

interface Page {
  readonly forecasts: readonly Forecast[];
  readonly former: readonly Former[];
  readonly next: Position | undefined;
}

const PAGE_SIZE = 250;
const PAGES_PER_STEP = 8;

/** One step of the preview. @throws ApiProblem, also if the job would be refused for its subscriber */
export async function previewJob(
  request: c.JobPreviewBody,
  caller: Caller,
  timeLeft: TimeLeft,
  context: OperationsContext,
): Promise<c.JobPreview> {
  const isFirst = request.cursor === undefined;
  const start = readCursor(request.cursor, Position) ?? {
    at: earliest(isoTime(context.clock()), request.confirmed?.at),
  };
  const target =
    "subscriber" in request ? await findTarget(request.subscriber, context) : undefined;
  // Not from the cache: sending again often follows the deploy that adds a type.
  const subscriptions = await listSubscriptions(context, { isFresh: isFirst });
  const forecasts: Forecast[] = [];
  const former: Former[] = [];
  let next: Position | undefined = start;
  for (let pages = 0; next && pages < PAGES_PER_STEP; pages++) {
    const page: Page =
      request.action === "undelivered.resend"
        ? await previewUndelivered(request, next, subscriptions, context)
        : await previewEvents(request, next, target, subscriptions, context);
    forecasts.push(...page.forecasts);
    former.push(...page.former);
    next = page.next;
    if (timeLeft() < 3 * STEP_MILLISECONDS) break;
  }
  const deliveries = forecasts.flatMap(({ event_type, deliveries }) =>
    deliveries.map((one) => ({ ...one, event_type })),
  );
  return {
    items: [
      ...countEqual(deliveries).toSorted((a, b) => a.subscriber.localeCompare(b.subscriber)),
      ...countEqual(forecasts.map(({ event_type, job }) => ({ forecast: job, event_type }))),
    ],
    former_subscribers: former.length > 0 ? countEqual(former) : undefined,
    expired_before: expiredBeforeOf(request, context.clock(), context),
    at: start.at,
    retention_days: context.retentionDays ?? limits.defaultRetentionDays,
    ...(isFirst &&
      "events" in request &&
      (await readRecipients(request, forecasts, subscriptions, caller, context))),
    next_cursor: next && writeCursor(next),
  };
}

const countEqual = <One extends object>(all: readonly One[]) =>
  [...Map.groupBy(all, (one) => JSON.stringify(one)).values()].flatMap((equal) =>
    equal.slice(0, 1).map((one) => ({ ...one, count: equal.length })),
  );

const idsOf = ({ events }: EventsRequest) =>
  "event_ids" in events && events.event_ids ? [...new Set(events.event_ids)] : undefined;

/** To whom else the selection can be sent. */
async function readRecipients(
  request: EventsRequest,
  forecasts: readonly Forecast[],
  subscriptions: readonly Subscription[],
  caller: Caller,
  context: OperationsContext,
): Promise<Pick<c.JobPreview, "recipients" | "only_undelivered_to">> {
  const ids = idsOf(request) ?? [];
  const undelivered = await readUndelivered(ids, caller, context);
  const recipients = subscriptions.flatMap(({ name: subscriber, own }) => {
    const open = undelivered.filter((one) => one.subscriber === subscriber);
    // A resend of these would leave out a selected event that is not among them.
    const hasAll = open.length > 0 && new Set(open.map((one) => one.event_id)).size === ids.length;
    if (hasAll) return { subscriber, message_ids: open.map((one) => one.message_id) };
    return own ? { subscriber } : [];
  });
  const withAll = recipients.filter((recipient) => "message_ids" in recipient);
  const withSome = recipients.filter(({ subscriber }) =>
    undelivered.some((one) => one.subscriber === subscriber),
  );
  // A pending or stopped event can only go to all, so it must not be left out by default.
  const sendsNothing = forecasts.every(({ job }) => job !== "sent");
  const [one, other] = withAll.length === 0 && sendsNothing ? withSome : withAll;
  return { recipients, only_undelivered_to: other ? undefined : one?.subscriber };
}

/** The open undelivered notifications of these events. Each takes a query, so a long list gets none. */
async function readUndelivered(
  ids: readonly string[],
  caller: Caller,
  context: OperationsContext,
): Promise<c.DeadLetter[]> {
  if (ids.length === 0 || ids.length > PAGE_SIZE) return [];
  if ((await readCounters("undelivered", context)).length === 0) return [];
  const read = async (eventId: string) => {
    const letters = await deadLettersOfEvent(eventId, caller, context);
    const open = letters.filter(({ kind, status }) => kind === "undelivered" && status === "open");
    const [receipt] = open.length > 0 ? await readReceipts([eventId], context) : [];
    // Another component on the topic can have an event with this id.
    return open.filter(({ event_type }) => event_type === (receipt?.event_type ?? event_type));
  };
  return (await pMap(ids, read, { concurrency: limits.concurrency })).flat();
}

function sliceOf(ids: readonly string[], { at, offset = 0 }: Position) {
  const end = offset + PAGE_SIZE;
  return { some: ids.slice(offset, end), next: end < ids.length ? { at, offset: end } : undefined };
}

// Events, to all subscribers or to one

async function readEvents(request: EventsRequest, position: Position, context: OperationsContext) {
  const ids = idsOf(request);
  if (ids) {
    const { some, next } = sliceOf(ids, position);
    const rows = await readRows(some, context);
    return { rows: [...rows.values()], missing: some.length - rows.size, next };
  }
  const { at, cursor } = position;
  const { event_types, ...filter }: c.ReplayEvents = request.events;
  const to = earliest(at, filter.to);
  // DynamoDB refuses a range that ends before it begins.
  if (filter.from !== undefined && filter.from > to)
    return { rows: [], missing: 0, next: undefined };
  const page = await listRows(
    { ...filter, to },
    { limit: PAGE_SIZE, cursor },
    Date.parse(at),
    context,
  );
  const rows = page.rows.filter(
    (row) => wasCounted(row, filter, at) && (event_types?.includes(row.event_type ?? "") ?? true),
  );
  return {
    rows,
    missing: 0,
    next: page.next_cursor ? { at, cursor: page.next_cursor } : undefined,
  };
}

async function previewEvents(
  request: EventsRequest,
  position: Position,
  target: Target | undefined,
  subscriptions: readonly Subscription[],
  context: OperationsContext,
): Promise<Page> {
  const { rows, missing, next } = await readEvents(request, position, context);
  const isRerun = request.action === "subscriber.rerun";
  /** One for each row. */
  function forecast(): Promise<Forecast[]> {
    if (request.action === "event.republish")
      return throughTopic(rows, request.force, subscriptions, context);
    if (isRerun && target) return runningAgain(rows, Date.parse(position.at), target, context);
    return toOneQueue(rows, request.subscriber, subscriptions, context);
  }
  const found = await forecast();
  const own = subscriptions.flatMap((one) => (one.own ? one.name : []));
  const atRisk = rows.filter((_, index) =>
    found[index]?.deliveries.some((one) =>
      target
        ? !NO_RISK.includes(one.forecast)
        : own.includes(one.subscriber) && MAY_RUN.includes(one.forecast),
    ),
  );
  const former = await findFormerSubscribers(atRisk, target?.name, subscriptions, context);
  return { forecasts: [...found, ...unsent("not_found", missing)], former, next };
}

/** Other events that are not run again do get the warning, because the admin will repair them in another way. */
const NO_RISK = ["handled", "filtered", "handler_gone"];

/** A subscriber that has just taken over a handler has not reported it yet, or has never run. */
const MAY_RUN = ["gets", "no_handler", "unchecked"];

const unsent = (job: c.JobForecast, length: number): Forecast[] =>
  Array.from({ length }, () => ({ event_type: "", job, deliveries: [] }));

/** For a job that reads no receipts itself. One unreadable inbox must not hide the other subscribers. */
const unchecked = () => (): Reaction => "unchecked";

async function throughTopic(
  rows: readonly InboxRow[],
  force: boolean,
  subscriptions: readonly Subscription[],
  context: OperationsContext,
): Promise<Forecast[]> {
  const jobOf = (row: InboxRow): c.JobForecast => {
    const obstacle = obstacleOf(row);
    if (obstacle === "pending") return "sent";
    return obstacle ?? (force ? "sent" : "already_sent");
  };
  const published = rows.filter((row) => jobOf(row) === "sent").map(nameOf);
  const forecasters = await Promise.all(
    subscriptions.map(async (subscription) => {
      const { name: subscriber, subscriptionArn, types, isFilterDenied } = subscription;
      const takes = (type: string) => types?.includes(type) ?? true;
      const taken = published.filter(({ eventType }) => takes(eventType));
      const reactionTo = await readReactions(subscription, taken, context).catch(unchecked);
      const forecastOf = (row: InboxRow): c.SubscriberForecast => {
        if (!subscriptionArn.startsWith("arn:")) return "unconfirmed";
        if (!takes(row.event_type ?? "")) return "filtered";
        const reaction = reactionTo(nameOf(row));
        if (reaction === "handled" || reaction === "no_handler") return reaction;
        return isFilterDenied ? "unchecked" : reaction;
      };
      return (row: InboxRow) => ({ subscriber, forecast: forecastOf(row) });
    }),
  );
  return rows.map((row) => ({
    event_type: row.event_type ?? "",
    job: jobOf(row),
    deliveries: jobOf(row) === "sent" ? forecasters.map((forecast) => forecast(row)) : [],
  }));
}

async function toOneQueue(
  rows: readonly InboxRow[],
  subscriber: string,
  subscriptions: readonly Subscription[],
  context: OperationsContext,
): Promise<Forecast[]> {
  const target = subscriptions.find(({ own, name }) => own && name === subscriber);
  if (target === undefined) throw new ApiProblem("not_found");
  const reactionTo = await readReactions(target, rows.map(nameOf), context);
  return rows.map((row) => {
    const reaction = reactionTo(nameOf(row));
    const skip = skipOf(row, target.types, reaction === "handled" ? reaction : undefined);
    return ofOneSubscriber(row, subscriber, skip, reaction);
  });
}

async function runningAgain(
  rows: readonly InboxRow[],
  handledBy: number,
  target: Target,
  context: OperationsContext,
): Promise<Forecast[]> {
  const verdictOf = await readRerunnable(rows, { handledBy }, target, context);
  return rows.map((row) => {
    const { skip: byReceipt, wasReopened } = verdictOf(row);
    const skip = skipOf(row, target.types, byReceipt);
    return ofOneSubscriber(row, target.name, skip, wasReopened ? "repeats_rerun" : "runs_again");
  });
}

function ofOneSubscriber(
  { event_type = "" }: InboxRow,
  subscriber: string,
  skip: Skip | undefined,
  ifSent: c.SubscriberForecast,
): Forecast {
  if (skip === "erased" || skip === "no_notification" || skip === "pending")
    return { event_type, job: skip, deliveries: [] };
  const deliveries = [{ subscriber, forecast: skip ?? ifSent }];
  return { event_type, job: skip ? "left_out" : "sent", deliveries };
}

// Undelivered notifications, each to its own subscriber

async function readLetters(request: ResendRequest, position: Position, context: OperationsContext) {
  const { letters } = request;
  if ("message_ids" in letters) {
    const { some, next } = sliceOf([...new Set(letters.message_ids)], position);
    const open = [...(await findDeadLetters(some, context)).values()].filter(
      ({ kind, status }) => kind === "undelivered" && status === "open",
    );
    // One that is named by its own id and by a copy's is sent once.
    const rows = [...new Map(open.map((row) => [row.message_id, row])).values()];
    return { rows, closed: some.length - open.length, next };
  }
  const { at, cursor } = position;
  const { filter, wasSeen } = filterAsSeen(request, letters, { created_at: at });
  const page = await queryRows(filter, { limit: PAGE_SIZE, cursor, oldestFirst: true }, context);
  const next = page.next_cursor ? { at, cursor: page.next_cursor } : undefined;
  return { rows: page.rows.filter(wasSeen), closed: 0, next };
}

function eventOf({ event_id: eventId, event_type: eventType, event_id_guessed }: DeadLetterRow) {
  return eventId && eventType && !event_id_guessed ? { eventId, eventType } : undefined;
}

/** These do not pass the topic, so neither its filters nor its deduplication apply. */
async function previewUndelivered(
  request: ResendRequest,
  position: Position,
  subscriptions: readonly Subscription[],
  context: OperationsContext,
): Promise<Page> {
  const { rows, closed, next } = await readLetters(request, position, context);
  const queues = queuesByName(subscriptions);
  const whole = rows.filter((row) => !lacksNotification(row));
  const forecasts = [
    ...unsent("closed", closed),
    ...unsent("not_found", rows.length - whole.length),
  ];
  const former: Former[] = [];
  for (const [subscriber, some] of Map.groupBy(whole, (row) => row.subscriber ?? "")) {
    const queueUrl = queues.get(subscriber);
    const target = subscriptions.find((one) => queueUrl && one.queueUrl === queueUrl);
    const events = some.flatMap((row) => eventOf(row) ?? []);
    const reactionTo = target && (await readReactions(target, events, context).catch(unchecked));
    const earlier = new Set<string>();
    const forecastOf = (row: DeadLetterRow): c.SubscriberForecast => {
      const event = eventOf(row);
      if (reactionTo === undefined) return "no_queue";
      if (event === undefined) return "unchecked";
      // Each failed copy of a notification has a row. The first that is handled leaves the receipt.
      const isCopy = earlier.has(keyOf(event));
      earlier.add(keyOf(event));
      return isCopy && reactionTo(event) === "gets" ? "handled" : reactionTo(event);
    };
    for (const row of some) {
      const deliveries = [{ subscriber, forecast: forecastOf(row) }];
      forecasts.push({
        event_type: row.event_type ?? "",
        job: target ? "sent" : "left_out",
        deliveries,
      });
    }
    const atRisk = some.filter((row) => {
      const event = eventOf(row);
      return event && reactionTo && MAY_RUN.includes(reactionTo(event));
    });
    const recorded = await readRecordedEvents(atRisk, context);
    former.push(...(await findFormerSubscribers(recorded, subscriber, subscriptions, context)));
  }
  return { forecasts, former, next };
}

/** Each event once. Its time is from its receipt, which an event of another component lacks. */
async function readRecordedEvents(rows: readonly DeadLetterRow[], context: OperationsContext) {
  const receipts = await readReceipts(
    rows.flatMap((row) => row.event_id ?? []),
    context,
  );
  const times = new Map(receipts.map((one) => [keyOf(nameOf(one)), one.recorded_at]));
  const events = rows.map(({ event_id = "", event_type, sent_at }) => {
    const key = keyOf(nameOf({ event_id, event_type }));
    return [key, { event_id, event_type, recorded_at: times.get(key) ?? sent_at }] as const;
  });
  return [...new Map(events).values()];
}
