// The types and the data of the explorer's simulation: processes, their calls, and what the
// simulated services hold.
import { ownTables, subscriberInbox } from "@todoke/core/dynamodb/tables";
import { kinds } from "@todoke/core/ops/kinds";
import { toOpsKey } from "@todoke/core/ops/store";
import { tables } from "../things.ts";
import type { Row } from "./expression.ts";
import { Postgres } from "./postgres.ts";
import { type NewMessage, Queue } from "./queue.ts";
import { Store } from "./store.ts";

/**
 * `acknowledge` is Lambda's deletion of the messages that a consumer has finished. `shop` is an
 * outside service that sells a new shipping label for each call, and `mail` sends an email.
 */
export type Service =
  "dynamodb" | "sns" | "sqs" | "postgres" | "shop" | "mail" | "sleep" | "acknowledge";

/** A call that waits for its answer. */
export interface Call {
  readonly process: Process;
  readonly service: Service;
  /** An SDK command, an SQL statement, an event id for the shop or an email, the message ids to acknowledge, or the time to sleep. */
  readonly command: unknown;
  /** When the call times out, in epoch milliseconds. */
  readonly until: number;
  readonly resolve: (answer: unknown) => void;
  readonly reject: (error: Error) => void;
  /** The world is answering this call, so it cannot also time out. */
  isUnderWay: boolean;
}

/** How a service responds to a call. */
export type Response =
  | { readonly kind: "normal" }
  /** An index read misses the last `lag` changes. DynamoDB allows that, so it is not a fault. */
  | { readonly kind: "stale"; readonly lag: number }
  /** The call gets no answer. If it `arrives`, it is executed and waits until its timeout. */
  | { readonly kind: "lost"; readonly arrives: boolean }
  /** One entry of the call fails. */
  | { readonly kind: "partial"; readonly position: number; readonly code: string }
  /** Other transactions hold these items for this long. */
  | {
      readonly kind: "conflict";
      readonly positions: readonly number[];
      readonly milliseconds: number;
    };

export const NORMAL: Response = { kind: "normal" };
export const NOT_ARRIVED: Response = { kind: "lost", arrives: false };

/** `jobs`, `import` and `migration` run beside the sweep in the sweeper function. */
export type ProcessKind =
  | "producer"
  | "consumer"
  | "subscriber"
  | "operator"
  | "sweeper"
  | "jobs"
  | "import"
  | "migration"
  | "timers";

export interface ProcessOptions {
  /** How far the process's clock is ahead. */
  readonly skewMilliseconds?: number;
  /** `0.1` writes no receipts. `next` builds different notifications. @default "current" */
  readonly version?: "0.1" | "current" | "next";
}

/** One invocation. It shares only the services with other processes. */
export interface Process extends ProcessOptions {
  readonly name: string;
  readonly kind: ProcessKind;
  /** When Lambda kills the process, in epoch milliseconds. */
  readonly deadline: number;
  readonly calls: Call[];
  /** Step numbers. `endedAt` is infinite while it runs. */
  readonly startedAt: number;
  endedAt: number;
  state: "running" | "ended" | "killed";
  /** The process has parsed a message that crashes it. Its further calls are dropped. */
  isCrashing: boolean;
  /** The number of its answered calls. */
  answered: number;
  /** The number of its last failed call: 0 if none failed, infinite if it was killed. */
  lastFaultAt: number;
  /** The process was killed, or a call to DynamoDB failed. A crash on a message is neither. */
  hadStorageFault: boolean;
  wasShortOfTime: boolean;
}

/** An entry that SNS accepted. */
export interface Notification {
  readonly eventId: string;
  readonly messageId: string;
  readonly by: Process;
  /** The number of the call within its process. */
  readonly call: number;
  /** The process has received the message id. */
  isAnswered: boolean;
}

/**
 * How SNS refuses every notification of one event. `request` fails the whole request and names no
 * entry, as for an invalid attribute. `throttled` is transient but has `SenderFault: true`.
 */
