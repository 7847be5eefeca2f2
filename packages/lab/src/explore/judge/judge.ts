import { receiptKey } from "@todoke/core/inbox/receipt";
import type { Guarantee, Violation } from "../../guarantees.ts";
import type { StampTable } from "../../wiring.ts";
import type { Row } from "../expression.ts";
import type { Message, SentEvent } from "../queue.ts";
import type { Action, Process, State } from "../state.ts";

/** The largest difference between two clocks. */
export const SKEW_MILLISECONDS = 10_000;

/** What the judge has seen of one recorded event. */
export interface Recording {
  readonly event: SentEvent;
  readonly by: Process;
  /** Body, subject and attributes as they were stored. Undefined if the event has no notification. */
  readonly notification: string | undefined;
  /** The processes that claimed it for a publish attempt. */
  readonly claimedBy: Set<Process>;
  /** How often SNS refused its entry, not counting throttling. */
  refusals: number;
  isRefusedPermanently: boolean;
  /** How often operators republished it or restarted its retries. */
  operatorResends: number;
}

/** The business row of a payment, an order or a quote, which Postgres has committed. */
export interface Paid {
  readonly note: string;
  readonly number: number;
  readonly by: Process;
}

/** A label that a subscriber has bought from the test shop, which stands for an outside API. */
export interface Label {
  readonly eventId: string;
  readonly text: string;
  readonly by: Process;
  /** The shop has sent its answer. */
  readonly isAnswered: boolean;
  /** The subscriber's inbox has held this label. */
  isStored: boolean;
}

/** The transaction of a producer that sends with `tx`. */
export interface Sending {
  readonly by: Process;
  readonly table: StampTable;
  /**
   * What Postgres has executed. Undefined while the transaction is open, and if the producer has
   * disappeared.
   */
  readonly end?: "commit" | "rollback";
}

export interface DeadLetter {
  /** The producer's message. */
  readonly originId: string;
  readonly body: string;
  readonly events: readonly SentEvent[];
}

/**
 * Remembers what the services accepted in one history. The checks in this folder compare that with
 * what the producers sent. They do not rely on Todoke's own reports.
 */
export class Judge {
  readonly state: State;
  /** Only the first violation is kept, because later ones may follow from it. */
  violation: Violation | undefined;
  /** By event id. */
  readonly recordings = new Map<string, Recording>();
  /** By event id. */
  readonly paid = new Map<string, Paid>();
  /** Only for events that are sent with `tx`. */
  readonly sendings = new Map<SentEvent, Sending>();
  readonly labels: Label[] = [];
  /** The ids of the events whose email the mail service has accepted. */
  readonly emailed = new Set<string>();
  /** By the id of the row. */
  readonly deadLetters = new Map<string, DeadLetter>();
  /** The processes that counted a crash in advance, by message id. */
  readonly crashCounters = new Map<string, readonly Process[]>();
  /** What each operator's process was asked to do. */
  readonly actions = new Map<Process, Action>();
  /** The operators that wrote an audit row. */
  readonly audited = new Set<Process>();

  constructor(state: State) {
    this.state = state;
  }

  violate(guarantee: Guarantee, text: string): void {
    this.violation ??= { guarantee, text };
  }

  /** The messages of both queues, including deleted ones. */
  messages(): readonly Message[] {
    return [...this.state.queue.messages, ...this.state.deadLetterQueue.messages];
  }

  /** Every event that was sent with this id. */
  versionsOf(eventId: string): readonly SentEvent[] {
    return this.messages().flatMap(({ events }) =>
      events.filter((event) => event.eventId === eventId),
    );
  }

  /** The event that a producer sends in its transaction. */
  eventOf(producer: Process): SentEvent | undefined {
    return [...this.sendings].find(([, { by }]) => by === producer)?.[0];
  }

  /** An event that was sent without `tx` needs no commit. */
  stateOf(event: SentEvent): "committed" | "rolled back" | "open" {
    const sending = this.sendings.get(event);
    if (sending === undefined || sending.end === "commit") return "committed";
    return sending.end === undefined && sending.by.state === "running" ? "open" : "rolled back";
  }

