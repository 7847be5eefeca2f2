import { limits } from "@todoke/core/base/limits";
import { isoTime, type TimeLeft } from "@todoke/core/base/time";
import { findDeadLetters } from "@todoke/core/dead-letters/copy-ids";
import { queryRows, readCounters } from "@todoke/core/dead-letters/queries";
import type { DeadLetterRow } from "@todoke/core/dead-letters/row";
import type { InboxRow } from "@todoke/core/inbox/row";
import pMap from "p-map";
import * as z from "zod";
import type { OperationsContext } from "../base/context.ts";
import { decodeCursor, encodeCursor } from "../base/cursor.ts";
import { ApiProblem } from "../base/problem.ts";
import { listSubscriptions, type Subscription } from "../base/subscriptions.ts";
import type { Caller } from "../contract/caller.ts";
import { Instant } from "../contract/common.ts";
import type * as c from "../contract.ts";
import { readDeadLettersOfEvent } from "../dead-letters/search.ts";
import { listRows, readReceipts, readRows } from "../events/events.ts";
import { lacksNotification, mapQueuesBySubscriber } from "./dead-letters.ts";
import { type Reaction, readSubscriberReactions, toEventName, toEventNameKey } from "./forecast.ts";
import { type Former, findFormerSubscribers } from "./former-subscribers.ts";
import {
  chooseEarlierTime,
  findReplayObstacle,
  findSkipReason,
  type Skip,
  wasCounted,
} from "./replay-selection.ts";
import { findReplayTarget, type Target } from "./replay-target.ts";
import { readRerunnable } from "./rerun.ts";
import { findJobRetentionEnd } from "./retention.ts";
import { buildFilterAsSeen } from "./selection.ts";
import { STEP_MILLISECONDS } from "./worker.ts";

// The preview of a job that sends notifications again: which events the job would send, and what
// each subscriber would do with them. The preview only reads.
//
// One request is one step: it reads a few pages of the selection, makes a forecast for each event
// or undelivered notification, and returns the counts of equal forecasts with a cursor for the next
// step.
//
// The preview also warns of former subscribers: see former-subscribers.ts.

type ResendRequest = Extract<c.JobPreviewBody, { letters: unknown }>;
type EventsRequest = Exclude<c.JobPreviewBody, ResendRequest>;

/** One selected event or undelivered notification. */
interface Forecast {
  readonly event_type: string;
  /** What the job would do with it: `sent`, or why it is not sent. */
  readonly job: c.JobForecast;
  /** What each subscriber would do with it. */
  readonly deliveries: readonly {
    subscriber: string;
    forecast: c.SubscriberForecast | c.RerunSkip;
  }[];
}

/**
 * Where a page begins: at an index of the given ids, or at a list's cursor. `at` is the time as of
 * which all pages select.
 */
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
  const start = decodeCursor(request.cursor, Position) ?? {
    at: chooseEarlierTime(isoTime(context.clock()), request.confirmed?.at),
  };
  const target =
    "subscriber" in request ? await findReplayTarget(request.subscriber, context) : undefined;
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
    deliveries.map((delivery) => ({ ...delivery, event_type })),
  );
  return {
    items: [
      ...countEqual(deliveries).toSorted((a, b) => a.subscriber.localeCompare(b.subscriber)),
      ...countEqual(forecasts.map(({ event_type, job }) => ({ forecast: job, event_type }))),
    ],
    former_subscribers: former.length > 0 ? countEqual(former) : undefined,
    expired_before: findJobRetentionEnd(request, context.clock(), context),
    at: start.at,
    retention_days: context.retentionDays ?? limits.defaultRetentionDays,
    ...(isFirst &&
      "events" in request &&
      (await readRecipients(request, forecasts, subscriptions, caller, context))),
    next_cursor: next && encodeCursor(next),
  };
}

/** Returns each distinct entry once, with its `count`. */
const countEqual = <Entry extends object>(entries: readonly Entry[]) =>
  [...Map.groupBy(entries, (entry) => JSON.stringify(entry)).values()].flatMap((equal) =>
    equal.slice(0, 1).map((entry) => ({ ...entry, count: equal.length })),
  );

const listEventIds = ({ events }: EventsRequest) =>
  "event_ids" in events && events.event_ids ? [...new Set(events.event_ids)] : undefined;

