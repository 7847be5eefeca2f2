// A notification's item in a subscriber's inbox, while one delivery has claimed it: what earlier
// deliveries have stored there, and each write up to the receipt or the release.
import { errorText } from "../base/errors.ts";
import { markAsOwnError } from "../base/quoting.ts";
import type { Clock } from "../base/time.ts";
import { toWrite, type Write } from "../definition/write.ts";
import type { Item } from "../dynamodb/attribute-value.ts";
import { isFailedCondition } from "../dynamodb/conditions.ts";
import { DELAY_COLUMNS } from "./delay.ts";
import {
  type FollowUps,
  mergeFollowUps,
  parseFollowUps,
  type StoredFollowUp,
} from "./follow-ups.ts";
import { buildPathColumns, PATH_COLUMNS, readStoredPath, type StoredPath } from "./stored-path.ts";
import { type OnceRows, readOnceRows } from "./stored-rows.ts";
import { buildUsedStepColumns, findStepUsedBefore, type UsedStep } from "./used-step.ts";

interface Lease {
  readonly tableName: string;
  readonly key: string;
  readonly claimId: string;
  /** When the claim ends, in epoch milliseconds. */
  readonly until: number;
  readonly clock: Clock;
  sendUpdate(write: Write): Promise<unknown>;
}

interface Earlier {
  readonly item: Item;
  /** NaN for an item of a version that did not count them. */
  readonly earlierAttempts: number;
  readonly followsCrash: boolean;
}

/** A column that is undefined does not change. */
interface ReleaseColumns {
  readonly remembered: string | undefined;
  readonly refusals: string | undefined;
  readonly waited: boolean | undefined;
  /** See delay.ts. */
  readonly not_before?: number | undefined;
}

/** The handler has finished, but DynamoDB has not confirmed the receipt. */
export class ReceiptNotWritten extends Error {
  override readonly name = "ReceiptNotWritten";
}

const IS_OURS = "claim = :claim";
const IS_OURS_AND_UNCOMMITTED = `${IS_OURS} AND attribute_not_exists(once_committed)`;
const SQL_COLUMNS = ["sql_call", "sql_committed"];
const COMMIT_COLUMNS = ["once_committed", "once_writes", ...PATH_COLUMNS, ...SQL_COLUMNS];

/** The right to handle one notification. Each of its writes fails if another delivery took over. */
export class NotificationClaim {
  readonly kind = "claimed";
  readonly key: string;
  /** The item, for messages to an operator. */
  readonly place: string;
  /** Whether `idempotencyUuid` includes the stage. That is decided when the item is created. */
  readonly hasStageUuid: boolean;
  /** The result of `remember` that an earlier delivery has stored. */
  readonly remembered: string | undefined;
  /** The refusals of `once` that an earlier delivery has stored. See refusals.ts. */
  readonly refusals: string | undefined;
  /** The events that earlier deliveries have sent. Those of a delivery that crashed can be missing. */
  readonly sentBefore: FollowUps;
  /** Undefined if no rows are committed, or if this delivery is not to be compared with them. */
  readonly pathBefore: StoredPath | undefined;
  /** The digest of the writes that an earlier delivery has committed in DynamoDB. See compared-writes.ts. */
  readonly committedWrites: string | undefined;
  /**
   * An earlier delivery has sent events and then waited on purpose, as with `NotYet`. So this
   * delivery may send other events.
   */
  readonly hasWaited: boolean;
  /** An admin has asked to repeat the handler, which may now send other events. */
  readonly isReopened: boolean;
  /** An earlier delivery has called `once` again after its rows were committed. */
  readonly hasRepeatedOnce: boolean;
  /** The delivery before this one has not released its claim: it crashed or timed out. */
  readonly followsCrash: boolean;
  /** The SQS messages that were moved to the undelivered queue after `GiveUp`. */
  readonly givenUp: readonly string[];

  readonly #lease: Lease;
  /** How many attempts have started, including this one. */
  readonly #attempts: number;
  #usedStep: UsedStep;
  #rows: OnceRows | undefined;
  /** Undefined if an operator has turned the comparison off. Later retries are not compared either. */
  #path: StoredPath | undefined;
  readonly #followUps: StoredFollowUp[] = [];
  #followUpsInReceipt = 0;

