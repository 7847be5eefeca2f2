import {
  type CancellationReason,
  type DynamoDBClient,
  TransactionCanceledException,
  type TransactWriteItem,
  TransactWriteItemsCommand,
} from "@aws-sdk/client-dynamodb";
import { errorName, errorText } from "../base/errors.ts";
import { abortBefore, type TimeLeft } from "../base/time.ts";
import type { Item } from "./attribute-value.ts";

export type TransactionResult =
  | { readonly kind: "committed" }
  /** Nothing was written. One reason per item, in the order given. At least one is not `none`. */
  | { readonly kind: "cancelled"; readonly reasons: readonly Reason[] }
  /** DynamoDB refused the whole request and named no item. Nothing was written. */
  | { readonly kind: "invalid"; readonly error: string }
  /** One of the tables does not exist, or a permission is missing. Nothing was written. */
  | { readonly kind: "inaccessible"; readonly error: string }
  /** A transient error. The transaction may or may not have been committed. */
  | { readonly kind: "unavailable"; readonly error: string };

/** What DynamoDB says about one item of a cancelled transaction. */
export type Reason =
  | { readonly kind: "none" }
  /** `item` is the stored row, if there is one. */
  | { readonly kind: "condition-failed"; readonly item: Item | undefined }
  | { readonly kind: "invalid"; readonly error: string }
  | Contention;

/** A transient cause of a cancellation: a retry can succeed. */
export interface Contention {
  readonly kind: "contended";
  readonly why: "transaction_conflict" | "throttled" | "unavailable";
  readonly error: string;
}

/** The request holds something that can never be stored, such as an empty key. */
const INVALID_REQUEST = new Set(["ValidationException", "SerializationException"]);
const INACCESSIBLE = new Set(["ResourceNotFoundException", "AccessDeniedException"]);
/** Advice for both errors: on AWS a wrong table name is denied, and locally it is not found. */
export const TABLE_NAME_ADVICE =
  "Take a table's name from Resource.NAME.name, and do not hard-code it";
const INVALID_ITEM = new Set(["ValidationError", "ItemCollectionSizeLimitExceeded"]);

/**
 * Sends one TransactWriteItems. It never throws.
 *
 * The SDK creates a new client request token for each call of this function, so its own retry after
 * a lost response reports the first success. Never use the event id as that token: for ten minutes
 * a redelivery would report success too, and hide the duplicate.
 *
 * @see https://docs.aws.amazon.com/amazondynamodb/latest/APIReference/API_TransactWriteItems.html
 */
export async function transact(
  dynamodb: DynamoDBClient,
  items: readonly TransactWriteItem[],
  timeLeft: TimeLeft,
): Promise<TransactionResult> {
  try {
    await dynamodb.send(new TransactWriteItemsCommand({ TransactItems: [...items] }), {
      abortSignal: abortBefore(timeLeft, 1_000),
    });
    return { kind: "committed" };
  } catch (error) {
    if (error instanceof TransactionCanceledException) {
      const reasons = (error.CancellationReasons ?? []).map(readReason);
      // Without a failing item, the caller would repeat the same transaction without a pause.
      if (reasons.some(({ kind }) => kind !== "none")) return { kind: "cancelled", reasons };
      return { kind: "unavailable", error: "DynamoDB cancelled a transaction without a reason" };
    }
    if (INACCESSIBLE.has(errorName(error)))
      return { kind: "inaccessible", error: errorText(error) };
    const kind = INVALID_REQUEST.has(errorName(error)) ? "invalid" : "unavailable";
    return { kind, error: errorText(error) };
  }
}

function readReason({ Code = "None", Message, Item }: CancellationReason): Reason {
  if (Code === "None") return { kind: "none" };
  if (Code === "ConditionalCheckFailed") return { kind: "condition-failed", item: Item };
  if (INVALID_ITEM.has(Code)) return { kind: "invalid", error: `DynamoDB: ${Message ?? Code}` };
  const error = `DynamoDB: ${Code}`;
  if (Code === "TransactionConflict")
    return { kind: "contended", why: "transaction_conflict", error };
  const isThrottled = Code === "ThrottlingError" || Code === "ProvisionedThroughputExceeded";
  return { kind: "contended", why: isThrottled ? "throttled" : "unavailable", error };
}
