import { resolve } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import { asObject } from "@todoke/core/base/object";
import { version } from "@todoke/core/base/version";
import { type App, defaultIdentity } from "../base/app.ts";
import { UsageError } from "../base/usage-error.ts";
import { appNameOf } from "../lambda/functions.ts";
import { waitingEvents } from "../system/ledger.ts";
import { type Demo, startDemo } from "../system/producer.ts";
import { type System, type SystemSettings, startSystem } from "../system/system.ts";
import { type Flags, parseFlags, usage } from "./flags.ts";
import { messagesIn, messagesOf, runOnce, Stuck } from "./once.ts";
import { readRows } from "./rows.ts";
import { brokenGuarantees, formatSummary } from "./summary.ts";
import {
  formatRows,
  print,
  printAlerts,
  printEqualNames,
  printFailures,
  printLogged,
  printOutput,
  printProblems,
  printWarnings,
  progressOn,
  type Row,
} from "./terminal.ts";

const PORT = 4_600;
const DASHBOARD_PORT = 4_680;

// Only the current user can read the files of this process and its children.
process.umask(0o077);

/** Aborted when a signal ends the run. Its reason is the exit status. */
const ending = new AbortController();
let system: System | undefined;

/** Exits at once on a second signal or during the start. Child processes end with this one. */
function end(status: number): void {
  if (system === undefined || ending.signal.aborted) process.exit(status);
  ending.abort(status);
  setTimeout(() => process.exit(status), 5_000).unref();
}
process.on("SIGINT", () => end(130));
process.on("SIGTERM", () => end(143));
process.on("SIGHUP", () => end(129));
// The reader of a pipe has gone. 141 is the status of SIGPIPE: an unfinished run has not succeeded.
for (const stream of [process.stdout, process.stderr]) stream.on("error", () => end(141));
// `packages/tools/src/run.mjs` forwards signals, but cannot if it is killed itself.
const parent = process.ppid;
const watch = setInterval(() => {
  if (process.env.npm_lifecycle_event === undefined || process.ppid === parent) return;
  clearInterval(watch);
  end(143);
}, 500);
watch.unref();

/** An app, and the command that runs it locally. */
export interface Program extends Pick<SystemSettings, "bundler"> {
  /** What the user types, such as "npm start". */
  readonly command: string;
  /**
   * @param servesRoutes false with `--once`
   * @throws UsageError
   */
  app(stage: string, servesRoutes: boolean): Promise<App>;
  /** Resolves to the folder of the built page. */
  page(): Promise<string>;
  /** Starts sending demo requests to the app's routes. `--once` does not. */
  readonly requests?: (system: System, demo: Demo | undefined) => Promise<DemoRequests>;
}

export interface DemoRequests {
  /** Printed instead of the routes' URLs. */
  readonly rows: readonly Row[];
  stop(): void;
}

/**
 * Runs an app on this machine. The exit status is 0 if all guarantees were kept, 1 if not, and 2
 * for a problem that the user can fix.
 */
export async function run(program: Program, args: readonly string[]): Promise<void> {
  process.exitCode = await main(program, args).catch(explain);
  // In case an open handle keeps the process alive.
  setTimeout(() => process.exit(), 2_000).unref();
}

async function main(program: Program, args: readonly string[]): Promise<number> {
  const flags = parseFlags(args, program.command);
  if (flags.help) {
    process.stdout.write(usage(program.command));
    return 0;
  }
  try {
    const app = await program.app(flags.stage, !flags.once);
    return await (flags.once ? once(flags, app, program) : live(flags, app, program));
  } catch (error) {
    const { code, port } = asObject(error);
    if (typeof port !== "number" || (code !== "EADDRINUSE" && code !== "EACCES")) throw error;
    const flag = port === flags.dashboardPort ? "--dashboard-port" : "--port";
    throw new UsageError(
      code === "EACCES"
        ? `This user may not open port ${port}. Choose another: ${flag} N`
        : `Port ${port} is in use. Stop what uses it, or choose another: ${flag} N`,
    );
  } finally {
    await system?.stop();
  }
}

