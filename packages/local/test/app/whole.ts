import { join } from "node:path";
import { startDemo } from "../../src/system/producer.ts";
import { type System, type SystemSettings, startSystem } from "../../src/system/system.ts";
import { startWeb, type Web, type WebOptions } from "../../src/web/web.ts";
import { cacheDirectory, scratchDirectory } from "../engines/dynamodb-engines.ts";
import { app } from "./app.ts";

export interface Whole {
  readonly system: System;
  readonly web: Web;
  stop(): Promise<void>;
}

/**
 * Starts the tests' app with page and API, as `npm start` does, but without continuous demo events.
 *
 * @param options.page by default the page is never built
 */
export async function startWhole({
  auth = "none",
  page = new Promise<string>(() => {}),
  ...settings
}: Partial<Pick<WebOptions, "auth" | "page">> & Partial<SystemSettings> = {}): Promise<Whole> {
  await using cleanup = new AsyncDisposableStack();
  const directory = await scratchDirectory();
  cleanup.defer(directory.remove);
  const system = await startSystem({
    app,
    stateDirectory: join(directory.path, "state"),
    engineCacheDirectory: cacheDirectory,
    ...{ fresh: true, fifo: false, concurrency: 2, redeliverySeconds: 1, sweepIntervalSeconds: 60 },
    onProblem: (problem) => void process.stderr.write(`${problem}\n`),
    ...settings,
  });
  cleanup.defer(system.stop);
  const demo = startDemo(system);
  if (demo) demo.on = false;
  cleanup.defer(async () => demo?.stop());
  const web = await startWeb({ system, demo, auth, ports: [0], page });
  cleanup.defer(web.stop);
  const running = cleanup.move();
  return { system, web, stop: () => running.disposeAsync() };
}
