export interface BatchLimits<Item> {
  readonly maxEntries: number;
  readonly maxBytes?: number;
  readonly bytesOf?: (item: Item) => number;
}

/**
 * Splits items into batches, one for each request, and keeps their order. An item over `maxBytes`
 * gets a batch of its own, so that the service refuses only that item.
 */
export function inBatches<Item>(items: readonly Item[], batchLimits: BatchLimits<Item>): Item[][] {
  const { maxEntries, maxBytes = Number.POSITIVE_INFINITY, bytesOf = () => 0 } = batchLimits;
  const batches: Item[][] = [];
  let bytes = 0;
  for (const item of items) {
    const size = bytesOf(item);
    const last = batches.at(-1);
    if (last && last.length < maxEntries && bytes + size <= maxBytes) {
      last.push(item);
      bytes += size;
    } else {
      batches.push([item]);
      bytes = size;
    }
  }
  return batches;
}
