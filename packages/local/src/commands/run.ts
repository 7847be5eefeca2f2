// The `start` command, behind `npm start` and `todoke start`. It runs the local system until
// Ctrl-C, or with `--once` until the input is processed.
import { resolve } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import { asObject } from "@todoke/core/base/object";
import {
  type App,
  changeComponents,
  collectSubscribers,
  listDeclaredComponents,
  type Message,
} from "../base/app.ts";
import { OtherComponentFailed, UsageError } from "../base/usage-error.ts";
import { toDeclaredName } from "../lambda/functions.ts";
import { countOpenDeadLetters, scanWaitingEvents } from "../system/ledger.ts";
import { type Demo, startDemo } from "../system/producer.ts";
import { type System, type SystemSettings, startSystem } from "../system/system.ts";
import type { Web } from "../web/web.ts";
import { buildAppRows, type DemoRoute, formatBanner } from "./banner.ts";
import { type Flags, formatUsage, parseFlags } from "./flags.ts";
import { countMessagesInQueue, loadMessagesToSend, runOnce, Stuck } from "./once.ts";
import { readRows } from "./rows.ts";
import { findBrokenGuarantees, formatSummary, sum } from "./summary.ts";
import {
  createAlertPrinter,
  createFailurePrinter,
  createNameClashPrinter,
  createOutputPrinter,
  createProblemPrinter,
  createProgress,
  createWarningPrinter,
  formatRows,
  print,
  printLogged,
} from "./terminal.ts";

const PORT = 4_600;
const DASHBOARD_PORT = 4_680;

// Only the current user can read the files of this process and its children.
process.umask(0o077);

/** Aborted when a signal ends the run. Its reason is the exit status. */
const ending = new AbortController();
let system: System | undefined;

/** Exits at once on a second signal or during the start. Child processes end with this one. */
function endRun(status: number): void {
  if (system === undefined || ending.signal.aborted) process.exit(status);
  ending.abort(status);
  setTimeout(() => process.exit(status), 5_000).unref();
}
process.on("SIGINT", () => endRun(130));
process.on("SIGTERM", () => endRun(143));
process.on("SIGHUP", () => endRun(129));
// The reader of a pipe has gone. 141 is the status of SIGPIPE: an unfinished run has not succeeded.
for (const stream of [process.stdout, process.stderr]) stream.on("error", () => endRun(141));
// `packages/tools/src/run.mjs` forwards signals, but cannot if it is killed itself.
const parent = process.ppid;
const parentWatch = setInterval(() => {
  if (process.env.npm_lifecycle_event === undefined || process.ppid === parent) return;
  clearInterval(parentWatch);
  endRun(143);
}, 500);
parentWatch.unref();

/** An app, and the command that runs it locally. */
export interface Program extends Pick<SystemSettings, "bundler"> {
  /** What the user types, such as "npm start". */
  readonly command: string;
  /** For the help, which does not load the app. @default false */
  readonly hasDemo?: boolean;
  /**
   * @param leftOut linked components that must not run
   * @throws UsageError
   */
  app(flags: Flags, leftOut: readonly string[]): Promise<App>;
  /** Resolves to the folder of the built page. */
  page(): Promise<string>;
  /**
   * Starts sending demo requests to the example's API. Not called with `--once`.
   *
   * @returns undefined if the app does not have that API
   */
  readonly requests?: (system: System, demo: Demo | undefined) => Promise<DemoRequests | undefined>;
}

export interface DemoRequests extends DemoRoute {
  stop(): void;
}

/**
 * Runs an app on this machine. The exit status is 0 if all guarantees were kept, 1 if not, and 2
 * for a problem that the user can fix.
 */
export async function run(program: Program, args: readonly string[]): Promise<void> {
  process.exitCode = await main(program, args).catch(reportError);
  // In case an open handle keeps the process alive.
  setTimeout(() => process.exit(), 2_000).unref();
}

