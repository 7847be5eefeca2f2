import { DeleteItemCommand } from "@aws-sdk/client-dynamodb";
import {
  ChangeMessageVisibilityCommand,
  PurgeQueueCommand,
  ReceiveMessageCommand,
  SendMessageBatchCommand,
} from "@aws-sdk/client-sqs";
import type { Item } from "@todoke/core/dynamodb/attribute-value";
import { runBatch, toRecord } from "@todoke/local/lambda/event-source";
import type { Translated } from "../cli.ts";
import type { Deployment, ProcessName } from "./deployment.ts";
import type { Exchange, OnExchange } from "./exchange.ts";
import { type Cell, EVENTS_PER_CELL } from "./points.ts";

export interface TimelineEntry {
  /** Milliseconds since the cell started. */
  readonly at: number;
  /** `producer`, `sqs`, `time`, or a process. */
  readonly who: string;
  /** The name of a call, or what happened. */
  readonly what: string | Translated;
  /** The numbers of the cell's events, from 1. */
  readonly events: readonly number[];
}

/**
 * The operation's name for a handler's answer to Lambda, so that a fault can interrupt the answer
 * like any call.
 */
export const ANSWER = "answer to SQS";

let cellNumber = 0;

/** The actions of one cell on its deployment, and their timeline. */
export class CellRun {
  readonly cell: Cell;
  readonly deployment: Deployment;
  readonly ids: readonly string[];
  readonly timeline: TimelineEntry[] = [];
  /** The fault that is active now. */
  fault: OnExchange | undefined;
  /** The queue URL of each message that may be in flight, by receipt handle. */
  readonly #inFlight = new Map<string, string>();
  readonly #startedAt = performance.now();
  readonly #stopListening: () => void;

