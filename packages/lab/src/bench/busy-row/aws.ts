// Simulated DynamoDB, SNS and SQS for the model of a busy row (`model.ts`). The in-memory store of
// `explore/` evaluates each condition and update. This file adds the time that a call takes, and
// the conflicts between transactions.
import {
  type DynamoDBClient,
  TransactWriteItemsCommand,
  UpdateItemCommand,
} from "@aws-sdk/client-dynamodb";
import { PublishBatchCommand, PublishCommand, type SNSClient } from "@aws-sdk/client-sns";
import { ChangeMessageVisibilityBatchCommand, type SQSClient } from "@aws-sdk/client-sqs";
import type { Random } from "@todoke/core/base/time";
import { ownTables } from "@todoke/core/dynamodb/tables";
import { Queue } from "../../explore/queue.ts";
import { Store } from "../../explore/store.ts";
import { tables } from "../../things.ts";
import type { VirtualClock } from "./clock.ts";

/** These times are assumptions. They were not measured on AWS. */
export const MILLISECONDS = {
  /** Each way, for every call. */
  network: 2,
  /** The mean time for which a transaction holds its rows. It varies by a quarter. */
  transaction: 20,
  cancellation: 10,
  otherCall: 6,
};

/**
 * Write units for an item of up to 1 KB in a transaction. DynamoDB also charges them if it cancels
 * the transaction.
 */
const UNITS_PER_ITEM = 2;

/** The consumer reads no index, and the store would sort one again after each write. */
const WITHOUT_INDEXES = Object.fromEntries(
  Object.entries({ ...ownTables, ...tables }).map(([name, { fields, primaryIndex }]) => [
    name,
    { fields, primaryIndex },
  ]),
);

export interface Clients {
  readonly dynamodb: DynamoDBClient;
  readonly sns: SNSClient;
  readonly sqs: SQSClient;
}

export class ModelledAws {
  readonly store = new Store(WITHOUT_INDEXES);
  readonly queue = new Queue("events", false);
  /** By event id, the time at which SNS first got its notification. */
  readonly publishedAt = new Map<string, number>();
  calls = 0;
  transactionUnits = 0;

  /** The rows of the transactions that are under way. */
  readonly #held = new Set<string>();
  readonly #clock: VirtualClock;
  readonly #random: Random;

  constructor(clock: VirtualClock, random: Random) {
    this.#clock = clock;
    this.#random = random;
  }

  get clients(): Clients {
    const client: unknown = { send: (command: unknown) => this.#send(command) };
    // The handlers use nothing of a client but `send`.
    return { dynamodb: client, sns: client, sqs: client } as Clients;
  }

  async #send(command: unknown): Promise<unknown> {
    // As in the measured tables, the dashboard's counters are left out.
    const isCounter = command instanceof UpdateItemCommand && command.input.TableName === "Ops";
    if (!isCounter) this.calls += 1;
    await this.#clock.sleep(MILLISECONDS.network);
    try {
      if (command instanceof TransactWriteItemsCommand) return await this.#transact(command);
      await this.#clock.sleep(MILLISECONDS.otherCall);
      return this.#answer(command);
    } finally {
      await this.#clock.sleep(MILLISECONDS.network);
    }
  }

  async #transact(command: TransactWriteItemsCommand): Promise<unknown> {
    const rows = this.store.targetsOf(command);
    this.transactionUnits += UNITS_PER_ITEM * rows.length;
    const conflicts = new Map<number, string>();
    for (const [position, row] of rows.entries())
      if (this.#held.has(row)) conflicts.set(position, "TransactionConflict");
    if (conflicts.size > 0) {
      await this.#clock.sleep(MILLISECONDS.cancellation);
      return this.#execute(command, conflicts);
    }
    for (const row of rows) this.#held.add(row);
    await this.#clock.sleep(MILLISECONDS.transaction * (0.75 + this.#random() / 2));
    for (const row of rows) this.#held.delete(row);
    return this.#execute(command);
  }

  /** @param forced reasons for which the store cancels a transaction, by the position of the item */
  #execute(command: unknown, forced: ReadonlyMap<number, string> = new Map()): unknown {
    return this.store.execute(command, { now: this.#clock.now(), lag: 0, forced, onChange() {} });
  }

  #answer(command: unknown): unknown {
    if (command instanceof PublishCommand) return this.#publish(command.input.Message);
    if (command instanceof PublishBatchCommand) {
      const { PublishBatchRequestEntries: entries = [] } = command.input;
      return {
        Successful: entries.map(({ Id, MessageAttributes }) => ({
          Id,
          ...this.#publish(MessageAttributes?.event_id?.StringValue),
        })),
      };
    }
    if (command instanceof ChangeMessageVisibilityBatchCommand) {
      const { Entries = [] } = command.input;
      for (const { ReceiptHandle, VisibilityTimeout = 0 } of Entries) {
        const message = this.queue.held(ReceiptHandle);
        if (message) message.visibleAt = this.#clock.now() + VisibilityTimeout * 1_000;
      }
      return { Successful: Entries };
    }
    return this.#execute(command);
  }

  #publish(eventId = ""): { readonly MessageId: string } {
    if (!this.publishedAt.has(eventId)) this.publishedAt.set(eventId, this.#clock.now());
    return { MessageId: `notification of ${eventId}` };
  }
}
