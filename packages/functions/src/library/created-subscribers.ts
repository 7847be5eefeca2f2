// The subscribers that this process has created. A function usually has one, but it can call several.
import { type Dispatcher, handledTypes, handlerOf } from "@todoke/core/subscriber/dispatch";
import type { SubscriberName } from "@todoke/core/telemetry/subscriber-names";

interface Created extends SubscriberName, Pick<Dispatcher, "on"> {}

const atStart: Created[] = [];
let isAnyCreatedLater = false;
let isNameTaken = false;

export function addCreated(subscriber: Created): void {
  // Lambda sets this for each invocation, and not while the function starts.
  if (process.env._X_AMZN_TRACE_ID) isAnyCreatedLater = true;
  else atStart.push(subscriber);
}

/** @returns undefined if one was created in an invocation, because the next may create another */
export const createdSubscribers = (): readonly Created[] | undefined =>
  isAnyCreatedLater ? undefined : atStart;

/** @returns undefined if that is unknown, or if one function handles all types */
export function allHandledTypes(): string[] | undefined {
  const all = createdSubscribers()?.map(({ on }) => handledTypes(on));
  return all?.every((one) => one !== undefined) ? [...new Set(all.flat())] : undefined;
}

/** Whether any subscriber with these receipts handles the type. */
export const isHandledBy = ({ name, inbox }: SubscriberName, type: string): boolean =>
  atStart.some((one) => one.name === name && one.inbox === inbox && handlerOf(one.on, type));

/** @throws TypeError the second time: two subscribers with one name would skip each other's work */
export function takeName({ name }: SubscriberName): void {
  if (isNameTaken) {
    throw new TypeError(
      `createSubscriber() was called twice without name and inbox, and only one subscriber can be named ${name}. Move one to a file that this function does not import, or give it its own name and inbox. Call it once, outside the handler`,
    );
  }
  isNameTaken = true;
}
