export { database, transaction } from "@todoke/postgres/pg";
export type { SqlTransaction, TransactionOptions } from "@todoke/postgres/write";
