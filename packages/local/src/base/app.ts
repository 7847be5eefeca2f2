import type { Random } from "@todoke/core/base/time";
import type { Tables } from "@todoke/core/dynamodb/tables";
import type { QueueMessage } from "@todoke/core/messages/attributes";
import type { AlertWording } from "@todoke/functions/alerts/settings";
import { localRegion } from "./clients.ts";

/** Everything that the local system knows about the app that it runs. */
export interface App {
  /** @default defaultIdentity */
  readonly identity?: AppIdentity;
  readonly consumer: AppFunction;
  readonly sweeper: AppFunction;
  /** By name. Each has its own inbox, linked as `Resource.<name>Inbox`. */
  readonly subscribers: Readonly<Record<string, AppFunction>>;
  /** The business tables, by link name. */
  readonly tables: Tables;
  /** Whether the queue and the topic keep the order within a message group. @default false */
  readonly fifo?: boolean | undefined;
  /** How long the inbox row of a sent event is kept. @default 30 */
  readonly retentionDays?: number | undefined;
  /** The component's `quickRetries`. @default true */
  readonly quickRetries?: boolean | undefined;
  /** With it, the sweeper logs alerts. It never sends them. */
  readonly alerts?: AlertWording | undefined;
  /** Without it, events come only from users and files. */
  readonly demo?: DemoMessages | undefined;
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
  readonly providers?: { readonly aws?: { readonly region?: string } };
  readonly types?: { readonly ignore?: readonly string[] };
}

export const identityOf = (
  { name, providers }: AppSettings,
  stage: string,
  component = defaultIdentity.component,
): AppIdentity => ({ name, stage, component, region: providers?.aws?.region || localRegion });

export interface AppFunction {
  /** The file that exports the handler. */
  readonly module: string;
  /** @default "handler" */
  readonly export?: string | undefined;
  /** On Lambda. @default "nodejs24.x" */
  readonly runtime?: string | undefined;
  /** The link names of its business tables. @default all */
  readonly tables?: readonly string[] | undefined;
  /** Its own variables, in addition to those that every function has. */
  readonly environment?: Readonly<Record<string, string>> | undefined;
  /** Whether its `link` has the component. @default false */
  readonly linksComponent?: boolean | undefined;
  /** A subscriber's `timeout`. If it is set, each notification has its own invocation. @default 30 */
  readonly timeoutSeconds?: number | undefined;
  /** A subscriber's `maxAttempts`. @default 200 */
  readonly maxAttempts?: number | undefined;
  /** A subscriber's `quickRetries`. @default as in a deploy */
  readonly quickRetries?: boolean | undefined;
  /** A subscriber's `types`, sorted. @default all */
  readonly types?: readonly string[] | undefined;
  /** A subscriber's name in the dashboard and the terminal. @default its key in `subscribers` */
  readonly shownAs?: string | undefined;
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
