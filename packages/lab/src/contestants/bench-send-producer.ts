// The producer that `bench/send.ts` measures.
import { randomUUID } from "node:crypto";
import { send } from "@todoke/lambda/send";
import { pool } from "./bench-postgres-rows.ts";
import { counterRaised } from "./bench-send-event.ts";

/** What the bench tells the producer to do in one invocation. */
export interface Order {
  /** When the producer calls `send`. */
  readonly sends: "after the commit" | "with tx";
  readonly events: number;
  readonly end: "commit" | "rollback";
}

/** Writes one row in a transaction, and sends events about it with one call. */
export async function handler({ sends, events, end }: Order): Promise<void> {
  const payloads = Array.from({ length: events }, () => ({ id: randomUUID(), counter: "", by: 1 }));
  const tx = await pool.connect();
  try {
    await tx.query("begin");
    await tx.query("insert into entries values ($1)", [randomUUID()]);
    if (sends === "with tx") await send(counterRaised, payloads, { tx });
    await tx.query(end);
  } finally {
    tx.release();
  }
  if (sends === "after the commit") await send(counterRaised, payloads);
}
