// Random scenarios for the explorer.
import type { Random } from "@todoke/core/base/time";
import { EMPTY_KEY, type Payload } from "../domain.ts";
import { CRASHING, startImport, startJobs, startMigration, startOperator } from "./actors.ts";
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
import { createSeededRandom, hashToSeed, pick } from "./random.ts";
import type { Action, ProcessOptions } from "./state.ts";
import {
  deliver,
  deliverOnly,
  endOutages,
  leasesEnd,
  notify,
  passDays,
  produce,
  quickPausesEnd,
  rowsBecomeDue,
  type Scenario,
  sendAgain,
  sendTimers,
  startOutage,
  startTogether,
  sweep,
  type Turn,
  timersBecomeDue,
  visibilityEnds,
} from "./turns.ts";

/**
 * Which events a scenario has. Tickets and sales compete for one row, and `upgrade` also runs
 * processes that write no receipts.
 */
type Theme = "upgrade" | "simple" | "mixed" | "tickets" | "sales";

/** Builds a scenario from a seed. The same seed gives the same scenario. */
export function createRandomScenario(seed: number): Scenario {
  const random = createSeededRandom(hashToSeed(String(seed)));
  const fifo = random() < 0.35;
  const hasLargeIds = random() < 0.1;
  // A process without receipts has no `load`, `notifyAfter`, `remember` or `mergeable`, so an
  // upgrade has only simple events.
  const theme = pick<Theme>(
    random,
    "upgrade",
    "simple",
    "simple",
    "mixed",
    "mixed",
    "tickets",
    "sales",
  );
  const sent = [1, 2, 3, 4]
    .slice(0, theme === "sales" ? pick(random, 2, 3, 4) : pick(random, 1, 2, 3))
    .flatMap((index) => createRandomMessages(random, index, hasLargeIds, theme));
  const hasParcel = sent.some(({ events }) => events[0]?.payload.type.startsWith("parcel."));
  const scenario: Scenario = {
    fifo,
    messages: sent,
    movedBySqs: random() < 0.1 ? toMessages(buildThingCreated("e8"), buildCounterRaised("e9")) : [],
    refused:
      random() < 0.2 ? { e1: pick(random, "transient", "throttled", "permanent", "request") } : {},
    turns: createRandomTurns(random, { fifo, theme, hasParcel }),
    crashes: pick(random, 0, 1, 2),
    faults: pick(random, 0, 1, 2, 3),
  };
  if (theme === "upgrade") return scenario;
  if (random() >= 0.7) return { ...scenario, turns: withProducers(random, scenario.turns) };
  return random() < 0.25 ? withTimer(random, scenario) : scenario;
}

/** Adds an event that sets a timer. Its time comes, and the timers are sent, at random places. */
function withTimer(random: Random, scenario: Scenario): Scenario {
  const payload = pick(random, buildHoldPlaced("h1"), buildPaymentWithTimer("h1"));
  const skewMilliseconds = pick(random, 0, 5_000, -5_000);
  const turns = [...scenario.turns];
  for (const turn of [timersBecomeDue, sendTimers({ skewMilliseconds }), sendTimers(), deliver()])
    turns.splice(1 + Math.floor(random() * turns.length), 0, turn);
  return { ...scenario, messages: [...(scenario.messages ?? []), toMessage(payload)], turns };
}

/**
 * Adds up to three producers that send with `tx`, at random places. If there are three, two of them
 * are attempts with one id and different content.
 */
function withProducers(random: Random, turns: readonly Turn[]): readonly Turn[] {
  const pickPayload = (id: string) =>
    pick(
      random,
      buildThingCreated(id),
      buildCounterRaised(id),
      buildPaymentReceived(id),
      buildTicketDrawn(id),
      buildOrderPlaced(id),
      buildSaleMade(id, 32),
    );
  const retried = pickPayload("t1");
  const payloads = [{ ...retried, note: "a" }, { ...retried, note: "b" }, pickPayload("t2")];
  const allTurns = [...turns];
  for (const payload of payloads.slice(pick(random, 0, 0, 1, 2))) {
    const end = pick(random, "commit", "commit", "rollback");
    const producer = produce(payload, end, random() < 0.1 ? "other" : "shared");
    allTurns.splice(
      Math.floor(random() * allTurns.length),
      0,
      producer,
      ...pick(random, [], [deliver()]),
    );
  }
  return allTurns;
}

