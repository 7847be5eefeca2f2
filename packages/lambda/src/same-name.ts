// Two subscribers with one name share their receipts and their idempotency keys. If a function passes
// one notification to both, the second finds the first one's receipt, and its work is lost.
//
// `createSubscriber` cannot refuse the second name, because correct code repeats names too: a file
// with the handlers of two functions, a function that gives each notification to one of the two, or
// one that creates its subscriber in each invocation. So the invocation fails when both have got
// the same notification. The messages stay in the queue, and no notification is lost.
import { findHandler } from "@todoke/core/subscriber/dispatch";
import type { EventName } from "@todoke/core/subscriber/key";
import type { Created } from "./created-subscribers.ts";

interface Received {
  readonly subscriber: Created;
  readonly readEvents: () => readonly EventName[];
}

/** By Lambda's context. A request id would not do, because a retry of an SNS event has the same. */
const receivedByInvocation = new WeakMap<object, readonly Received[]>();
/** By name, a type that two subscribers have got. It stays, so this process handles nothing more. */
const sharedTypes = new Map<string, string>();

const listWanted = ({ subscriber, readEvents }: Received): EventName[] =>
  readEvents().filter(({ eventType }) => findHandler(subscriber.on, eventType));

/** @param readEvents it is called only if another subscriber of this invocation has the same name */
export function noteReceived(
  subscriber: Created,
  context: object,
  readEvents: Received["readEvents"],
): void {
  // A test may pass one context and one event to each subscriber that it creates.
  if (!process.env.AWS_LAMBDA_FUNCTION_NAME) return;
  const earlier = receivedByInvocation.get(context) ?? [];
  const received = { subscriber, readEvents };
  receivedByInvocation.set(context, [...earlier, received]);
  const shared = earlier
    .filter((other) => other.subscriber !== subscriber && other.subscriber.name === subscriber.name)
    .flatMap(listWanted)
    .find((event) =>
      listWanted(received).some(
        ({ eventId, eventType }) => eventId === event.eventId && eventType === event.eventType,
      ),
    );
  if (shared) sharedTypes.set(subscriber.name, shared.eventType);
}

/** @throws TypeError if two subscribers with this name have got the same notification */
export function assertOwnName(name: string): void {
  const type = sharedTypes.get(name);
  if (type === undefined) return;
  throw new TypeError(
    `Two subscribers of this function are named ${name} and handle ${type}, so one would skip its work as a duplicate. Keep the name of the one that is called first, and give the other its own name`,
  );
}
