// What the functions for the Ops table take and return.

import type { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { sleep } from "../base/time.ts";
import type { TableHandle } from "../dynamodb/handle.ts";
import type { CallOptions } from "../dynamodb/requests.ts";

export type OpsTable = TableHandle<"Ops">;

/** For code that has no host, such as a command. It uses the machine's clock. */
export const toOpsTable = (dynamodb: DynamoDBClient, name: string): OpsTable => ({
  dynamodb,
  tables: { Ops: name },
  clock: Date.now,
  sleep,
  random: Math.random,
});

/** A row as it is read: its columns and its sort key. */
export type Stored<Columns> = Columns & { readonly id: string };

export interface GetOptions extends CallOptions {
  /** @default true */
  readonly isConsistent?: boolean;
}

export interface Paging {
  /** @default as many as one query returns */
  readonly limit?: number | undefined;
  /** The id after which the page begins. */
  readonly cursor?: string | undefined;
}

export interface Page<Row> {
  readonly rows: Row[];
  readonly next_cursor: string | undefined;
}

/** ISO 8601. Both ends are included. */
export interface TimeRange {
  readonly from: string;
  readonly to: string;
}
