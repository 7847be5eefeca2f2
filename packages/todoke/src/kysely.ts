// `todoke/kysely`: for apps that write their rows to Postgres with Kysely.

export type { SenderDatabase } from "@todoke/core/consumer/commits";
export { database, transaction } from "@todoke/postgres/kysely";
export { guardPool } from "@todoke/postgres/pool";
export type { SqlTransaction, TransactionOptions } from "@todoke/postgres/write";
