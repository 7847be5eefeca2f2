// The mistakes that Todoke finds while a handler runs. Each makes the notification undelivered at
// once, even if the handler catches it, because a retry would repeat the handler's other work.
import type { OuterStep } from "../hooks/inside-step.ts";
import type { OnceRows } from "./stored-rows.ts";

const BY_HAND = "finish the work by hand and discard the notification";
const FOR_LATER =
  "remember() around the deciding read prevents this, but only for later notifications";

const adviseOnOtherPath = (place: string): string =>
  `If this attempt is wrong, ${BY_HAND}. If it is correct, remove the attribute sent_complete from ${place}, and send it again. See docs/dead-letters.md#a-retry-on-another-path`;

const describeEarlierRows = ({ isCommitted }: OnceRows): string =>
  `An earlier attempt ${isCommitted ? "has" : "may have"} committed the rows of once()`;

/** The messages of their `DefinitionFault`. */
export const mistakes = {
  secondOnce:
    "once() was called a second time. The first call's rows are committed, and the second call's rows are not written. Write them by hand, and discard the notification: sending it again does not run the handler. Pass all writes to one call",
  secondOnceAfterSuperseded:
    "once() was called a second time, and wrote nothing. The first call was superseded. Pass all writes to one call",
  onceNotReached: (rows: OnceRows) =>
    `${describeEarlierRows(rows)}, but this attempt returned without that call. So the work after once() may be missing. Let the handler take the first attempt's path, also if it finds its own rows, and send it again. Or ${BY_HAND}. ${FOR_LATER}`,
  rememberBeforeOnce: (rows: OnceRows) =>
    `${describeEarlierRows(rows)}, but this attempt has a new remember() before that call. It could contradict the rows, so it did not run. Let the handler reach once() first and send it again, or ${BY_HAND}`,
  otherDatabase: (rows: OnceRows) =>
    `${describeEarlierRows(rows)} in Postgres, but this attempt passed DynamoDB writes. They are not written. Pass the transaction() and send it again, or ${BY_HAND}`,
  otherWrites: (place: string) =>
    `An earlier attempt has committed the rows of once(), but this attempt passed other writes. They are not written. ${adviseOnOtherPath(place)}`,
  otherPath: (type: string, place: string) =>
    `This attempt would send a new ${type}, which could contradict the committed rows of once(). It was not sent. ${adviseOnOtherPath(place)}`,
  changedId: (type: string, place: string) =>
    `A retry would send ${type} with another id than before, and the consumer would apply both. It was not sent. Build the id only from the notification and the result of remember(). Then ${BY_HAND}, or remove the attribute sent from ${place} to send the new id too`,
  nestedStep: (name: string, outer: OuterStep) =>
    `${name}() was called inside ${outer === "sql" ? "the function of a transaction()" : "remember()"}, and did nothing. Call it afterwards`,
  sendInsideSql:
    "send() was called without tx inside the function of a transaction(), and its event would leave despite a rollback. Nothing was sent or written. Call it after once(), or import send from todoke/send and pass tx",
  secondRemember:
    "remember() was called twice. It stores one result: give the second call a subscriber of its own",
  rememberWithoutFunction:
    "remember() got no function. Pass a function that makes the call, or each delivery makes it",
  tooManyWrites: (count: number, limit: number) =>
    `once() got ${count} writes, and wrote nothing. The limit is ${limit}. Use send() to split the work into several events`,
  returnedWrites: "The handler returned writes, which are not run. Pass them to once()",
  unusedTransaction:
    "The handler built a transaction() and did not pass it to once(), so it wrote nothing. Write await once(transaction(…)), and build a transaction only if you need it",
  returnedRejection: (count: number, total: number, firstError: string) =>
    `The handler returned the result of Promise.allSettled(), in which ${count} of ${total} calls have failed. Throw to retry, or return nothing to ignore them. The first error: ${firstError}`,
};
