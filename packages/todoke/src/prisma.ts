// `todoke/prisma`: for apps that write their rows to Postgres with Prisma.

export type { SenderDatabase } from "@todoke/core/consumer/commits";
export { guardPool } from "@todoke/postgres/pool";
export { database, transaction } from "@todoke/postgres/prisma";
export type { SqlTransaction, TransactionOptions } from "@todoke/postgres/write";
