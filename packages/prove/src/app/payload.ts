// What the command `npm run prove` and the app that it deploys agree on: events, their faults, and
// the keys of rows.
import * as z from "zod";

export const types = {
  /** Without `load`, only DynamoDB's condition can find a duplicate. */
  plain: "proof.counted",
  /** Its `load` causes the event's fault. */
  faulty: "proof.loaded",
  picked: "proof.picked",
  backslash: "App\\Events\\Paid",
  /** The filter lists the type above in two spellings, and this one only as AWS documents it. */
  twoBackslashes: "App\\\\Refunded",
  /** Reads a row that changes before the commit. */
  stale: "proof.read",
  /** Reads the widest row that `get` accepts. */
  wide: "proof.guarded",
  webhook: "shop.paid",
  /** The subscriber sends one label for each order. */
  order: "proof.ordered",
  label: "proof.labelled",
  /** The subscriber answers each with the next. */
  loop: "proof.looped",
  /** Adds its number to one row, with `mergeable`. */
  sale: "proof.sold",
  /** Sets one timer for each entry of `TIMER_SECONDS`. */
  setsTimers: "proof.scheduled",
  due: "proof.due",
} as const;

/** The `types` of the subscriber with a filter. */
export const filteredTypes: readonly string[] = [
  types.picked,
  types.backslash,
  types.twoBackslashes,
];

/** Each fault happens once for its event, unless its comment says otherwise. */
export const Fault = z.enum([
  "die-before-commit",
  "die-after-commit",
  "die-after-publish",
  "subscriber-dies-after-commit",
  "dynamodb-down",
  /** In each delivery that comes before the sweeper. */
  "sns-down",
  "throw",
  "subscriber-throws",
  "retry-after",
  "subscriber-retry-after",
  /** Until the command has written the note `FIXED`. */
  "give-up",
  "subscriber-gives-up",
  /** Always. */
  "condition-fails",
  "row-changes",
]);
export type Fault = z.infer<typeof Fault>;

/** Longer than the first quick retries, and shorter than the visibility timeout. */
export const RETRY_AFTER_SECONDS = 20;

/**
 * How long after its event each timer is due. The run ends long before `distant`, so a sweeper that
 * ignores due times shows, whenever it runs.
 */
export const TIMER_SECONDS = { near: 30, distant: 86_400 } as const;
export type TimerName = keyof typeof TIMER_SECONDS;
export const formatDueId = (settingId: string, name: TimerName): string => `${settingId}-${name}`;

/** A run of events of one type, numbered from 1, such as `sale-1`, `sale-2` and so on. */
export type Series = "order" | "label" | "loop" | "sale";
export const formatSeriesId = (series: Series, number: number): string => `${series}-${number}`;

export const Payload = z.object({
  id: z.string(),
  /** Only on the FIFO queue. */
  group: z.string().optional(),
  fault: Fault.optional(),
  /** Only in a series. */
  number: z.number().optional(),
  text: z.string(),
  /** An integer beyond 2^53. */
  big: z.union([z.bigint(), z.string()]).transform(String),
});
export type Payload = z.infer<typeof Payload>;

export const WEBHOOK = "shop";

export const CONSUMER = "consumer";

/** @param writer `CONSUMER`, or a subscriber's name */
export const keys = {
  /** Its `n` counts how often the event was applied. */
  event: (writer: string, id: string): string => `${writer}/event/${id}`,
  /** Its `ids` are the group's events, in the order of their commits. */
  order: (writer: string, group: string): string => `${writer}/order/${group}`,
  /** The standard queue's events add 1 to it, so that transactions conflict. A series does not. */
  total: "total",
  sales: "sales",
  changing: (id: string): string => `changing/${id}`,
  wide: "wide",
  /** Its `n` is the time for which the app has set this due event's timer, in epoch milliseconds. */
  dueTime: (id: string): string => `due/${id}`,
};