  constructor(lease: Lease, { item, earlierAttempts, followsCrash }: Earlier) {
    this.key = lease.key;
    this.place = `the item "${lease.key}" in the table ${lease.tableName}`;
    this.hasStageUuid = item.stage_uuid !== undefined;
    this.remembered = item.remembered?.S;
    this.refusals = item.refusals?.S;
    this.sentBefore = parseFollowUps(item);
    this.committedWrites = item.once_writes?.S;
    // A stored claim can lack `waited`. Its only sign of a wait is then an empty list, from which
    // `NotYet` has removed the refusals.
    this.hasWaited = item.waited?.BOOL ?? item.refusals?.S === "[]";
    this.isReopened = item.reopened_at !== undefined;
    this.hasRepeatedOnce = item.once_repeated !== undefined;
    this.followsCrash = followsCrash;
    this.givenUp = item.given_up?.SS ?? [];
    this.#lease = lease;
    this.#attempts = earlierAttempts + 1;
    this.#usedStep = findStepUsedBefore(item, earlierAttempts);
    this.#rows = readOnceRows(item);
    this.pathBefore = this.#rows && readStoredPath(item);
    this.#path = this.#rows ? this.pathBefore : {};
  }

  /** The rows of `once` that are or may be committed, by this delivery or an earlier one. */
  get rows(): OnceRows | undefined {
    return this.#rows;
  }

  // What this delivery has done. A later write stores it.

  noteRows(rows: OnceRows | undefined): void {
    this.#rows = rows;
  }

  notePath(changes: StoredPath): void {
    this.#path &&= { ...this.#path, ...changes };
  }

  addFollowUp(followUp: StoredFollowUp): void {
    this.#followUps.push(followUp);
  }

  /** The handler has called this step, with any result. */
  noteStep(name: "once" | "remember"): void {
    if (this.#usedStep !== "once") this.#usedStep = name;
  }

  // For the transaction of `once` in DynamoDB

  /**
   * Marks the rows as committed, and keeps the claim.
   *
   * @param digest that of the writes
   * @param refusals those of the earlier calls. Without them, a retry would write the refused rows too.
   */
  buildCommit(digest: string | undefined, refusals: string | undefined): Write {
    const hold = this.#buildHold(this.#lease.until);
    return this.#buildSet(
      { once_committed: true, once_writes: digest, ...hold, used_step: "once", refusals },
      ["claimed_until", ...SQL_COLUMNS],
      IS_OURS_AND_UNCOMMITTED,
    );
  }

