import type { TransactWriteItem } from "@aws-sdk/client-dynamodb";
import type { TimeLeft } from "@todoke/core/base/time";
import type { AuditEntry } from "@todoke/core/ops/audit";
import type { OperationsContext } from "../base/context.ts";
import type * as c from "../contract.ts";
import type { Find } from "./find.ts";

// An admin can search all stored content for a value, such as an email address, and erase it. Each
// place that stores content (events, timers, dead letters, notes, subscribers' inboxes) has one
// file in this folder, with a `SearchStep` and a `PlanErasure`.

/** Reads a bounded number of rows. @param cursor the `next_cursor` of this place's previous step */
export type SearchStep = (
  find: Find,
  cursor: string | undefined,
  context: OperationsContext,
) => Promise<c.ContentHits>;

export interface Erasure {
  readonly item: c.EraseItem;
  /** Finds the request's value. Without a value it finds nothing. */
  readonly find: Find;
  /** The audit row. A plan adds what it knows about the item. */
  readonly entry: AuditEntry;
  readonly timeLeft: TimeLeft;
}

/** One transaction. Its conditions fail if the item has changed since it was read. */
export interface ErasePlan {
  readonly entry: AuditEntry;
  readonly effects: readonly TransactWriteItem[];
}

/** Reads an item. @returns the transaction that erases it, or why there is none */
export type PlanErasure = (
  erasure: Erasure,
  context: OperationsContext,
) => Promise<ErasePlan | Exclude<c.EraseOutcome, "erased">>;
