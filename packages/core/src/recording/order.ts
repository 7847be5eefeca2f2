// Which events of a batch may take their next step. These are the rules for recording:
//
// 1. In a message group, no event overtakes another one, and none passes a failure.
// 2. No event overtakes an earlier one with its id, or with one of its rows.
// 3. Two events with one id never write to two databases.
// 4. An event with load() sees the rows of the events before it.
//
// `createBatchOrder` gives the events that may go next. The other functions narrow these down for
// one step, such as `load()` or a commit.
import type { Refusal } from "../base/errors.ts";
import type { RecordOutcome } from "./outcome.ts";
import type { PreparedEvent } from "./prepared-event.ts";

/** The place of one event in its batch. The slot stays, while its attempts are replaced. */
export interface Slot {
  /** Undefined if the event was refused before its id was known. */
  readonly eventId: string | undefined;
  /** What is committed next. Undefined while the event waits for its turn, or for `load()`. */
  prepared: PreparedEvent | undefined;
  /** Postgres needs nothing more for this event. Only its inbox row is left to write. */
  isSqlDone: boolean;
  /**
   * How the event's last transaction in Postgres has failed. Missing if none has got past its first
   * statement. `rolled-back`: its function has run, so there was no receipt, and no earlier
   * delivery has committed either.
   */
  sqlEnd?: "rolled-back" | "unknown";
  /** Undefined while the event is open, which means that it still has a step to take. */
  outcome: SlotOutcome | undefined;
}

export type SlotOutcome =
  | RecordOutcome
  /**
   * The event is refused, and its dead letter is stored. `isSent`: the copy for the dead-letter
   * queue is sent too.
   */
  | (Refusal & { readonly kind: "dead-letter"; readonly isSent: boolean })
  /**
   * The current definition refuses the event. If an earlier definition has recorded it, it is a
   * duplicate.
   */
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

/** SQS redelivers the event, and on FIFO the rest of its group. A refusal is no failure. */
export const hasFailed = ({ outcome }: Slot): boolean => outcome?.kind === "given-back";

/**
 * A refusal holds its group back too, until its dead letter is stored. Suppose that a payment is
 * refused, the deposit after it is recorded, and the process dies. Without a dead letter, the
 * redelivery would try the payment again, and apply it after the deposit.
 */
export const holdsBack = (slot: Slot): boolean =>
  hasFailed(slot) || slot.outcome?.kind === "refused";

/** The events of a group that may be published and deleted. SQS redelivers the others. */
export const takeUntilFailure = <Member extends Slot>(
  group: readonly Member[],
): readonly Member[] => takeUntil(group, hasFailed);

/** The order of one batch. */
export interface Order<Member> {
  /**
   * The open events that nothing holds back: the first ones of each group.
   *
   * @param window the part of the batch that one turn looks at, from window.ts. By default, all of
   * it.
   */
  next(window?: Groups<Member>): Groups<Member>;
  /** All events of the batch with this id. */
  copiesOf(eventId: Slot["eventId"]): readonly Member[];
}

export function createBatchOrder<Member extends Slot>(groups: Groups<Member>): Order<Member> {
  const byId = Map.groupBy(groups.flat(), ({ eventId }) => eventId);
  const copiesOf = (eventId: Slot["eventId"]) => byId.get(eventId) ?? [];
  const usesSql = (groupsToCheck: Groups<Slot>) =>
    groupsToCheck.some((group) => group.some(({ prepared }) => prepared?.sql));
  let hasSql = usesSql(groups);
  return {
    copiesOf,
    next(window = groups) {
      hasSql ||= usesSql(window);
      if (!hasSql) return selectNext(window);
      // Rule 3. For each id that occurs more than once, find the copies that must wait, and end
      // their groups before them. A slot is reachable if no failure precedes it in its group.
      let reachable: ReadonlySet<Slot> | undefined;
      const isBehindFailure = (slot: Slot) => {
        reachable ??= new Set(groups.flatMap(takeUntilFailure));
        return !reachable.has(slot);
      };
      const ids = new Set(window.flat().map(({ eventId }) => eventId));
      const repeated = [...ids].map(copiesOf).filter((copies) => copies.length > 1);
      const waitingCopies = new Set(
        repeated.flatMap((copies) => findCopiesThatMustWait(copies, isBehindFailure)),
      );
      if (waitingCopies.size === 0) return selectNext(window);
      return selectNext(window.map((group) => takeUntil(group, (slot) => waitingCopies.has(slot))));
    },
  };
}

/**
 * The open events that may take a step now: the first ones of each group.
 *
 * @param groups what {@link Order.next} has returned, or a part of it
 * @param isReady whether an event can take this step. If not, the rest of its group waits with it, and
 *   so do later events with the same ids. `first` is the first open event of the group.
 * @returns only groups that have such events
 */
export function selectNext<Member extends Slot, Ready extends Member>(
  groups: Groups<Member>,
  isReady: (slot: Member, first: Member) => slot is Ready,
): Groups<Ready>;
export function selectNext<Member extends Slot>(
  groups: Groups<Member>,
  isReady?: (slot: Member, first: Member) => boolean,
): Groups<Member>;
export function selectNext(
  groups: Groups<Slot>,
  isReady: (slot: Slot, first: Slot) => boolean = () => true,
): Groups<Slot> {
  // Plain loops: 2,000 events on one row take 2,000 turns, and each turn calls this several times.
  const result: Slot[][] = [];
  const waitingIds = new Set<Slot["eventId"]>();
  for (const group of groups) {
    const taken: Slot[] = [];
    let isWaiting = false;
    for (const slot of group) {
      if (holdsBack(slot)) break;
      if (!isOpen(slot)) continue;
      isWaiting ||= waitingIds.has(slot.eventId) || !isReady(slot, taken[0] ?? slot);
      if (!isWaiting) taken.push(slot);
      // No group follows the last one, so its waiting ids need not be noted.
      else if (group === groups.at(-1)) break;
      else waitingIds.add(slot.eventId);
    }
    if (taken.length > 0) result.push(taken);
  }
  return result;
}

