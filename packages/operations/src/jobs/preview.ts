// The preview of a job that sends notifications again: which events the job would send, and what
// each subscriber would do with them. One request forecasts a few pages of the selection, and
// returns the counts of equal forecasts with a cursor for the next request.
import { limits } from "@todoke/core/base/limits";
import { isoTime, type TimeLeft } from "@todoke/core/base/time";
import { readCounters } from "@todoke/core/dead-letters/queries";
import pMap from "p-map";
import * as z from "zod";
import type { OperationsContext } from "../base/context.ts";
import { decodeCursor, encodeCursor } from "../base/cursor.ts";
import { listSubscriptions, type Subscription } from "../base/subscriptions.ts";
import type { Caller } from "../contract/caller.ts";
import { Instant } from "../contract/common.ts";
import type * as c from "../contract.ts";
import { readDeadLettersOfEvent } from "../dead-letters/search.ts";
import { readReceipts } from "../events/events.ts";
import { countEqual, type Forecast, type Former } from "./forecast.ts";
import { findJobRetentionEnd } from "./retention.ts";
import { findSelectionTime, PAGE_SIZE } from "./selection.ts";
import { forecastSending } from "./send-again.ts";
import { STEP_MILLISECONDS } from "./worker.ts";

/** `at` is the time as of which all pages select. */
const Position = z.strictObject({ at: Instant, cursor: z.string().optional() });

const PAGES_PER_STEP = 8;

/** One step of the preview. @throws ApiProblem, also if the job would be refused for its subscriber */
export async function previewJob(
  request: c.JobPreviewBody,
  caller: Caller,
  timeLeft: TimeLeft,
  context: OperationsContext,
): Promise<c.JobPreview> {
  const isFirst = request.cursor === undefined;
  const start = decodeCursor(request.cursor, Position);
  const at = start?.at ?? findSelectionTime(request, isoTime(context.clock()));
  // Not from the cache: sending again often follows the deploy that adds a type.
  const subscriptions = await listSubscriptions(context, { isFresh: isFirst });
  const forecastPage = await forecastSending(request, at, subscriptions, context);
  const forecasts: Forecast[] = [];
  const former: Former[] = [];
  let cursor = start?.cursor;
  for (let pages = 0; pages < PAGES_PER_STEP; pages++) {
    const page = await forecastPage(cursor);
    forecasts.push(...page.forecasts);
    former.push(...page.former);
    cursor = page.next;
    if (cursor === undefined || timeLeft() < 3 * STEP_MILLISECONDS) break;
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
    at,
    retention_days: context.retentionDays ?? limits.defaultRetentionDays,
    ...(isFirst &&
      "events" in request &&
      (await readRecipients(request.events, forecasts, subscriptions, caller, context))),
    next_cursor: cursor && encodeCursor({ at, cursor }),
  };
}

/** The subscribers that can be chosen as the only recipient of the selected events. */
async function readRecipients(
  { event_ids }: c.ReplayEvents,
  forecasts: readonly Forecast[],
  subscriptions: readonly Subscription[],
  caller: Caller,
  context: OperationsContext,
): Promise<Pick<c.JobPreview, "recipients" | "only_undelivered_to">> {
  const ids = [...new Set(event_ids)];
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
