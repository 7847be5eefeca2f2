import { stringifyJson } from "@todoke/core/base/json";
import type { Payload } from "../domain.ts";
import type { NewMessage, SentEvent } from "./queue.ts";
import { START } from "./state.ts";

// Builders for the payloads and messages of the explorer's scenarios. `domain.ts` defines the event
// types.

export const buildThingCreated = (id: string, note = ""): Payload => ({
  type: "thing.created",
  id,
  note,
});
export const buildCounterRaised = (id: string): Payload => ({
  type: "counter.raised",
  id,
  counter: "counter",
  by: 2,
});
export const buildThingRenamed = (id: string, at: number, thing = "named"): Payload => ({
  type: "thing.renamed",
  id,
  note: id,
  thing,
  at,
});
export const buildThingsReplaced = (id: string, ...things: string[]): Payload => ({
  type: "things.replaced",
  id,
  note: id,
  things,
});
export const buildDocumentAdded = (id: string): Payload => ({ type: "document.added", id });
export const buildPaymentReceived = (id: string, account = "shared", note = ""): Payload => ({
  type: "payment.received",
  id,
  account,
  note,
});
export const buildVisitCounted = (id: string): Payload => ({
  type: "visit.counted",
  id,
  counter: "counter",
});
export const buildPriceQuoted = (id: string): Payload => ({ type: "price.quoted", id });
export const buildParcelPacked = (id: string): Payload => ({ type: "parcel.packed", id });
export const buildParcelReturned = (id: string): Payload => ({ type: "parcel.returned", id });

/** A timer is due this long after the start of its history. */
export const TIMER_SECONDS = 120;
const dueAt = START + TIMER_SECONDS * 1_000;

export const buildHoldPlaced = (id: string, secondsEarlier = 0): Payload => ({
  type: "hold.placed",
  id,
  dueAt: dueAt - secondsEarlier * 1_000,
});
export const buildPaymentWithTimer = (id: string, account = "shared"): Payload => ({
  type: "payment.received",
  id,
  account,
  dueAt,
});

type Fields<Type> = Partial<Extract<Payload, { readonly type: Type }>>;

/** The counter starts at 100, so by default two tickets are left. */
export const buildTicketDrawn = (id: string, fields: Fields<"ticket.drawn"> = {}): Payload => ({
  type: "ticket.drawn",
  id,
  counter: "counter",
  last: 102,
  ...fields,
});
/** A sale's addition to the counter is `mergeable`. */
export const buildSaleMade = (
  id: string,
  by: number | bigint,
  fields: Fields<"sale.made"> = {},
): Payload => ({
  type: "sale.made",
  id,
  counter: "counter",
  by,
  ...fields,
});
export const buildOrderPlaced = (id: string, fields: Fields<"order.placed"> = {}): Payload => ({
  type: "order.placed",
  id,
  ...fields,
});

type Expectation = Partial<Pick<SentEvent, "kind" | "explanation">>;

export const INVALID: Expectation = { kind: "invalid" };

export const toSentEvent = (payload: Payload, expected: Expectation = {}): SentEvent => ({
  eventId: String(payload.id),
  payload,
  kind: "valid",
  ...expected,
});

/** A message with any body, and the events that it stands for. */
export const toRawMessage = (
  body: object | string,
  ...events: readonly SentEvent[]
): NewMessage => ({
  body: typeof body === "string" ? body : stringifyJson(body),
  events,
});

export const toMessage = (payload: Payload, expected?: Expectation): NewMessage =>
  toRawMessage(payload, toSentEvent(payload, expected));

/** One valid message per payload. */
export const toMessages = (...payloads: readonly Payload[]): readonly NewMessage[] =>
  payloads.map((payload) => toMessage(payload));

export const buildNonJsonMessage = (): NewMessage =>
  toRawMessage("not JSON", toSentEvent(buildDocumentAdded("unreadable"), INVALID));
