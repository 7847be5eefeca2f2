import { asObject } from "@todoke/core/base/object";

/** Reads `todoke_receipts` for `todoke recover`. It never writes. */
export interface ReceiptReader {
  /** The event types of the receipts whose id starts with `prefix`. */
  types(component: string, prefix: string): Promise<ReadonlySet<string>>;
  /** Those of `ids` that have a receipt, each with its event type. */
  existing(component: string, ids: readonly string[]): Promise<ReadonlyMap<string, string>>;
  close(): Promise<void>;
}

/** @throws Error if `pg` is not installed, or if this user cannot see all receipts */
export async function openReceiptReader(connectionString: string): Promise<ReceiptReader> {
  const { default: pg } = await import("pg").catch((cause: unknown) => {
    throw new Error("This command needs the package pg. Run: npm install --save-dev pg", { cause });
  });
  const pool = new pg.Pool({
    connectionString,
    max: 1,
    connectionTimeoutMillis: 30_000,
    allowExitOnIdle: true,
  });
  // The pool replaces a connection that breaks while it is idle.
  pool.on("error", () => undefined);
  const query = async <Row extends string[]>(text: string, values: unknown[] = []) => {
    try {
      return (await pool.query<Row>({ text, values, rowMode: "array" })).rows;
    } catch (cause) {
      const { message, code } = asObject(cause);
      throw new Error(`Cannot read todoke_receipts: ${message || code}. Check DATABASE_URL`, {
        cause,
      });
    }
  };
  const queryColumn = async (text: string, values?: unknown[]): Promise<ReadonlySet<string>> =>
    new Set((await query(text, values)).flat());
  if ((await queryColumn("select row_security_active('todoke_receipts')::text")).has("true")) {
    throw new Error("Row-level security can hide receipts from this user. Connect as their owner");
  }
  return {
    types: (component, prefix) =>
      queryColumn(
        "select distinct event_type from todoke_receipts where component = $1 and starts_with(event_id, $2)",
        [component, prefix],
      ),
    existing: async (component, ids) =>
      new Map(
        await query<[string, string]>(
          "select event_id, event_type from todoke_receipts where component = $1 and event_id = any($2)",
          [component, ids],
        ),
      ),
    close: () => pool.end(),
  };
}
