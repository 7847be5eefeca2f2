import { NotYet } from "@todoke/core/base/errors";
import { mergeable } from "@todoke/core/definition/business-write";
import {
  type BusinessWrite,
  createRegistry,
  defineEvent,
  type Registry,
  unlessSuperseded,
} from "@todoke/core/definition/event";
import { sha256Hex } from "@todoke/core/messages/fingerprint";
import { timer } from "@todoke/core/sending/timer";
import type { SqlTransaction } from "@todoke/postgres/write";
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
  "sale.made": z.object({ ...common, counter: text, by: integer, slip: text.optional() }),
  "seats.booked": z.object({ ...common, seats: z.array(z.object({ hall: text, seat: text })) }),
  "document.added": z.object({
    ...common,
    subject: text.optional(),
    textBytes: z.int().default(0),
    addedAt: time.optional(),
  }),
  "issue.changed": z.object(common),
  "chat.received": z.object(common),
  "payment.received": z.object({ ...common, account: text, dueAt: z.int().optional() }),
  "visit.counted": z.object({ ...common, counter: text }),
  "ticket.drawn": z.object({ ...common, counter: text, last: z.int(), needs: text.optional() }),
  "order.placed": z.object({ ...common, isSilent: z.boolean().optional(), needs: text.optional() }),
  "price.quoted": z.object(common),
  "parcel.packed": z.object(common),
  "parcel.returned": z.object(common),
  "hold.placed": z.object({ ...common, dueAt: z.int() }),
};

type Type = keyof typeof schemas;

/** What a producer sends. */
export type Payload = { [T in Type]: { readonly type: T } & z.input<(typeof schemas)[T]> }[Type];

const buildIdentityOptions = <T extends Type>(type: T) => ({
  type,
  schema: schemas[type],
  eventId: ({ id }: Pick<Payload, "id">) => id,
});

const buildBasicOptions = <T extends Type>(type: T) => ({
  ...buildIdentityOptions(type),
  notify: ({ note }: { readonly note: string }) => ({ body: { note } }),
});

/** For this counter or slip the key is empty, so DynamoDB refuses the whole request and names no item. */
export const EMPTY_KEY = "empty";

const WITH_EMPTY_KEY: BusinessWrite = {
  params: () => ({ TableName: "Things", Key: { id: "" }, UpdateExpression: "REMOVE note" }),
};

const buildIncrement = (counter: string, by: number | bigint): BusinessWrite =>
  counter === EMPTY_KEY ? WITH_EMPTY_KEY : Thing.update({ id: counter }).add({ total: by });

/** How long an event waits for what it `needs`. It is between one and two visibility timeouts. */
export const WAIT_SECONDS = 300;

const createNotYet = (needs: string) =>
  new NotYet(`${needs} is missing`, { waitSeconds: WAIT_SECONDS });

/** The explorer's subscriber also sends this type. */
export const thingCreated = defineEvent({
  ...buildBasicOptions("thing.created"),
  write: ({ note, counter }, { eventId }) => [
    Thing.create({ id: eventId, event_id: eventId, note }),
    ...(counter === undefined ? [] : [buildIncrement(counter, 1)]),
  ],
});

/** The events `e1` and `e1+again` set timers with the same id. */
export const toDueEventId = (settingEventId: string): string =>
  `due-${settingEventId.split("+")[0]}`;

/** @param dueAt epoch milliseconds */
const buildTimer = (dueAt: number, settingEventId: string) =>
  timer(new Date(dueAt), thingCreated, { id: toDueEventId(settingEventId) });