/**
 * A subscriber that is skipped does not get this run's notifications in a later run.
 *
 * @throws UsageError for an unknown name: a typing error must not let a subscriber send mail
 */
function chooseSubscribers({ subscribers }: App, flags: Flags): App["subscribers"] {
  const all = Object.entries(subscribers);
  const skipped = flags.skipSubscribers.map(
    (name) => all.find(([, { shownAs }]) => shownAs === name)?.[0] ?? name,
  );
  const unknown = skipped.find((name) => !Object.hasOwn(subscribers, name));
  if (unknown !== undefined) {
    const names = all.map(([name, { shownAs }]) => shownAs ?? name).join(", ") || "none";
    throw new UsageError(
      `--skip-subscribers: there is no subscriber "${unknown}". The app has: ${names}`,
    );
  }
  const runs = (name: string) => !flags.noSubscribers && !skipped.includes(name);
  return Object.fromEntries(all.filter(([name]) => runs(name)));
}

/** Says which app runs, and which of its subscribers. */
function appRows(
  { identity = defaultIdentity, subscribers }: App,
  started: System,
): readonly Row[] {
  const running = Object.keys(started.subscribers);
  const skipped = Object.keys(subscribers).filter((name) => !running.includes(name));
  const show = (names: string[]) =>
    names.map((name) => subscribers[name]?.shownAs ?? name).join(", ");
  const warning = "(real code with real effects; see --skip-subscribers and --no-subscribers)";
  return [
    ["App", `${identity.name}, stage ${identity.stage}, region ${identity.region}`],
    ["Subscribers", running.length > 0 ? `${show(running)}  ${warning}` : "none"],
    ...(skipped.length > 0 ? [["Not running", show(skipped)] as const] : []),
  ];
}

async function start(app: App, flags: Flags, bundler: Program["bundler"]): Promise<System> {
  const logFile = resolve(flags.state, "functions.log");
  const nameOf = (from: string) => app.subscribers[appNameOf(from)]?.shownAs ?? appNameOf(from);
  return startSystem({
    app: { ...app, subscribers: chooseSubscribers(app, flags), ...(flags.once && { routes: {} }) },
    stateDirectory: resolve(flags.state),
    engineCacheDirectory: resolve(".todoke/engines"),
    fresh: flags.fresh,
    migrate: flags.migrate,
    rows: readRows(flags, app.tables, print),
    fifo: flags.fifo || app.fifo === true,
    port: flags.once ? flags.port : (flags.port ?? PORT),
    bundler,
    concurrency: 4,
    quickRetries: !flags.once,
    redeliverySeconds: 1,
    sweepIntervalSeconds: flags.once ? 3 : 30,
    watch: !flags.once,
    onProblem: printProblems(),
    onMismatch: printLogged,
    onLogOpened(log) {
      log.onOutcome(printFailures(logFile));
      log.onOutcome(printEqualNames());
      log.onWarning(printWarnings(logFile));
      log.onOutput(printOutput(nameOf));
    },
  });
}

async function once(flags: Flags, app: App, { command, bundler }: Program): Promise<number> {
  const messages = messagesOf(flags, app);
  system = await start(app, flags, bundler);
  if (system.lambdaApi.isPaused) {
    throw new UsageError(`Nothing was sent. Open the dashboard with ${command}, or add --fresh.`);
  }
  print(formatRows(appRows(app, system)));
  const counting = runOnce(system, messages, flags, progressOn(process.stderr));
  const summary = await Promise.race([counting, interrupted()]);
  if (summary === undefined) {
    process.stderr.write(
      `\nInterrupted. The state is kept in ${system.state.directory}. To continue, run the command again without --fresh.\n`,
    );
    return ending.signal.reason;
  }
  await system.checkHandlers();
  // A function may still print something, and the summary must be last.
  await system.stop();
  const log = system.state.path("functions.log");
  print(
    flags.json ? JSON.stringify(summary) : formatSummary(summary, log, command),
    process.stdout,
  );
  return brokenGuarantees(summary).length === 0 ? 0 : 1;
}

