import { join } from "node:path";
import { type CallListener, pass } from "@todoke/local/faults/gateway";
import type { Pauses } from "@todoke/local/lambda/retries";
import { startDemo } from "@todoke/local/system/producer";
import { type SystemSettings, startSystem } from "@todoke/local/system/system";
import { startWeb, type WebOptions } from "@todoke/local/web/web";
import { createScratchDirectory } from "../dynamodb-engines.ts";
import { createLocalIam } from "../iam/local-iam.ts";
import { app } from "./app.ts";
import { cachedBundler } from "./bundles.ts";

/** For `startWhole`: the quick pauses, and then the visibility timeout. `moveClock` ends them. */
export const awsPauses: Pauses = { quickRetries: true, redeliverySeconds: undefined };

/**
 * Starts the tests' app with page and API, as `npm start` does, but without continuous demo events.
 * By default, every retry comes after one second.
 *
 * @param options.page by default the page is never built
 */
export async function startWhole({
  auth = "none",
  page = new Promise<string>(() => {}),
  ...settings
}: Partial<Pick<WebOptions, "auth" | "page">> & Partial<SystemSettings> = {}) {
  await using cleanup = new AsyncDisposableStack();
  const directory = await createScratchDirectory();
  cleanup.defer(directory.remove);
  const system = await startSystem({
    app,
    bundler: cachedBundler,
    stateDirectory: join(directory.path, "state"),
    fresh: true,
    fifo: false,
    concurrency: 2,
    staysWarm: true,
    quickRetries: false,
    redeliverySeconds: 1,
    sweepIntervalSeconds: 60,
    onProblem: (problem) => void process.stderr.write(`${problem}\n`),
    ...settings,
  });
  cleanup.defer(system.stop);
  // These policies are those of one component. They would deny each call of a second one.
  if (system.components.length === 1) {
    const iam = await createLocalIam(system.messaging, system.tables);
    system.gateway.onCall(iam.onCall);
    cleanup.defer(iam.assertNoDenials);
  }
  system.gateway.onCall(skipSweepersWait);
  const demo = startDemo(system);
  if (demo) demo.on = false;
  cleanup.defer(async () => demo?.stop());
  const web = await startWeb({ system, demo, auth, ports: [0], page });
  cleanup.defer(web.stop);
  const running = cleanup.move();
  return { system, web, stop: () => running.disposeAsync() };
}

/**
 * The sweeper waits a second for more messages, because SQS can miss messages without a wait. The
 * local engine misses none, so tests skip that wait.
 */
const skipSweepersWait: CallListener = ({ caller, operation, parsed }) => {
  if (caller !== "sweeper" || operation !== "ReceiveMessage") return pass;
  const body = Buffer.from(JSON.stringify({ ...parsed, WaitTimeSeconds: 0 }));
  return { kind: "change", body, mapAnswer: (response) => response };
};
