// What a subscriber must do with the handler of `handler.ts`: singly, in order, and with no faults.
import * as consumer from "../model/model.ts";

/** The handler takes these steps from top to bottom. */
export interface Notification {
  readonly id: string;
  readonly jar: string;
  readonly coins: number;
  /** It makes a paid call in `remember`. */
  readonly buys: boolean;
  /** It throws `NotYet` while the jar does not exist. */
  readonly waits: boolean;
  readonly sends: readonly consumer.Event[];
  /** What it passes to `once`. */
  readonly write: keyof typeof writes;
  /** Until a deploy fixes it, the handler throws `GiveUp`, or passes a wrong write to `once`. */
  readonly bug: string | undefined;
  /**
   * What it does with any error of `once`. A fallback is a second `once`. To decline, it sends a
   * follow-up, mails, and calls a second `once`. With `broken`, that mail fails until the deploy. To
   * wait, it sends the same follow-up, and throws `NotYet`.
   */
  readonly onError:
    | "throw"
    | "ignore"
    | "fallback"
    | "give up"
    | "decline"
    | "broken decline"
    | "wait";
}

export interface State {
  /** Coins by key. Keys of rows in Postgres start with `sql/`. */
  readonly rows: Readonly<Record<string, number>>;
  readonly receipts: readonly string[];
  /** The ids whose paid call has a result. Each has only one. */
  readonly bought: readonly string[];
  /** The ids of the follow-ups, in the order in which each was first sent. */
  readonly sent: readonly string[];
  /** `ID REASON`, for each message. */
  readonly undelivered: readonly string[];
}

export const EMPTY: State = { rows: {}, receipts: [], bought: [], sent: [], undelivered: [] };

type Rows = State["rows"];
/** The rows to write, or a failed condition or constraint, or the `NotYet` of a SQL function. */
type Write = (rows: Rows, jar: string, coins: number) => Rows | "refused" | "not_yet";

const at = (rows: Rows, key: string): number => rows[key] ?? 0;
const withdraw: Write = (rows, key, coins) =>
  at(rows, key) < coins ? "refused" : { [key]: at(rows, key) - coins };

const writes = {
  nothing: () => ({}),
  add: (rows, jar, coins) => ({ [jar]: at(rows, jar) + coins }),
  open: (rows, jar, coins) => (jar in rows ? "refused" : { [jar]: coins }),
  raise: (rows, jar, coins) => (at(rows, jar) >= coins ? {} : { [jar]: coins }),
  withdraw,
  sqlAdd: (rows, jar, coins) => ({ [`sql/${jar}`]: at(rows, `sql/${jar}`) + coins }),
  sqlWithdraw: (rows, jar, coins) =>
    `sql/${jar}` in rows ? withdraw(rows, `sql/${jar}`, coins) : "not_yet",
} satisfies Record<string, Write>;

const union = (some: readonly string[], more: readonly string[]) => [
  ...new Set([...some, ...more]),
];

/** The follow-up of a decline. It has a purse of its own. */
export const declineOf = (id: string): consumer.Event => ({
  type: "open",
  id: `${id}/declined`,
  purse: `declined ${id}`,
  coins: 1,
});

/** Takes one message: the first, a copy or a replay. One that fails is undelivered, as at its last try. */
export function take(before: State, notification: Notification): State {
  const { id, jar, coins, buys, waits, sends, write, bug, onError } = notification;
  if (before.receipts.includes(id)) return before;
  let state = { ...before, bought: union(before.bought, buys ? [id] : []) };
  const fail = (why: string) => ({ ...state, undelivered: [...state.undelivered, `${id} ${why}`] });
  const finish = (rows: Rows) => ({
    ...state,
    rows: { ...state.rows, ...rows },
    receipts: [...state.receipts, id],
  });

  if (waits && !(jar in state.rows)) return fail("not_yet");
  state = {
    ...state,
    sent: union(
      state.sent,
      sends.map((event) => event.id),
    ),
  };
  // Only a failed condition or constraint leaves the handler a choice.
  if (bug !== undefined) return fail(bug === "GiveUp" ? "given_up" : "handler_failed");
  // A refusal that the handler has acted on stays, whatever the rows are now.
  const declined = declineOf(id).id;
  const hasDeclined = onError !== "wait" && state.sent.includes(declined);
  const result = hasDeclined ? "refused" : writes[write](state.rows, jar, coins);
  if (result === "not_yet") return fail(result);
  if (result !== "refused") return finish(result);
  if (onError === "ignore") return finish({});
  if (onError.endsWith("decline") || onError === "wait")
    state = { ...state, sent: union(state.sent, [declined]) };
  if (onError === "wait") return fail("not_yet");
  if (onError === "fallback" || onError === "decline") return finish({ [`refused/${id}`]: 1 });
  return fail(onError === "give up" ? "given_up" : "handler_failed");
}

/** An attempt before the last one. Its follow-ups stay, although a later attempt may succeed. */
export function tryEarlier(before: State, notification: Notification): State {
  const after = take(before, notification);
  return after.receipts.includes(notification.id)
    ? before
    : { ...after, undelivered: before.undelivered };
}

/** After the deploy, an operator replays the notification. */
export const fixed = (one: Notification): Notification => ({
  ...one,
  bug: undefined,
  onError: one.onError === "broken decline" ? "decline" : one.onError,
});

/**
 * The consumer takes each follow-up one time, however many attempts have sent it. So one that is refused
 * is one dead letter, and is not applied by a later copy.
 */
export const consume = (followUps: readonly consumer.Event[]) => consumer.onFifo(followUps);
