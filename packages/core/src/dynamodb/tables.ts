/** A DynamoDB table as data, in the shape of the arguments of SST's `Dynamo`. */
export interface Table {
  /** Only attributes that are part of a key, as DynamoDB demands. */
  readonly fields: Readonly<Record<string, "string" | "number" | "binary">>;
  readonly primaryIndex: TableKey;
  readonly globalIndexes?: Readonly<Record<string, TableKey & Projected>>;
  /** With the table's own hash key. */
  readonly localIndexes?: Readonly<Record<string, { readonly rangeKey: string } & Projected>>;
  /** The attribute that holds a row's expiry time, in epoch seconds. */
  readonly ttl?: string;
}

export interface TableKey {
  readonly hashKey: string;
  readonly rangeKey?: string;
}

interface Projected {
  /** @default "all" */
  readonly projection?: "all" | "keys-only" | readonly string[];
}

/** Tables by the names under which SST links them. */
export type Tables = Readonly<Record<string, Table>>;

/** The names of each table's key attributes, by its deployed name. */
export type TableKeys = Readonly<Record<string, readonly string[]>>;

/**
 * For an error text: `Seats, whose key is hall and seat`.
 *
 * @param sentNames the attributes of the key that was sent. If they are right, only the name is
 * returned.
 */
export function tableWithKey(
  table: string,
  sentNames: readonly string[],
  tableKeys: TableKeys = {},
): string {
  const names = Object.hasOwn(tableKeys, table) ? tableKeys[table] : undefined;
  const isRight =
    names?.length === sentNames.length && names.every((name) => sentNames.includes(name));
  return names === undefined || isRight ? table : `${table}, whose key is ${names.join(" and ")}`;
}

/**
 * Todoke's own tables. Both the SST component and the local system create them from this.
 *
 * `ProcessedEvents` is the inbox, with the receipts. Its index `pending` is sparse: only pending
 * rows have `pending_shard`. An index keyed by status would be a hot partition that throttles the
 * table.
 */
export const ownTables = {
  ProcessedEvents: {
    fields: {
      event_id: "string",
      shard: "string",
      recorded_at: "string",
      pending_shard: "string",
      due_at: "string",
    },
    primaryIndex: { hashKey: "event_id" },
    globalIndexes: {
      pending: { hashKey: "pending_shard", rangeKey: "due_at", projection: "keys-only" },
      timeline: { hashKey: "shard", rangeKey: "recorded_at", projection: "keys-only" },
    },
    ttl: "ttl",
  },
  /** Operational data: see storage.md. `by_event` finds the audit rows and retry rows of one event. */
  Ops: {
    fields: { kind: "string", id: "string", event_id: "string", failing_since: "string" },
    primaryIndex: { hashKey: "kind", rangeKey: "id" },
    globalIndexes: {
      by_event: { hashKey: "event_id", rangeKey: "id", projection: "keys-only" },
      // The retry rows that fail. Further attempts keep `failing_since`, so they do not write to it.
      failing: { hashKey: "kind", rangeKey: "failing_since", projection: "keys-only" },
    },
    ttl: "ttl",
  },
  /** Dead letters and undelivered notifications: see dead-letters/items.ts. */
  TodokeDeadLetters: {
    fields: {
      pk: "string",
      sk: "string",
      time_shard: "string",
      group_shard: "string",
      position: "string",
      event_id: "string",
    },
    primaryIndex: { hashKey: "pk", rangeKey: "sk" },
    globalIndexes: {
      by_time: {
        hashKey: "time_shard",
        rangeKey: "position",
        projection: [
          "group",
          "reason",
          "event_type",
          "subscriber",
          "search_id",
          "search_text",
          "search_partial",
        ],
      },
      by_group: { hashKey: "group_shard", rangeKey: "position", projection: "keys-only" },
      by_event: { hashKey: "event_id", rangeKey: "position", projection: "keys-only" },
    },
    ttl: "ttl",
  },
} as const satisfies Tables;

/** A subscriber's claims and receipts. Stored ones can have a `ttl`, which is removed. */
export const subscriberInbox = {
  fields: { event_id: "string" },
  primaryIndex: { hashKey: "event_id" },
  ttl: "ttl",
} as const satisfies Table;

export type OwnTable = keyof typeof ownTables;

/** The deployed names of Todoke's tables. */
export type TableNames<Name extends OwnTable = OwnTable> = Readonly<Record<Name, string>>;

/** Outside AWS, each table has the name of its link. */
export const localTableNames: TableNames = {
  ProcessedEvents: "ProcessedEvents",
  Ops: "Ops",
  TodokeDeadLetters: "TodokeDeadLetters",
};
