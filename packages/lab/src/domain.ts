import {
  type BusinessWrite,
  createRegistry,
  defineEvent,
  type Registry,
  unlessSuperseded,
} from "@todoke/core/definition/event";
import * as z from "zod";
import { Thing } from "./things.ts";

// The lab's event types: one for each kind of write, and for each way to compare duplicates.
// Every notification holds the event's `note`, which tells two versions of one event id apart.

const text = z.string();
const integer = z.union([z.int(), z.bigint()]);
const common = { id: z.union([text, integer]), note: text.default("") };

/** Also accepts `+0000`, as the helper in docs/events.md does. */
const time = text
  .transform((value) => value.replace(/([+-]\d\d)(\d\d)$/, "$1:$2"))
  .pipe(z.iso.datetime({ offset: true }));

const schemas = {
  "thing.created": z.object({ ...common, counter: text.optional() }),
  "thing.renamed": z.object({ ...common, thing: text, at: z.int() }),
  "things.replaced": z.object({ ...common, things: z.array(text) }),
  "counter.raised": z.object({ ...common, counter: text, by: integer }),
  "seats.booked": z.object({ ...common, seats: z.array(z.object({ hall: text, seat: text })) }),
  "document.added": z.object({
    ...common,
    subject: text.optional(),
    textBytes: z.int().default(0),
    addedAt: time.optional(),
  }),
  "issue.changed": z.object(common),
  "chat.received": z.object(common),
  "payment.received": z.object({ ...common, account: text }),
};

type Type = keyof typeof schemas;

/** What a producer sends. */
export type Payload = { [T in Type]: { readonly type: T } & z.input<(typeof schemas)[T]> }[Type];

const basics = <T extends Type>(type: T) => ({
  type,
  schema: schemas[type],
  eventId: ({ id }: Pick<Payload, "id">) => id,
  notify: ({ note }: { readonly note: string }) => ({ body: { note } }),
});

/** For this counter the key is empty, so DynamoDB refuses the whole request and names no item. */
export const EMPTY_KEY = "empty";

const raise = (counter: string, by: number | bigint): BusinessWrite =>
  counter === EMPTY_KEY
    ? { params: () => ({ TableName: "Things", Key: { id: "" }, UpdateExpression: "REMOVE note" }) }
    : Thing.update({ id: counter }).add({ total: by });

/** The event types that do not use Postgres. */
export const events = [
  defineEvent({
    ...basics("thing.created"),
    write: ({ note, counter }, { eventId }) => [
      Thing.create({ id: eventId, event_id: eventId, note }),
      ...(counter === undefined ? [] : [raise(counter, 1)]),
    ],
  }),
  defineEvent({
    ...basics("thing.renamed"),
    write: ({ note, thing, at }) => [
      unlessSuperseded(
        Thing.patch({ id: thing })
          .set({ name: note, named_at: at })
          .where((row, { lt }) => lt(row.named_at, at)),
      ),
    ],
  }),
  defineEvent({
    ...basics("things.replaced"),
    // The condition looks like that of create(), but it does not prevent a second write.
    write: ({ note, things }, { eventId }) =>
      things.map((id) =>
        Thing.put({ id, event_id: eventId, note }).where((row, { notExists }) =>
          notExists(row.name),
        ),
      ),
  }),
  defineEvent({
    ...basics("counter.raised"),
    write: ({ counter, by }) => [raise(counter, by)],
    notify: ({ note, by }) => ({ body: { note, by } }),
  }),
  defineEvent({
    ...basics("seats.booked"),
    write: ({ seats }) => seats.map((Key) => ({ params: () => ({ TableName: "FreeSeats", Key }) })),
  }),
  defineEvent({
    ...basics("document.added"),
    keepForever: true,
    notify: ({ note, subject = "Document", textBytes }) => ({
      subject,
      body: { note, text: "x".repeat(textBytes) },
    }),
  }),
  defineEvent({
    ...basics("issue.changed"),
    notify: (_, { message }) => ({ body: { note: message.body.action } }),
  }),
  defineEvent({ ...basics("chat.received"), identity: (_, { body }) => body.note ?? null }),
];

/** A row in Postgres. */
export interface Payment {
  readonly eventId: string;
  readonly note: string;
  readonly account: string;
}

/** All event types. @param pay returns the SQL transaction of `payment.received` */
export function createLabRegistry(pay: (payment: Payment) => readonly BusinessWrite[]): Registry {
  const payment = defineEvent({
    ...basics("payment.received"),
    write: ({ note, account }, { eventId }) => pay({ eventId, note, account }),
  });
  return createRegistry([...events, payment], {
    typeOf: (_, { body }) => (typeof body.kind === "string" ? body.kind : "counter.raised"),
    overrideType: (_, { body }) => (typeof body.topic === "string" ? body.topic : undefined),
    split: (_, { body }) => body.events,
    ignore: ["ping"],
  });
}
