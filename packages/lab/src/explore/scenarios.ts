// The explorer's fixed scenarios, grouped by subject. The explorer plays each scenario with crashes
// and faults at every step. The events are those of ../domain.ts, and the turns those of turns.ts.
import { EMPTY_KEY } from "../domain.ts";
import { CRASHING, startImport, startJobs, startMigration } from "./actors.ts";
import {
  buildCounterRaised,
  buildDocumentAdded,
  buildHoldPlaced,
  buildNonJsonMessage,
  buildOrderPlaced,
  buildParcelPacked,
  buildParcelReturned,
  buildPaymentReceived,
  buildPaymentWithTimer,
  buildPriceQuoted,
  buildSaleMade,
  buildThingCreated,
  buildThingRenamed,
  buildThingsReplaced,
  buildTicketDrawn,
  buildVisitCounted,
  INVALID,
  toMessage,
  toMessages,
  toRawMessage,
  toSentEvent,
} from "./messages.ts";
import { CLOSED_ACCOUNT } from "./postgres.ts";
import type { NewMessage } from "./queue.ts";
import {
  deliver,
  deliverFirst,
  deliverOnly,
  endOutages,
  expire,
  leasesEnd,
  notify,
  operate,
  passDays,
  produce,
  quickPausesEnd,
  rowsBecomeDue,
  type Scenario,
  sendAgain,
  sendTimers,
  startOutage,
  startTogether,
  startTwice,
  sweep,
  sweepUntilClaim,
  type Turn,
  timersBecomeDue,
  visibilityEnds,
  wait,
} from "./turns.ts";

const repeat = (times: number, ...turns: readonly Turn[]) =>
  Array.from({ length: times }, () => turns).flat();

const AS_VERSION_0_1 = { version: "0.1" } as const;
const twoEvents = toMessages(buildThingCreated("e1"), buildCounterRaised("e2"));
// e4 is in an earlier shard than the others, so the index does not have them in their order.
const threeEvents = ["e1", "e4", "e2"].map((id) => buildThingCreated(id));
const twoConsumers = [deliver(), deliver({ version: "next" }), rowsBecomeDue, sweep()];
const sweepThenRedeliver = [deliver(), rowsBecomeDue, sweep(), visibilityEnds, deliver()];
// Todoke's migration of old rows does not run here, because it would add a receipt that the
// consumer failed to write.
const monthsLater = [expire(35), sendAgain, deliver(), expire(400), deliver()];
const leftToSweeper = [startOutage("sns"), deliver(), endOutages, rowsBecomeDue];
const manySweeps = repeat(6, wait(800, "all leases end"), sweep());

const recording = {
  created: {
    messages: toMessages(buildThingCreated("e1"), buildThingCreated("e2")),
    turns: twoConsumers,
  },
  documents: {
    messages: toMessages(buildDocumentAdded("e1"), buildDocumentAdded("e2")),
    turns: twoConsumers,
  },
  "one counter": {
    messages: toMessages(buildCounterRaised("e1"), buildCounterRaised("e2")),
    turns: twoConsumers,
  },
  "one name": {
    messages: toMessages(buildThingRenamed("e1", 7), buildThingRenamed("e2", 6)),
    turns: twoConsumers,
  },
  fifo: {
    fifo: true,
    messages: twoEvents,
    turns: [deliverFirst(), deliver(), visibilityEnds, deliver(), rowsBecomeDue, sweep()],
  },
  "throttled in a group": {
    fifo: true,
    messages: toMessages(buildThingCreated("e1"), buildThingCreated("e2")),
    turns: sweepThenRedeliver,
  },
  "refused by DynamoDB": {
    fifo: true,
    messages: [
      toMessage(buildThingCreated("e1")),
      toMessage({ type: "thing.created", id: "e3", counter: EMPTY_KEY }, INVALID),
      toMessage(buildThingCreated("e2")),
    ],
    turns: sweepThenRedeliver,
  },
  "crashing message": {
    messages: [
      toMessage(buildThingCreated("e1", CRASHING), { kind: "crashing" }),
      toMessage(buildThingCreated("e2")),
    ],
    turns: repeat(3, deliver(), visibilityEnds),
  },
  "two crashing messages": {
    messages: ["e1", "e2"].map((id) =>
      toMessage(buildThingCreated(id, CRASHING), { kind: "crashing" }),
    ),
    turns: [deliver()],
  },
  "hours without DynamoDB": {
    messages: twoEvents,
    turns: [
      deliver(),
      startOutage("dynamodb"),
      ...repeat(6, visibilityEnds, deliver()),
      endOutages,
    ],
  },
} satisfies Record<string, Scenario>;

