import type { MessageAttributeValue, Message as Received } from "@aws-sdk/client-sqs";
import type { Payload } from "../domain.ts";

/** An event as its producer meant it. The judge compares the results with this. */
export interface SentEvent {
  readonly eventId: string;
  readonly payload: Payload;
  /** `invalid` and `crashing` events must become dead letters. `unwanted` ones must be ignored. */
  readonly kind: "valid" | "invalid" | "crashing" | "unwanted";
  /** A text that its dead letter must contain. */
  readonly explanation?: string;
  /** Set if a timer has sent it: the time that the setting event has asked for, in epoch milliseconds. */
  readonly dueAt?: number | undefined;
}

export interface Message {
  readonly id: string;
  readonly body: string;
  readonly attributes: Readonly<Record<string, MessageAttributeValue>>;
  readonly events: readonly SentEvent[];
  readonly group: string | undefined;
  /** Its position in its queue, from 1. */
  readonly sequence: number;
  /** Epoch milliseconds. */
  readonly sentAt: number;
  /** The id of the producer's message. Copies and redrives of a dead letter keep it. */
  readonly originId: string;
  receives: number;
  /** When its visibility timeout ends, in epoch milliseconds. */
  visibleAt: number;
  state: "queued" | "deleted";
}

export type NewMessage = Pick<Message, "body" | "events"> &
  Partial<Pick<Message, "attributes" | "group" | "originId">> & {
    readonly deduplicationId?: string | undefined;
  };

const DEDUPLICATION_MILLISECONDS = 5 * 60 * 1_000;

/**
 * A simulated SQS queue. Deleted messages stay in the list, so that the explorer's checks can see
 * them.
 */
export class Queue {
  readonly messages: Message[] = [];
  readonly #deduplicated = new Map<string, { readonly until: number; readonly message: Message }>();

  readonly fifo: boolean;
  readonly url: string;
  readonly #prefix: string;

  /** @param prefix of its messages' ids */
  constructor(prefix: string, fifo: boolean) {
    this.#prefix = prefix;
    this.fifo = fifo;
    this.url = `http://sqs/000000000000/${prefix}${fifo ? ".fifo" : ""}`;
  }

  /** A FIFO queue drops a message whose deduplication id it has seen in the last five minutes. */
  send(sent: NewMessage, now: number): Message {
    const { deduplicationId = "", ...fields } = sent;
    const before = this.#deduplicated.get(deduplicationId);
    if (this.fifo && before && before.until >= now) return before.message;
    const sequence = this.messages.length + 1;
    const message: Message = {
      attributes: {},
      originId: `${this.#prefix}${sequence}`,
      ...fields,
      group: this.fifo ? (fields.group ?? "g1") : fields.group,
      id: `${this.#prefix}${sequence}`,
      sequence,
      sentAt: now,
      receives: 0,
      visibleAt: now,
      state: "queued",
    };
    this.messages.push(message);
    if (deduplicationId !== "") {
      const until = now + DEDUPLICATION_MILLISECONDS;
      this.#deduplicated.set(deduplicationId, { until, message });
    }
    return message;
  }

  queued(): readonly Message[] {
    return this.messages.filter(({ state }) => state === "queued");
  }

  /** The messages that can be received. On FIFO, a message in flight hides its whole group. */
  visible(now: number): readonly Message[] {
    const queued = this.queued();
    const isHidden = ({ visibleAt }: Message) => visibleAt > now;
    const blocked = new Set(queued.filter(isHidden).map(({ group }) => group));
    return queued.filter(
      (message) => !isHidden(message) && !(this.fifo && blocked.has(message.group)),
    );
  }

  /** Counts a receive and starts the visibility timeout. */
  take(messages: readonly Message[], now: number, visibilitySeconds: number): void {
    for (const message of messages) {
      message.receives += 1;
      message.visibleAt = now + visibilitySeconds * 1_000;
    }
  }

  /** @returns the message, if this is its latest receipt handle */
  held(receiptHandle: string | undefined): Message | undefined {
    return this.queued().find((message) => toReceiptHandle(message) === receiptHandle);
  }
}

export const toReceiptHandle = ({ id, receives }: Message): string => `${id}#${receives}`;

/** The message as ReceiveMessage returns it. */
export const toReceived = (message: Message): Received => ({
  MessageId: message.id,
  ReceiptHandle: toReceiptHandle(message),
  Body: message.body,
  MessageAttributes: { ...message.attributes },
  Attributes: {
    SentTimestamp: String(message.sentAt),
    ApproximateReceiveCount: String(message.receives),
    ...(message.group === undefined
      ? {}
      : { MessageGroupId: message.group, SequenceNumber: String(message.sequence) }),
  },
});
