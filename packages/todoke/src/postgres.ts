export { database, transaction } from "@todoke/postgres/postgres";
export type { SqlTransaction, TransactionOptions } from "@todoke/postgres/write";