const publishing = {
  "refused by SNS": {
    refused: { e1: "request" },
    messages: toMessages(
      buildThingCreated("e1"),
      buildThingCreated("e2"),
      buildCounterRaised("e3"),
    ),
    turns: [deliver(), rowsBecomeDue, sweep(), leasesEnd, sweep()],
  },
  "throttled by SNS": {
    refused: { e1: "throttled" },
    messages: twoEvents,
    turns: [deliver(), ...manySweeps],
  },
  "hours without SNS": {
    messages: twoEvents,
    turns: [startOutage("sns"), deliver(), ...manySweeps],
  },
  "two sweepers": {
    messages: twoEvents,
    turns: [...leftToSweeper, startTwice(sweep()), leasesEnd, sweep()],
  },
  "two sweepers on FIFO": {
    fifo: true,
    messages: twoEvents,
    turns: [...leftToSweeper, startTwice(sweep()), visibilityEnds, deliver()],
  },
  "one message, swept on FIFO": {
    fifo: true,
    messages: [toRawMessage(threeEvents, ...threeEvents.map((payload) => toSentEvent(payload)))],
    turns: [...leftToSweeper, sweep(), visibilityEnds, deliver()],
  },
  "two claims at once": {
    messages: twoEvents,
    turns: [...leftToSweeper, startTwice(sweepUntilClaim)],
  },
  "two operators": {
    messages: toMessages(buildThingCreated("e1")),
    turns: [
      deliver(),
      ...repeat(2, operate({ kind: "republish", eventId: "e1", force: true, key: "k" })),
      rowsBecomeDue,
      sweep(),
    ],
  },
  "paused sweeper": {
    refused: { e1: "transient" },
    messages: toMessages(buildThingCreated("e1")),
    turns: [
      deliver(),
      operate({ kind: "pause" }),
      rowsBecomeDue,
      sweep(),
      operate({ kind: "resume" }),
    ],
  },
  "stopped event": {
    refused: { e1: "permanent" },
    messages: toMessages(buildThingCreated("e1")),
    turns: [deliver(), rowsBecomeDue, sweep(), operate({ kind: "unpark", eventId: "e1" }), sweep()],
  },
} satisfies Record<string, Scenario>;

const deadLetters = {
  "dead letters": {
    messages: [buildNonJsonMessage(), toMessage(buildThingCreated("taken"), INVALID)],
    turns: [startTwice(deliver()), startImport, operate({ kind: "redrive" }), deliver()],
  },
  discarded: {
    messages: [buildNonJsonMessage(), toMessage(buildThingCreated("taken"), INVALID)],
    turns: [deliver(), operate({ kind: "discard", ids: ["m1"] }), operate({ kind: "restore" })],
  },
  redriven: {
    movedBySqs: twoEvents,
    turns: [startImport, ...repeat(2, operate({ kind: "redrive", key: "k" })), deliver()],
  },
  "continued job": {
    movedBySqs: toMessages(buildThingCreated("e1")),
    turns: [
      startImport,
      startOutage("sqs"),
      operate({ kind: "redrive" }),
      endOutages,
      leasesEnd,
      startJobs,
    ],
  },
  "redriven on FIFO": {
    fifo: true,
    movedBySqs: twoEvents,
    turns: [
      startImport,
      operate({ kind: "redrive" }),
      deliver(),
      operate({ kind: "discard", ids: ["dead-1"] }),
    ],
  },
} satisfies Record<string, Scenario>;

