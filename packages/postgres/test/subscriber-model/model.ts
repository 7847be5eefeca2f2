// What a subscriber must do with the handler of `handler.ts`: singly, in order, and with no faults.
import * as consumer from "../model/model.ts";

/** What the handler does with any error of `once`. */
export type OnError =
  | "throw"
  | "ignore"
  | "give up"
  /** It sends a follow-up, and throws the same error. */
  | "report"
  /** It sends a follow-up, and throws `NotYet`. */
  | "wait"
  /** It makes its next call of `once`. */
  | "fallback"
  /** It sends a follow-up, mails, and makes its next call of `once`. */
  | "decline"
  /** The same, but the mail fails until the deploy. */
  | "broken decline"
  /** It waits if the row is missing, and otherwise declines. Its follow-up names the reason. */
  | "by reason";

/** One call of `once`. */
export interface Call {
  readonly write: keyof typeof writes;
  readonly jar: string;
  readonly onError: OnError;
}

/** The handler buys, waits, sends, calls `once`, and may then go on. */
export interface Notification extends Call {
  readonly id: string;
  readonly coins: number;
  /** It makes a paid call in `remember`. */
  readonly buys: boolean;
  /** It throws `NotYet` while the jar does not exist. */
  readonly waits: boolean;
  readonly sends: readonly consumer.Event[];
  /** Until a deploy fixes it, the handler throws `GiveUp`, or passes a wrong write to `once`. */
  readonly bug: string | undefined;
  /** The second call. After it, or without it, the last call writes the row `refused/ID`. */
  readonly fallback: Call | undefined;
  /**
   * What follows a call that has succeeded. Except for `nothing`, the handler first sends a follow-up
   * that names this call. Until the deploy, `broken mail` fails and `wait` throws `NotYet`.
   */
  readonly after: "nothing" | "mail" | "broken mail" | "wait";
}

/** What a test can see. */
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

type Reason = "row_missing" | "business_conflict" | "write_refused";

export interface Model extends State {
  /** By id: the refusals that its first calls get, whatever the rows are now. */
  readonly refusals: Readonly<Record<string, readonly Reason[]>>;
  /** By id: the index of the call whose rows are committed, while there is no receipt. */
  readonly committed: Readonly<Record<string, number>>;
}

export const EMPTY: Model = {
  rows: {},
  receipts: [],
  bought: [],
  sent: [],
  undelivered: [],
  refusals: {},
  committed: {},
};

type Rows = State["rows"];
/** The rows to write, or why they are refused, or the `NotYet` of a SQL function. */
type Write = (rows: Rows, key: string, coins: number) => Rows | Reason | "not_yet";

const at = (rows: Rows, key: string): number => rows[key] ?? 0;
const add: Write = (rows, key, coins) => ({ [key]: at(rows, key) + coins });
const open: Write = (rows, key, coins) => (key in rows ? "business_conflict" : { [key]: coins });
const topUp: Write = (rows, key, coins) => (key in rows ? add(rows, key, coins) : "row_missing");

const writes = {
  nothing: () => ({}),
  add,
  open,
  topUp,
  raise: (rows, key, coins) => (at(rows, key) >= coins ? {} : { [key]: coins }),
  withdraw(rows, key, coins) {
    if (!(key in rows)) return "row_missing";
    return at(rows, key) < coins ? "business_conflict" : add(rows, key, -coins);
  },
  sqlAdd: add,
  sqlOpen: open,
  sqlTopUp: topUp,
  sqlWithdraw(rows, key, coins) {
    if (!(key in rows)) return "not_yet";
    return at(rows, key) < coins ? "write_refused" : add(rows, key, -coins);
  },
  /** Its row has a foreign key to the jar. */
  sqlTip: (rows, key, coins) => (key in rows ? add(rows, `${key}/tips`, coins) : "row_missing"),
} satisfies Record<string, Write>;

export const isSql = ({ write }: Call): boolean => write.startsWith("sql");
export const keyOf = (call: Call): string => (isSql(call) ? `sql/${call.jar}` : call.jar);
export const callsOf = (one: Notification): Call[] => (one.fallback ? [one, one.fallback] : [one]);
/** Such a notification is never run again. rerun-model.ts has the other rules for that. */
export const callsStep = ({ buys, write }: Notification): boolean => buys || write !== "nothing";

const union = (some: readonly string[], more: readonly string[]) => [
  ...new Set([...some, ...more]),
];

/** The id of the follow-up that answers a refusal, if the handler sends one. */
export function answerId(one: Notification, call: Call, reason: unknown): string | undefined {
  if (["throw", "ignore", "give up", "fallback"].includes(call.onError)) return undefined;
  const name = call.onError === "by reason" ? reason : "declined";
  return call === one.fallback ? `${one.id}/fallback/${name}` : `${one.id}/${name}`;
}

export const writtenId = ({ id }: Notification, callIndex: number): string =>
  `${id}/written/${callIndex}`;

/** Each of these follow-ups has a purse of its own. */
export const answerOf = (id: string): consumer.Event => ({ type: "open", id, purse: id, coins: 1 });

export function choiceOf({ onError }: Call, reason: unknown): Exclude<OnError, "by reason"> {
  if (onError !== "by reason") return onError;
  return reason === "row_missing" ? "wait" : "decline";
}

function withRefusals(state: Model, id: string, reasons: readonly Reason[]): Model {
  const { [id]: _, ...others } = state.refusals;
  return { ...state, refusals: reasons.length > 0 ? { ...others, [id]: reasons } : others };
}

