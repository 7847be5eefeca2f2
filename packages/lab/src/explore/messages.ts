import { stringifyJson } from "@todoke/core/base/json";
import type { Payload } from "../domain.ts";
import type { NewMessage, SentEvent } from "./queue.ts";

// Builders for the payloads and messages of the explorer's scenarios. `domain.ts` defines the event
// types.

export const created = (id: string, note = ""): Payload => ({ type: "thing.created", id, note });
export const raised = (id: string): Payload => ({
  type: "counter.raised",
  id,
  counter: "counter",
  by: 2,
});
export const renamed = (id: string, at: number, thing = "named"): Payload => ({
  type: "thing.renamed",
  id,
  note: id,
  thing,
  at,
});
export const replaced = (id: string, ...things: string[]): Payload => ({
  type: "things.replaced",
  id,
  note: id,
  things,
});
export const documented = (id: string): Payload => ({ type: "document.added", id });
export const paid = (id: string, account = "shared", note = ""): Payload => ({
  type: "payment.received",
  id,
  account,
  note,
});
export const visited = (id: string): Payload => ({ type: "visit.counted", id, counter: "counter" });
export const quoted = (id: string): Payload => ({ type: "price.quoted", id });
export const packed = (id: string): Payload => ({ type: "parcel.packed", id });

type Fields<Type> = Partial<Extract<Payload, { readonly type: Type }>>;

/** The counter starts at 100, so by default two tickets are left. */
export const drawn = (id: string, fields: Fields<"ticket.drawn"> = {}): Payload => ({
  type: "ticket.drawn",
  id,
  counter: "counter",
  last: 102,
  ...fields,
});
/** A sale's addition to the counter is `mergeable`. */
export const sold = (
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
export const ordered = (id: string, fields: Fields<"order.placed"> = {}): Payload => ({
  type: "order.placed",
  id,
  ...fields,
});

type Expectation = Partial<Pick<SentEvent, "kind" | "explanation">>;

export const INVALID: Expectation = { kind: "invalid" };

export const eventOf = (payload: Payload, expected: Expectation = {}): SentEvent => ({
  eventId: String(payload.id),
  payload,
  kind: "valid",
  ...expected,
});

/** A message with any body, and the events that it stands for. */
export const envelope = (body: object | string, ...events: readonly SentEvent[]): NewMessage => ({
  body: typeof body === "string" ? body : stringifyJson(body),
  events,
});

/** A message whose body is the payload. */
export const message = (payload: Payload, expected?: Expectation): NewMessage =>
  envelope(payload, eventOf(payload, expected));

/** One valid message per payload. */
export const messages = (...payloads: readonly Payload[]): readonly NewMessage[] =>
  payloads.map((payload) => message(payload));

export const notJson = (): NewMessage =>
  envelope("not JSON", eventOf(documented("unreadable"), INVALID));