/**
 * A receipt in Postgres stops a copy only in that database. If a second event with the same id
 * writes to DynamoDB or to another Postgres, only the inbox row of the first can stop it. So the
 * second event waits until the first has an outcome. If that outcome is a retry, the second waits
 * for the redelivery, because the first may be committed.
 *
 * @param copies the slots of one id, in the order of the batch
 */
function findCopiesThatMustWait(
  copies: readonly Slot[],
  isBehindFailure: (slot: Slot) => boolean,
): Slot[] {
  const unfinished = [...copies.filter(mayBeCommitted), ...copies.filter(isOpen)];
  if (!unfinished.some(({ prepared }) => prepared?.sql)) return [];
  // The databases of the copies so far. Undefined stands for DynamoDB. Once there are two, this
  // copy and all later ones wait.
  const databases = new Set<object | undefined>();
  return unfinished.filter((slot) => {
    // An event that is not prepared yet may write anywhere, so it counts as one for DynamoDB. But
    // behind a failure it never gets its turn, and must not hold back a copy in another group.
    if (slot.prepared || !isBehindFailure(slot)) databases.add(slot.prepared?.sql?.write.database);
    return databases.size > 1;
  });
}

/**
 * After `NotYet` the transaction was rolled back. After any other retry, it may be committed, and
 * only its response lost.
 */
const mayBeCommitted = ({ prepared, outcome }: Slot): boolean =>
  prepared !== undefined && outcome?.kind === "given-back" && outcome.why !== "not_yet";

/**
 * The first events of each group that can be committed at the same time: no two share an id or a row.
 *
 * @param mergeableIdsOf the ids of the rows that an event updates with `mergeable()`. Events may
 * share a row if it is one of these for each of them
 * @returns one list for each group. It is empty if the group's first event must wait.
 */
export function selectIndependent<Member extends Slot>(
  groups: Groups<Member>,
  rowIdsOf: (slot: Member) => readonly string[],
  mergeableIdsOf: (slot: Member) => readonly (string | undefined)[] = () => [],
): Groups<Member> {
  // Together, the sets have the event ids and row ids that earlier events use. No later event may
  // use a reserved one. It may use a shared row, if its own update is mergeable too.
  const reservedIds = new Set<string | undefined>();
  const sharedIds = new Set<string | undefined>();
  return groups.map((group) =>
    takeUntil(group, (slot) => {
      const usedIds = [slot.eventId, ...rowIdsOf(slot)];
      const mergeableIds = mergeableIdsOf(slot);
      const mustWait = usedIds.some(
        (id) => reservedIds.has(id) || (sharedIds.has(id) && !mergeableIds.includes(id)),
      );
      // An event that waits reserves its rows too: a later one may change a row that it creates.
      for (const id of usedIds)
        (mustWait || !mergeableIds.includes(id) ? reservedIds : sharedIds).add(id);
      return mustWait;
    }),
  );
}

/**
 * The events that may be prepared together. An event with `load()` goes alone in its group, because
 * it must see the rows of the events before it. It may also be loaded again, so the events after it
 * must not share its transaction.
 */
export const selectNextToPrepare = <Member extends Slot>(
  groups: Groups<Member>,
  hasLoad: (slot: Member) => boolean,
): Groups<Member> =>
  selectNext(groups, (slot, first) => slot === first || !(hasLoad(slot) || hasLoad(first)));

/**
 * For a batch with `load()`: keeps only the groups before the first group that must wait. That
 * group's event is loaded again, and may then write any row. For example, a second order takes the
 * next number, and creates the row that a third event looks for.
 *
 * @param groups a result of {@link selectIndependent}
 * @param isContended another process is changing an event's rows. Later groups then do not wait: that
 *   event could use up all the time, and two processes have no common order anyway.
 */
export const keepBatchOrder = <Member>(
  groups: Groups<Member>,
  isContended: boolean,
): Groups<Member> => (isContended ? groups : takeUntil(groups, (group) => group.length === 0));

/**
 * For a step that takes events singly. The generator checks each slot after the caller has handled
 * it, and skips the events that must now wait for that slot.
 */
export function* takeOneByOne<Member extends Slot>(groups: Groups<Member>): Generator<Member> {
  const waitingIds = new Set<Slot["eventId"]>();
  for (const group of groups) {
    let isBlocked = false;
    for (const slot of group) {
      if (!isBlocked && !waitingIds.has(slot.eventId)) yield slot;
      const stillWaits = isOpen(slot) && !slot.isSqlDone;
      if (stillWaits) waitingIds.add(slot.eventId);
      isBlocked ||= stillWaits || holdsBack(slot);
    }
  }
}

/** The members of a list before the first one that matches; all of them if none does. */
export function takeUntil<Member>(
  list: readonly Member[],
  matches: (member: Member) => boolean,
): readonly Member[] {
  const index = list.findIndex(matches);
  return index === -1 ? list : list.slice(0, index);
}
