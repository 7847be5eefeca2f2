// Runs holds-consumer.ts and the sweeper as real processes, with AWS's retries and roles.
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import { defaultIdentity } from "@todoke/local/base/app";
import { sendMessages, toMessage } from "@todoke/local/system/producer";
import type { Overview, RetryingPage } from "@todoke/operations/contract";
import { app } from "@todoke/testing/app/app";
import { awsPauses, startWhole } from "@todoke/testing/app/whole";
import { createScratchDirectory } from "@todoke/testing/dynamodb-engines";
import { startRelay } from "@todoke/testing/postgres/relay";
import type { TestPostgres } from "@todoke/testing/postgres/server";
import { expect, onTestFinished } from "vitest";

const OFTEN = { interval: 10, timeout: 60_000 };
const MOST_WAITING_VIEWS = 4;

export const listIds = (prefix: string, length: number): string[] =>
  Array.from({ length }, (_, index) => `${prefix}-${index}`);

/** The sweeper runs only in `passMinutes`. The system stops when the test ends. */
export async function startHoldSystem(postgres: TestPostgres, { fifo = false } = {}) {
  await postgres.query(`drop table if exists holds; delete from todoke_receipts;
    create table holds (id text, state text)`);
  const directory = await createScratchDirectory();
  const relay = await startRelay(postgres.url);
  const start = (component = "Invoices") =>
    startWhole({
      app: {
        identity: { ...defaultIdentity, name: "shop", component },
        storedAs: "Invoices",
        consumer: {
          module: join(import.meta.dirname, "holds-consumer.ts"),
          environment: { DATABASE_URL: relay.url },
        },
        sweeper: app.sweeper,
        subscribers: {},
        tables: {},
      },
      stateDirectory: directory.path,
      fresh: false,
      fifo,
      concurrency: 1,
      ...awsPauses,
      sweepIntervalSeconds: 86_400,
      onProblem: () => undefined,
    });
  let { system, web, stop } = await start();
  let traffic: { isOn: boolean; ended?: Promise<void> } | undefined;
  onTestFinished(async () => {
    await stopTraffic();
    await stop().finally(() => relay.stop());
    await directory.remove();
  });

  const countMessages = () => system.messaging.inspect(system.messaging.events);
  const isIdle = () => system.consumer.underWay === 0 && countMessages().ready === 0;
  /** Messages that wait for a retry stay. */
  async function settle(): Promise<void> {
    // A batch that the poller has just received is neither ready nor under way.
    const staysIdle = async () => isIdle() && (await wait(100, true)) && isIdle();
    await expect.poll(staysIdle, OFTEN).toBe(true);
  }

  /** On a FIFO queue, the events of one id share a group. */
  async function send(type: string, ids: readonly string[], fields: object = {}): Promise<void> {
    const messages = ids.map((id) => ({
      ...toMessage(JSON.stringify({ type, data: { id, ...fields } })),
      group: id,
    }));
    await sendMessages(system.clients.sqs, system.messaging.events.url, messages);
  }

  async function api(path: string, body?: object) {
    const response = await fetch(`${web.url}/api/v1${path}`, {
      ...(body && { method: "POST", body: JSON.stringify({ reason: "A test", ...body }) }),
      headers: { "content-type": "application/json" },
    });
    expect(response.status).toBe(200);
    return response.json();
  }

  /** Slows each batch of page views down. */
  const slowDown = (milliseconds: number) =>
    system.faults.add({
      operation: "TransactWriteItems",
      match: ({ body }) => body.includes("viewed/"),
      fault: { kind: "delay", milliseconds },
    });

  async function stopTraffic(): Promise<void> {
    if (traffic) traffic.isOn = false;
    await traffic?.ended;
    traffic = undefined;
  }

  /** Sends page views. On a slow machine it sends fewer, because more would be a backlog. */
  function resumeTraffic(): void {
    const started = { isOn: true };
    const sendViews = async () => {
      for (; started.isOn; await wait(100))
        if (countMessages().ready < MOST_WAITING_VIEWS) await send("page.viewed", [randomUUID()]);
    };
    traffic = Object.assign(started, { ended: sendViews() });
  }

  /** A page view that is under way during the move would seem to have waited for that minute. */
  async function moveClockOneMinute(): Promise<void> {
    if (traffic === undefined) return system.moveClock(60);
    await stopTraffic();
    await settle();
    system.moveClock(60);
    resumeTraffic();
  }

  /** The consumer has then worked at the clock's new time. */
  async function waitForBatches(count: number): Promise<void> {
    const countBatches = () => system.gateway.counts(() => true).TransactWriteItems ?? 0;
    const wanted = countBatches() + count;
    await expect.poll(countBatches, OFTEN).toBeGreaterThanOrEqual(wanted);
  }

  /** Under traffic: the consumer has finished the messages that were visible, and has reported that. */
  async function keepUp(): Promise<void> {
    await expect.poll(() => countMessages().ready, OFTEN).toBeLessThan(10);
    // The first can share a batch with those messages, and the second cannot.
    for (const id of [randomUUID(), randomUUID()]) {
      await send("page.viewed", [id]);
      const readStatus = async () =>
        (await fetch(`${web.url}/api/v1/events/viewed%2F${id}`)).status;
      await expect.poll(readStatus, { ...OFTEN, interval: 100 }).toBe(200);
    }
  }

  return {
    get system() {
      return system;
    },
    relay,
    api,
    send,
    settle,
    slowDown,
    waitForBatches,
    countMessages,

    /** Places holds that expire in this many seconds. */
    async placeHolds(ids: readonly string[], seconds: number): Promise<void> {
      const until = new Date(system.clock.now() + seconds * 1_000).toISOString();
      await send("hold.placed", ids, { until });
      const isPlaced = async () =>
        (await postgres.query("select from holds where id = any($1)", [ids])).length === ids.length;
      await expect.poll(isPlaced, OFTEN).toBe(true);
      await (traffic ? keepUp() : settle());
    },

    /** From now on, the queue has page views in each run of the sweeper, and the consumer keeps up. */
    startTraffic(): void {
      slowDown(200);
      resumeTraffic();
    },

    /**
     * Runs the sweeper after each minute.
     *
     * @param work waits until the consumer has done what it can do in that minute
     * @returns why timers wait after each run, or `none`
     */
    async passMinutes(minutes: number, work?: () => Promise<unknown>): Promise<string[]> {
      const reasons: string[] = [];
      for (let minute = 0; minute < minutes; minute++) {
        await moveClockOneMinute();
        await (work?.() ?? (traffic ? keepUp() : settle()));
        expect(await system.sweeper.run()).toMatchObject({ kind: "returned" });
        const sweeper = (await api("/sweeper")) as Overview["sweeper"];
        reasons.push(sweeper.timers_waiting?.reason ?? "none");
      }
      return reasons;
    },

    /** How many holds have each state. */
    async countHolds(): Promise<Record<string, unknown>> {
      const rows = await postgres.query("select state, count(*)::int from holds group by state");
      return Object.fromEntries(rows.map(({ state, count }) => [state, count]));
    },

    waitForRetries: (count: number) =>
      expect.poll(() => api("/overview")).toMatchObject({ retrying: { count } }),

    /** Whether an event has failed in the last minute. Its message is then hidden for two more. */
    async hasJustRetried(): Promise<boolean> {
      const { items } = (await api("/retrying")) as RetryingPage;
      return items.some(({ last_at }) => system.clock.now() - Date.parse(last_at) < 60_000);
    },

    countTimers: async () => Object(await api("/sweeper/timers")).total.count,

    /** `SEVERITY CODE REASON` of each of the overview's causes. */
    async listCauses(): Promise<string[]> {
      const { causes } = (await api("/overview")) as Overview;
      return causes.map(({ severity, code, reason = "" }) =>
        `${severity} ${code} ${reason}`.trim(),
      );
    },

    /** Starts the app again, with the same tables and queues. @param component its new name */
    async restart(component?: string): Promise<void> {
      await stop();
      ({ system, web, stop } = await start(component));
    },
  };
}