/** The subscribers that can be chosen as the only recipient of the selected events. */
async function readRecipients(
  request: EventsRequest,
  forecasts: readonly Forecast[],
  subscriptions: readonly Subscription[],
  caller: Caller,
  context: OperationsContext,
): Promise<Pick<c.JobPreview, "recipients" | "only_undelivered_to">> {
  const ids = listEventIds(request) ?? [];
  const undelivered = await readUndelivered(ids, caller, context);
  const recipients = subscriptions.flatMap(({ name: subscriber, own }) => {
    const open = undelivered.filter((notification) => notification.subscriber === subscriber);
    // Resending a subscriber's undelivered notifications is offered only if they cover every
    // selected event.
    const hasAll =
      open.length > 0 &&
      new Set(open.map((notification) => notification.event_id)).size === ids.length;
    if (hasAll)
      return { subscriber, message_ids: open.map((notification) => notification.message_id) };
    return own ? { subscriber } : [];
  });
  const lackingAllEvents = recipients.filter((recipient) => "message_ids" in recipient);
  const lackingSomeEvents = recipients.filter(({ subscriber }) =>
    undelivered.some((notification) => notification.subscriber === subscriber),
  );
  // The dialog preselects `only_undelivered_to` as the only recipient. That is the subscriber that
  // lacks all selected events, if there is exactly one.
  //
  // A subscriber that lacks only some is named only if the job would send nothing. Otherwise the
  // selection may have a pending or stopped event. Such an event can only go to all subscribers, so
  // a preselected recipient would leave it out.
  const sendsNothing = forecasts.every(({ job }) => job !== "sent");
  const [first, second] =
    lackingAllEvents.length === 0 && sendsNothing ? lackingSomeEvents : lackingAllEvents;
  return { recipients, only_undelivered_to: second ? undefined : first?.subscriber };
}

/**
 * The open undelivered notifications of these events. Each event takes a query, so a long list
 * returns none.
 */
async function readUndelivered(
  ids: readonly string[],
  caller: Caller,
  context: OperationsContext,
): Promise<c.DeadLetter[]> {
  if (ids.length === 0 || ids.length > PAGE_SIZE) return [];
  if ((await readCounters("undelivered", context)).length === 0) return [];
  const read = async (eventId: string) => {
    const deadLetters = await readDeadLettersOfEvent(eventId, caller, context);
    const open = deadLetters.filter(
      ({ kind, status }) => kind === "undelivered" && status === "open",
    );
    const [receipt] = open.length > 0 ? await readReceipts([eventId], context) : [];
    // Another component on the topic can have an event with this id.
    return open.filter(({ event_type }) => event_type === (receipt?.event_type ?? event_type));
  };
  return (await pMap(ids, read, { concurrency: limits.concurrency })).flat();
}

function slicePage(ids: readonly string[], { at, offset = 0 }: Position) {
  const end = offset + PAGE_SIZE;
  return { some: ids.slice(offset, end), next: end < ids.length ? { at, offset: end } : undefined };
}

// Events, to all subscribers or to one

