import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Item } from "@todoke/core/dynamodb/attribute-value";
import { batchGet } from "@todoke/core/dynamodb/get-items";
import { createWorker, type Worker } from "@todoke/local/lambda/lambda";
import { startPostgres } from "@todoke/postgres/test/server";
import type { Bundles } from "../bundles.ts";
import { publishedBy, type Services, startServices } from "../services.ts";
import type { OnExchange } from "./exchange.ts";
import type { Cell } from "./points.ts";
import { startSqlProxy } from "./sql-proxy.ts";

export type ProcessName = `${"consumer" | "sweeper" | "operator"}-${1 | 2}`;

/** The services and processes of one system on one kind of queue. Its cells run one after another. */
export interface Deployment extends Services {
  /** Events that were published before their row was committed. */
  readonly ghosts: ReadonlySet<string>;
  /** Set by the running cell. */
  onExchange: OnExchange;
  /** How far the processes' clocks are ahead. Raising it ends leases without waiting. */
  aheadMilliseconds: number;
  /** Returns the running process of this name, or starts a new one. */
  process(name: ProcessName): Promise<Worker>;
  inboxRows(ids: readonly string[]): Promise<readonly Item[]>;
  /** The values of the counters that exist. */
  totals(ids: readonly string[]): Promise<ReadonlyMap<string, number>>;
}

/** @param bug the name of a bug to plant in Todoke's consumer, sweeper and jobs */
export async function startDeployment(
  { system, fifo }: Cell,
  bundles: Bundles,
  bug: string | undefined,
): Promise<Deployment> {
  const services = await startServices(fifo);
  const postgres = system.usesPostgres && (await startPostgres());
  await postgres?.query("create table counters (id text primary key, total int not null)");
  const proxy =
    postgres && (await startSqlProxy(postgres.url, (sql) => deployment.onExchange(sql)));
  const processes = new Map<ProcessName, Worker>();
  const ghosts = new Set<string>();
  const isPlanted = bug !== undefined && system.isTodoke && !system.isSubscriber;

  const read = (tableName: string, key: string, ids: readonly string[]) =>
    batchGet(
      { ...services.clients, tableName, sleep, random: Math.random },
      ids.map((S) => ({ [key]: { S } })),
    );
  const deployment: Deployment = {
    ...services,
    ghosts,
    onExchange: async () => "pass",
    aheadMilliseconds: 0,
    inboxRows: (ids) => read("ProcessedEvents", "event_id", ids),
    async totals(ids) {
      const rows = postgres
        ? await postgres.query("select * from counters where id = any($1)", [ids])
        : (await read("Things", "id", ids)).map(({ id, total }) => ({
            id: id?.S,
            total: total?.N,
          }));
      return new Map(rows.map(({ id, total }) => [String(id), Number(total)]));
    },
    async process(name) {
      const running = processes.get(name);
      if (running && !running.hasEnded) return running;
      const [actor = ""] = name.split("-");
      const own = actor === "consumer" ? system.key : actor;
      const bundle = bundles.get(isPlanted ? "planted" : own) ?? "";
      const worker = createWorker({
        name,
        bundle,
        handler: isPlanted ? actor : "handler",
        environment: {
          ...services.environmentFor(name),
          // Each kill is followed by a new process of the same bundle.
          NODE_COMPILE_CACHE: join(bundle, "../compiled"),
          // Powertools prefixes its keys with this name, so both processes need the same one.
          AWS_LAMBDA_FUNCTION_NAME: actor,
          ...(proxy && actor === "consumer" && { DATABASE_URL: proxy.urlFor(name) }),
          ...(isPlanted && { PLANTED_BUG: bug }),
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
      await proxy?.stop();
      await postgres?.stop();
      await services[Symbol.asyncDispose]();
    },
  };
  services.gateway.onCall(async (call) => {
    const published = call.phase === "request" ? publishedBy(call) : [];
    const written = published.length > 0 ? await deployment.totals(published) : undefined;
    for (const id of published) if (!written?.has(id)) ghosts.add(id);
    const isRefused = call.phase === "response" && call.status >= 400;
    const verdict = await deployment.onExchange({
      ...call,
      request: call.body.toString(),
      isRefused,
    });
    return { kind: verdict === "drop" ? "dropConnection" : "pass" };
  });
  return deployment;
}
