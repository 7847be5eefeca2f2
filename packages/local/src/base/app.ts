// Describes an app to the local system: its components, functions and tables. The description is
// usually read from the app's `sst.config.ts`.
import type { Random } from "@todoke/core/base/time";
import type { Tables } from "@todoke/core/dynamodb/tables";
import type { QueueMessage } from "@todoke/core/messages/attributes";
import type { TopicUse } from "@todoke/core/telemetry/probe";
import type { AlertWording } from "@todoke/sweeper/alerts/settings";
import type { BuildOptions, Loader } from "esbuild";
import { localRegion } from "./clients.ts";
import type { WithLateValues } from "./late-values.ts";
import type { Declared } from "./names.ts";

/** One `new Todoke(…)`. */
export interface Component {
  /** @default defaultIdentity */
  readonly identity?: AppIdentity;
  readonly consumer: AppFunction;
  readonly sweeper: AppFunction;
  /** By name. Each has its own inbox, linked as `Resource.<name>Inbox`. */
  readonly subscribers: Readonly<Record<string, AppFunction>>;
  /** Whether the queue and the topic keep the order within a message group. @default false */
  readonly fifo?: boolean | undefined;
  /** How long the inbox row of a sent event is kept. @default 30 */
  readonly retentionDays?: number | undefined;
  /** The component's `quickRetries`. @default true */
  readonly quickRetries?: boolean | undefined;
  /** Undefined if only this component publishes to its topic. */
  readonly topicUse?: TopicUse | undefined;
  /** An earlier component that runs, and has the same topic. */
  readonly sharesTopicWith?: string | undefined;
  /** With it, the sweeper logs alerts. It never sends them. */
  readonly alerts?: AlertWording | undefined;
  /** Without it, events come only from users and files. */
  readonly demo?: DemoMessages | undefined;
}

/** The app that the local system runs: its first component, any others, and what they share. */
export interface App extends Component {
  readonly otherComponents?: readonly Component[] | undefined;
  /** Every component, also one that does not run now. @default those that run */
  readonly declared?: Declared | undefined;
  /**
   * The name under which the state folder stores the app's first component. It applies only if the
   * app has no component of this name.
   */
  readonly storedAs?: string | undefined;
  /** Set if `sst.config.ts` cannot be loaded, so that this is only a part of the app. */
  readonly configurationError?: string | undefined;
  /** The functions that have a URL, by name. */
  readonly routes?: Readonly<Record<string, Route>> | undefined;
  /** The business tables, by link name. */
  readonly tables: Tables;
  /** Further tables that functions can reach. If one cannot be created, the system still starts. */
  readonly otherTables?: Tables | undefined;
  /** The tables whose name on AWS is a generated one. */
  readonly generatedNames?: readonly string[] | undefined;
  /** The files that the app was read from. A change of one needs a restart. */
  readonly configurationFiles?: readonly string[] | undefined;
  /** The functions that have a URL and link no component that runs. They are not served. */
  readonly unlinkedRoutes?: readonly string[] | undefined;
  /** The names of the app's own crons. They do not run. */
  readonly crons?: readonly string[] | undefined;
}

export const listComponents = (app: App): readonly Component[] => [
  app,
  ...(app.otherComponents ?? []),
];

export const componentNameOf = ({
  identity = defaultIdentity,
}: Pick<Component, "identity">): string => identity.component;

export const listDeclaredComponents = (app: App): Declared =>
  app.declared ??
  Object.fromEntries(
    listComponents(app).map((component) => [
      componentNameOf(component),
      Object.keys(component.subscribers),
    ]),
  );

/** The consumers and the subscribers. */
export const listQueueReaders = (app: App): readonly AppFunction[] =>
  listComponents(app).flatMap((component) => [
    component.consumer,
    ...Object.values(component.subscribers),
  ]);

export const changeComponents = (
  app: App,
  change: (component: Component) => Partial<Component>,
): App => ({
  ...app,
  ...change(app),
  otherComponents: app.otherComponents?.map((component) => ({
    ...component,
    ...change(component),
  })),
});

/** Changes each function that has code of the app. A sweeper has only Todoke's. */
export function changeAppFunctions(
  app: App,
  change: <Fn extends AppFunction>(appFunction: Fn) => Fn,
): App {
  const changeAll = <Fn extends AppFunction>(functions: Readonly<Record<string, Fn>> = {}) =>
    Object.fromEntries(
      Object.entries(functions).map(([name, appFunction]) => [name, change(appFunction)]),
    );
  const changed = changeComponents(app, ({ consumer, subscribers }) => ({
    consumer: change(consumer),
    subscribers: changeAll(subscribers),
  }));
  return { ...changed, routes: changeAll(app.routes) };
}

