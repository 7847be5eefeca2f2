// The two ways in which a function gets a table.
import type { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import type { Clock, Random, Sleep } from "../base/time.ts";
import type { OwnTable, TableNames } from "./tables.ts";

/**
 * Todoke's own tables. A function names those that it uses, as in `TableHandle<"Ops">`, so that it
 * cannot be given another one. A host has them all, and is passed as it is.
 */
export interface TableHandle<Name extends OwnTable> {
  readonly dynamodb: DynamoDBClient;
  readonly tables: TableNames<Name>;
  readonly clock: Clock;
  readonly sleep: Sleep;
  readonly random: Random;
}

/**
 * One table, for a function that works on several: a batch read, or the recorder, which writes to the
 * consumer's inbox or to a subscriber's.
 */
export interface TableClient {
  readonly dynamodb: DynamoDBClient;
  /** The deployed name. */
  readonly tableName: string;
  readonly sleep: Sleep;
  readonly random: Random;
}

export const pickTable = <Name extends OwnTable>(
  { dynamodb, tables, sleep, random }: TableHandle<NoInfer<Name>>,
  name: Name,
): TableClient => ({ dynamodb, tableName: tables[name], sleep, random });
