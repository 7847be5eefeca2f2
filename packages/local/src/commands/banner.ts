// What the `start` command prints once the system runs. Users' scripts read it: they wait for "is
// running" or for the last row, `State`, and take the first word after a row's name.
import { version } from "@todoke/core/base/version";
import {
  type App,
  collectSubscribers,
  componentNameOf,
  defaultIdentity,
  listComponents,
  listDeclaredComponents,
} from "../base/app.ts";
import type { System } from "../system/system.ts";
import type { Web } from "../web/web.ts";
import { formatRows, type Row } from "./terminal.ts";

/** What the banner says about the example's API. */
export interface DemoRoute {
  /** The name of its function. */
  readonly name: string;
  /** Printed after the routes, instead of the line about `todoke exec`. */
  readonly rows: readonly Row[];
}

export interface Running {
  readonly app: App;
  readonly system: System;
  /** One for each component. */
  readonly dashboards: readonly Web[];
  readonly hasDemo: boolean;
  readonly demoRoute: DemoRoute | undefined;
}

export function formatBanner(running: Running): string {
  const status = `Todoke ${version} is running. Ctrl-C stops it.`;
  // Without demo events, the dashboard has no event yet with which it could show a recovery.
  const head = running.hasDemo
    ? [
        `Open ${running.dashboards[0]?.url} and press "Simulate a stuck notification".`,
        "",
        status,
        "The example app is getting demo events, some of them twice. To stop them, open the Sandbox page.",
      ]
    : [status];
  return ["", ...head, "", formatRows(buildRows(running)), ""].join("\n");
}

function buildRows({ app, system, dashboards, hasDemo, demoRoute }: Running): readonly Row[] {
  const { gateway, state, components } = system;
  const routes = Object.entries(system.routes).map(([name, url]): Row => {
    const note = name === demoRoute?.name ? ", the example app's HTTP API" : "";
    return ["Route", `${url}  ${name}${note}`];
  });
  const names = listComponents(app).map(componentNameOf);
  const unlinked = (app.unlinkedRoutes ?? []).map(
    (name): Row => ["Not served", `${name}  has a URL, but does not link ${names.join(" or ")}`],
  );
  const buildComponentRows = (heading: string, values: readonly string[]) =>
    values.map(
      (value, index): Row => [heading, names.length > 1 ? `${value}  ${names[index]}` : value],
    );
  const urls = dashboards.map(({ url }) => url);
  const howToSend =
    names.length > 1
      ? "to one of these queues, or at /sandbox of its dashboard"
      : `to that queue, or at ${urls[0]}/sandbox`;
  return [
    ...buildComponentRows("Dashboard", urls),
    ...Object.entries(dashboards[0]?.tokens ?? {}),
    ...routes,
    ...unlinked,
    ...(demoRoute?.rows ?? [["Your server", "npx todoke exec -- COMMAND  runs it with all links"]]),
    [
      "AWS endpoint",
      `http://127.0.0.1:${gateway.port}  emulates SQS, SNS and DynamoDB, and accepts any credentials`,
    ],
    ...buildComponentRows(
      "Event queue",
      components.map(({ messaging }) => messaging.events.name),
    ),
    ...(hasDemo ? [] : [["Send events", howToSend] as const]),
    ...buildAppRows(app, system),
    [
      "State",
      `${state.directory}  holds the tables and queues; functions.log has each event's outcome`,
    ],
  ];
}

/** Says which app runs, and which of its components and subscribers. `--once` prints only these. */
export function buildAppRows(app: App, { components }: System): readonly Row[] {
  const { identity = defaultIdentity, crons = [] } = app;
  const subscribers = collectSubscribers(app);
  const runningSubscribers = components.flatMap((component) => Object.keys(component.subscribers));
  const skipped = Object.keys(subscribers).filter((name) => !runningSubscribers.includes(name));
  const formatNames = (names: string[]) =>
    names.map((name) => subscribers[name]?.shownAs ?? name).join(", ");
  // Only the example's subscriber has `shownAs`. A user may have changed its code.
  const note = runningSubscribers.every((name) => subscribers[name]?.shownAs !== undefined)
    ? "(handles some event types; if you make it call another service, that call is real)"
    : "(their calls to other services are real; see --skip-subscribers and --no-subscribers)";
  const declared = Object.keys(listDeclaredComponents(app));
  const names = listComponents(app).map(componentNameOf);
  const componentsNotRunning = declared.filter((name) => !names.includes(name));
  const notRunningNote =
    componentsNotRunning.length > 0 ? `  (not running: ${componentsNotRunning.join(", ")})` : "";
  return [
    ["App", `${identity.name}, stage ${identity.stage}, region ${identity.region}`],
    ...(declared.length > 1 ? [["Components", names.join(", ") + notRunningNote] as const] : []),
    [
      "Subscribers",
      runningSubscribers.length > 0 ? `${formatNames(runningSubscribers)}  ${note}` : "none",
    ],
    ...(skipped.length > 0 ? [["Not running", formatNames(skipped)] as const] : []),
    ...(crons.length > 0 ? [["Crons", `${crons.join(", ")}  (not run locally)`] as const] : []),
  ];
}
