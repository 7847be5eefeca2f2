// `todoke/pg`: for apps that write their rows to Postgres with the package `pg`.

export type { SenderDatabase } from "@todoke/core/consumer/commits";
export { database, transaction } from "@todoke/postgres/pg";
export type { SqlTransaction, TransactionOptions } from "@todoke/postgres/write";
