// The chain of an event: what caused it, and what it has caused.
//
// No index holds it. Upwards, each event names its cause. Downwards, a subscriber's receipt for an
// event lists what its handler has sent. So this goes up to the first cause, and then down.
import type { Item } from "@todoke/core/dynamodb/attribute-value";
import { readCausedBy } from "@todoke/core/messages/caused-by";
import { parseFollowUps } from "@todoke/core/subscriber/follow-ups";
import type { OperationsContext } from "../base/context.ts";
import { openSubscriberInbox, type ReadSubscriberInbox } from "../base/subscriber-inbox.ts";
import type * as c from "../contract.ts";
import { requireDeadLetter } from "../dead-letters/view.ts";
import { listOwnSubscriptions } from "../retrying/readers.ts";
import {
  type FoundEvent,
  findChainEvent,
  findChainEvents,
  type Reference,
  readEventCause,
} from "./chain-events.ts";

/**
 * The causes also lead through timers, and a renewal can have any number of those. And a producer can
 * name any cause, also in a circle.
 */
const MAX_CAUSES = 20;
/** The most events that are listed. The causes of the requested event are always listed. */
const MAX_EVENTS = 50;

/** A follow-up that is listed. */
interface Chosen extends Reference {
  readonly subscriber?: string | undefined;
  /** The follow-up is the requested event, or one of its causes. */
  readonly isOnPath: boolean;
}

interface Node extends Pick<Chosen, "subscriber" | "isOnPath"> {
  readonly event: FoundEvent;
  followUps: readonly Node[];
  /** The subscribers that have a claim for the event's notification, and no receipt. */
  unfinished: readonly string[];
  /** How many of its follow-ups were left out: by `MAX_EVENTS`, or by the limit of a receipt's list. */
  unlisted: number;
}

interface Inbox {
  readonly subscriber: string;
  readonly read: ReadSubscriberInbox;
}

/** An event that the component does not know is a chain of one, with the state `unknown`. */
export async function readChain(start: Reference, context: OperationsContext): Promise<c.Chain> {
  const [path, inboxes] = await Promise.all([readPath(start, context), openInboxes(context)]);
  const root = toNode(path[0], { isOnPath: true });
  await addFollowUps(root, path, inboxes ?? [], context);
  const flattenNode = (node: Node, depth: number): c.ChainEvent[] => {
    const { event, subscriber, unlisted } = node;
    const item = {
      depth,
      event_id: event.event_id,
      event_type: event.event_type,
      state: event.state,
      at: event.at,
      subscriber,
      sent_to:
        event.component === undefined
          ? undefined
          : { component: event.component, message_id: event.message_id },
      dead_letter_id: event.deadLetter?.message_id,
      unfinished_subscribers: [...node.unfinished],
      unlisted,
      is_requested: node.isOnPath && depth === path.length - 1,
    };
    return [item, ...node.followUps.flatMap((followUp) => flattenNode(followUp, depth + 1))];
  };
  return { items: flattenNode(root, 0), subscribers_unknown: inboxes === undefined };
}

/** @throws ApiProblem `not_found` */
export async function readChainOfDeadLetter(
  id: string,
  context: OperationsContext,
): Promise<c.Chain> {
  const { kind, message_id, event_id, event_id_guessed, event_type } = await requireDeadLetter(
    id,
    context,
  );
  const start = {
    event_id: event_id_guessed ? undefined : event_id,
    event_type,
    message_id: kind === "dead_letter" ? message_id : undefined,
  };
  return readChain(start, context);
}

function isSame(reference: Reference, other: Reference | undefined): boolean {
  if (reference.message_id && reference.message_id === other?.message_id) return true;
  const hasSameId = reference.event_id !== undefined && reference.event_id === other?.event_id;
  return (
    hasSameId &&
    reference.event_type === other?.event_type &&
    reference.component === other.component
  );
}

/** From the first known cause to the requested event. */
type Path = readonly [FoundEvent, ...FoundEvent[]];

async function readPath(start: Reference, context: OperationsContext): Promise<Path> {
  let path: Path = [await findChainEvent(start, context)];
  while (path.length <= MAX_CAUSES) {
    const cause = readCausedBy(await readEventCause(path[0], context));
    if (cause === undefined || path.some((event) => isSame(event, cause))) break;
    path = [await findChainEvent(cause, context), ...path];
  }
  return path;
}

/** @returns undefined if SNS or SQS does not answer */
async function openInboxes(context: OperationsContext): Promise<Inbox[] | undefined> {
  const subscriptions = await listOwnSubscriptions(context);
  if (subscriptions === undefined) return undefined;
  const opened = subscriptions.map(async (subscription) => {
    const read = await openSubscriberInbox(subscription, context);
    return read ? [{ subscriber: subscription.name, read }] : [];
  });
  return (await Promise.all(opened)).flat();
}

