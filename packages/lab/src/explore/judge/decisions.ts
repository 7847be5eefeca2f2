// The explorer's checks of what an event decides from the rows that it reads, and of the order of
// commits.
import { isDeepStrictEqual } from "node:util";
import type { Payload } from "../../domain.ts";
import type { Row } from "../expression.ts";
import type { Message, SentEvent } from "../queue.ts";
import type { Process } from "../state.ts";
import type { Change } from "../store.ts";
import type { Judge } from "./judge.ts";

/**
 * Checks what an event has decided to publish, at the moment of its commit.
 *
 * @param changes the changes of the event's transaction
 * @param row the event's new inbox row
 */
export function checkDecision(
  judge: Judge,
  { eventId, payload }: SentEvent,
  changes: readonly Change[],
  row: Row,
): void {
  const { body, attributes } = row.notification?.M ?? {};
  const { number, name } = JSON.parse(body?.S ?? "{}");
  if (payload.type === "ticket.drawn") {
    const [decided, expected] = [
      body ? { number, name } : "none",
      computeExpectedTicket(judge, payload, changes),
    ];
    if (isDeepStrictEqual(decided, expected)) return;
    judge.violate(
      "no stale decision",
      `${eventId} got the ticket ${JSON.stringify(decided)}, but the rows at its commit give ${JSON.stringify(expected)}`,
    );
  } else if (isSilent(payload) !== (body === undefined)) {
    const [guarantee, how] = body
      ? (["no ghosts", "with a"] as const)
      : (["no loss", "without its"] as const);
    judge.violate(guarantee, `${eventId} was recorded ${how} notification`);
  } else if ((payload.type === "order.placed" || payload.type === "price.quoted") && body) {
    // These events write to Postgres.
    const paid = judge.paid.get(eventId);
    const recorded = `number ${number} by version ${attributes?.M?.version?.S}`;
    const committed = `number ${paid?.number} by version ${paid?.by.version ?? "current"}`;
    if (recorded === committed) return;
    judge.violate(
      "identical notifications",
      `${eventId} was recorded with ${recorded}, but Postgres committed ${committed}`,
    );
  }
}

/** Whether the event must have no notification. Tickets are checked separately. */
const isSilent = (payload: Payload): boolean =>
  payload.type === "visit.counted" ||
  (payload.type === "order.placed" && payload.isSilent === true);

/**
 * Decides again, from the rows as they were just before the commit. It looks at no condition and no
 * read of Todoke, so it also works if these are wrong.
 */
function computeExpectedTicket(
  { state }: Judge,
  { counter, last, needs }: Extract<Payload, { readonly type: "ticket.drawn" }>,
  changes: readonly Change[],
) {
  const read = (id: string) => {
    const change = changes.find(({ table, key }) => table === "Things" && key === id);
    return change ? change.before : state.store.rows("Things").get(id);
  };
  const needed = needs === undefined ? {} : read(needs);
  if (needed === undefined) return "not yet";
  const number = Number(read(counter)?.total?.N ?? 0) + 1;
  return number > last ? "none" : { number, name: needed.name?.S ?? "" };
}

/**
 * On FIFO, an event must see what the events before it have written. The order of notifications
 * does not show that.
 */
export function checkCommitOrder(judge: Judge, ownMessage: Message, { eventId }: SentEvent): void {
  const { fifo, messages } = judge.state.queue;
  for (const message of fifo ? messages : []) {
    if (message.group !== ownMessage.group) continue;
    for (const event of message.events) {
      if (event.eventId === eventId) return;
      // A refused event writes nothing, so its dead letter may be stored later.
      if (
        judge.mayBeRefused(event) ||
        judge.isProcessed(event) ||
        judge.hasDeadLetter(message, event)
      )
        continue;
      judge.violate(
        "isolation",
        `${eventId} was committed before ${event.eventId} of its message group`,
      );
    }
  }
}

/**
 * Whether the row that the event `needs` may not have existed yet when this consumer read it. The
 * consumer may then get `NotYet`.
 */
export function mayLackNeeded(judge: Judge, { payload }: SentEvent, consumer: Process): boolean {
  const needs = "needs" in payload ? payload.needs : undefined;
  if (needs === undefined) return false;
  const creator = judge.recordings.get(needs)?.by;
  return creator
    ? creator.endedAt > consumer.startedAt
    : !judge.state.store.rows("Things").has(needs);
}