  constructor(cell: Cell, deployment: Deployment) {
    this.cell = cell;
    this.deployment = deployment;
    // Cells share tables and queues, so each has its own ids.
    cellNumber += 1;
    this.ids = Array.from(
      { length: EVENTS_PER_CELL },
      (_, index) => `cell-${cellNumber}-${index + 1}`,
    );
    deployment.onExchange = (exchange) => this.#onExchange(exchange);
    // The event queue is read by `deliver`, in Lambda's place. So a receipt handle in a response to
    // a process belongs to the dead-letter queue.
    this.#stopListening = deployment.gateway.onCall((call) => {
      const responseText = call.phase === "response" ? call.responseBody.toString() : "";
      for (const [, handle = ""] of responseText.matchAll(/"ReceiptHandle":"([^"]+)"/g)) {
        this.#inFlight.set(handle, deployment.messaging.deadLetters.url);
      }
      return { kind: "pass" };
    });
  }

  [Symbol.dispose](): void {
    this.#stopListening();
  }

  /** @param text the entry is about the events whose ids occur in it */
  note(who: string, what: TimelineEntry["what"], text = ""): void {
    const events = this.ids.flatMap((id, index) => (text.includes(id) ? index + 1 : []));
    this.timeline.push({ at: Math.round(performance.now() - this.#startedAt), who, what, events });
  }

  async #onExchange(exchange: Exchange): ReturnType<OnExchange> {
    const { caller, phase, operation, request, isRefused } = exchange;
    const verdict = (await this.fault?.(exchange)) ?? "pass";
    if (verdict === "drop") {
      const loss = phase === "request" ? "not received" : "answer lost";
      this.note(caller, `${operation} (${loss})`, request);
    } else if (operation === ANSWER || (phase === "response" && operation !== "Query")) {
      this.note(caller, isRefused ? `${operation} (refused)` : operation, request);
    }
    return verdict;
  }

  /**
   * Sends one new message per event. On FIFO they form two message groups.
   *
   * @param by what each event adds to its counter. "invalid" makes the event invalid.
   */
  async send(queue: "events" | "deadLetters", by: 1 | "invalid" = 1): Promise<void> {
    const { clients, messaging } = this.deployment;
    const Entries = this.ids.map((id, index) => ({
      Id: id,
      MessageBody: JSON.stringify({ type: "counter.raised", id, counter: id, by }),
      // Subscribers identify a notification by these.
      MessageAttributes: {
        event_id: { DataType: "String", StringValue: id },
        event_type: { DataType: "String", StringValue: "counter.raised" },
      },
      ...(this.cell.fifo && {
        MessageGroupId: `group-${index % 2}`,
        MessageDeduplicationId: `${id}-${this.timeline.length}`,
      }),
    }));
    await clients.sqs.send(
      new SendMessageBatchCommand({ QueueUrl: messaging[queue].url, Entries }),
    );
    this.note("producer", { en: "sends", ja: "送信" }, this.ids.join());
  }

  /** Delivers one batch as Lambda does. Failed messages stay in flight. @returns false if there was none */
  async deliver(caller: ProcessName = "consumer-1"): Promise<boolean> {
    const { sqs } = this.deployment.clients;
    const { events } = this.deployment.messaging;
    const { Messages = [] } = await sqs.send(
      new ReceiveMessageCommand({
        QueueUrl: events.url,
        MaxNumberOfMessages: 10,
        MessageSystemAttributeNames: ["All"],
        MessageAttributeNames: ["All"],
      }),
    );
    if (Messages.length === 0) return false;
    const worker = await this.deployment.process(caller);
    const records = Messages.map((message) => toRecord(message, events.arn));
    for (const { receiptHandle } of records) this.#inFlight.set(receiptHandle, events.url);
    this.note(caller, { en: "receives a batch", ja: "バッチを受信" }, JSON.stringify(records));
    await runBatch(
      { records, worker },
      {
        sqs,
        queueUrl: events.url,
        redeliverySeconds: 300,
        onProblem: () => {},
        onAnswer: async ({ outcome }) => {
          if (outcome.kind === "crashed" || outcome.kind === "timed-out") return undefined;
          const answer: Exchange = { caller, phase: "request", operation: ANSWER, request: "" };
          return (await this.#onExchange(answer)) === "drop" ? "discard" : undefined;
        },
      },
    );
    return true;
  }

  async invoke(name: ProcessName, event: object = { source: "todoke.schedule" }): Promise<void> {
    const worker = await this.deployment.process(name);
    this.note(name, { en: "starts", ja: "開始" });
    if ((await worker.invoke(event)).kind === "returned")
      this.note(name, { en: "ends", ja: "終了" });
  }

  /** An operator redrives or discards the cell's dead letters. */
  async startJob(action: "redrive" | "discard", name: ProcessName = "operator-1"): Promise<void> {
    const message_ids = (await this.deadLetters()).map(({ message_id }) => message_id?.S);
    await this.invoke(name, {
      action: `dead_letters.${action}`,
      letters: { message_ids },
      reason: "lab",
      rate_per_second: 100,
    });
  }

  /**
   * Empties the dead-letter queue. The copy of a dead letter stays there while its row is open, and
   * the next cell uses the same queue.
   */
  async purgeCopies(): Promise<void> {
    const { clients, messaging } = this.deployment;
    await clients.sqs.send(new PurgeQueueCommand({ QueueUrl: messaging.deadLetters.url }));
  }

  async deadLetters(): Promise<readonly Item[]> {
    return (await this.deployment.deadLetterRows()).filter(({ event_id }) =>
      this.ids.includes(event_id?.S ?? ""),
    );
  }

  async deleteFromInbox(keys: readonly string[], why: Translated): Promise<void> {
    for (const S of keys) {
      await this.deployment.clients.dynamodb.send(
        new DeleteItemCommand({ TableName: "ProcessedEvents", Key: { event_id: { S } } }),
      );
    }
    this.note("time", why, keys.join());
  }

  async endVisibilityTimeouts(): Promise<void> {
    for (const [ReceiptHandle, QueueUrl] of this.#inFlight) {
      const command = new ChangeMessageVisibilityCommand({
        QueueUrl,
        ReceiptHandle,
        VisibilityTimeout: 0,
      });
      // The call fails for a message that was deleted or received again.
      await this.deployment.clients.sqs.send(command).catch(() => undefined);
    }
    this.#inFlight.clear();
    this.note("sqs", { en: "visibility timeouts end", ja: "可視性タイムアウトが終了" });
  }

  /** The default is longer than every lease and grace period. */
  letTimePass(minutes = 15): void {
    this.deployment.aheadMilliseconds += minutes * 60_000;
    this.note("time", { en: `${minutes} minutes pass`, ja: `${minutes}分経過` });
  }
}