  /** Removes the claim, and what only a retry needs. Without an end of the claim, every later claim fails. */
  buildReceipt(): Write {
    this.#followUpsInReceipt = this.#followUps.length;
    const claim = ["claim", "claimed_until", "held_until"];
    const forRetry = ["remembered", "refusals", "waited", ...COMMIT_COLUMNS];
    return this.#buildSet({ done_at: this.#lease.clock(), ...this.#buildStepColumns("receipt") }, [
      ...claim,
      ...forRetry,
      ...DELAY_COLUMNS,
    ]);
  }

  // Writes. Each throws DynamoDB's error, unless it names another.

  /** Call it before a transaction in Postgres, which can commit unnoticed. */
  beginSql(call: number, refusals: string | undefined): Promise<unknown> {
    const hold = this.#buildHold(this.#lease.until);
    const columns = { sql_call: call, ...hold, used_step: "once", refusals };
    return this.#lease.sendUpdate(this.#buildSet(columns, ["claimed_until"]));
  }

  /** Stores the result of `remember`. */
  store(remembered: string): Promise<unknown> {
    return this.#update("SET remembered = :text", { ":text": remembered });
  }

  /**
   * If Postgres has refused the rows, this also stores that they are not committed. A retry gets
   * the stored refusal, so it could no longer find that out.
   */
  storeRefusals(refusals: string): Promise<unknown> {
    const remove = this.#rows === undefined ? ` REMOVE ${SQL_COLUMNS.join(", ")}` : "";
    return this.#update(`SET refusals = :text${remove}`, { ":text": refusals });
  }

  storeRepeatedOnce(): Promise<unknown> {
    return this.#update("SET once_repeated = :true", { ":true": true });
  }

  addGivenUp(messageId: string): Promise<unknown> {
    return this.#update("ADD given_up :ids", { ":ids": new Set([messageId]) });
  }

  /** @throws ReceiptNotWritten */
  async writeReceipt(): Promise<void> {
    try {
      await this.#lease.sendUpdate(this.buildReceipt());
    } catch (error) {
      if (!isFailedCondition(error)) throw new ReceiptNotWritten(errorText(error));
      // After a lost response, the SDK's second request finds the receipt that the first one wrote.
      if (!error.Item?.done_at)
        throw markAsOwnError(new ReceiptNotWritten("Another delivery took over"));
    }
  }

  /** Stores the events that were sent after `buildReceipt`, as in a SQL function. Usually it makes no call. */
  async storeLateFollowUps(): Promise<void> {
    if (this.#followUps.length === this.#followUpsInReceipt) return;
    // The receipt has removed the claim, so this checks `done_at`. It still names `:claim`, because
    // DynamoDB refuses a value that no expression uses.
    await this.#lease.sendUpdate(this.#buildSet({}, [], `attribute_exists(done_at) OR ${IS_OURS}`));
  }

  /** Lets the next delivery start at once. */
  async release(columns?: ReleaseColumns): Promise<void> {
    const rows = this.#rows;
    const send = (changes: object, remove: readonly string[], condition?: string) => {
      const all = { ...columns, ...this.#buildStepColumns("release"), ...changes };
      return this.#lease.sendUpdate(this.#buildSet(all, remove, condition));
    };
    const releaseCommitted = () => send({ ...this.#buildHold(0), refusals: undefined }, []);
    if (rows?.database === "dynamodb") return void (await releaseCommitted());
    try {
      if (rows === undefined)
        await send({ claimed_until: 0 }, ["held_until", ...SQL_COLUMNS], IS_OURS_AND_UNCOMMITTED);
      else {
        const sql = { sql_call: rows.call, sql_committed: rows.isCommitted || undefined };
        await send({ ...this.#buildHold(0), ...sql }, ["claimed_until"], IS_OURS_AND_UNCOMMITTED);
      }
    } catch (error) {
      // After a lost response, only the item knows that the transaction has committed. Then
      // `claimed_until` must not come back, and the refusals of that transaction must stay.
      if (!isFailedCondition(error) || !error.Item?.once_committed) throw error;
      await releaseCommitted();
    }
  }

  /** The columns of each write that leaves the item with rows that are or may be committed. */
  #buildHold(until: number) {
    return { held_until: until, ...(this.#path && buildPathColumns(this.#path)) };
  }

  #buildStepColumns(write: "receipt" | "release") {
    return buildUsedStepColumns(this.#usedStep, this.#attempts, write);
  }

  /** Sets the columns that are defined, and those of the follow-ups if there are any. */
  #buildSet(columns: object, remove: readonly string[], condition = IS_OURS): Write {
    const followUps =
      this.#followUps.length > 0 && mergeFollowUps(this.sentBefore, this.#followUps);
    const defined = Object.entries({ ...columns, ...followUps }).filter(
      ([, value]) => value !== undefined,
    );
    const set = `SET ${defined.map(([name]) => `${name} = :${name}`).join(", ")}`;
    return this.#buildUpdate(
      remove.length > 0 ? `${set} REMOVE ${remove.join(", ")}` : set,
      Object.fromEntries(defined.map(([name, value]) => [`:${name}`, value])),
      condition,
    );
  }

  #update(expression: string, values: object): Promise<unknown> {
    return this.#lease.sendUpdate(this.#buildUpdate(expression, values, IS_OURS));
  }

  #buildUpdate(UpdateExpression: string, values: object, ConditionExpression: string): Write {
    return toWrite({
      TableName: this.#lease.tableName,
      Key: { event_id: this.key },
      UpdateExpression,
      ConditionExpression,
      ExpressionAttributeValues: { ":claim": this.#lease.claimId, ...values },
    });
  }
}
