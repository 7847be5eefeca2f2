import { randomUUID } from "node:crypto";
import { appendFileSync } from "node:fs";
import { DatabaseSync } from "node:sqlite";

// A worker process of the crash experiments, started by `run.ts`. It handles the one delivery in
// its argument and reports the outcome.

/** Where a worker can pause, so that the kill does not depend on timing. */
export type Point = "after-receipt" | "after-effect" | "before-commit" | "after-commit";

/** How a worker tries to prevent a second effect. */
export type Strategy = "no-dedup" | "receipt-first" | "effect-first" | "atomic";

export type WorkerOutcome =
  /** This worker committed the effect. */
  | "applied"
  /** The receipt already existed. Nothing was written. */
  | "recognised"
  /** Another worker holds the rows. The event may or may not be a duplicate: retry. */
  | "busy";

export interface WorkerInput {
  readonly strategy: Strategy;
  /** The worker waits here until it is resumed or killed. */
  readonly pauseAt?: Point | undefined;
  /** A file outside the database that gets one line, before the commit. */
  readonly outside?: string | undefined;
  readonly database:
    | { readonly kind: "sqlite"; readonly file: string }
    | { readonly kind: "dynamodb"; readonly endpoint: string; readonly prefix: string };
}

export type WorkerReport =
  | { readonly kind: "reached"; readonly point: Point }
  | { readonly kind: "ended"; readonly outcome: WorkerOutcome };

/**
 * The same for every case and every delivery. The cases come from an article, which `cases.ts`
 * names.
 */
const EVENT = { id: "demo-event-001", amount: 1 };

interface Database {
  hasReceipt(): Promise<boolean>;
  /** @returns false if the receipt already exists */
  addReceipt(): Promise<boolean>;
  addEffect(): Promise<void>;
  /** Writes receipt and effect in one transaction. */
  addBoth(beforeCommit: () => Promise<void>): Promise<WorkerOutcome>;
}

async function deliver(input: WorkerInput): Promise<WorkerOutcome> {
  const { strategy, pauseAt, outside, database: location } = input;
  const database =
    location.kind === "sqlite"
      ? openSqlite(location.file)
      : await connectDynamoDb(location.endpoint, location.prefix);
  const pause = async (point: Point) => {
    if (point === pauseAt) await waitForResume(point);
  };
  switch (strategy) {
    case "no-dedup":
      await database.addEffect();
      return "applied";
    case "receipt-first":
      // A crash between the two commits leaves a receipt without an effect.
      if (!(await database.addReceipt())) return "recognised";
      await pause("after-receipt");
      await database.addEffect();
      return "applied";
    case "effect-first":
      // A crash between the two commits leaves an effect without a receipt.
      if (await database.hasReceipt()) return "recognised";
      await database.addEffect();
      await pause("after-effect");
      await database.addReceipt();
      return "applied";
    case "atomic": {
      const outcome = await database.addBoth(async () => {
        // Like an email or a payment, this write is outside the transaction.
        if (outside !== undefined) appendFileSync(outside, `${EVENT.id}\n`);
        await pause("before-commit");
      });
      await pause("after-commit");
      return outcome;
    }
  }
}

function openSqlite(file: string): Database {
  // As in the article: a rollback journal, full synchronisation, no waiting for locks.
  const database = new DatabaseSync(file, { timeout: 0 });
  database.exec("PRAGMA journal_mode = DELETE; PRAGMA synchronous = FULL");
  const hasReceipt = async () =>
    database.prepare("SELECT 1 FROM processed WHERE event_id = ?").get(EVENT.id) !== undefined;
  const addReceipt = async () =>
    database.prepare("INSERT OR IGNORE INTO processed VALUES (?)").run(EVENT.id).changes === 1;
  const addEffect = async () => {
    database.prepare("INSERT INTO effects VALUES (?, ?)").run(EVENT.id, EVENT.amount);
  };
  return {
    hasReceipt,
    addReceipt,
    addEffect,
    async addBoth(beforeCommit) {
      try {
        database.exec("BEGIN IMMEDIATE");
      } catch (error) {
        if (error instanceof Error && /database is locked/.test(error.message)) return "busy";
        throw error;
      }
      if (!(await addReceipt())) {
        database.exec("ROLLBACK");
        return "recognised";
      }
      await addEffect();
      await beforeCommit();
      database.exec("COMMIT");
      return "applied";
    },
  };
}

async function connectDynamoDb(endpoint: string, prefix: string): Promise<Database> {
  // Loading the SDK takes longer than a whole delivery on SQLite.
  const sdk = await import("@aws-sdk/client-dynamodb");
  const { clientConfig } = await import("@todoke/local/base/clients");
  // The SDK's retries would hide the errors that the cases test.
  const client = new sdk.DynamoDBClient(clientConfig(endpoint, 1));
  const key = { event_id: { S: EVENT.id } };
  const receipt = {
    TableName: `${prefix}.processed`,
    Item: key,
    ConditionExpression: "attribute_not_exists(event_id)",
  };
  // A random key makes a second effect visible. With the event's id as key, cases A and C would
  // overwrite the same row.
  const effect = {
    TableName: `${prefix}.effects`,
    Item: { effect_id: { S: randomUUID() }, amount: { N: String(EVENT.amount) } },
  };
  const hasReceipt = async () => {
    const get = new sdk.GetItemCommand({
      TableName: receipt.TableName,
      Key: key,
      ConsistentRead: true,
    });
    return (await client.send(get)).Item !== undefined;
  };
  return {
    hasReceipt,
    addReceipt: () =>
      client.send(new sdk.PutItemCommand(receipt)).then(
        () => true,
        (error: unknown) => {
          if (error instanceof sdk.ConditionalCheckFailedException) return false;
          throw error;
        },
      ),
    addEffect: async () => {
      await client.send(new sdk.PutItemCommand(effect));
    },
    async addBoth(beforeCommit) {
      // This read only distinguishes a duplicate from a lost race. The transaction's condition is
      // what prevents a second effect.
      if (await hasReceipt()) return "recognised";
      await beforeCommit();
      const TransactItems = [{ Put: receipt }, { Put: effect }];
      try {
        await client.send(new sdk.TransactWriteItemsCommand({ TransactItems }));
        return "applied";
      } catch (error) {
        if (error instanceof sdk.TransactionCanceledException) return "busy";
        throw error;
      }
    },
  };
}

/** The process keeps its locks and open transactions while it waits. */
async function waitForResume(point: Point): Promise<void> {
  const resume = new Promise((resolve) => process.once("message", resolve));
  report({ kind: "reached", point });
  await resume;
}

const report = (message: WorkerReport): void => void process.send?.(message);

// Exit when the parent process dies.
process.on("disconnect", () => process.exit());
// run.ts passes a `WorkerInput`.
const outcome = await deliver(JSON.parse(process.argv[2] ?? "") as WorkerInput);
report({ kind: "ended", outcome });
process.disconnect?.();
