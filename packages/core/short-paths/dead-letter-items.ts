import * as current from "../src/dead-letters/items.ts";

export * from "../src/dead-letters/items.ts";

export const rowWrite = (change: current.RowChange, tableName: string) =>
  current.rowWrite(change, { TodokeDeadLetters: tableName });

export const bodyWrites = (change: current.RowChange, tableName: string) =>
  current.bodyWrites(change, { TodokeDeadLetters: tableName });

export const counterWrites = (
  moves: readonly current.GroupMove[],
  counters: readonly current.GroupCounter[],
  tableName: string,
) => current.counterWrites(moves, counters, { TodokeDeadLetters: tableName });

export const jobWrites = (changes: readonly current.RowChange[], shard: number, opsTable: string) =>
  current.jobWrites(changes, shard, { Ops: opsTable });
