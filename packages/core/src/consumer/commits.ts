// The consumer's half of "sent with the commit". sending/in-transaction.ts is the other half.
import { limits } from "../base/limits.ts";
import type { TimeLeft } from "../base/time.ts";
import { readLabel } from "../messages/attributes.ts";
import { type SlotOutcome, settle } from "../recording/order.ts";
import { type Retry, refused, retry } from "../recording/outcome.ts";
import type { Entry } from "./entry.ts";
import type { TransactionState } from "./result.ts";

/** The database in whose transactions the app calls `send`. `database(db)` returns it. */
export interface SenderDatabase {
  /** It never throws, and returns within `milliseconds`. */
  readStates(
    stamps: readonly string[],
    milliseconds: number,
  ): Promise<ReadonlyMap<string, TransactionState> | { readonly error: string }>;
}

interface Context {
  readonly database?: SenderDatabase | undefined;
  readonly timeLeft: TimeLeft;
}

const MIN_MILLISECONDS = 2_000;

/**
 * Lets an event with a stamp continue only if its transaction has committed. Until then nothing else
 * about it counts: an invalid event that was rolled back is no problem for an operator.
 * A batch without stamps makes no call.
 */
export async function confirmCommits(entries: readonly Entry[], context: Context): Promise<void> {
  const stamped = entries.flatMap((entry) => {
    const { stamp, outcome } = entry;
    const isFinished = ["ignored", "dead-letter", "already-applied"].includes(outcome?.kind ?? "");
    return stamp === undefined || isFinished ? [] : { entry, stamp };
  });
  if (stamped.length === 0) return;
  const states = await readStates([...new Set(stamped.map(({ stamp }) => stamp))], context);
  if ("kind" in states)
    return settle(
      stamped.map(({ entry }) => entry),
      states,
    );
  for (const { entry, stamp } of stamped) {
    const state = states.get(stamp) ?? "open";
    // A redrive of old rollbacks must not look like a consumer that finds no commit.
    if (state === "committed" || !readLabel(entry.record.messageAttributes))
      entry.sentIn = { stamp, state };
    entry.outcome = outcomeOf(state) ?? entry.outcome;
  }
}

async function readStates(
  stamps: readonly string[],
  { database, timeLeft }: Context,
): Promise<ReadonlyMap<string, TransactionState> | Retry> {
  if (database === undefined) return retry("no_database", NO_DATABASE);
  const milliseconds = Math.min(
    timeLeft() - limits.publishReserveMilliseconds,
    limits.callTimeoutMilliseconds,
  );
  if (milliseconds < MIN_MILLISECONDS) return retry("out_of_time");
  const states = await database.readStates(stamps, milliseconds);
  return "error" in states
    ? { ...retry("unavailable", states.error), dependency: "postgres" }
    : states;
}

function outcomeOf(state: TransactionState): SlotOutcome | undefined {
  switch (state) {
    case "committed":
      return undefined;
    case "rolled_back":
      return refused({ reason: "rolled_back", detail: ROLLED_BACK });
    case "open":
      return retry("not_committed");
  }
}

const NO_DATABASE =
  "This event was sent with tx, and the consumer has no database to check its commit. Pass database: database(db) to createConsumer";
const ROLLED_BACK = "The consumer's database has no commit of the transaction that sent this event";