async function main(program: Program, args: readonly string[]): Promise<number> {
  const flags = parseFlags(args, program.command);
  if (flags.help) {
    process.stdout.write(formatUsage(program.command, program.hasDemo));
    return 0;
  }
  try {
    if (flags.once) return await runOnceMode(flags, program);
    return await runLiveMode(flags, await program.app(flags, []), program);
  } catch (error) {
    const { code, port } = asObject(error);
    if (typeof port !== "number" || (code !== "EADDRINUSE" && code !== "EACCES")) throw error;
    const ports = { "--dashboard-port": flags.dashboardPort, "--port": flags.port };
    // The other routes have the ports after the first.
    const [flag = "--route-port"] =
      Object.entries(ports).find(([, flagPort]) => flagPort === port) ?? [];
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
function withChosenSubscribers(app: App, flags: Flags): App {
  const subscribers = collectSubscribers(app);
  const subscriberEntries = Object.entries(subscribers);
  const skipped = flags.skipSubscribers.map(
    (name) => subscriberEntries.find(([, { shownAs }]) => shownAs === name)?.[0] ?? name,
  );
  // Includes the subscribers of a component that does not run, for example because the subscriber
  // that sends to it is skipped.
  const declaredNames = Object.values(listDeclaredComponents(app)).flat();
  const unknown = skipped.find((name) => !declaredNames.includes(name));
  if (unknown !== undefined) {
    const names =
      declaredNames.map((name) => subscribers[name]?.shownAs ?? name).join(", ") || "none";
    throw new UsageError(
      `--skip-subscribers: there is no subscriber "${unknown}". The app has: ${names}`,
    );
  }
  const shouldRun = ([name]: [string, unknown]) => !flags.noSubscribers && !skipped.includes(name);
  const chosen = changeComponents(app, (component) => ({
    subscribers: Object.fromEntries(Object.entries(component.subscribers).filter(shouldRun)),
  }));
  return { ...chosen, declared: listDeclaredComponents(app) };
}

/** The ports to try for the AWS endpoint. A port that the user has chosen must be free. 0 is any. */
function choosePorts({ port, once }: Flags): readonly number[] {
  if (port !== undefined) return [port];
  return once ? [0] : [PORT, 0];
}

async function start(app: App, flags: Flags, bundler: Program["bundler"]): Promise<System> {
  const logFile = resolve(flags.state, "functions.log");
  const subscribers = collectSubscribers(app);
  const toDisplayName = (from: string) =>
    subscribers[toDeclaredName(from)]?.shownAs ?? toDeclaredName(from);
  const printProblem = createProblemPrinter();
  return startSystem({
    app: { ...withChosenSubscribers(app, flags), ...(flags.once && { routes: {} }) },
    stateDirectory: resolve(flags.state),
    engineCacheDirectory: resolve(".todoke/engines"),
    fresh: flags.fresh,
    migrate: flags.migrate,
    databaseHosts: flags.databaseHosts,
    rows: readRows(flags.rows, app.tables),
    fifo: flags.fifo || app.fifo === true,
    ports: choosePorts(flags),
    routePort: flags.routePort,
    bundler,
    concurrency: 4,
    quickRetries: !flags.once,
    redeliverySeconds: 1,
    sweepIntervalSeconds: flags.once ? 3 : 30,
    holdsSweeper: flags.once,
    watch: !flags.once,
    onProblem(problem, error) {
      // The signal that ends the run also reaches child processes, whose errors then mean nothing.
      if (error === undefined || !ending.signal.aborted) printProblem(problem, error);
    },
    onMismatch: printLogged,
    onLogOpened(log) {
      log.onOutcome(createFailurePrinter(logFile));
      log.onOutcome(createNameClashPrinter());
      log.onWarning(createWarningPrinter(logFile));
      log.onOutput(createOutputPrinter(toDisplayName));
    },
  });
}

/**
 * The user has named one component, and its input may never reach a linked one. So if a linked component
 * cannot run, the start begins again without it. The app is read again too, because its links change.
 */
async function startForOnce(flags: Flags, program: Program) {
  const leftOut: string[] = [];
  // Read only once, because the input can be a pipe.
  let messages: readonly Message[] | undefined;
  for (;;) {
    try {
      const app = await program.app(flags, leftOut);
      messages ??= loadMessagesToSend(flags, app);
      return { app, messages, started: await start(app, flags, program.bundler) };
    } catch (error) {
      if (!(error instanceof OtherComponentFailed) || leftOut.includes(error.component))
        throw error;
      print(
        `Warning: the linked component ${error.component} cannot run, so a send to it fails. ${error.message}`,
      );
      leftOut.push(error.component);
    }
  }
}

async function runOnceMode(flags: Flags, program: Program): Promise<number> {
  const { command } = program;
  const { app, messages, started } = await startForOnce(flags, program);
  system = started;
  if (system.components.some(({ lambdaApi }) => lambdaApi.isPaused)) {
    throw new UsageError(`Nothing was sent. Open the dashboard with ${command}, or add --fresh.`);
  }
  print(formatRows(buildAppRows(app, system)));
  const counting = runOnce(system, messages, flags, createProgress(process.stderr));
  const summary = await Promise.race([counting, waitForInterrupt()]);
  if (summary === undefined) {
    process.stderr.write(
      `\nInterrupted. The state is kept in ${system.state.directory}. To continue, run the command again without --fresh.\n`,
    );
    return ending.signal.reason;
  }
  await Promise.all(system.components.map((component) => component.checkHandlers()));
  // A function may still print something, and the summary must be last.
  await system.stop();
  const log = system.state.path("functions.log");
  print(
    flags.json ? JSON.stringify(summary) : formatSummary(summary, log, command),
    process.stdout,
  );
  return findBrokenGuarantees(summary).length > 0 || summary.mistakes ? 1 : 0;
}

async function runLiveMode(flags: Flags, app: App, program: Program): Promise<number> {
  const withAlerts = changeComponents(app, ({ alerts = {} }) => ({ alerts }));
  system = await start(withAlerts, flags, program.bundler);
  const { port } = system.gateway;
  if (port !== (flags.port ?? PORT)) {
    print(
      `Port ${PORT} is in use, so the AWS endpoint has port ${port}. For a fixed one, add --port N`,
    );
  }
  const demo = startDemo(system);
  const dashboards = await startDashboards(system, demo, flags, program.page());
  const requests = await program.requests?.(system, demo);
  const hasDemo = demo !== undefined;
  print(formatBanner({ app, system, dashboards, hasDemo, demoRoute: requests }), process.stdout);
  void system.checkRoutes();

  await showCounts(system.components);
  process.stdout.write("\nStopping. Queued messages are kept for the next start.\n");
  requests?.stop();
  await demo?.stop();
  for (const web of dashboards) await web.stop();
  return 0;
}

/** One for each component. Only the first has the demo. */
async function startDashboards(
  first: System,
  demo: Demo | undefined,
  { auth, crash, dashboardPort }: Flags,
  page: Promise<string>,
): Promise<readonly Web[]> {
  // Loaded late, because it doubles the load time and `--once` does not need it.
  const { startWeb } = await import("../web/web.ts");
  const dashboards: Web[] = [];
  for (const [index, component] of first.components.entries()) {
    const port = (dashboardPort ?? DASHBOARD_PORT) + index;
    const web = await startWeb({
      system: component,
      demo: component === first ? demo : undefined,
      auth,
      tokensOf: dashboards[0],
      crashShare: crash,
      // A port that the user has chosen must be free. Otherwise 0 falls back to any free port.
      ports: port === dashboardPort ? [port] : [port, 0],
      page,
    });
    dashboards.push(web);
    component.onAlert(createAlertPrinter(web.url));
    // The sweeper's last run may be long ago, and the overview would report the sweeper as late.
    component.sweeper.run().catch(() => {});
  }
  return dashboards;
}

/** Shows the counts of all components together, until a signal ends the run. */
async function showCounts(components: readonly System[]): Promise<void> {
  const counts: Record<string, number> = {};
  for (const component of components) {
    component.onOutcome(({ service, outcome }) => {
      const name = service === "consumer" ? outcome : `subscriber ${outcome}`;
      counts[name] = (counts[name] ?? 0) + 1;
    });
  }
  // Components that share a topic also share its collector of notifications.
  const collectors = [...new Set(components.map(({ notifications }) => notifications))];
  const progress = createProgress(process.stdout);
  while (!ending.signal.aborted) {
    const { skipped = 0, "subscriber done": handled = 0 } = counts;
    const rolledBack = counts["rolled-back"] ? `   rolled back ${counts["rolled-back"]}` : "";
    // The tables cannot be read during a reset or an injected outage.
    const waiting = await Promise.all(components.map(scanWaitingEvents)).then(
      (eventsPerComponent) => sum(eventsPerComponent.map(({ size }) => size)),
      () => "?",
    );
    const dead = await Promise.all(components.map(countOpenDeadLetters)).then(sum, () => "?");
    const published = sum(collectors.map(({ count }) => count));
    const queued = sum(
      components.map((component) => countMessagesInQueue(component, component.messaging.events)),
    );
    progress(
      `  published ${published}   handled by subscribers ${handled}   skipped duplicates ${skipped}   dead letters ${dead}${rolledBack}   in the queue ${queued}   not yet published ${waiting}`,
    );
    await wait(1_000, undefined, { signal: ending.signal }).catch(() => {});
  }
}

const waitForInterrupt = (): Promise<undefined> =>
  new Promise((resolve) => {
    ending.signal.addEventListener("abort", () => resolve(undefined));
  });

/** Prints one line for what the user can fix, and a stack trace otherwise. @returns the exit status */
function reportError(error: unknown): number {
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
