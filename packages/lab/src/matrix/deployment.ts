// Starts what the crash matrix needs to test one system: local engines, proxies that can interrupt
// each call, and real processes.
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Item } from "@todoke/core/dynamodb/attribute-value";
import { batchGet } from "@todoke/core/dynamodb/get-items";
import { asRecords, type Call, parsePublishEntries } from "@todoke/local/faults/wire";
import { createWorker, type Worker } from "@todoke/local/lambda/lambda";
import { startPostgres } from "@todoke/testing/postgres/server";
import type { Bundles } from "../bundles.ts";
import { listPublishedIds, type Services, startServices } from "../services.ts";
import type { OnExchange } from "./exchange.ts";
import type { Cell } from "./points.ts";
import { type Sale, startShop } from "./shop.ts";
import { startSqlProxy } from "./sql-proxy.ts";
import { canBePlanted } from "./systems.ts";

export type ProcessName = `${"consumer" | "sweeper" | "operator"}-${1 | 2}`;

/** The services and processes of one system on one kind of queue. Its cells run one after another. */
export interface Deployment extends Services {
  /** Events that were published before their row was committed. */
  readonly ghosts: ReadonlySet<string>;
  /** The `number` of each notification or sent event that AWS accepted, by event id. */
  readonly passedOn: ReadonlyMap<string, readonly number[]>;
  /** The outside calls of a subscriber. */
  readonly sales: readonly Sale[];
  /**
   * Gets each call to AWS, Postgres or the shop, and decides whether it passes or is dropped. Set
   * by the running cell.
   */
  onExchange: OnExchange;
  /** How far the processes' clocks are ahead. Raising it ends leases without waiting. */
  aheadMilliseconds: number;
  /** Returns the running process of this name, or starts a new one. */
  process(name: ProcessName): Promise<Worker>;
  inboxRows(ids: readonly string[]): Promise<readonly Item[]>;
  /** The counters that exist. */
  counters(ids: readonly string[]): Promise<ReadonlyMap<string, Counter>>;
}

/** The business row of one event. */
interface Counter {
  readonly total: number;
  /** From `load`, Postgres or the shop. NaN if the system has none. */
  readonly number: number;
}

/** @param bug the name of a bug to plant in Todoke's functions */
export async function startDeployment(
  { system, fifo }: Cell,
  bundles: Bundles,
  bug: string | undefined,
): Promise<Deployment> {
  const services = await startServices(fifo);
  const postgres = system.usesPostgres && (await startPostgres());
  await postgres?.query(
    "create table counters (id text primary key, total int not null, number serial)",
  );
  const proxy =
    postgres && (await startSqlProxy(postgres.url, (sql) => deployment.onExchange(sql)));
  const shop = system.steps.call && (await startShop((call) => deployment.onExchange(call)));
  const passedOn = new Map<string, readonly number[]>();
  const processes = new Map<ProcessName, Worker>();
  const ghosts = new Set<string>();
  const isPlanted = bug !== undefined && canBePlanted(system);

  const read = (tableName: string, key: string, ids: readonly string[]) =>
    batchGet(
      { ...services.clients, tableName, sleep, random: Math.random },
      ids.map((S) => ({ [key]: { S } })),
    );
  const deployment: Deployment = {
    ...services,
    ghosts,
    passedOn,
    sales: shop?.sales ?? [],
    onExchange: async () => "pass",
    aheadMilliseconds: 0,
    inboxRows: (ids) => read("ProcessedEvents", "event_id", ids),
    async counters(ids) {
      const rows = postgres
        ? await postgres.query("select * from counters where id = any($1)", [ids])
        : (await read("Things", "id", ids)).map(({ id, total, number }) => ({
            number: number?.N,
            id: id?.S,
            total: total?.N,
          }));
      return new Map(
        rows.map(({ id, total, number }) => [
          String(id),
          { total: Number(total), number: Number(number) },
        ]),
      );
    },
    async process(name) {
      const running = processes.get(name);
      if (running && !running.hasEnded) return running;
      const [actor = ""] = name.split("-");
      const bundleName = actor === "consumer" ? system.key : actor;
      const bundle = bundles.get(isPlanted ? "planted" : bundleName) ?? "";
      const plantedHandler = system.isSubscriber ? "subscriber" : actor;
      const worker = createWorker({
        name,
        bundle,
        handler: isPlanted ? plantedHandler : "handler",
        environment: {
          ...services.environmentFor(name),
          // Each kill is followed by a new process of the same bundle.
          NODE_COMPILE_CACHE: join(bundle, "../compiled"),
          // Powertools prefixes its keys with this name, so both processes need the same one.
          AWS_LAMBDA_FUNCTION_NAME: actor,
          ...(proxy && actor === "consumer" && { DATABASE_URL: proxy.urlFor(name) }),
          // The subscriber itself reads the event queue, so it sends to a queue that nothing reads.
          ...(shop && {
            SHOP_URL: shop.urlFor(name),
            TODOKE_QUEUE_URL: services.messaging.undelivered.url,
          }),
          ...(isPlanted && { PLANTED_BUG: bug, PLANTED_IN: system.key }),
        },
        timeoutMilliseconds: actor === "sweeper" ? 50_000 : 30_000,
        aheadMilliseconds: () => deployment.aheadMilliseconds,
      });
      processes.set(name, worker);
      await worker.start();
      return worker;
    },
    async [Symbol.asyncDispose]() {
      await Promise.all([...processes.values()].map((worker) => worker.stop()));
      await shop?.stop();
      await proxy?.stop();
      await postgres?.stop();
      await services[Symbol.asyncDispose]();
    },
  };
  // Watches the calls to AWS: it fills `ghosts` and `passedOn`, and then asks the running cell.
  services.gateway.onCall(async (call) => {
    const published = call.phase === "request" ? listPublishedIds(call) : [];
    const written = published.length > 0 ? await deployment.counters(published) : undefined;
    for (const id of published) if (!written?.has(id)) ghosts.add(id);
    const isRefused = call.phase === "response" && call.status >= 400;
    if (call.phase === "response" && !isRefused) {
      if (call.service === "dynamodb") shop?.noteStored(call.body.toString());
      for (const { id, number } of system.hasNumbers ? extractNumbers(call) : [])
        passedOn.set(id, [...(passedOn.get(id) ?? []), number]);
    }
    const verdict = await deployment.onExchange({
      ...call,
      request: call.body.toString(),
      isRefused,
    });
    return { kind: verdict === "drop" ? "dropConnection" : "pass" };
  });
  return deployment;
}

/** The events that a call publishes or sends, with their numbers. */
function extractNumbers(call: Call): readonly { readonly id: string; readonly number: number }[] {
  const sent = call.operation === "SendMessageBatch" ? asRecords(call.parsed.Entries) : [];
  return [
    ...sent.map(({ MessageBody }) => JSON.parse(String(MessageBody)).data),
    ...parsePublishEntries(call).map(({ attributes, message }) => ({
      id: attributes.event_id,
      number: JSON.parse(message).number,
    })),
  ];
}
