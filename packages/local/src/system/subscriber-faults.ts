// The faults of subscribers: the kills of `--crash`, and the subscriber that the Sandbox makes fail.
//
// They cannot be rules of faults.ts, which see only calls. Each fault uses up an attempt of the
// whole batch, so both need to know the batch and its receive counts.
import { isJsonObject } from "@todoke/core/base/json";
import { asObject } from "@todoke/core/base/object";
import { type GatewayVerdict, pass } from "../faults/gateway.ts";
import { asRecords, type Call, createJsonResponse } from "../faults/wire.ts";
import { toInboxLinkName } from "../lambda/environment.ts";
import type { LambdaRecord } from "../lambda/event-source.ts";

export interface SubscriberFaultSettings {
  /** The share of batches in which the process is killed, from 0 to 1. */
  readonly crashShare: number;
  /** The subscriber whose every attempt fails. */
  readonly failing?: string | undefined;
}

export interface SubscriberBatch {
  readonly subscriber: string;
  /** The name of its process at the gateway. */
  readonly caller: string;
  readonly records: readonly LambdaRecord[];
  readonly maxAttempts: number;
  /** Raises the receive count of a message. */
  countReceives(record: LambdaRecord, receives: number): void;
}

/**
 * Where a process can be killed, in the order of a notification's steps. A handler that never
 * reaches the chosen point, for example without `once`, is killed at the next one. A commit in
 * Postgres does not pass the gateway, and lies between the first point and "before the receipt".
 */
export const CRASH_POINTS = [
  "after the claim",
  "before the commit",
  "after the commit",
  "before the receipt",
  "after the receipt",
] as const;

/** With two, the retry after a kill can be killed too. With `--crash 1`, the third attempt ends the run. */
const CRASHING_ATTEMPTS = 2;

/** With quick retries, these take about 20 seconds, which is enough to see them on the dashboard. */
const SHOWN_ATTEMPTS = 3;

/** After the last attempt, SQS moves the message at its next receive. */
const MOVE_MILLISECONDS = 3_000;

const REFUSAL = createJsonResponse(400, {
  __type: "SandboxError",
  message: "The Sandbox makes this subscriber fail",
});

interface Options {
  readonly random: () => number;
  kill(caller: string): void;
  /** Runs the sweeper, which stores the messages of the undelivered queue. */
  sweep(): Promise<unknown>;
}

/** For the subscribers of one component. */
export function createSubscriberFaults({ random, kill, sweep }: Options) {
  let settings: SubscriberFaultSettings = { crashShare: 0 };
  /** The running batches by caller. `crashPoint` is an index of `CRASH_POINTS`. */
  const running = new Map<string, { batch: SubscriberBatch; crashPoint: number; fails: boolean }>();
  let sweepTimer: NodeJS.Timeout | undefined;

  function chooseCrashPoint({ records, maxAttempts }: SubscriberBatch): number {
    // Kills must not make a notification undelivered, so they get at most half of its attempts.
    const attempts = Math.min(CRASHING_ATTEMPTS, maxAttempts / 2);
    const mayCrash = records.every((record) => receivesOf(record) <= attempts);
    return mayCrash && random() < settings.crashShare
      ? Math.floor(random() * CRASH_POINTS.length)
      : Infinity;
  }

  return {
    /** It applies from the next batch on. */
    set(next: SubscriberFaultSettings): void {
      settings = next;
    },
    onInvoke(batch: SubscriberBatch): void {
      const fails = batch.subscriber === settings.failing;
      running.set(batch.caller, { batch, crashPoint: chooseCrashPoint(batch), fails });
    },
    /** A failing subscriber skips to its last attempt. Otherwise it would need 200 by default. */
    onAnswer(caller: string): void {
      const { batch, fails } = running.get(caller) ?? {};
      running.delete(caller);
      if (batch === undefined || !fails) return;
      for (const record of batch.records)
        if (receivesOf(record) >= SHOWN_ATTEMPTS)
          batch.countReceives(record, batch.maxAttempts - 1);
      if (batch.records.every((record) => receivesOf(record) < batch.maxAttempts)) return;
      // Until the sweeper runs, the notification would be in no list of the dashboard.
      sweepTimer ??= setTimeout(() => {
        sweepTimer = undefined;
        sweep().catch(() => {});
      }, MOVE_MILLISECONDS);
    },
    /** For `gateway.onCall`. */
    listener(call: Call): GatewayVerdict {
      const invocation = running.get(call.caller);
      const write = invocation && findClaimWrite(call);
      if (invocation === undefined || write === undefined) return pass;
      // Without its claim, the subscriber fails before it calls the app's handler.
      if (invocation.fails) return { kind: "answer", answer: REFUSAL };
      // The local system releases a dead process's claims only in the inbox from `subscribe`.
      if (write.TableName !== toInboxLinkName(invocation.batch.subscriber)) return pass;
      if (findCrashPoint(call) < invocation.crashPoint) return pass;
      running.delete(call.caller);
      kill(call.caller);
      return { kind: "dropConnection" };
    },
    stop: async () => clearTimeout(sweepTimer),
  };
}

const receivesOf = ({ attributes }: LambdaRecord): number =>
  Number(attributes.ApproximateReceiveCount);

/** @returns the update of a notification's item in a subscriber's inbox, if the call has one */
function findClaimWrite({ operation, parsed }: Call): Record<string, unknown> | undefined {
  const updates =
    operation === "UpdateItem"
      ? [parsed]
      : asRecords(parsed.TransactItems).flatMap(({ Update }) =>
          isJsonObject(Update) ? [Update] : [],
        );
  return updates.find((update) => ":claim" in asObject(update.ExpressionAttributeValues));
}

/** @returns the key of the receipt that the call writes, alone or in the transaction of `once` */
export function findReceiptKey(call: Call): string | undefined {
  const write = findClaimWrite(call);
  const isReceipt = write && ":done_at" in asObject(write.ExpressionAttributeValues);
  return isReceipt ? JSON.stringify([write.TableName, write.Key]) : undefined;
}

/** @returns an index of `CRASH_POINTS`, or -1 */
function findCrashPoint(call: Call): number {
  const isBefore = call.phase === "request";
  const isCommit = call.operation === "TransactWriteItems";
  const hasReceipt = findReceiptKey(call) !== undefined;
  if (hasReceipt && !isBefore) return CRASH_POINTS.indexOf("after the receipt");
  if (isCommit) return CRASH_POINTS.indexOf(isBefore ? "before the commit" : "after the commit");
  if (hasReceipt) return CRASH_POINTS.indexOf("before the receipt");
  return isBefore ? -1 : CRASH_POINTS.indexOf("after the claim");
}
