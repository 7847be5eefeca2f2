// Which events of a batch may take their next step. All rules about order are in this file:
//
// 1. In a message group, no event overtakes another one, and none passes a failure.
// 2. No event overtakes an earlier one with its id, or with one of its rows.
// 3. Two events with one id never write to two databases.
import type { Refusal } from "../base/errors.ts";
import type { RecordOutcome } from "./outcome.ts";
import type { PreparedEvent } from "./prepared-event.ts";

/** The place of one event in its batch. The slot stays, while its attempts are replaced. */
export interface Slot {
  /** Undefined if the event was refused before its id was known. */
  readonly eventId: string | undefined;
  /** What is committed next. Undefined while the event waits for its turn, or for `load()`. */
  prepared: PreparedEvent | undefined;
  /** Postgres needs nothing more for it. Only its inbox row is left to write. */
  isSqlDone: boolean;
  /** Undefined while the event is open. */
  outcome: SlotOutcome | undefined;
}

export type SlotOutcome =
  | RecordOutcome
  /** It is refused, and its dead letter is stored. `isSent`: so is the copy for the dead-letter queue. */
  | (Refusal & { readonly kind: "dead-letter"; readonly isSent: boolean })
  /** Today's definition refuses it. If an earlier one has recorded it, it is a duplicate. */
  | (Refusal & { readonly kind: "invalid" })
  | { readonly kind: "ignored"; readonly why: string };

export type PreparedSlot = Slot & { prepared: PreparedEvent };

/** Message groups, each in its order. On a standard queue, each event is a group of its own. */
export type Groups<Member> = readonly (readonly Member[])[];

export const toSlot = (prepared: PreparedEvent): PreparedSlot => ({
  eventId: prepared.eventId,
  prepared,
  isSqlDone: false,
  outcome: undefined,
});

export function settle(slots: readonly Slot[], outcome: SlotOutcome): void {
  for (const slot of slots) slot.outcome = outcome;
}

export const isOpen = ({ outcome }: Slot): boolean => outcome === undefined;

export const isPrepared = <Member extends Slot>(slot: Member): slot is Member & PreparedSlot =>
  slot.prepared !== undefined;

export const needsSql = ({ prepared, isSqlDone }: Slot): boolean =>
  prepared?.sql !== undefined && !isSqlDone;

/** SQS redelivers the event, and on FIFO the rest of its group. */
const hasFailed = ({ outcome }: Slot): boolean => outcome?.kind === "given-back";

/**
 * A refusal holds its group back too, until its dead letter is stored. Suppose that a payment is
 * refused, the deposit after it is recorded, and the process dies. Without a dead letter, the
 * redelivery would try the payment again, and apply it after the deposit.
 */
const holdsBack = (slot: Slot): boolean => hasFailed(slot) || slot.outcome?.kind === "refused";

/** The events of a group that may be published and deleted. SQS redelivers the others. */
export const beforeFailure = <Member extends Slot>(group: readonly Member[]): readonly Member[] =>
  before(group, hasFailed);

/**
 * The open events that may take a step now: the first ones of each group.
 *
 * @param isReady whether an event can take this step. If not, the rest of its group waits with it, and
 *   so do later events with the same ids. `first` is the first open event of the group.
 * @returns only groups that have such events
 */
export function next<Member extends Slot, Ready extends Member>(
  groups: Groups<Member>,
  isReady: (slot: Member, first: Member) => slot is Ready,
): Groups<Ready>;
export function next<Member extends Slot>(
  groups: Groups<Member>,
  isReady?: (slot: Member, first: Member) => boolean,
): Groups<Member>;
export function next(
  groups: Groups<Slot>,
  isReady: (slot: Slot, first: Slot) => boolean = () => true,
): Groups<Slot> {
  const waiting = waitingForAnotherDatabase(groups.flat());
  const idsLeft = new Set<Slot["eventId"]>();
  return groups.flatMap((group) => {
    const open = before(group, (slot) => holdsBack(slot) || waiting.has(slot)).filter(isOpen);
    const [first] = open;
    if (first === undefined) return [];
    const taken = before(open, (slot) => idsLeft.has(slot.eventId) || !isReady(slot, first));
    for (const { eventId } of open.slice(taken.length)) idsLeft.add(eventId);
    return taken.length > 0 ? [taken] : [];
  });
}

/**
 * A receipt in Postgres stops a copy only in that database. If a second event with the same id writes
 * to DynamoDB or to another Postgres, only the inbox row of the first can stop it. So it waits until the
 * first has an outcome. If that is a retry, it waits for the redelivery: the first may be committed.
 */
function waitingForAnotherDatabase(slots: readonly Slot[]): ReadonlySet<Slot> {
  const databasesById = new Map<Slot["eventId"], Set<object | undefined>>();
  const waiting = new Set<Slot>();
  for (const slot of [...slots.filter(mayBeCommitted), ...slots.filter(isOpen)]) {
    const databases = databasesById.get(slot.eventId) ?? new Set();
    databasesById.set(slot.eventId, databases.add(slot.prepared?.sql?.write.database));
    if (databases.size > 1) waiting.add(slot);
  }
  return waiting;
}

/** After `NotYet` the transaction was rolled back. After any other retry, the answer may be lost. */
const mayBeCommitted = ({ prepared, outcome }: Slot): boolean =>
  prepared !== undefined && outcome?.kind === "given-back" && outcome.why !== "not_yet";

/**
 * The first events of each group that can be committed at the same time: no two share an id or a row.
 *
 * @returns one list for each group. It is empty if the group's first event must wait.
 */
export function independent<Member extends Slot>(
  groups: Groups<Member>,
  rowIdsOf: (slot: Member) => readonly string[],
): Groups<Member> {
  const reserved = new Set<string | undefined>();
  return groups.map((group) =>
    before(group, (slot) => {
      const used = [slot.eventId, ...rowIdsOf(slot)];
      const mustWait = used.some((one) => reserved.has(one));
      // An event that waits reserves its rows too: a later one may change a row that it creates.
      for (const one of used) reserved.add(one);
      return mustWait;
    }),
  );
}

/**
 * For a step that takes events singly. It reads each slot after the caller has handled it, and skips
 * the events that must now wait for that one.
 */
export function* oneByOne<Member extends Slot>(groups: Groups<Member>): Generator<Member> {
  const idsLeft = new Set<Slot["eventId"]>();
  for (const group of groups) {
    let isBlocked = false;
    for (const slot of group) {
      if (!isBlocked && !idsLeft.has(slot.eventId)) yield slot;
      const isLeft = isOpen(slot) && !slot.isSqlDone;
      if (isLeft) idsLeft.add(slot.eventId);
      isBlocked ||= isLeft || holdsBack(slot);
    }
  }
}

/** The members of a list before the first one that matches; all of them if none does. */
export function before<Member>(
  list: readonly Member[],
  matches: (member: Member) => boolean,
): readonly Member[] {
  const index = list.findIndex(matches);
  return index === -1 ? list : list.slice(0, index);
}