/** The event types that do not use Postgres. */
export const events = [
  thingCreated,
  defineEvent({
    ...buildBasicOptions("hold.placed"),
    write: ({ note, dueAt }, { eventId }) => [
      Thing.create({ id: eventId, event_id: eventId, note }),
      buildTimer(dueAt, eventId),
    ],
  }),
  defineEvent({
    ...buildBasicOptions("thing.renamed"),
    write: ({ note, thing, at }) => [
      unlessSuperseded(
        Thing.patch({ id: thing })
          .set({ name: note, named_at: at })
          .where((row, { lt }) => lt(row.named_at, at)),
      ),
    ],
  }),
  defineEvent({
    ...buildBasicOptions("things.replaced"),
    // The condition looks like that of create(), but it does not prevent a second write.
    write: ({ note, things }, { eventId }) =>
      things.map((id) =>
        Thing.put({ id, event_id: eventId, note }).where((row, { notExists }) =>
          notExists(row.name),
        ),
      ),
  }),
  defineEvent({
    ...buildBasicOptions("counter.raised"),
    write: ({ counter, by }) => [buildIncrement(counter, by)],
    notify: ({ note, by }) => ({ body: { note, by } }),
  }),
  // A sum is the same in any order, so the counter also names its first and its last sale. Only
  // sales whose ids have one length are merged. A slip is a row of the sale's own.
  defineEvent({
    ...buildBasicOptions("sale.made"),
    write({ counter, by, slip, note }, { eventId }) {
      const addition = mergeable(
        Thing.update({ id: counter })
          .add({ total: by })
          .set({ last_sale: eventId })
          .data((row, { ifNotExists }) => ifNotExists(row.first_sale, eventId)),
      );
      if (slip === undefined) return [addition];
      if (slip === EMPTY_KEY) return [addition, WITH_EMPTY_KEY];
      return [addition, Thing.create({ id: slip, event_id: eventId, note })];
    },
  }),
  defineEvent({
    ...buildBasicOptions("seats.booked"),
    write: ({ seats }) => seats.map((Key) => ({ Delete: { TableName: "FreeSeats", Key } })),
  }),
  defineEvent({
    ...buildBasicOptions("document.added"),
    keepForever: true,
    notify: ({ note, subject = "Document", textBytes }) => ({
      subject,
      body: { note, text: "x".repeat(textBytes) },
    }),
  }),
  defineEvent({
    ...buildBasicOptions("issue.changed"),
    notify: (_, { message }) => ({ body: { note: message.body.action } }),
  }),
  defineEvent({
    ...buildBasicOptions("chat.received"),
    identity: (_, { body }) => ({ note: body.note ?? "" }),
  }),
  defineEvent(buildBasicOptions("parcel.packed")),
  defineEvent(buildBasicOptions("parcel.returned")),
  defineEvent({
    ...buildIdentityOptions("visit.counted"),
    write: ({ counter }) => [buildIncrement(counter, 1)],
  }),
  // A ticket takes the counter's next number, and copies the name of the row that it needs. After
  // the last number it writes and publishes nothing. Only the guards keep two events from getting
  // the same number.
  defineEvent({
    ...buildIdentityOptions("ticket.drawn"),
    async load({ counter, last, needs }, { get }) {
      const [drawn, needed] = await Promise.all([
        get(Thing, { id: counter }),
        needs === undefined ? undefined : get(Thing, { id: needs }),
      ]);
      if (needs !== undefined && !needed) throw createNotYet(needs);
      const number = Number(drawn?.total ?? 0) + 1;
      return number > last ? null : { number, name: needed?.name ?? "" };
    },
    write: ({ counter, note }, { eventId, loaded }) =>
      loaded
        ? [
            Thing.update({ id: counter }).set({ total: loaded.number }),
            Thing.create({ id: eventId, event_id: eventId, note }),
          ]
        : [],
    notify: ({ note }, { loaded }) => loaded && { body: { note, ...loaded } },
  }),
];

/** Derives a stamp's key from a text, so that it is the same each time a history is played. */
export const deriveStampKey = (text: string): string =>
  sha256Hex(text).replace(/^(.{8})(.{4})(.{4})(.{4})(.{12}).*/, "$1-$2-$3-$4-$5");

/** A row in Postgres. */
export interface Payment {
  readonly eventId: string;
  readonly note: string;
  readonly account: string;
  /** @default the next number of a sequence */
  readonly number?: number;
}

/** The `tx` of the simulated database. */
export interface Tx {
  /** @returns the row's number */
  insert(payment: Payment): Promise<number>;
  hasPayment(eventId: string): Promise<boolean>;
}

type Transact = (writeRows: (tx: Tx) => Promise<number>) => SqlTransaction<number>;

/** All event types. @param fetchPrice gives each delivery another answer */
export function createLabRegistry(transaction: Transact, fetchPrice: () => number): Registry {
  const payment = defineEvent({
    ...buildBasicOptions("payment.received"),
    write: ({ note, account, dueAt }, { eventId }) => [
      ...transaction((tx) => tx.insert({ eventId, note, account })),
      ...(dueAt === undefined ? [] : [buildTimer(dueAt, eventId)]),
    ],
  });
  const order = defineEvent({
    ...buildIdentityOptions("order.placed"),
    write: ({ note, needs }, { eventId }) =>
      transaction(async (tx) => {
        if (needs !== undefined && !(await tx.hasPayment(needs))) throw createNotYet(needs);
        return tx.insert({ eventId, note, account: "orders" });
      }),
    notifyAfter: (number, { note, isSilent }) => (isSilent ? null : { body: { note, number } }),
  });
  const quote = defineEvent({
    ...buildIdentityOptions("price.quoted"),
    load: fetchPrice,
    write: ({ note }, { eventId, loaded: number }) =>
      transaction((tx) => tx.insert({ eventId, note, account: "quotes", number })),
    notify: ({ note }, { loaded: number }) => ({ body: { note, number } }),
  });
  return createRegistry([...events, payment, order, quote], {
    typeOf: (_, { body }) => (typeof body.kind === "string" ? body.kind : "counter.raised"),
    overrideType: (_, { body }) => (typeof body.topic === "string" ? body.topic : undefined),
    split: (_, { body }) => body.events,
    ignore: ["ping"],
  });
}
