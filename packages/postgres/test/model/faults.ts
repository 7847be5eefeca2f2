// Makes the calls of one delivery fail, for the models of the consumer and of subscribers.
import { TransactionCanceledException, type TransactWriteItem } from "@aws-sdk/client-dynamodb";
import type pg from "pg";
import type { SqlWorld } from "../world.ts";

/**
 * After `crash`, no call works and Lambda gets no answer. With `repeat`, the answer is lost and the SDK
 * sends the request again.
 */
type CallFault = "fail" | "lose answer" | "repeat" | "conflict" | "crash";

/** What goes wrong in one delivery. */
export interface Faults {
  /** By the number of the call to AWS, from 0. */
  readonly calls?: Readonly<Record<number, CallFault>>;
  /** By the number of the transaction, from 0. These come before `calls`. */
  readonly transactions?: readonly (CallFault | undefined)[];
  /** So many transactions meet a conflict, from the first on. */
  readonly conflicts?: number;
  /** Each call fails that has one of these texts in its name or its input. */
  readonly down?: readonly string[];
  /** In the consumer, each `load` of these events throws `RetryAfter`, with these seconds. */
  readonly retryAfter?: Readonly<Record<string, number>>;
  /** Hits the first statement that matches. Postgres then refuses new connections. */
  readonly sql?: { readonly at: RegExp; readonly fault: "disconnect" | "lose-answer" };
}

/** One call of `TransactWriteItems`. */
export interface Transaction {
  readonly items: readonly TransactWriteItem[];
  readonly fault: CallFault | undefined;
  isCommitted: boolean;
  /** If DynamoDB has cancelled it: the items whose condition has failed. */
  refused: readonly TransactWriteItem[];
}

/** @param onCommit gets the items of each transaction that DynamoDB has committed */
export function injectFaults(faults: Faults, onCommit?: (items: TransactWriteItem[]) => void) {
  let count = 0;
  let conflicts = faults.conflicts ?? 0;
  const injected = new Set<CallFault>();
  const transactions: Transaction[] = [];
  const through = <Client extends object>(client: Client): Client => {
    async function send(
      command: { input: { TransactItems?: TransactWriteItem[] } },
      options: object,
    ) {
      const items = command.input.TransactItems;
      const aimed = items && faults.transactions?.[transactions.length];
      const planned = items && conflicts-- > 0 ? "conflict" : (aimed ?? faults.calls?.[count]);
      count += 1;
      // Only a transaction has conflicts, and its token makes a repeated request harmless.
      const fault = planned === (items ? "repeat" : "conflict") ? undefined : planned;
      if (fault) injected.add(fault);
      const seen: Transaction = { items: items ?? [], fault, isCommitted: false, refused: [] };
      if (items) transactions.push(seen);
      const text = command.constructor.name + JSON.stringify(command.input);
      const isDown = injected.has("crash") || faults.down?.some((part) => text.includes(part));
      if (isDown || fault === "fail") throw new Error("The call failed");
      if (fault === "conflict" && items) throw conflict(items);
      const answer = await Object(client)
        .send(command, options)
        .catch((error: unknown) => {
          seen.refused = refusedBy(error, seen.items);
          throw error;
        });
      seen.isCommitted = true;
      if (items) onCommit?.(items);
      if (fault === "lose answer") throw new Error("The answer was lost");
      return fault === "repeat" ? Object(client).send(command, options) : answer;
    }
    return Object.create(client, { send: { value: send } });
  };
  return {
    through,
    injected,
    transactions,
    count: () => count,
    hasCrashed: () => injected.has("crash"),
  };
}

function refusedBy(error: unknown, items: readonly TransactWriteItem[]): TransactWriteItem[] {
  const reasons = error instanceof TransactionCanceledException ? error.CancellationReasons : [];
  return items.filter((_, index) => reasons?.[index]?.Code === "ConditionalCheckFailed");
}

/** Another transaction holds the last item. */
const conflict = (items: readonly unknown[]) =>
  new TransactionCanceledException({
    message: "Transaction cancelled",
    $metadata: {},
    CancellationReasons: items.map((_, index) => ({
      Code: index === items.length - 1 ? "TransactionConflict" : "None",
    })),
  });

export async function withSqlFault<Result>(
  { sql }: Faults,
  relay: SqlWorld["relay"],
  pool: pg.Pool,
  run: () => Promise<Result>,
): Promise<Result> {
  // The pool keeps its open connection, so the outage begins when that breaks.
  if (sql) await pool.query("select");
  relay.isDown = sql !== undefined;
  relay.plan(sql?.at ?? /(?!)/, sql?.fault ?? "disconnect");
  try {
    return await run();
  } finally {
    relay.isDown = false;
    relay.plan(/(?!)/, "disconnect");
  }
}