async function live(flags: Flags, app: App, program: Program): Promise<number> {
  const { page, bundler } = program;
  system = await start({ ...app, alerts: app.alerts ?? {} }, flags, bundler);
  // Loaded late, because it doubles the load time and `--once` does not need it.
  const { startWeb } = await import("../web/web.ts");
  const { gateway, messaging, state } = system;
  const demo = startDemo(system);
  const web = await startWeb({
    system,
    demo,
    auth: flags.auth,
    ports: flags.dashboardPort === undefined ? [DASHBOARD_PORT, 0] : [flags.dashboardPort],
    page: page(),
  });
  system.onAlert(printAlerts(web.url));
  // Its last run may be long ago, and the overview would report it as late.
  system.sweeper.run().catch(() => {});
  const requests = await program.requests?.(system, demo);
  const routes = Object.entries(system.routes).map(
    ([name, url]): Row => ["Route", `${url}  ${name}`],
  );
  const { unlinkedRoutes = [], identity = defaultIdentity } = app;
  const unlinked = unlinkedRoutes.map(
    (name): Row => ["Not served", `${name}  has a URL, but does not link ${identity.component}`],
  );
  const rows: readonly Row[] = [
    ["Dashboard", web.url],
    ...Object.entries(web.tokens),
    ...(requests?.rows ?? [
      ...routes,
      ...unlinked,
      ["Your server", "npx todoke exec -- COMMAND  runs it with all links"],
    ]),
    [
      "AWS endpoint",
      `http://127.0.0.1:${gateway.port}  for SQS, SNS and DynamoDB; any credentials`,
    ],
    ["Event queue", messaging.events.name],
    ...(demo ? [] : [["Send events", `to that queue, or at ${web.url}/sandbox`] as const]),
    ...appRows(app, system),
    ["State", `${state.directory}  functions.log has the outcome of each event`],
  ];
  print(
    `\nTodoke ${version} is running. Ctrl-C stops it.\n\n${formatRows(rows)}\n`,
    process.stdout,
  );

  const counts: Record<string, number> = {};
  system.onOutcome(({ service, outcome }) => {
    const name = service === "consumer" ? outcome : `subscriber ${outcome}`;
    counts[name] = (counts[name] ?? 0) + 1;
  });
  const progress = progressOn(process.stdout);
  while (!ending.signal.aborted) {
    const { skipped = 0, "dead-lettered": dead = 0, "subscriber done": handled = 0 } = counts;
    const rolledBack = counts["rolled-back"] ? `   rolled back ${counts["rolled-back"]}` : "";
    // The index cannot be read during a reset or an injected outage.
    const waiting = await waitingEvents(system).then(
      ({ size }) => size,
      () => "?",
    );
    progress(
      `  published ${system.notifications.count}   handled by subscribers ${handled}   duplicates ${skipped}   dead letters ${dead}${rolledBack}   in the queue ${messagesIn(system, messaging.events)}   not yet published ${waiting}`,
    );
    await wait(1_000, undefined, { signal: ending.signal }).catch(() => {});
  }
  process.stdout.write("\nStopping. Queued messages are kept for the next start.\n");
  requests?.stop();
  await demo?.stop();
  await web.stop();
  return 0;
}

/** Resolves when a signal ends the run. */
const interrupted = (): Promise<undefined> =>
  new Promise((resolve) => {
    ending.signal.addEventListener("abort", () => resolve(undefined));
  });

/** Prints one line for what the user can fix, and a stack trace otherwise. @returns the exit status */
function explain(error: unknown): number {
  if (error instanceof UsageError || error instanceof Stuck) {
    print(error.message);
    return error instanceof Stuck ? 1 : 2;
  }
  // An error in the app's sources, from esbuild or Node. Its message names the file.
  const isMissing = /^ERR_(MODULE_NOT_FOUND|PACKAGE_PATH_NOT_EXPORTED)$/.test(
    String(asObject(error).code),
  );
  if (error instanceof Error && (isMissing || "warnings" in error)) {
    process.stderr.write(`${error.message}\n`);
    return 2;
  }
  process.stderr.write(`${error instanceof Error ? (error.stack ?? error.message) : error}\n`);
  return 1;
}