function createRandomTurns(
  random: Random,
  { fifo, theme, hasParcel }: { fifo: boolean; theme: Theme; hasParcel: boolean },
): readonly Turn[] {
  const pickUpTo = (most: number) => Math.floor(random() * (most + 1));
  const skew = random() < 0.7 ? 0 : 5_000;
  // A process without receipts does not read them either, so it runs only before the first inbox
  // row expires.
  let isUpgrading = theme === "upgrade";
  const pickOptions = (): ProcessOptions => ({
    skewMilliseconds: pick(random, 0, skew, -skew),
    version: pick(random, "current", "next", isUpgrading ? "0.1" : "current"),
  });
  /** @param chance from 0 to 1. It decides the kind of turn, and 0 gives a delivery. */
  const pickNextTurns = (chance: number): readonly Turn[] => {
    const omittedSequence = pickUpTo(7);
    // Tickets and sales collide only if consumers have different messages.
    if (chance < 0.2 && theme === "tickets" && !fifo)
      return [deliverOnly(1, 3, 5), deliverOnly(2, 4, 6)];
    if (chance < 0.2 && theme === "sales" && !fifo && random() < 0.5)
      return [startTogether(deliverOnly(1, 3, 5, 7), deliverOnly(2, 4, 6, 8))];
    if (chance > 0.3 && chance < 0.6 && hasParcel) return [notify(pickOptions())];
    if (chance < 0.36)
      return [deliver(pickOptions(), ({ sequence }) => fifo || sequence !== omittedSequence)];
    if (chance < 0.48) return [sweep(pickOptions())];
    if (chance < 0.58) return [createOperatorTurn(pickUpTo(1_000_000))];
    if (chance < 0.68)
      return [pick(random, startImport, startJobs, startMigration, notify(pickOptions()))];
    if (chance < 0.96)
      return [
        pick(
          random,
          rowsBecomeDue,
          rowsBecomeDue,
          leasesEnd,
          quickPausesEnd,
          visibilityEnds,
          visibilityEnds,
        ),
      ];
    isUpgrading = false;
    return [passDays(35), sendAgain];
  };
  const hasOutage = random() < 0.2;
  const turns = [
    ...pickNextTurns(0),
    ...Array.from({ length: 1 + pickUpTo(hasOutage ? 8 : 6) }, () =>
      pickNextTurns(random()),
    ).flat(),
  ];
  if (!hasOutage) return turns;
  return [
    startOutage(pick(random, "sns", "sns", "dynamodb", "postgres")),
    ...turns.toSpliced(2 + pickUpTo(6), 0, endOutages),
  ];
}

/** Prefers dead letters and stopped events, which a uniform choice would rarely hit. */
const createOperatorTurn =
  (seed: number): Turn =>
  (world) => {
    const random = createSeededRandom(seed);
    const rows = [...world.inboxRows()];
    const stopped = rows.find(([, { parked_at }]) => parked_at)?.[0];
    const [deadLetter] = world.deadLetterRows().keys();
    const choose = (): Action => {
      if (deadLetter && random() < 0.7) {
        const kind = pick(random, "redrive", "redrive", "discard", "restore");
        // The API refuses to discard without a selection.
        return kind !== "discard" && random() < 0.5 ? { kind } : { kind, ids: [deadLetter] };
      }
      if (stopped && random() < 0.8) return { kind: "unpark", eventId: stopped };
      if (random() < 0.1) return { kind: pick(random, "pause", "resume") };
      return {
        kind: "republish",
        eventId: pick(random, "e1", ...rows.map(([id]) => id)),
        force: random() < 0.7,
      };
    };
    return startOperator(world, { ...choose(), ...(random() < 0.5 && { key: "k" }) });
  };

/** From here on, a double cannot hold every integer. */
const LARGE = 2n ** 53n;

