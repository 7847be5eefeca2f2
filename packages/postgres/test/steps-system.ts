// Runs steps-app.ts as real processes, with a mail service and a shop on loopback.
import { once } from "node:events";
import { createServer } from "node:http";
import { join } from "node:path";
import { asObject } from "@todoke/core/base/object";
import type { Rule } from "@todoke/local/faults/faults";
import { pass } from "@todoke/local/faults/gateway";
import { sendMessages, toMessage } from "@todoke/local/system/producer";
import { app } from "@todoke/testing/app/app";
import { awsPauses, startWhole } from "@todoke/testing/app/whole";
import { startRelay } from "@todoke/testing/postgres/relay";
import { startPostgres } from "@todoke/testing/postgres/server";
import { createDirectRows } from "@todoke/testing/world";
import { expect } from "vitest";

export type Database = "DynamoDB" | "Postgres";

/** What ends the first attempt of the subscriber. */
export type Interruption =
  /** SIGKILL at a call to AWS. */
  | { readonly at: "AWS"; readonly rule: Rule }
  /** SIGKILL while `COMMIT` is on its way. If it `arrives`, it does so after the kill. */
  | { readonly at: "COMMIT"; readonly arrives: boolean }
  | {
      readonly at: "mail" | "shop";
      readonly fault: "kill before" | "kill after" | "status 503" | "no answer";
    };

const OFTEN = { interval: 10 };

/** A message that has failed returns only when the test calls `redeliver`. */
export async function startStepsSystem() {
  await using cleanup = new AsyncDisposableStack();
  const postgres = await startPostgres();
  cleanup.defer(() => postgres.stop());
  await postgres.query("create table booked (id text)");
  const relay = await startRelay(postgres.url);
  cleanup.defer(relay.stop);

  /** The path of each request that a service has accepted. */
  const accepted: string[] = [];
  let outsideFault: Extract<Interruption, { at: "mail" | "shop" }> | undefined;
  const outside = createServer(({ url = "" }, response) => {
    const fault = url.startsWith(`/${outsideFault?.at}/`) ? outsideFault?.fault : undefined;
    if (fault) outsideFault = undefined;
    if (fault === undefined || fault === "kill after") accepted.push(url);
    if (fault === undefined) response.end(`number ${accepted.length}`);
    else if (fault === "status 503") response.writeHead(503).end();
    else if (fault !== "no answer") killSubscriber();
  });
  await once(outside.listen(0, "127.0.0.1"), "listening");
  cleanup.defer(() => outside.close().closeAllConnections());

  const module = join(import.meta.dirname, "steps-app.ts");
  const environment = {
    DATABASE_URL: relay.url,
    OUTSIDE_URL: `http://127.0.0.1:${asObject(outside.address()).port}`,
  };
  const subscriber = { module, export: "subscriber", environment };
  const { system, stop } = await startWhole({
    app: {
      consumer: { module, export: "consumer" },
      sweeper: app.sweeper,
      subscribers: {
        Orders: { ...subscriber, types: ["order.placed"] },
        Rushed: { ...subscriber, types: ["order.rushed"], timeoutSeconds: 10 },
      },
      tables: { Counts: { fields: { name: "string" }, primaryIndex: { hashKey: "name" } } },
    },
    concurrency: 1,
    ...awsPauses,
    quickRetries: false,
    sweepIntervalSeconds: 86_400,
    onProblem: () => undefined,
  });
  cleanup.defer(stop);
  const { messaging } = system;
  const rows = createDirectRows(system.clients.dynamodb);

  let lastSubscriber = "";
  system.gateway.onCall(({ caller }) => {
    if (caller.startsWith("subscriber-")) lastSubscriber = caller;
    return pass;
  });
  const killSubscriber = () => system.kill(lastSubscriber);

  const sources = [system.consumer, ...Object.values(system.subscribers)];
  const isIdle = () => sources.every(({ underWay }) => underWay === 0);
  const areQueuesEmpty = () =>
    [messaging.events, ...Object.values(messaging.subscriberQueues)].every(
      (queue) => messaging.oldestIn(queue) === undefined,
    );

  /** @returns a function that says whether the interruption has happened */
  function plan(interruption: Interruption): () => boolean {
    if (interruption.at === "AWS") {
      const { rule } = interruption;
      const kill = system.faults.add({
        ...rule,
        match: (call) => call.caller.startsWith("subscriber-") && rule.match?.(call) !== false,
        times: 1,
        onHit: ({ caller }) => system.kill(caller),
      });
      return () => kill.hits > 0;
    }
    if (interruption.at === "COMMIT") {
      // In Postgres's protocol, a query is `Q`, four bytes of length, and its text.
      relay.plan(/^Q.{4}commit/is, interruption.arrives ? "late" : "hang");
      return () => !relay.hasUnusedFault();
    }
    outsideFault = interruption;
    return () => outsideFault === undefined;
  }

  const running = cleanup.move();
  return {
    stop: () => running.disposeAsync(),
    countKills: () => system.killed,

    async deliverAndInterrupt(id: string, database: Database, interruption: Interruption) {
      const hasHappened = plan(interruption);
      const timesOut = "fault" in interruption && interruption.fault === "no answer";
      const type = timesOut ? "order.rushed" : "order.placed";
      const message = toMessage(JSON.stringify({ type, data: { id, database } }));
      await sendMessages(system.clients.sqs, messaging.events.url, [message]);
      await expect.poll(hasHappened, OFTEN).toBe(true);
      if (interruption.at === "COMMIT") killSubscriber();
      await expect.poll(isIdle, OFTEN).toBe(true);
    },

    async redeliver() {
      system.moveClock(3_600);
      await expect.poll(() => areQueuesEmpty() && isIdle(), OFTEN).toBe(true);
    },

    async countRows(id: string, database: Database) {
      if (database === "Postgres")
        return (await postgres.query("select id from booked where id = $1", [id])).length;
      return (await rows.get("Counts", { name: `${id}/booked` }))?.times ?? 0;
    },

    async hasReceipt(id: string) {
      const items = [...(await rows.all("OrdersInbox")), ...(await rows.all("RushedInbox"))];
      return items.some(({ event_id, done_at }) => String(event_id).endsWith(`/${id}`) && done_at);
    },

    countAccepted: (service: "mail" | "shop", id: string) =>
      accepted.filter((url) => url === `/${service}/${id}`).length,

    /** How often the consumer has applied each of the two follow-ups. */
    countFollowUps: (id: string) =>
      Promise.all(
        ["seen", "label"].map(
          async (name) => (await rows.get("Counts", { name: `${id}/${name}` }))?.times ?? 0,
        ),
      ),

    hasFailures: async () =>
      (await rows.all("TodokeDeadLetters")).length > 0 ||
      messaging.oldestIn(messaging.undelivered) !== undefined,
  };
}