async function readEvents(request: EventsRequest, position: Position, context: OperationsContext) {
  const ids = listEventIds(request);
  if (ids) {
    const { some: pageIds, next } = slicePage(ids, position);
    const rows = await readRows(pageIds, context);
    return { rows: [...rows.values()], missing: pageIds.length - rows.size, next };
  }
  const { at, cursor } = position;
  const { event_types, ...filter }: c.ReplayEvents = request.events;
  const to = chooseEarlierTime(at, filter.to);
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

/** @param target the job's only recipient, or undefined if the events go to all subscribers */
async function previewEvents(
  request: EventsRequest,
  position: Position,
  target: Target | undefined,
  subscriptions: readonly Subscription[],
  context: OperationsContext,
): Promise<Page> {
  const { rows, missing, next } = await readEvents(request, position, context);
  const isRerun = request.action === "subscriber.rerun";
  /** Returns one forecast for each row. */
  function forecastRows(): Promise<Forecast[]> {
    if (request.action === "event.republish")
      return forecastRepublish(rows, request.force, subscriptions, context);
    if (isRerun && target) return forecastRerun(rows, Date.parse(position.at), target, context);
    return forecastReplay(rows, request.subscriber, subscriptions, context);
  }
  const forecasts = await forecastRows();
  const ownNames = subscriptions.flatMap((subscription) =>
    subscription.own ? subscription.name : [],
  );
  const atRisk = rows.filter((_, index) =>
    forecasts[index]?.deliveries.some((delivery) =>
      target
        ? !NEED_NO_WARNING.includes(delivery.forecast)
        : ownNames.includes(delivery.subscriber) && MAY_RUN.includes(delivery.forecast),
    ),
  );
  const former = await findFormerSubscribers(atRisk, target?.name, subscriptions, context);
  return {
    forecasts: [...forecasts, ...createUnsentForecasts("not_found", missing)],
    former,
    next,
  };
}

/**
 * For a job with one recipient: the forecasts that need no warning about former subscribers. Each
 * other forecast gets the warning, even if the job skips the event, because the admin will then
 * repair it in another way.
 */
const NEED_NO_WARNING = ["handled", "filtered", "handler_gone"];

/**
 * The forecasts with which a handler may run. `no_handler` and `unchecked` are among them, because
 * a subscriber that has just taken over a handler has not reported it yet, or has never run.
 */
const MAY_RUN = ["gets", "no_handler", "unchecked"];

const createUnsentForecasts = (job: c.JobForecast, length: number): Forecast[] =>
  Array.from({ length }, () => ({ event_type: "", job, deliveries: [] }));

/**
 * The fallback if receipts cannot be read, for a job that reads none itself. One unreadable inbox
 * must not hide the other subscribers.
 */
const assumeUnchecked = () => (): Reaction => "unchecked";

async function forecastRepublish(
  rows: readonly InboxRow[],
  force: boolean,
  subscriptions: readonly Subscription[],
  context: OperationsContext,
): Promise<Forecast[]> {
  const forecastJob = (row: InboxRow): c.JobForecast => {
    const obstacle = findReplayObstacle(row);
    if (obstacle === "pending") return "sent";
    return obstacle ?? (force ? "sent" : "already_sent");
  };
  const published = rows.filter((row) => forecastJob(row) === "sent").map(toEventName);
  const forecasters = await Promise.all(
    subscriptions.map(async (subscription) => {
      const { name: subscriber, subscriptionArn, types, isFilterDenied } = subscription;
      const takes = (type: string) => types?.includes(type) ?? true;
      const taken = published.filter(({ eventType }) => takes(eventType));
      const reactionTo = await readSubscriberReactions(subscription, taken, context).catch(
        assumeUnchecked,
      );
      const forecastDelivery = (row: InboxRow): c.SubscriberForecast => {
        // Until a subscription is confirmed, SNS gives it no ARN.
        if (!subscriptionArn.startsWith("arn:")) return "unconfirmed";
        if (!takes(row.event_type ?? "")) return "filtered";
        const reaction = reactionTo(toEventName(row));
        if (reaction === "handled" || reaction === "no_handler") return reaction;
        // Todoke may not read this subscription's filter, so SNS might drop the notification.
        return isFilterDenied ? "unchecked" : reaction;
      };
      return (row: InboxRow) => ({ subscriber, forecast: forecastDelivery(row) });
    }),
  );
  return rows.map((row) => ({
    event_type: row.event_type ?? "",
    job: forecastJob(row),
    deliveries: forecastJob(row) === "sent" ? forecasters.map((forecast) => forecast(row)) : [],
  }));
}

async function forecastReplay(
  rows: readonly InboxRow[],
  subscriber: string,
  subscriptions: readonly Subscription[],
  context: OperationsContext,
): Promise<Forecast[]> {
  const target = subscriptions.find(({ own, name }) => own && name === subscriber);
  if (target === undefined) throw new ApiProblem("not_found");
  const reactionTo = await readSubscriberReactions(target, rows.map(toEventName), context);
  return rows.map((row) => {
    const reaction = reactionTo(toEventName(row));
    const skip = findSkipReason(row, target.types, reaction === "handled" ? reaction : undefined);
    return toSubscriberForecast(row, subscriber, skip, reaction);
  });
}

async function forecastRerun(
  rows: readonly InboxRow[],
  handledBy: number,
  target: Target,
  context: OperationsContext,
): Promise<Forecast[]> {
  const getVerdict = await readRerunnable(rows, { handledBy }, target, context);
  return rows.map((row) => {
    const { skip: byReceipt, wasReopened } = getVerdict(row);
    const skip = findSkipReason(row, target.types, byReceipt);
    return toSubscriberForecast(
      row,
      target.name,
      skip,
      wasReopened ? "repeats_rerun" : "runs_again",
    );
  });
}

function toSubscriberForecast(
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

async function readUndeliveredPage(
  request: ResendRequest,
  position: Position,
  context: OperationsContext,
) {
  const { letters } = request;
  if ("message_ids" in letters) {
    const { some: pageIds, next } = slicePage([...new Set(letters.message_ids)], position);
    const open = [...(await findDeadLetters(pageIds, context)).values()].filter(
      ({ kind, status }) => kind === "undelivered" && status === "open",
    );
    // A notification that is named by its own id and by a copy's id is sent once.
    const rows = [...new Map(open.map((row) => [row.message_id, row])).values()];
    return { rows, closed: pageIds.length - open.length, next };
  }
  const { at, cursor } = position;
  const { filter, wasSeen } = buildFilterAsSeen(request, letters, { created_at: at });
  const page = await queryRows(filter, { limit: PAGE_SIZE, cursor, oldestFirst: true }, context);
  const next = page.next_cursor ? { at, cursor: page.next_cursor } : undefined;
  return { rows: page.rows.filter(wasSeen), closed: 0, next };
}

function findEventName({
  event_id: eventId,
  event_type: eventType,
  event_id_guessed,
}: DeadLetterRow) {
  return eventId && eventType && !event_id_guessed ? { eventId, eventType } : undefined;
}

/**
 * Resent notifications do not pass the topic, so neither its filters nor its deduplication apply.
 */
async function previewUndelivered(
  request: ResendRequest,
  position: Position,
  subscriptions: readonly Subscription[],
  context: OperationsContext,
): Promise<Page> {
  const { rows, closed, next } = await readUndeliveredPage(request, position, context);
  const queues = mapQueuesBySubscriber(subscriptions);
  const sendable = rows.filter((row) => !lacksNotification(row));
  const forecasts = [
    ...createUnsentForecasts("closed", closed),
    ...createUnsentForecasts("not_found", rows.length - sendable.length),
  ];
  const former: Former[] = [];
  for (const [subscriber, subscriberRows] of Map.groupBy(sendable, (row) => row.subscriber ?? "")) {
    const queueUrl = queues.get(subscriber);
    const target = subscriptions.find(
      (subscription) => queueUrl && subscription.queueUrl === queueUrl,
    );
    const events = subscriberRows.flatMap((row) => findEventName(row) ?? []);
    const reactionTo =
      target && (await readSubscriberReactions(target, events, context).catch(assumeUnchecked));
    const seenKeys = new Set<string>();
    const forecastDelivery = (row: DeadLetterRow): c.SubscriberForecast => {
      const event = findEventName(row);
      if (reactionTo === undefined) return "no_queue";
      if (event === undefined) return "unchecked";
      // Each failed copy of a notification has a row. The first that is handled leaves the receipt.
      const isCopy = seenKeys.has(toEventNameKey(event));
      seenKeys.add(toEventNameKey(event));
      return isCopy && reactionTo(event) === "gets" ? "handled" : reactionTo(event);
    };
    for (const row of subscriberRows) {
      const deliveries = [{ subscriber, forecast: forecastDelivery(row) }];
      forecasts.push({
        event_type: row.event_type ?? "",
        job: target ? "sent" : "left_out",
        deliveries,
      });
    }
    const atRisk = subscriberRows.filter((row) => {
      const event = findEventName(row);
      return event && reactionTo && MAY_RUN.includes(reactionTo(event));
    });
    const recorded = await readRecordedEvents(atRisk, context);
    former.push(...(await findFormerSubscribers(recorded, subscriber, subscriptions, context)));
  }
  return { forecasts, former, next };
}

/**
 * Lists each event of these rows once. The time is from the event's receipt. An event of another
 * component has no receipt, and gets the row's `sent_at`.
 */
async function readRecordedEvents(rows: readonly DeadLetterRow[], context: OperationsContext) {
  const receipts = await readReceipts(
    rows.flatMap((row) => row.event_id ?? []),
    context,
  );
  const times = new Map(
    receipts.map((receipt) => [toEventNameKey(toEventName(receipt)), receipt.recorded_at]),
  );
  const events = rows.map(({ event_id = "", event_type, sent_at }) => {
    const key = toEventNameKey(toEventName({ event_id, event_type }));
    return [key, { event_id, event_type, recorded_at: times.get(key) ?? sent_at }] as const;
  });
  return [...new Map(events).values()];
}
