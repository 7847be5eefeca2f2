// What the command and the deployed app agree on: events, their faults, and the keys of rows.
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
} as const;

/** The `types` of the subscriber with a filter. */
export const filteredTypes: readonly string[] = [
  types.picked,
  types.backslash,
  types.twoBackslashes,
];

/** Each happens once for its event, unless it says otherwise. */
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
  /** Until the command has written the note `FIXED`. */
  "give-up",
  "subscriber-gives-up",
  /** Always. */
  "condition-fails",
  "row-changes",
]);
export type Fault = z.infer<typeof Fault>;

export const Payload = z.object({
  id: z.string(),
  /** Only on the FIFO queue. */
  group: z.string().optional(),
  fault: Fault.optional(),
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
  /** Every event of the standard queue adds 1 to it, so that transactions conflict. */
  total: "total",
  changing: (id: string): string => `changing/${id}`,
  wide: "wide",
};
