// Which events a subscriber did not get. deliveries.ts uses the same rule for one event.
import { isoTime } from "@todoke/core/base/time";
import { queryByEvent, queryRows } from "@todoke/core/dead-letters/queries";
import type { DeadLetterRow } from "@todoke/core/dead-letters/row";
import type { Item } from "@todoke/core/dynamodb/attribute-value";
import pMap from "p-map";
import type { OperationsContext, SandboxContext } from "../base/context.ts";
import { openSubscriberInbox } from "../base/subscriber-inbox.ts";
import { listSubscriptions } from "../base/subscriptions.ts";
import type * as c from "../contract.ts";

/** With more undelivered notifications than this, a query for each event reads less. */
const FEW_ROWS = 100;
const ROWS_PER_EVENT = 50;
/**
 * A notification fails after its event was recorded. But the time of the failure is from SQS's
 * clock, which can differ.
 */
const CLOCK_MARGIN_MILLISECONDS = 3_600_000;

type Context = OperationsContext & SandboxContext;

/**
 * Whether a row says that a subscriber has missed an event. A discarded row still does. Only
 * {@link hasHandled} can overrule it.
 *
 * @param row a row that has the event's id
 * @param eventType undefined if it is not known
 */
export const isUndelivered = (
  { kind, status, event_type }: Pick<c.DeadLetter, "kind" | "status" | "event_type">,
  eventType: string | undefined,
): boolean =>
  kind === "undelivered" &&
  status !== "resolved" &&
  // Components that share a topic can use the same id for events of different types.
  (eventType === undefined || event_type === eventType);

/**
 * One function can call several subscribers. It has handled an event only when each of them has.
 *
 * @param items the items of one event in the function's inbox
 */
export const hasHandled = (items: readonly Item[]): boolean =>
  items.length > 0 && items.every(({ done_at }) => done_at?.N !== undefined);

/**
 * Adds `undelivered_to` to each event: the subscribers that did not get it. It takes nine calls if
 * nothing is undelivered.
 */
export async function addUndeliveredTo(
  events: readonly c.Event[],
  context: Context,
): Promise<c.Event[]> {
  if (events.length === 0) return [];
  const types = new Map(events.map(({ event_id, event_type }) => [event_id, event_type]));
  const rows = (await readUndelivered(events, context)).filter((row) => {
    const { event_id = "", event_id_guessed } = row;
    return !event_id_guessed && types.has(event_id) && isUndelivered(row, types.get(event_id));
  });
  // If the subscribers' receipts cannot be read, the notifications still count as undelivered.
  const handled = await findHandledLater(rows, context).catch((): DeadLetterRow[] => []);
  const missed = Map.groupBy(
    rows.filter((row) => !handled.includes(row)),
    ({ event_id }) => event_id,
  );
  return events.map((event) => {
    const names = missed.get(event.event_id)?.map(({ subscriber = "" }) => subscriber);
    return { ...event, undelivered_to: names && [...new Set(names)].toSorted() };
  });
}

/** @returns at least the open and discarded undelivered notifications of these events */
async function readUndelivered(events: readonly c.Event[], context: Context) {
  const oldest = Math.min(...events.map(({ recorded_at = "" }) => Date.parse(recorded_at) || 0));
  // The sandbox moves the clock of the functions, and not that of SQS.
  const aheadSeconds = context.sandbox?.read().clock_ahead_seconds ?? 0;
  const from = isoTime(oldest - CLOCK_MARGIN_MILLISECONDS - aheadSeconds * 1_000);
  const pages = await Promise.all(
    (["open", "discarded"] as const).map((status) =>
      queryRows({ kind: "undelivered", status, from }, { limit: FEW_ROWS }, context),
    ),
  );
  if (pages.every(({ next_cursor }) => !next_cursor)) return pages.flatMap(({ rows }) => rows);
  const queryEventRows = ({ event_id }: c.Event) => queryByEvent(event_id, ROWS_PER_EVENT, context);
  return (await pMap(events, queryEventRows, { concurrency: 10 })).flat();
}

/**
 * The rows whose subscriber has a receipt by now. Their status does not show that: the sweeper
 * closes only open rows, and only later.
 */
export async function findHandledLater<
  Row extends Pick<DeadLetterRow, "subscriber" | "event_id" | "event_type">,
>(rows: readonly Row[], context: OperationsContext): Promise<Row[]> {
  if (rows.length === 0) return [];
  const handledBySubscriber = (await listSubscriptions(context)).map(async (subscription) => {
    const subscriberRows = rows.filter(({ subscriber }) => subscriber === subscription.name);
    const read =
      subscriberRows.length > 0 ? await openSubscriberInbox(subscription, context) : undefined;
    const items = await read?.(
      subscriberRows.map(({ event_id = "", event_type }) => ({ event_id, event_type })),
    );
    return subscriberRows.filter((_, index) => hasHandled(items?.[index]?.own ?? []));
  });
  return (await Promise.all(handledBySubscriber)).flat();
}
