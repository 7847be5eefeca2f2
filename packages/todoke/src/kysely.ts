export { database, transaction } from "@todoke/postgres/kysely";
export { guardPool } from "@todoke/postgres/pool";
export type { SqlTransaction, TransactionOptions } from "@todoke/postgres/write";
