// `todoke/postgres`: for apps that write their rows to Postgres with the package `postgres`
// (Postgres.js).

export type { SenderDatabase } from "@todoke/core/consumer/commits";
export { database, transaction } from "@todoke/postgres/postgres";
export type { SqlTransaction, TransactionOptions } from "@todoke/postgres/write";
