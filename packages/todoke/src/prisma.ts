export { guardPool } from "@todoke/postgres/pool";
export { transaction } from "@todoke/postgres/prisma";
export type { SqlTransaction, TransactionOptions } from "@todoke/postgres/write";