const receipts = {
  "sent again": {
    messages: toMessages(
      buildThingsReplaced("e1", "price"),
      buildThingsReplaced("e2", "price"),
      buildCounterRaised("e3"),
    ),
    turns: [deliver(), ...monthsLater],
  },
  "99 writes": {
    messages: toMessages(
      buildThingsReplaced("e1", ...Array.from({ length: 99 }, (_, index) => `row-${index}`)),
    ),
    turns: [deliver(), expire(35), deliver()],
    faults: 0,
  },
  upgrade: {
    messages: toMessages(buildThingsReplaced("e1", "price"), buildThingsReplaced("e2", "price")),
    turns: [
      deliverFirst(AS_VERSION_0_1),
      wait(3_600, "the deploy starts"),
      startMigration,
      deliver(AS_VERSION_0_1),
      deliver(),
      passDays(35),
      deliver(),
    ],
  },
  "expired before the upgrade": {
    messages: toMessages(buildThingCreated("e1")),
    turns: [deliver(AS_VERSION_0_1), expire(35), sendAgain, deliver()],
  },
  subscriber: {
    messages: toMessages(buildDocumentAdded("e1")),
    turns: [
      deliver(),
      notify(),
      notify(),
      expire(401),
      operate({ kind: "republish", eventId: "e1", force: true }),
      notify(),
    ],
  },
  "subscriber upgrade": {
    messages: toMessages(buildDocumentAdded("e1")),
    turns: [deliver(), notify(AS_VERSION_0_1), startMigration, passDays(402), notify()],
  },
} satisfies Record<string, Scenario>;

const postgres = {
  postgres: {
    messages: toMessages(
      buildPaymentReceived("e1"),
      buildPaymentReceived("e2"),
      buildCounterRaised("e3"),
    ),
    turns: twoConsumers,
  },
  "postgres on FIFO": {
    fifo: true,
    messages: toMessages(
      buildPaymentReceived("e1"),
      buildCounterRaised("e2"),
      buildPaymentReceived("e3"),
    ),
    turns: sweepThenRedeliver,
  },
  "refused by Postgres": {
    messages: [
      toMessage(buildPaymentReceived("e1")),
      toMessage(buildPaymentReceived("e2", CLOSED_ACCOUNT), INVALID),
      toMessage(buildPaymentReceived("e3")),
    ],
    turns: [deliver()],
  },
  "postgres, different content": {
    messages: toMessages(
      buildPaymentReceived("e1", "shared", "a"),
      buildPaymentReceived("e1", "shared", "b"),
    ),
    turns: [deliverFirst(), deliver({}, ({ sequence }) => sequence === 2)],
  },
  "postgres, sent again": {
    messages: toMessages(buildPaymentReceived("e1")),
    turns: [deliver(), ...monthsLater],
  },
  "hours without Postgres": {
    messages: toMessages(buildPaymentReceived("e1"), buildCounterRaised("e2")),
    turns: [startOutage("postgres"), ...repeat(6, deliver(), visibilityEnds)],
  },
} satisfies Record<string, Scenario>;

const NEVER_GETS_WHAT_IT_NEEDS = { ...INVALID, explanation: "is missing" };