const toNode = (event: FoundEvent, { subscriber, isOnPath }: Chosen): Node => ({
  event,
  subscriber,
  isOnPath,
  followUps: [],
  unfinished: [],
  unlisted: 0,
});

/** Adds one level after the other, so that a large tree loses its deepest events first. */
async function addFollowUps(
  root: Node,
  path: Path,
  inboxes: readonly Inbox[],
  context: OperationsContext,
): Promise<void> {
  const listed: Reference[] = [...path];
  let level = [root];
  for (let depth = 1; level.length > 0; depth++) {
    const handlings = await readInboxes(level, inboxes);
    const adding = level.map(async (node, index) => {
      const nodeHandlings = isAlsoHere(node.event, listed) ? [] : (handlings[index] ?? []);
      const { chosen, unlisted } = chooseFollowUps(
        nodeHandlings,
        node.isOnPath ? path[depth] : undefined,
        listed,
      );
      node.unlisted = unlisted;
      node.unfinished = nodeHandlings.flatMap(({ subscriber, item }) =>
        item.done_at ? [] : (subscriber ?? []),
      );
      const events = await findChainEvents(chosen, context);
      node.followUps = events.map(({ reference, event }) => toNode(event, reference));
    });
    await Promise.all(adding);
    level = level.flatMap(({ followUps }) => followUps);
  }
}

/**
 * Whether the event was sent to another component (`component` is set), and a listed event of this
 * component has the same id and type. That happens when a handler passes an event on. The receipts
 * in this component's inboxes then belong to the listed event, and must not be shown twice.
 */
const isAlsoHere = (
  { component, event_id, event_type }: Reference,
  listed: readonly Reference[],
): boolean =>
  component !== undefined &&
  listed.some((reference) => isSame(reference, { event_id, event_type }));

/**
 * What a subscriber has stored about one notification: its claim, or its receipt, which has
 * `done_at`.
 */
interface Handling {
  /** Undefined if it may be another function that uses the same inbox. */
  readonly subscriber: string | undefined;
  readonly item: Item;
}

/** @returns one list for each node */
async function readInboxes(
  nodes: readonly Node[],
  inboxes: readonly Inbox[],
): Promise<Handling[][]> {
  const events = nodes.flatMap(({ event: { event_id, event_type, component } }) =>
    event_id === undefined ? [] : { event_id, event_type, component },
  );
  const inboxItems = await Promise.all(
    inboxes.map(async ({ subscriber, read }) => ({ subscriber, items: await read(events) })),
  );
  return nodes.map(({ event }) => {
    const index = events.findIndex((candidate) => isSame(candidate, event));
    // Items that are known to be a subscriber's own come first, because the first item that lists a
    // follow-up gives its sender.
    return [
      ...inboxItems.flatMap(({ subscriber, items }) =>
        (items[index]?.own ?? []).map((item) => ({ subscriber, item })),
      ),
      ...inboxItems.flatMap(({ items }) =>
        (items[index]?.unknown ?? []).map((item) => ({ subscriber: undefined, item })),
      ),
    ];
  });
}

/**
 * Chooses which follow-ups of one event are listed: the one on the path, and the others while the
 * chain has fewer than `MAX_EVENTS`.
 *
 * @param next the next event of the path. A receipt can lack it, because it lists only the first
 * follow-ups.
 * @param listed all events of the chain so far. This function adds the chosen ones. Two handlers
 * can send the same event, which is listed once.
 * @returns the chosen follow-ups, and how many were left out
 */
function chooseFollowUps(
  handlings: readonly Handling[],
  next: Reference | undefined,
  listed: Reference[],
) {
  const stored = handlings.map(({ subscriber, item }) => ({ subscriber, ...parseFollowUps(item) }));
  const sentFollowUps = stored.flatMap(({ subscriber, sent }) =>
    sent.map((followUp) => ({ ...followUp, subscriber })),
  );
  const onPath = sentFollowUps.find((followUp) => isSame(followUp, next)) ?? next;
  const chosen: Chosen[] = [];
  // Starts as the number of all that were sent. Each one that appears in the chain is subtracted.
  let unlisted = stored.reduce((sum, { sent_count }) => sum + sent_count, 0);
  // `onPath` is added in case no receipt lists it. The set keeps it from being there twice.
  for (const followUp of new Set<Reference>(onPath ? [...sentFollowUps, onPath] : sentFollowUps)) {
    const isOnPath = followUp === onPath;
    const isAlreadyListed = !isOnPath && listed.some((other) => isSame(followUp, other));
    if (!isOnPath && !isAlreadyListed && listed.length >= MAX_EVENTS) continue;
    unlisted -= 1;
    if (isAlreadyListed) continue;
    listed.push(followUp);
    chosen.push({ ...followUp, isOnPath });
  }
  return { chosen, unlisted: Math.max(0, unlisted) };
}