export type SnsRefusal = "transient" | "throttled" | "permanent" | "request";

/** What an operator does. A second action with the same idempotency key must do nothing. */
export type Action = { readonly key?: string } & (
  | { readonly kind: "republish"; readonly eventId: string; readonly force: boolean }
  | { readonly kind: "unpark"; readonly eventId: string }
  | { readonly kind: "pause" | "resume" }
  /** Without `ids`, it applies to all dead letters. */
  | { readonly kind: "redrive" | "discard" | "restore"; readonly ids?: readonly string[] }
);

export interface InitialState {
  readonly fifo?: boolean;
  readonly messages?: readonly NewMessage[];
  /** Messages that SQS itself has moved to the dead-letter queue. They have no row yet. */
  readonly movedBySqs?: readonly NewMessage[];
  /** By event id. */
  readonly refused?: Readonly<Record<string, SnsRefusal>>;
  /** The topic's `MaximumMessageSize`. */
  readonly topicMaxBytes?: number;
}

export const simulatedTables = {
  ...ownTables,
  ...tables,
  FreeSeats: {
    fields: { hall: "string", seat: "string" },
    primaryIndex: { hashKey: "hall", rangeKey: "seat" },
  },
  SubscriberInbox: subscriberInbox,
  /** How often the subscriber has handled each event. */
  Handled: tables.Things,
} as const;

/** Two rows that many events change, and one whose key another event has taken. */
const INITIAL_THINGS: readonly Row[] = [
  { id: { S: "counter" }, total: { N: "100" } },
  { id: { S: "named" }, name: { S: "first" }, named_at: { N: "5" } },
  { id: { S: "taken" }, event_id: { S: "another event" } },
];

/** Not a full hour, because the sweeper then also looks for misdated rows. */
export const START = Date.UTC(2026, 4, 20, 0, 10);

/** The data of the simulated services. The world changes it, and the judge reads it. */
export class State {
  readonly store = new Store(simulatedTables);
  readonly postgres = new Postgres();
  readonly queue: Queue;
  readonly deadLetterQueue: Queue;
  readonly notifications: Notification[] = [];
  /** The events whose notifications SNS refuses, by event id. */
  readonly refused: Map<string, SnsRefusal>;
  readonly topicMaxBytes: number;
  /** Epoch milliseconds. */
  now = START;

  constructor({
    fifo = false,
    messages = [],
    movedBySqs = [],
    refused = {},
    topicMaxBytes = 256 * 1_024,
  }: InitialState) {
    this.queue = new Queue("m", fifo);
    this.deadLetterQueue = new Queue("dead-", fifo);
    this.refused = new Map(Object.entries(refused));
    this.topicMaxBytes = topicMaxBytes;
    for (const message of messages) this.queue.send(message, START);
    for (const [index, message] of movedBySqs.entries()) {
      this.deadLetterQueue.send(message, START - movedBySqs.length + index);
    }
    // `subscribe()` deploys this item, through which the migration finds the subscriber's inbox.
    const subscriber = toOpsKey(kinds.subscriberInbox.row("SubscriberInbox"));
    this.store.set("Ops", "subscriber_inbox|SubscriberInbox", subscriber, START);
    for (const row of INITIAL_THINGS) this.store.set("Things", row.id?.S ?? "", row, START);
  }

  /** The inbox without its receipts, by event id. */
  inboxRows(): ReadonlyMap<string, Row> {
    return new Map([...this.store.rows("ProcessedEvents")].filter(([, row]) => row.status));
  }

  /** The rows of dead letters without their bodies and counters, by id. */
  deadLetterRows(): ReadonlyMap<string, Row> {
    const rows = [...this.store.rows("TodokeDeadLetters").values()].filter(isDeadLetterRow);
    return new Map(rows.map((row) => [row.message_id?.S ?? "", row]));
  }
}

export const isDeadLetterRow = ({ sk }: Row): boolean => sk?.S === "row";