const decisions = {
  // The third event finds no ticket, so it has no notification.
  "tickets in one batch": {
    messages: toMessages(buildTicketDrawn("e1"), buildTicketDrawn("e2"), buildTicketDrawn("e3")),
    turns: [deliver(), visibilityEnds, deliver({ version: "next" })],
  },
  "tickets in two consumers": {
    messages: toMessages(buildTicketDrawn("e1"), buildTicketDrawn("e2"), buildTicketDrawn("e3")),
    turns: [deliverOnly(1), deliverOnly(2, 3)],
  },
  "one ticket twice": {
    messages: toMessages(buildTicketDrawn("e1"), buildTicketDrawn("e1")),
    turns: twoConsumers,
  },
  "tickets of a missing row": {
    messages: ["e1", "e2"].map((id) => toMessage(buildTicketDrawn(id, { counter: "new" }))),
    turns: [deliverOnly(1), deliverOnly(2)],
  },
  "a row that is only read": {
    messages: toMessages(buildTicketDrawn("e1", { needs: "named" }), buildThingRenamed("e2", 7)),
    turns: [deliverOnly(1), deliverOnly(2)],
  },
  "tickets on FIFO": {
    fifo: true,
    messages: [
      ...toMessages(
        buildVisitCounted("e1"),
        buildThingCreated("e2"),
        buildTicketDrawn("e3", { needs: "e2" }),
      ),
      { ...toMessage(buildTicketDrawn("e4")), group: "g2" },
    ],
    turns: sweepThenRedeliver,
  },
  "not yet": {
    messages: [
      toMessage(buildTicketDrawn("e1", { needs: "e2" })),
      toMessage(buildThingCreated("e2")),
      toMessage(buildTicketDrawn("e3", { needs: "never" }), NEVER_GETS_WHAT_IT_NEEDS),
    ],
    turns: [deliverOnly(1, 3), deliverOnly(2)],
  },
  // The first event waits for the second, which waits behind it. A redrive then succeeds.
  "not yet on FIFO": {
    fifo: true,
    messages: toMessages(buildTicketDrawn("e1", { needs: "e2" }), buildThingCreated("e2")),
    turns: repeat(3, deliver(), visibilityEnds),
  },
  // The retry can start while the delivery that has shortened its pause is still running.
  "quick retries": {
    messages: toMessages(buildTicketDrawn("e1", { needs: "e2" }), buildThingCreated("e2")),
    turns: [deliverFirst(), quickPausesEnd, deliver(), quickPausesEnd, deliver()],
  },
  "quick retries on FIFO": {
    fifo: true,
    messages: toMessages(buildThingCreated("e1"), buildThingCreated("e2")),
    turns: [
      startOutage("sns"),
      deliver(),
      quickPausesEnd,
      deliver(),
      endOutages,
      quickPausesEnd,
      deliver(),
    ],
  },
  "no notification": {
    messages: toMessages(buildVisitCounted("e1"), buildThingCreated("e2")),
    turns: [
      deliver(),
      operate({ kind: "republish", eventId: "e1", force: true }),
      rowsBecomeDue,
      sweep(),
      ...monthsLater,
    ],
  },
} satisfies Record<string, Scenario>;

// Each amount is another power of two, so a total shows which of them it has.
const threeSales = toMessages(
  buildSaleMade("e1", 1),
  buildSaleMade("e2", 2, { slip: "slip" }),
  buildSaleMade("e3", 4),
);
const fourSales = toMessages(
  buildSaleMade("e1", 1),
  buildSaleMade("e2", 2),
  buildSaleMade("e3", 4),
  buildSaleMade("e4", 8),
);
const deliverTwice = [deliver(), visibilityEnds, deliver()];

/** Two sales before this message, and two after it. */
const placeAmongSales = (extra: NewMessage) => fourSales.toSpliced(2, 0, extra);
const buildRefusedSale = (slip: string, explanation: string) =>
  toMessage(buildSaleMade("e5", 16, { slip }), { ...INVALID, explanation });

