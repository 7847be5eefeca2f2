// Runs timers-consumer.ts and the sweeper as real processes, with the roles that they have on AWS.
import { join } from "node:path";
import { asObject } from "@todoke/core/base/object";
import type { Rule } from "@todoke/local/faults/faults";
import { pass } from "@todoke/local/faults/gateway";
import { asRecords } from "@todoke/local/faults/wire";
import { sendMessages, toMessage } from "@todoke/local/system/producer";
import { app } from "@todoke/testing/app/app";
import { awsPauses, startWhole } from "@todoke/testing/app/whole";
import { createScratchDirectory } from "@todoke/testing/dynamodb-engines";
import type { TestPostgres } from "@todoke/testing/postgres/server";
import { createDirectRows } from "@todoke/testing/world";
import { expect } from "vitest";

/** The tables that a restore takes back, with the name of their key. */
const RESTORED_TABLES = { ProcessedEvents: "event_id", Counts: "name" };

const OFTEN = { interval: 10 };

/**
 * The sweeper runs only when the test says so, and the messages of a killed consumer return only when
 * the test moves the clock. `stop` and `restart` throw if IAM has denied a call.
 */
export async function startTimerSystem(postgres: TestPostgres, { fifo }: { fifo: boolean }) {
  await postgres.query(`drop table if exists orders, reminders; delete from todoke_receipts;
    create table orders (id text); create table reminders (id text)`);
  await using cleanup = new AsyncDisposableStack();
  const directory = await createScratchDirectory();
  cleanup.defer(directory.remove);
  /** The `data.id` of each message that SQS has accepted from the sweeper, also of copies. */
  const sentIds: string[] = [];

  async function start() {
    const started = await startWhole({
      app: {
        consumer: {
          module: join(import.meta.dirname, "timers-consumer.ts"),
          environment: { DATABASE_URL: postgres.url },
        },
        sweeper: app.sweeper,
        subscribers: {},
        tables: { Counts: { fields: { name: "string" }, primaryIndex: { hashKey: "name" } } },
      },
      stateDirectory: directory.path,
      fresh: false,
      fifo,
      concurrency: 1,
      ...awsPauses,
      sweepIntervalSeconds: 86_400,
      onProblem: () => undefined,
    });
    // Faults come first at the gateway, so this listener does not see a call that they stop.
    started.system.gateway.onCall(({ caller, operation, phase, parsed }) => {
      if (caller === "sweeper" && operation === "SendMessageBatch" && phase === "request") {
        for (const { MessageBody } of asRecords(parsed.Entries))
          sentIds.push(JSON.parse(String(MessageBody)).data.id);
      }
      return pass;
    });
    return { ...started, rows: createDirectRows(started.system.clients.dynamodb) };
  }
  let { system, web, rows, stop } = await start();
  cleanup.defer(() => stop());

  const isConsumerIdle = () => system.consumer.underWay === 0;
  const isQueueEmpty = () => system.messaging.oldestIn(system.messaging.events) === undefined;
  const drain = () => expect.poll(() => isQueueEmpty() && isConsumerIdle(), OFTEN).toBe(true);

  async function send(type: string, payloads: readonly object[]): Promise<void> {
    const messages = payloads.map((data) => toMessage(JSON.stringify({ type, data })));
    await sendMessages(system.clients.sqs, system.messaging.events.url, messages);
  }

  /** Sends SIGKILL to the process that makes the first such call. */
  const planKill = (rule: Rule) =>
    system.faults.add({ ...rule, times: 1, onHit: ({ caller }) => system.kill(caller) });

  const running = cleanup.move();
  return {
    stop: () => running.disposeAsync(),
    sentIds,
    now: () => system.clock.now(),
    moveClockTo: (time: number) => system.moveClock((time - system.clock.now()) / 1_000),
    addFault: (rule: Rule) => system.faults.add(rule),

    async restart() {
      await stop();
      ({ system, web, rows, stop } = await start());
    },

    async deliver(type: string, payloads: readonly object[]) {
      await send(type, payloads);
      await drain();
    },

    /** Sends one event, and kills the consumer at this call. The message stays hidden until `redeliver`. */
    async deliverAndKill(type: string, payload: object, rule: Rule) {
      const kill = planKill(rule);
      await send(type, [payload]);
      await expect
        .poll(() => (kill.hits > 0 || isQueueEmpty()) && isConsumerIdle(), OFTEN)
        .toBe(true);
      expect(kill.hits, "kills of the consumer").toBe(1);
      expect(isQueueEmpty(), "the killed consumer has finished its message").toBe(false);
    },

    async redeliver() {
      system.moveClock(3_600);
      await drain();
    },

    /** Runs the sweeper, and waits until the consumer has handled what it has sent. */
    async sweep() {
      expect(await system.sweeper.run()).toMatchObject({ kind: "returned" });
      await drain();
    },

    async sweepAndKill(rule: Rule) {
      const kill = planKill({ ...rule, caller: "sweeper" });
      const { kind } = await system.sweeper.run();
      expect({ kills: kill.hits, kind }).toEqual({ kills: 1, kind: "crashed" });
      await drain();
    },

    /** @returns the function that takes the inbox and the business table back to this moment */
    async backUp() {
      const backups = await Promise.all(
        Object.entries(RESTORED_TABLES).map(async ([table, key]) => ({
          table,
          key,
          items: await rows.all(table),
        })),
      );
      return async () => {
        for (const { table, key, items } of backups) {
          for (const item of await rows.all(table)) await rows.delete(table, { [key]: item[key] });
          for (const item of items) await rows.put(table, item);
        }
      };
    },

    /** The event id of each stored timer, sorted. */
    async listTimers() {
      const items = await rows.all("ProcessedEvents");
      const timers = items.filter(({ event_id }) => String(event_id).startsWith("timer\t"));
      expect(
        timers.filter(({ ttl }) => ttl !== undefined),
        "timers that expire",
      ).toEqual([]);
      return timers.map(({ event_id }) => String(event_id).split("\t")[1]).sort();
    },

    /** The name of each count with this prefix, once for each time that it was counted, sorted. */
    async listCounted(prefix: string) {
      return (await rows.all("Counts"))
        .flatMap(({ name, times }) => Array.from({ length: Number(times) }, () => String(name)))
        .filter((name) => name.startsWith(prefix))
        .sort();
    },

    listSqlRows: async (table: "orders" | "reminders") =>
      (await postgres.query(`select id from ${table}`)).map(({ id }) => id).sort(),

    /** `EVENT_ID REASON`, sorted. */
    listDeadLetters: async () =>
      (await rows.all("TodokeDeadLetters"))
        .filter(({ sk }) => sk === "row")
        .map(({ event_id, reason }) => `${event_id} ${reason}`)
        .sort(),

    listErrorCases: async () =>
      (await rows.all("TodokeDeadLetters"))
        .filter(({ sk }) => sk === "row")
        .map(({ error_facts }) => asObject(error_facts).case),

    /** The tasks for which the overview has the problem `task_failing`. */
    async listFailingTasks() {
      // The API keeps an overview for some seconds.
      system.moveClock(11);
      const overview = await (await fetch(`${web.url}/api/v1/overview`)).json();
      return asRecords(Object(overview).causes)
        .filter(({ code }) => code === "task_failing")
        .map(({ reason }) => reason);
    },
  };
}