/** `GiveUp` and a mistake that Todoke has found are not retried. An error inside SQL may pass by itself. */
export const reasonOfBug = (bug: string): string =>
  bug.includes("SQL") ? "handler_failed" : "given_up";

/** The last attempt of one message: the first, a copy or a replay. If it fails, it is undelivered. */
export function tryLast(before: Model, notification: Notification): Model {
  const { id, jar, coins, buys, waits, sends, bug } = notification;
  if (before.receipts.includes(id)) return before;
  let state = { ...before, bought: union(before.bought, buys ? [id] : []) };
  const send = (sentId: string | undefined) => {
    if (sentId) state = { ...state, sent: union(state.sent, [sentId]) };
  };
  const fail = (why: string, staying: readonly Reason[]) => ({
    ...withRefusals(state, id, staying),
    undelivered: [...state.undelivered, `${id} ${why}`],
  });
  const finish = (rows: Rows) => ({
    ...withRefusals(state, id, []),
    rows: { ...state.rows, ...rows },
    receipts: [...state.receipts, id],
  });
  /** @param isCommitted false for a superseded write, which a retry tries again */
  function goOn(index: number, isCommitted: boolean): Model {
    const { after } = notification;
    if (after !== "nothing") send(writtenId(notification, index));
    const { [id]: _, ...others } = state.committed;
    const fails = after === "broken mail" || after === "wait";
    state = { ...state, committed: fails && isCommitted ? { ...others, [id]: index } : others };
    return fails ? fail(after === "wait" ? "not_yet" : "handler_failed", []) : finish({});
  }

  // The retry takes the same way to the same call, whatever the rows are now.
  const committed = state.committed[id];
  if (committed !== undefined) return goOn(committed, true);
  if (waits && !(jar in state.rows)) return fail("not_yet", []);
  for (const event of sends) send(event.id);
  // Only a failed condition or constraint leaves the handler a choice.
  if (bug !== undefined) return fail(reasonOfBug(bug), []);

  const refused: Reason[] = [];
  /** The refusals up to the last decline. Only these stay after a failure. */
  let declined: readonly Reason[] = [];
  for (const [index, call] of callsOf(notification).entries()) {
    const write: Write = writes[call.write];
    const result = state.refusals[id]?.[index] ?? write(state.rows, keyOf(call), coins);
    if (call.write === "nothing") return finish({});
    if (typeof result === "object") {
      state = { ...state, rows: { ...state.rows, ...result } };
      return goOn(index, Object.keys(result).length > 0);
    }
    if (result === "not_yet") return fail(result, declined);
    refused.push(result);
    send(answerId(notification, call, result));
    switch (choiceOf(call, result)) {
      case "ignore":
        return finish({});
      case "wait":
        return fail("not_yet", []);
      case "give up":
        return fail("given_up", declined);
      case "throw":
      case "report":
        return fail("handler_failed", hasFoundMissingRow(notification, refused) ? [] : declined);
      case "broken decline":
        return fail("handler_failed", refused);
      case "decline":
        declined = [...refused];
        break;
      case "fallback":
        break;
    }
  }
  return finish({ [`refused/${id}`]: 1 });
}

/** "Update, or else create" has lost a race. Postgres does not say which row it has found. */
const hasFoundMissingRow = (one: Notification, [first, second]: readonly Reason[]): boolean =>
  first === "row_missing" &&
  second === "business_conflict" &&
  callsOf(one).every((call) => !isSql(call) && call.jar === one.jar);

/** An attempt before the last one. Its follow-ups stay, although a later attempt may succeed. */
export function tryEarlier(before: Model, notification: Notification): Model {
  const after = tryLast(before, notification);
  return after.receipts.includes(notification.id)
    ? before
    : { ...after, undelivered: before.undelivered };
}

/** Takes one message while no other changes the rows. More than two attempts change nothing. */
export const take = (before: Model, notification: Notification): Model =>
  tryLast(tryEarlier(before, notification), notification);

/** A race: the handler's next call is refused, and others change the rows before it goes on. */
export function pauseAtRefusal(state: Model, notification: Notification): Model {
  const { id, jar, coins, waits, bug } = notification;
  if (
    state.receipts.includes(id) ||
    id in state.committed ||
    bug ||
    (waits && !(jar in state.rows))
  )
    return state;
  const refused = state.refusals[id] ?? [];
  const call = callsOf(notification)[refused.length];
  if (call === undefined) return state;
  const write: Write = writes[call.write];
  const result = write(state.rows, keyOf(call), coins);
  const isRefused = typeof result === "string" && result !== "not_yet";
  return isRefused ? withRefusals(state, id, [...refused, result]) : state;
}

const withMail = <One extends Call>(call: One): One =>
  call.onError === "broken decline" ? { ...call, onError: "decline" } : call;

/** After the deploy, an operator replays the notification. */
export const fixed = (one: Notification): Notification => ({
  ...withMail(one),
  bug: undefined,
  after: one.after === "nothing" ? "nothing" : "mail",
  fallback: one.fallback && withMail(one.fallback),
});

/**
 * The consumer takes each follow-up one time, however many attempts have sent it. So one that is refused
 * is one dead letter, and is not applied by a later copy.
 */
export const consume = (followUps: readonly consumer.Event[]) => consumer.onFifo(followUps);
