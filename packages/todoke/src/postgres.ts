export type { SenderDatabase } from "@todoke/core/consumer/commits";
export { database, transaction } from "@todoke/postgres/postgres";
export type { SqlTransaction, TransactionOptions } from "@todoke/postgres/write";
