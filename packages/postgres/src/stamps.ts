// A stamp is the row that `send` inserts into `todoke_receipts` with `tx`. The consumer looks for
// it to learn whether the producer's transaction has committed. This file has what both sides must
// agree on.
import { sha256Hex } from "@todoke/core/messages/fingerprint";

/** The `component` of these rows in `todoke_receipts`. Their `event_id` is the key of the stamp. */
export const SENT = "sent";

/**
 * An expression for the server's system identifier. A host may refuse `pg_control_system()`.
 * Postgres checks the privilege for each function of a statement, also in a branch that does not
 * run. So the call is in a text: `ts_stat` runs a query that is given as a text, and none for null.
 * A DO block could catch the error, but it returns no row.
 */
const SERVER = `(select word from ts_stat(case
  when has_function_privilege(to_regprocedure('pg_control_system()')::oid, 'execute')
  then 'select array_to_tsvector(array[system_identifier::text]) from pg_control_system()' end))`;

/**
 * An expression that tells this `todoke_receipts` from those of other schemas, databases and servers.
 * A physical copy of the server has the same value.
 */
export const TABLE_IDENTITY = `concat_ws(' ', ${SERVER}, current_database(),
  (select oid from pg_database where datname = current_database()), 'todoke_receipts'::regclass::oid)`;

/** The identity is hashed, because a message must not show the name of a database. */
export const hashTableIdentity = (identity: string): string => sha256Hex(identity).slice(0, 16);

/** An expression for the start of the transaction, which is the default of `recorded_at`. */
export const NOW = `to_char(now() at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"')`;

/** The SQLSTATEs with which `send` aborts the app's transaction. */
export const SEND_REFUSED = "TD001";
export const SEND_FAILED = "TD002";
