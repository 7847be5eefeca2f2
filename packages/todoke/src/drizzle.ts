export { transaction } from "@todoke/postgres/drizzle";
export { todokeReceipts } from "@todoke/postgres/drizzle-table";
export type { SqlTransaction, TransactionOptions } from "@todoke/postgres/write";