  /** The consumer cannot see how the event's transaction has ended. */
  isInOtherTable(event: SentEvent): boolean {
    return this.sendings.get(event)?.table === "other";
  }

  inboxRow(eventId: string): Row | undefined {
    return this.state.store.rows("ProcessedEvents").get(eventId);
  }

  /** Version 0.1 has recorded the event without a receipt, and its inbox row has expired. */
  isForgotten(eventId: string): boolean {
    const isKnown = this.inboxRow(eventId) ?? this.inboxRow(receiptKey(eventId));
    return this.recordings.get(eventId)?.by.version === "0.1" && !isKnown;
  }

  isPublished(eventId: string): boolean {
    return this.state.notifications.some((notification) => notification.eventId === eventId);
  }

  /** Whether the event is recorded without a notification. That is final. */
  isSilent(eventId: string): boolean {
    const recording = this.recordings.get(eventId);
    return recording !== undefined && recording.notification === undefined;
  }

  /** For a parcel, the subscriber also buys a label and sends a follow-up. */
  isParcel(eventId: string): boolean {
    return this.recordings.get(eventId)?.event.payload.type.startsWith("parcel.") ?? false;
  }

  /** For a returned parcel, the subscriber writes its row first, and then sends an email. */
  isReturned(eventId: string): boolean {
    return this.recordings.get(eventId)?.event.payload.type === "parcel.returned";
  }

  isResent(eventId: string): boolean {
    return (this.recordings.get(eventId)?.operatorResends ?? 0) > 0;
  }

  /** The event needs no further delivery: it is recorded, superseded or unwanted. */
  isProcessed(event: SentEvent): boolean {
    const recorded = this.recordings.get(event.eventId)?.event;
    const isRecorded = recorded !== undefined && isCopy(recorded, event);
    return isRecorded || event.kind === "unwanted" || this.isSuperseded(event);
  }

  /** Whether the thing's row already has a name from this time or a later one. */
  isSuperseded({ payload }: SentEvent): boolean {
    if (payload.type !== "thing.renamed") return false;
    return Number(this.state.store.rows("Things").get(payload.thing)?.named_at?.N) >= payload.at;
  }

  /**
   * A row was written for this event of this message, whatever its status is now. The copies of a
   * timer share one row.
   */
  hasDeadLetter({ originId }: Message, event: SentEvent): boolean {
    const isSameTimer = ({ eventId, dueAt }: SentEvent) =>
      dueAt !== undefined && dueAt === event.dueAt && eventId === event.eventId;
    if (this.deadLetters.values().some(({ events }) => events.some(isSameTimer))) return true;
    return this.deadLetters
      .values()
      .some((deadLetter) => deadLetter.originId === originId && deadLetter.events.includes(event));
  }

  /** The event can never succeed, or its id was also sent with different content or by another timer. */
  mayBeRefused(event: SentEvent): boolean {
    const { eventId, kind } = event;
    if (kind === "invalid" || kind === "crashing" || this.stateOf(event) === "rolled back")
      return true;
    if (this.isInOtherTable(event)) return true;
    return this.versionsOf(eventId).some(
      (other) => !isCopy(other, event) && this.stateOf(other) === "committed",
    );
  }
}

/** For two events with one id. Timers for different times are no copies, even with equal payloads. */
const isCopy = (one: SentEvent, other: SentEvent): boolean =>
  one.payload.note === other.payload.note &&
  (one.dueAt === undefined || other.dueAt === undefined || one.dueAt === other.dueAt);

export const runsOverlap = (process: Process, other: Process): boolean =>
  process !== other && process.startedAt < other.endedAt && other.startedAt < process.endedAt;

/** A notification as one text, for comparisons. */
export const formatNotification = (
  body: string | undefined,
  subject: string | undefined,
  attributes: readonly (readonly (string | undefined)[])[],
): string => [body, subject, ...attributes.toSorted()].join(" ");