/** What a function reads from `Resource.App`, `AWS_REGION` and `TODOKE_COMPONENT`. */
export interface AppIdentity {
  readonly name: string;
  readonly stage: string;
  readonly region: string;
  /** The name in `new Todoke(name)`. */
  readonly component: string;
}

export const defaultIdentity: AppIdentity = {
  name: "todoke",
  stage: "local",
  region: localRegion,
  component: "Events",
};

/** What `app()` of an `sst.config.ts` returns, as far as it has an effect locally. */
export interface AppSettings {
  readonly name: string;
  readonly home?: string;
  readonly providers?: { readonly aws?: { readonly region?: string } };
  readonly types?: { readonly ignore?: readonly string[] };
}

export const toAppIdentity = (
  { name, providers }: AppSettings,
  stage: string,
  component = defaultIdentity.component,
): AppIdentity => ({ name, stage, component, region: providers?.aws?.region || localRegion });

/** SST's `nodejs`, as far as it changes what a function does. Paths are absolute. */
export interface NodeSettings {
  readonly loader?: Record<string, Loader> | undefined;
  /** The names of the packages that are not bundled. */
  readonly install?: readonly string[] | undefined;
  readonly banner?: string | undefined;
  readonly format?: "cjs" | "esm" | undefined;
  /** A file whose default export is a list of esbuild's plugins. */
  readonly plugins?: string | undefined;
  readonly esbuild?: Pick<
    BuildOptions,
    "define" | "banner" | "external" | "inject" | "nodePaths" | "mainFields" | "conditions"
  >;
}

export interface FunctionCode {
  /** The file that exports the handler. */
  readonly module: string;
  readonly nodejs?: NodeSettings | undefined;
  /** `from` is absolute. `to` is inside the function's folder. */
  readonly copyFiles?: readonly { readonly from: string; readonly to: string }[] | undefined;
}

/** Its `environment` has its own variables and links, in addition to those that every function has. */
export interface AppFunction extends FunctionCode, WithLateValues {
  /** @default "handler" */
  readonly export?: string | undefined;
  /** On Lambda. @default "nodejs24.x" */
  readonly runtime?: string | undefined;
  /** The link names of its business tables. @default all */
  readonly tables?: readonly string[] | undefined;
  /** The names of the running components in its `link`. @default none */
  readonly linkedComponents?: readonly string[] | undefined;
  /** If a subscriber has one, each notification has its own invocation. @default 30, for a route 20 */
  readonly timeoutSeconds?: number | undefined;
  /** Of the consumer or a subscriber. It can only lower the system's `concurrency`. */
  readonly maximumConcurrency?: number | undefined;
  /** A subscriber's `maxAttempts`. @default 200 */
  readonly maxAttempts?: number | undefined;
  /** A subscriber's `quickRetries`. @default as in a deploy */
  readonly quickRetries?: boolean | undefined;
  /** A subscriber's `types`, sorted. @default all */
  readonly types?: readonly string[] | undefined;
  /** A subscriber's name in the dashboard and the terminal. @default its key in `subscribers` */
  readonly shownAs?: string | undefined;
}

/** The `cors` of a function's `url`. A missing `allow…` list allows everything. */
export interface Cors {
  readonly allowOrigins?: readonly string[];
  readonly allowMethods?: readonly string[];
  readonly allowHeaders?: readonly string[];
  readonly exposeHeaders?: readonly string[];
  readonly allowCredentials?: boolean;
}

/** A function of the app that has a URL. */
export interface Route extends AppFunction {
  readonly cors?: Cors | undefined;
  /** Its answer is collected, and sent at its end. @default false */
  readonly isStreaming?: boolean | undefined;
}

export interface Message {
  readonly body: string;
  readonly messageAttributes?: QueueMessage["messageAttributes"];
  /** Its message group in a FIFO queue: letters, digits and punctuation. */
  readonly group: string;
}

/** Invented messages, as the app's producers would send them. */
export interface DemoMessages {
  /**
   * @param number makes the id unique among the messages of one millisecond
   * @param now epoch milliseconds
   */
  message(number: number, now: number, random: Random): Message;
  /** An invalid version of a message, which becomes a dead letter. */
  malformed(message: Message, random: Random): Message;
}

/** The subscribers of all components, by their declared names. */
export const collectSubscribers = (app: App): App["subscribers"] =>
  Object.assign({}, ...listComponents(app).map(({ subscribers }) => subscribers));
