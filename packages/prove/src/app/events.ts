// The event definitions of the app that `npm run prove` deploys. Their writes count how often each
// event was applied, and some cause the fault that their payload names.
import { setTimeout as wait } from "node:timers/promises";
import { defineEvent, GiveUp, mergeable, RetryAfter, timer } from "todoke";
import * as z from "zod";
import { die, isDue, noteFault } from "./faults.ts";
import { FIXED } from "./note.ts";
import {
  CONSUMER,
  filteredTypes,
  formatDueId,
  keys,
  Payload,
  RETRY_AFTER_SECONDS,
  TIMER_SECONDS,
  type TimerName,
  types,
} from "./payload.ts";
import {
  asAnotherProgram,
  buildCountingWrites,
  buildUpdate,
  dynamodb,
  getLink,
  hasNote,
} from "./tables.ts";

const TableName = getLink("Rows").name;

async function causeFault(payload: Payload): Promise<null> {
  const { id, fault } = payload;
  if (await isDue(payload, "die-before-commit")) await die(id, "die-before-commit");
  if (await isDue(payload, "throw")) {
    await noteFault(id, "throw");
    throw new Error("The proof has asked for this error");
  }
  if (await isDue(payload, "retry-after")) {
    await noteFault(id, "retry-after");
    throw new RetryAfter(RETRY_AFTER_SECONDS);
  }
  if (fault === "give-up" && !(await hasNote(FIXED))) {
    await noteFault(id, fault);
    throw new GiveUp("The proof has asked for this dead letter");
  }
  if (fault === "condition-fails") await noteFault(id, fault);
  return null;
}

/** Its condition fails, because the command has stored this row before it sends the events. */
const failingWrite = {
  Put: { TableName, Item: { pk: keys.wide }, ConditionExpression: "attribute_not_exists(pk)" },
};

const buildWrites = (payload: Payload) => [
  ...buildCountingWrites(CONSUMER, payload),
  ...(payload.group === undefined ? [buildUpdate(keys.total, "ADD n :one", { ":one": 1 })] : []),
  ...(payload.fault === "condition-fails" ? [failingWrite] : []),
];

/** With a random value, a notification that was built again differs from the stored one. */
const notify = (payload: Payload) => ({ body: { ...payload, built: crypto.randomUUID() } });

const eventId = ({ id }: Payload): string => id;

const defineCountedEvent = (type: string) =>
  defineEvent({ type, schema: Payload, eventId, write: buildWrites, notify });

const faulty = defineEvent({
  type: types.faulty,
  schema: Payload,
  eventId,
  load: causeFault,
  write: buildWrites,
  notify,
});

const Counter = z.object({ n: z.number() });

/** Another writer adds 1 after the first read. So the row ends as 11, and as 10 after a stale read. */
const stale = defineEvent({
  type: types.stale,
  schema: Payload,
  eventId,
  async load(payload, { get }) {
    const pk = keys.changing(payload.id);
    const row = await get(TableName, { pk }, Counter);
    if (await isDue(payload, "row-changes")) {
      const Item = { pk: { S: pk }, n: { N: "1" } };
      await asAnotherProgram(() => dynamodb.putItem({ TableName, Item }));
      await noteFault(payload.id, "row-changes");
    }
    return row?.n ?? 0;
  },
  write: (payload, { loaded }) => [
    ...buildWrites(payload),
    { Put: { TableName, Item: { pk: keys.changing(payload.id), n: loaded + 10 } } },
  ],
  notify,
});

/** Reads a row with the most attributes that `get` accepts, to see whether DynamoDB takes its guard. */
const wide = defineEvent({
  type: types.wide,
  schema: Payload,
  eventId,
  async load(_, { get }) {
    if (!(await get(TableName, { pk: keys.wide }, z.object({ pk: z.string() }))))
      throw new GiveUp("The wide row is missing");
    return null;
  },
  write: buildWrites,
  notify,
});

/** The options for the events that have a judge of their own: the numbered series, and timers. */
const inSeries = {
  schema: Payload,
  eventId,
  write: (payload: Payload) => buildCountingWrites(CONSUMER, payload),
  notify,
};

/**
 * Each order's `load` waits this long. An idle consumer gets each message alone. While it waits,
 * more orders gather for one batch, with the labels that the subscriber sends for earlier orders.
 */
const ORDER_MILLISECONDS = 1_000;

const order = defineEvent({
  ...inSeries,
  type: types.order,
  load: () => wait(ORDER_MILLISECONDS, null),
});
export const label = defineEvent({ ...inSeries, type: types.label });
export const loop = defineEvent({ ...inSeries, type: types.loop });

const sale = defineEvent({
  ...inSeries,
  type: types.sale,
  write: (payload) => [
    ...buildCountingWrites(CONSUMER, payload),
    mergeable(buildUpdate(keys.sales, "ADD n :amount", { ":amount": payload.number })),
  ],
});

const due = defineEvent({ ...inSeries, type: types.due });

/** The due time also goes into a business row, so that the judge need not trust Todoke's copy. */
function buildTimerWrites({ id: settingId, text, big }: Payload, name: TimerName, now: string) {
  const id = formatDueId(settingId, name);
  const dueAt = Date.parse(now) + TIMER_SECONDS[name] * 1_000;
  return [
    timer(new Date(dueAt), due, { id, text, big }),
    { Put: { TableName, Item: { pk: keys.dueTime(id), n: dueAt } } },
  ];
}

const setsTimers = defineEvent({
  ...inSeries,
  type: types.setsTimers,
  write: (payload, { recordedAt }) => [
    ...buildCountingWrites(CONSUMER, payload),
    ...buildTimerWrites(payload, "near", recordedAt),
    ...buildTimerWrites(payload, "distant", recordedAt),
    ...(payload.fault === "condition-fails" ? [failingWrite] : []),
  ],
});

export const events = [
  ...[types.plain, types.webhook, ...filteredTypes].map(defineCountedEvent),
  faulty,
  stale,
  wide,
  order,
  label,
  loop,
  sale,
  setsTimers,
  due,
];
