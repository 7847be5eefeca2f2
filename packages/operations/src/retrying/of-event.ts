import type { Item } from "@todoke/core/dynamodb/attribute-value";
import { findRetryItemsOfEvent } from "@todoke/core/ops/by-event";
import type { RetryColumns } from "@todoke/core/ops/columns";
import type { QueueReader } from "@todoke/core/ops/kinds";
import type { Stored } from "@todoke/core/ops/table";
import { pickRetryRows } from "@todoke/core/retrying/reads";
import type { OperationsContext } from "../base/context.ts";
import type * as c from "../contract.ts";
import { createConsumerReader, listSubscriberReaders } from "./readers.ts";
import { isRetrying } from "./rows.ts";
import { addRowsOfRetries, toRetryingEvent } from "./view.ts";

/**
 * Where one event is retrying, the consumer first. It reads an index, so the length of the list does
 * not matter. Subscribers are missing while SNS does not answer.
 */
export async function readRetriesOfEvent(
  eventId: string,
  context: OperationsContext,
): Promise<c.RetryingEvent[]> {
  const items = await findRetryItemsOfEvent(eventId, context);
  if (items.length === 0) return [];
  const readers = [
    createConsumerReader(context),
    ...((await listSubscriberReaders(context)) ?? []),
  ];
  const events = readers.flatMap((reader) =>
    pickCurrentRetries(reader.key, items, context).map((row) => toRetryingEvent(row, reader)),
  );
  return addRowsOfRetries(events, context);
}

/** The consumer's rows for one event. They can hold payload. */
export const readConsumerRetries = async (
  eventId: string,
  context: OperationsContext,
): Promise<Stored<RetryColumns>[]> =>
  pickCurrentRetries("consumer", await findRetryItemsOfEvent(eventId, context), context);

/** The current retries of one reader among these items of Ops. */
export const pickCurrentRetries = (
  reader: QueueReader,
  items: readonly Item[],
  { clock }: OperationsContext,
): Stored<RetryColumns>[] => pickRetryRows(reader, items).filter((row) => isRetrying(row, clock()));