const merging = {
  sales: { messages: threeSales, turns: twoConsumers },
  "expired sales": { messages: threeSales, turns: [deliver(), expire(35), deliver()] },
  "sales with a copy": {
    messages: placeAmongSales(toMessage(buildSaleMade("e1", 1))),
    turns: [deliver()],
  },
  "sales with a redelivery": { messages: threeSales, turns: [deliverOnly(2), deliver()] },
  "sales with different content": {
    messages: placeAmongSales(toMessage(buildSaleMade("e1", 16, { note: "b" }))),
    turns: [deliver()],
  },
  "sales with different content, recorded before": {
    messages: placeAmongSales(toMessage(buildSaleMade("e1", 16, { note: "b" }))),
    turns: [deliverOnly(3), deliverOnly(1, 2, 4, 5)],
  },
  "sales in two consumers": {
    messages: fourSales,
    turns: [startTogether(deliverOnly(1, 2), deliverOnly(3, 4))],
  },
  "sales on FIFO": { fifo: true, messages: threeSales, turns: sweepThenRedeliver },
  "sales in two groups": {
    fifo: true,
    messages: fourSales.map((sale, index) => ({ ...sale, group: `g${1 + (index % 2)}` })),
    turns: deliverTwice,
  },
  "a refused sale": {
    messages: placeAmongSales(buildRefusedSale("taken", "business_conflict")),
    turns: [deliver()],
  },
  "a refused sale on FIFO": {
    fifo: true,
    messages: placeAmongSales(buildRefusedSale("taken", "business_conflict")),
    turns: deliverTwice,
  },
  // DynamoDB refuses the whole merged transaction, and names no item.
  "a sale with an empty key": {
    messages: placeAmongSales(buildRefusedSale(EMPTY_KEY, "write_refused")),
    turns: [deliver()],
  },
  // The merged update has a condition that fails for such a total. Each sale succeeds alone.
  "sales on a large total": {
    messages: [toMessage(buildSaleMade("e0", 10n ** 20n)), ...threeSales],
    turns: [deliver()],
  },
  "sales around an unmarked write": {
    fifo: true,
    messages: placeAmongSales(
      toMessage({ type: "counter.raised", id: "e5", counter: "counter", by: 16 }),
    ),
    turns: deliverTwice,
  },
  "sales around a ticket": {
    messages: placeAmongSales(toMessage(buildTicketDrawn("e5", { last: 200 }))),
    turns: [deliver()],
  },
  "sales around a ticket on FIFO": {
    fifo: true,
    messages: placeAmongSales(toMessage(buildTicketDrawn("e5", { last: 200 }))),
    turns: deliverTwice,
  },
} satisfies Record<string, Scenario>;

// Notifications and follow-ups that carry a result: of Postgres, of `load`, or of `remember`.
const results = {
  "generated number": {
    messages: toMessages(buildOrderPlaced("e1"), buildOrderPlaced("e2", { isSilent: true })),
    turns: twoConsumers,
  },
  "generated number on FIFO": {
    fifo: true,
    messages: toMessages(
      buildOrderPlaced("e1", { isSilent: true }),
      buildOrderPlaced("e2"),
      buildTicketDrawn("e3"),
    ),
    turns: sweepThenRedeliver,
  },
  "fetched number": { messages: toMessages(buildPriceQuoted("e1")), turns: twoConsumers },
  "not yet in Postgres": {
    messages: toMessages(buildOrderPlaced("e1", { needs: "e2" }), buildPaymentReceived("e2")),
    turns: [deliver()],
  },
  // If DynamoDB does not have the first event, its row in Postgres must survive the cleanup.
  "old notifications": {
    messages: toMessages(buildOrderPlaced("e1"), buildOrderPlaced("e2")),
    turns: [deliverOnly(1), wait(7_200, "the notification becomes old"), deliverOnly(2)],
  },
  label: {
    messages: toMessages(buildParcelPacked("e1")),
    turns: [deliver(), startTwice(notify()), visibilityEnds, notify()],
  },
  "label on FIFO": {
    fifo: true,
    messages: toMessages(buildParcelPacked("e1")),
    turns: [deliver(), notify()],
  },
  "label without SQS": {
    messages: toMessages(buildParcelPacked("e1")),
    turns: [deliver(), startOutage("sqs"), notify(), notify(), endOutages, notify()],
  },
  "email after once": {
    messages: toMessages(buildParcelReturned("e1")),
    turns: [deliver(), startTwice(notify()), visibilityEnds, notify()],
  },
  // Each retry finds the committed row.
  "email after once, without a mail service": {
    messages: toMessages(buildParcelReturned("e1")),
    turns: [deliver(), startOutage("mail"), notify(), notify(), endOutages, notify()],
  },
} satisfies Record<string, Scenario>;