/** One valid message, and often a difficult second one in the same message group. */
function createRandomMessages(
  random: Random,
  index: number,
  hasLargeIds: boolean,
  theme: Theme,
): readonly NewMessage[] {
  const id = `e${index}`;
  const simple = pick<Payload>(
    random,
    buildThingCreated(id),
    { type: "thing.created", id, counter: "counter" },
    buildDocumentAdded(id),
    buildCounterRaised(id),
    { type: "counter.raised", id, counter: "counter", by: LARGE + 1n },
    buildThingRenamed(id, pick(random, 3, 5, 6, 7, 8)),
    buildThingsReplaced(id, "price"),
    buildPaymentReceived(id),
    buildPaymentReceived(id, id),
  );
  const ticket = pick(
    random,
    buildTicketDrawn(id),
    buildTicketDrawn(id),
    buildTicketDrawn(id, { counter: "new", last: 2 }),
    buildTicketDrawn(id, { needs: "named" }),
  );
  // Amounts with different signs are not merged.
  const sale = buildSaleMade(
    id,
    pick<number | bigint>(random, 2 ** index, 2 ** index, 2 ** index, LARGE + 1n, -1),
    pick(random, {}, {}, { slip: `slip ${id}` }, { counter: "new" }),
  );
  const mixed = pick(
    random,
    simple,
    simple,
    ticket,
    sale,
    buildVisitCounted(id),
    index % 2 === 0 ? buildParcelReturned(id) : buildParcelPacked(id),
    buildPriceQuoted(id),
    buildOrderPlaced(id),
    buildOrderPlaced(id, { isSilent: true }),
  );
  const sales =
    random() < 0.8
      ? sale
      : pick(random, buildCounterRaised(id), buildTicketDrawn(id, { last: 200 }));
  const base = { upgrade: simple, simple, mixed, tickets: ticket, sales }[theme];
  const payload = { ...base, id: hasLargeIds ? LARGE + BigInt(index) : id, note: "a" };
  // No two sales can create the same slip.
  const withId = (id: string) => ({
    ...payload,
    id,
    ...("slip" in payload && { slip: `slip ${id}` }),
  });
  const pair = [withId(`${id}x`), withId(`${id}y`)];
  const pairEvents = pair.map((member) => toSentEvent(member));
  const difficultMessage = pick(
    random,
    toMessage(payload),
    toMessage(payload),
    toMessage({ ...payload, note: "b" }),
    toMessage({ ...payload, note: "b" }),
    buildNonJsonMessage(),
    toMessage(buildThingCreated("taken"), INVALID),
    toMessage(
      { type: "thing.created", id: `${id}-`, counter: pick(random, EMPTY_KEY, "") },
      INVALID,
    ),
    toMessage(buildThingRenamed(`${id}-`, 7, "missing"), INVALID),
    toMessage(buildPaymentReceived(`${id}-`, CLOSED_ACCOUNT), INVALID),
    toMessage({ ...payload, id: `${id}-`, note: CRASHING }, { kind: "crashing" }),
    toRawMessage(
      { Records: pair.map((member) => ({ ...member, eventSource: member.type })) },
      ...pairEvents,
    ),
    toRawMessage(
      [...pair, buildThingCreated("taken")],
      ...pairEvents,
      toSentEvent(buildThingCreated("taken"), INVALID),
    ),
  );
  // The first event waits for an event that comes after it.
  const needs = `${id}-needed`;
  const outOfOrderMessages = pick(
    random,
    toMessages(buildTicketDrawn(`${id}-`, { needs }), buildThingCreated(needs)),
    toMessages(buildOrderPlaced(`${id}-`, { needs }), buildPaymentReceived(needs)),
  );
  const refusedSale = toMessage(
    buildSaleMade(`r${index}`, 64, { slip: pick(random, "taken", EMPTY_KEY) }),
    INVALID,
  );
  const themeMessages =
    theme === "mixed" ? outOfOrderMessages : theme === "sales" ? [refusedSale] : undefined;
  const others =
    themeMessages && random() < 0.2 ? themeMessages : random() < 0.6 ? [difficultMessage] : [];
  const group = pick(random, "g1", undefined, "g2");
  return [toMessage(payload), ...others].map((newMessage) => ({ ...newMessage, group }));
}
