// `todoke/drizzle`: for apps that write their rows to Postgres with Drizzle.

export type { SenderDatabase } from "@todoke/core/consumer/commits";
export { database, transaction } from "@todoke/postgres/drizzle";
export { todokeNotifications, todokeReceipts } from "@todoke/postgres/drizzle-table";
export type { SqlTransaction, TransactionOptions } from "@todoke/postgres/write";