// Events that a producer sends with `tx`, inside its own Postgres transaction.
const transactions = {
  committed: { turns: [produce(buildCounterRaised("e1")), deliver(), quickPausesEnd, deliver()] },
  // The redrive asks Postgres about the same stamp again.
  "rolled back": {
    turns: [
      produce(buildCounterRaised("e1"), "rollback"),
      deliver(),
      operate({ kind: "restore" }),
      operate({ kind: "redrive" }),
      deliver(),
    ],
  },
  "second attempt": {
    turns: [
      produce(buildPaymentReceived("e1", "shared", "a"), "rollback"),
      produce(buildPaymentReceived("e1", "shared", "b")),
      deliver(),
    ],
  },
  "transaction without SQS": {
    turns: [
      startOutage("sqs"),
      produce(buildThingCreated("e1")),
      endOutages,
      produce(buildThingCreated("e1", "b")),
      deliver(),
    ],
  },
  // e1 holds back its group until it is an open dead letter.
  "another table": {
    fifo: true,
    turns: [
      produce(buildCounterRaised("e1"), "commit", "other"),
      produce(buildCounterRaised("e2")),
      deliver(),
    ],
  },
  "transactions on FIFO": {
    fifo: true,
    turns: [
      produce(buildTicketDrawn("e1"), "rollback"),
      produce(buildOrderPlaced("e2")),
      produce(buildTicketDrawn("e3")),
      deliver(),
    ],
  },
} satisfies Record<string, Scenario>;

/** Delivers the first message, then all others. */
const buildTwoBatchScenario = (...sent: readonly NewMessage[]): Scenario => ({
  messages: sent,
  turns: [deliverFirst(), deliver({}, ({ sequence }) => sequence > 1)],
});

const buildIssueMessage = (action: string, sentAt: number) =>
  toRawMessage(
    { type: "issue.changed", action, sentAt, data: { id: "e1" } },
    toSentEvent({ type: "issue.changed", id: "e1", note: action }),
  );
const buildChatMessage = (retry: number) =>
  toRawMessage(
    { type: "chat.received", id: "e1", retry },
    toSentEvent({ type: "chat.received", id: "e1" }),
  );
const buildEventBridgeMessage = (id: string, detail: object | string) =>
  toRawMessage(
    { id, "detail-type": "thing.created", detail },
    toSentEvent(buildThingCreated("e1")),
  );
const buildRefusedMessage = (body: object, explanation: string) =>
  toRawMessage(body, toSentEvent(buildDocumentAdded("e9"), { ...INVALID, explanation }));
const buildUnwantedMessage = (body: object | string) =>
  toRawMessage(body, toSentEvent(buildDocumentAdded("e9"), { kind: "unwanted" }));
const LINK = "https://sns.example/confirm";

