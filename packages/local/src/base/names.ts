// The local names of a component's tables and queues. They stay the same in every run of a state folder.
import { hash } from "node:crypto";
import { localTableNames, type TableNames } from "@todoke/core/dynamodb/tables";

/** Begins the plain names of the queues and the topic, such as `todoke-events`. */
export const PLAIN_PREFIX = "todoke";

export interface LocalNames {
  readonly tables: TableNames;
  /** Begins the names of its queues and its topic. */
  readonly prefix: string;
  /** In the state folder. It exists while the consumer is paused. */
  readonly pausedFile: string;
}

/**
 * The components that own the plain names: names without a component's name in them, which scripts
 * and earlier state folders use. Each owner is the first component that needed them. Every other
 * component has its own name in the names of its tables and queues.
 */
export interface Owners {
  readonly tables?: string | undefined;
  /** A FIFO queue's name ends with `.fifo`, so each kind of queue can have another owner. */
  readonly standard?: string | undefined;
  readonly fifo?: string | undefined;
}

/** The names of the subscribers, by the name of their component. */
export type Declared = Readonly<Record<string, readonly string[]>>;

export interface NamedComponent {
  readonly name: string;
  readonly fifo: boolean;
}

/** Gives the plain names that have no owner to the first component that can use them. */
export const withOwners = (owners: Owners, components: readonly NamedComponent[]): Owners => ({
  tables: owners.tables ?? components[0]?.name,
  standard: owners.standard ?? components.find(({ fifo }) => !fifo)?.name,
  fifo: owners.fifo ?? components.find(({ fifo }) => fifo)?.name,
});

/**
 * A component's name, as a part of the name of a queue, a table or a file. `App` begins the names of
 * the app's tables that are called like Todoke's.
 */
export function toSafeComponentName(component: string): string {
  const isSafe = /^\w{1,40}$/.test(component) && ![PLAIN_PREFIX, "App"].includes(component);
  if (isSafe) return component;
  return `${component.replace(/\W/g, "").slice(0, 30)}_${hash("sha256", component).slice(0, 8)}`;
}

export function buildLocalNames({ name, fifo }: NamedComponent, owners: Owners): LocalNames {
  const safeName = toSafeComponentName(name);
  const prefix = (fifo ? owners.fifo : owners.standard) === name ? PLAIN_PREFIX : safeName;
  if (owners.tables === name)
    return { prefix, tables: localTableNames, pausedFile: "consumer-paused" };
  return {
    prefix,
    tables: {
      ProcessedEvents: `${safeName}-ProcessedEvents`,
      Ops: `${safeName}-Ops`,
      TodokeDeadLetters: `${safeName}-TodokeDeadLetters`,
    },
    pausedFile: `consumer-paused-${safeName}`,
  };
}

const withKind = (name: string, fifo: boolean): string => (fifo ? `${name}.fifo` : name);

export const buildMessagingNames = (prefix: string, fifo: boolean) => ({
  events: withKind(`${prefix}-events`, fifo),
  deadLetters: withKind(`${prefix}-dead-letters`, fifo),
  undelivered: withKind(`${prefix}-undelivered`, fifo),
  topic: withKind(`${prefix}-notifications`, fifo),
  notifications: withKind(`${prefix}-announcements`, fifo),
});

const SUBSCRIBER_QUEUE = `${PLAIN_PREFIX}-notices-`;

/** Subscribers' names are unique in an app, so the queue's name does not need the component's. */
export const toSubscriberQueueName = (subscriber: string, fifo: boolean): string =>
  withKind(SUBSCRIBER_QUEUE + subscriber, fifo);

/** @returns undefined if it is not a subscriber's queue */
export const parseSubscriberQueueName = (queue: string): string | undefined =>
  queue.startsWith(SUBSCRIBER_QUEUE)
    ? queue.slice(SUBSCRIBER_QUEUE.length).replace(/\.fifo$/, "")
    : undefined;
