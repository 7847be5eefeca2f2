// The subscribers that this process has created. A function usually has one, but it can call several.
import { type Dispatcher, findHandler, listHandledTypes } from "@todoke/core/subscriber/dispatch";
import type { SubscriberName } from "@todoke/core/telemetry/subscriber-names";

export interface Created extends SubscriberName, Pick<Dispatcher, "on"> {}

const atStart: Created[] = [];
let isAnyCreatedLater = false;
let isNameTaken = false;

export function registerSubscriber(subscriber: Created): void {
  // Lambda sets this for each invocation, and not while the function starts.
  if (process.env._X_AMZN_TRACE_ID) isAnyCreatedLater = true;
  else atStart.push(subscriber);
}

/**
 * @returns undefined if a subscriber was created during an invocation, because the next invocation
 * may create another
 */
export const listCreatedSubscribers = (): readonly Created[] | undefined =>
  isAnyCreatedLater ? undefined : atStart;

/**
 * @returns the event types that any subscriber handles. Undefined if they are unknown, or if one
 * handler takes all types.
 */
export function listAllHandledTypes(): string[] | undefined {
  const typeLists = listCreatedSubscribers()?.map(({ on }) => listHandledTypes(on));
  return typeLists?.every((types) => types !== undefined)
    ? [...new Set(typeLists.flat())]
    : undefined;
}

/** Whether any subscriber with this name and inbox, and so with the same receipts, handles the type. */
export const isHandledBy = ({ name, inbox }: SubscriberName, type: string): boolean =>
  atStart.some(
    (subscriber) =>
      subscriber.name === name && subscriber.inbox === inbox && findHandler(subscriber.on, type),
  );

/**
 * For a subscriber without `name` and `inbox`, which takes its name from `subscribe`.
 *
 * @throws TypeError the second time: two subscribers with one name would skip each other's work
 */
export function claimSubscribeName({ name }: SubscriberName): void {
  if (isNameTaken) {
    throw new TypeError(
      `createSubscriber() was called twice without name and inbox, and only one subscriber can be named ${name}. Move one to a file that this function does not import, or give it its own name and inbox. Call it once, outside the handler`,
    );
  }
  isNameTaken = true;
}