const producers = {
  "similar keys": buildTwoBatchScenario(
    toMessage({
      type: "seats.booked",
      id: "e1",
      seats: [
        { hall: "a", seat: "b c" },
        { hall: "a b", seat: "c" },
      ],
    }),
    toMessage(buildThingsReplaced("e2", "tea", "cup")),
    toMessage(buildThingsReplaced("e3", "teapot", "teapot"), {
      ...INVALID,
      explanation: "one row twice",
    }),
  ),
  "different content": buildTwoBatchScenario(
    toMessage(buildThingCreated("e1", "a")),
    toMessage(buildThingCreated("e1", "b"), { explanation: "identity" }),
  ),
  "different outside the payload": buildTwoBatchScenario(
    buildIssueMessage("create", 1),
    buildIssueMessage("remove", 1),
  ),
  "retry with a new timestamp": buildTwoBatchScenario(
    buildIssueMessage("create", 1),
    buildIssueMessage("create", 2),
  ),
  "retry counter in the payload": buildTwoBatchScenario(buildChatMessage(0), buildChatMessage(1)),
  EventBridge: buildTwoBatchScenario(
    buildEventBridgeMessage("first", { id: "e1" }),
    buildEventBridgeMessage("second", { id: "e1" }),
  ),
  envelopes: buildTwoBatchScenario(
    buildEventBridgeMessage("tick", '{"id":"e1"}'),
    toRawMessage(
      { specversion: "1.0", type: "thing.created", data_base64: btoa('{"id":"e2"}') },
      toSentEvent(buildThingCreated("e2")),
    ),
    toRawMessage(
      { topic: "thing.created", type: "simple", id: "e3" },
      toSentEvent(buildThingCreated("e3")),
    ),
    toMessage({
      type: "document.added",
      id: "e4",
      addedAt: "2026-05-20T00:00:00.000+0000",
      subject: "long ".repeat(30),
    }),
    { ...toMessage(buildThingCreated("e5")), group: "tenant" },
  ),
  "several events": buildTwoBatchScenario(
    toRawMessage(
      [buildCounterRaised("e1"), buildThingCreated("taken"), buildThingCreated("e2")],
      toSentEvent(buildCounterRaised("e1")),
      toSentEvent(buildThingCreated("taken"), INVALID),
      toSentEvent(buildThingCreated("e2")),
    ),
    toRawMessage(
      { events: [buildCounterRaised("e3"), buildCounterRaised("e4")] },
      toSentEvent(buildCounterRaised("e3")),
      toSentEvent(buildCounterRaised("e4")),
    ),
  ),
  "unwanted types": buildTwoBatchScenario(
    buildUnwantedMessage({ type: "ping" }),
    buildUnwantedMessage("Successfully validated SNS topic for Amazon SES event publishing."),
    buildRefusedMessage({ Type: "SubscriptionConfirmation", SubscribeURL: LINK }, LINK),
    buildRefusedMessage({ ...buildCounterRaised("e9"), type: "counter.lowered" }, "overrideType"),
    buildRefusedMessage({ kind: "installation", id: "e9" }, '"installation" is not registered'),
  ),
  // No faults: if SNS does not tell its limit, the consumer assumes the default and records the event.
  "small topic": {
    ...buildTwoBatchScenario(
      toMessage({ type: "document.added", id: "e1", textBytes: 3_000 }, INVALID),
    ),
    topicMaxBytes: 2_048,
    faults: 0,
  },
  "large topic": {
    ...buildTwoBatchScenario(toMessage({ type: "document.added", id: "e1", textBytes: 300_000 })),
    topicMaxBytes: 1_048_576,
  },
} satisfies Record<string, Scenario>;

const timers = {
  timer: {
    messages: [toMessage(buildHoldPlaced("e1")), toMessage(buildHoldPlaced("taken"), INVALID)],
    turns: [deliver(), sendTimers(), timersBecomeDue, startTwice(sendTimers()), deliver()],
  },
  "timers on FIFO": {
    fifo: true,
    messages: toMessages(buildHoldPlaced("e1"), buildHoldPlaced("e2")),
    turns: [
      deliver(),
      timersBecomeDue,
      sendTimers(),
      sendTimers(),
      deliver(),
      sendAgain,
      deliver(),
    ],
  },
  "two times for one id": {
    messages: toMessages(buildHoldPlaced("e1"), buildHoldPlaced("e1+again", 10)),
    turns: [deliver(), timersBecomeDue, sendTimers(), deliver()],
  },
  "one time twice for one id": {
    messages: toMessages(buildHoldPlaced("e1"), buildHoldPlaced("e1+again")),
    turns: [deliver(), timersBecomeDue, sendTimers(), deliver()],
  },
  "timer with Postgres": {
    messages: [
      toMessage(buildPaymentWithTimer("e1")),
      toMessage(buildPaymentWithTimer("e2", CLOSED_ACCOUNT), INVALID),
    ],
    turns: [deliver(), timersBecomeDue, sendTimers(), visibilityEnds, deliver()],
  },
} satisfies Record<string, Scenario>;

const kinds = {
  recording,
  publishing,
  deadLetters,
  receipts,
  postgres,
  decisions,
  merging,
  results,
  transactions,
  producers,
  timers,
};

export type ScenarioKind = keyof typeof kinds;
export type ScenarioName<Kind extends ScenarioKind = ScenarioKind> = {
  [Group in Kind]: keyof (typeof kinds)[Group];
}[Kind];

/**
 * Each scenario is small enough to play every history with one or two surprises, such as a crash or
 * a failed call.
 */
export const scenarios: Readonly<Record<ScenarioName, Scenario>> = Object.assign(
  {},
  ...Object.values(kinds),
);

export const isScenarioName = (name: string): name is ScenarioName =>
  Object.hasOwn(scenarios, name);
