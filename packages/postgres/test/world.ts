import { randomUUID } from "node:crypto";
import { sleep } from "@todoke/core/base/time";
import type { Outcome } from "@todoke/core/consumer/result";
import {
  type BusinessWrite,
  createRegistry,
  defineEvent,
  type EventContext,
} from "@todoke/core/definition/event";
import { LOST_WORK } from "@todoke/core/diagnostics/warning-table";
import type { Warning } from "@todoke/core/diagnostics/warnings";
import { wireConsumer } from "@todoke/core/wiring/consumer";
import { startRelay } from "@todoke/testing/postgres/relay";
import { startPostgres } from "@todoke/testing/postgres/server";
import { createQueueRecord, type RecordOptions } from "@todoke/testing/queue-record";
import { startWorld, type WorldOptions } from "@todoke/testing/world";
import { z } from "zod";
import type { PostgresWrite } from "../src/recorder.ts";
import type { SqlTransaction } from "../src/write.ts";

const Invoice = z.object({
  id: z.string(),
  customer: z.string(),
  yen: z.number(),
  note: z.string(),
});
export type Invoice = z.infer<typeof Invoice>;

export const invoice = (values: Partial<Invoice> = {}): Invoice => ({
  id: randomUUID(),
  customer: "hanako",
  yen: 100,
  note: "",
  ...values,
});

const TABLES = `
  create table balances (id text primary key, yen int not null);
  create table invoices (
    id text primary key,
    customer text references balances deferrable initially deferred,
    yen int check (yen > 0)
  )`;

export type Write = (invoice: Invoice, context: EventContext) => readonly BusinessWrite[];
export type SqlWorld = Awaited<ReturnType<typeof startSqlWorld>>;

/** The real consumer with DynamoDB, SNS, SQS and Postgres. */
export async function startSqlWorld(options?: WorldOptions) {
  const [aws, postgres] = await Promise.all([startWorld(options), startPostgres()]);
  await postgres.query(TABLES);
  const relay = await startRelay(postgres.url);
  const inbox = {
    dynamodb: aws.client("consumer"),
    tableName: "ProcessedEvents",
    sleep,
    random: Math.random,
  };

  /** One function instance. */
  function consumer(write: Write) {
    const invoicePaid = defineEvent({
      type: "invoice.paid",
      schema: Invoice,
      eventId: ({ id }) => id,
      write,
      notify: ({ id }) => ({ body: { id } }),
    });
    const warnings = new Set<string>();
    const alerts = new Set<string>();
    function warn({ code, isOnlyLogged }: Warning): void {
      warnings.add(code);
      if (LOST_WORK.has(code) && !isOnlyLogged) alerts.add(code);
    }
    const processor = wireConsumer({
      ...aws.host,
      ...inbox,
      registry: createRegistry([invoicePaid]),
      warn,
    });
    async function deliver(
      invoices: readonly Invoice[],
      {
        timeLeft = () => 30_000,
        envelope,
        ...options
      }: RecordOptions & { timeLeft?: () => number; envelope?: object } = {},
    ): Promise<Outcome[]> {
      const records = invoices.map((data) =>
        createQueueRecord(
          { type: "invoice.paid", data, ...envelope },
          { messageId: randomUUID(), ...options },
        ),
      );
      return (await processor.process(records, timeLeft)).events.map(({ outcome }) => outcome);
    }
    return Object.assign(deliver, { processor, warnings, alerts });
  }

  return {
    aws,
    postgres,
    relay,
    inbox,
    consumer,
    balance: async () =>
      (await postgres.query("select sum(yen)::int as yen from balances"))[0]?.yen,
    receipts: async () => (await postgres.query("select from todoke_receipts")).length,
    async reset() {
      relay.isDown = false;
      await aws.reset();
      await postgres.query(`delete from invoices; delete from balances; delete from todoke_receipts;
        delete from todoke_notifications;
        insert into balances values ('hanako', 0), ('taro', 0)`);
    },
    async stop() {
      relay.stop();
      await Promise.all([aws.stop(), postgres.stop()]);
    },
  };
}

/** Runs a transaction without an event. @returns undefined after a commit */
export function failureOf([write]: SqlTransaction) {
  // The public type hides these fields.
  const { database, writeRows } = write as PostgresWrite;
  const request = { component: "", receipt: undefined, milliseconds: 60_000 };
  return database.transact(request, (_, run) => run(writeRows).then(() => undefined));
}

export { summarizeOutcomes } from "@todoke/testing/load-world";

/** Gives the first transaction one second, and later ones the usual time. */
export function shortFirstTry(relay: SqlWorld["relay"]) {
  return { timeLeft: () => (relay.hasUnusedFault() ? 5_000 : 30_000) };
}
