// What the consumer must do with the events of `purses.ts`: singly, in order, and with no faults.

export interface Event {
  readonly type: keyof typeof allRules;
  readonly id: string;
  readonly purse: string;
  readonly coins: number;
  /** Of its message. */
  readonly depth?: number | undefined;
  /** Of its message, if a timer has sent it. */
  readonly dueDay?: number | undefined;
}

export interface State {
  /** Coins by key. Keys of rows in Postgres start with `sql/`. */
  readonly rows: Readonly<Record<string, number>>;
  /** The content of each id that has a receipt. */
  readonly receipts: Readonly<Record<string, string>>;
  /** For each id that a timer has used: the day of that timer. */
  readonly dueDays: Readonly<Record<string, number>>;
  /** `ID RESULT`, in the order of publishing. */
  readonly notifications: readonly string[];
  /** `ID REASON`. */
  readonly deadLetters: readonly string[];
  /** `ID DUE_ID DAY`, where the first id is that of the event that has set the timer. */
  readonly timers: readonly string[];
}

export const EMPTY: State = {
  rows: {},
  receipts: {},
  dueDays: {},
  notifications: [],
  deadLetters: [],
  timers: [],
};

/** The rows to write, the result to publish and the day of each timer, or the reason for a dead letter. */
type Decision = { write?: State["rows"]; publish?: number | string; days?: number[] } | string;
type Rule = (rows: State["rows"], purse: string, coins: number) => Decision;

const rules = {
  // Conditions
  open: (rows, purse, coins) =>
    purse in rows ? "business_conflict" : { write: { [purse]: coins }, publish: coins },
  deposit: (rows, purse, coins) =>
    purse in rows ? { write: { [purse]: at(rows, purse) + coins } } : "row_missing",
  withdraw(rows, purse, coins) {
    if (!(purse in rows)) return "row_missing";
    const left = at(rows, purse) - coins;
    return left < 0 ? "business_conflict" : { write: { [purse]: left }, publish: coins };
  },
  raise: (rows, purse, coins) =>
    at(rows, purse) >= coins ? {} : { write: { [purse]: coins }, publish: coins },
  invalid: () => "definition_failed",

  // Mistakes. Only the events that would go wrong are refused.
  forgetful: (_, purse, coins) =>
    coins > 2 ? "definition_failed" : { write: { [purse]: coins }, publish: coins },
  raiseAndCount(rows, purse, coins) {
    if (at(rows, purse) >= coins) return "definition_failed";
    const total = `${purse}/total`;
    return { write: { [purse]: coins, [total]: at(rows, total) + coins }, publish: coins };
  },

  // load() and get()
  spend(rows, purse, coins) {
    const left = at(rows, purse) - coins;
    return left < 0 ? "definition_failed" : { write: { [purse]: left }, publish: left };
  },
  audit: (rows, purse) => (purse in rows ? { publish: at(rows, purse) } : "not_yet"),
  stamp(rows, purse) {
    const count = at(rows, `${purse}/stamps`) + 1;
    return { write: { [`${purse}/stamps`]: count, [`${purse}/stamp-${count}`]: 1 } };
  },
  reward: (rows, purse) => ({ publish: `${purse}/stamp-2` in rows ? "earned" : "none" }),
  draw: (rows, purse, coins) => (at(rows, purse) < coins ? "given_up" : { publish: "won" }),

  // mergeable()
  tip: (rows, purse, coins) => ({ write: { [purse]: at(rows, purse) + coins }, publish: coins }),
  topUp: (rows, purse, coins) =>
    purse in rows ? { write: { [purse]: at(rows, purse) + coins }, publish: coins } : "row_missing",
  reset: (_, purse, coins) => ({ write: { [purse]: coins } }),
  redeem(rows, purse, coins) {
    const voucher = `${purse}/voucher-${coins}`;
    if (voucher in rows) return "business_conflict";
    return { write: { [voucher]: coins, [purse]: at(rows, purse) + coins }, publish: coins };
  },
  match(rows, purse, coins) {
    const gift = at(rows, purse === "a" ? "b" : "a") + coins;
    return { write: { [purse]: at(rows, purse) + gift }, publish: gift };
  },

  // Postgres
  sqlDeposit(rows, purse, coins) {
    const sum = at(rows, `sql/${purse}`) + coins;
    return { write: { [`sql/${purse}`]: sum }, publish: sum };
  },
  sqlWithdraw(rows, purse, coins) {
    if (!(`sql/${purse}` in rows)) return "not_yet";
    const left = at(rows, `sql/${purse}`) - coins;
    return left < 0 ? "write_refused" : { write: { [`sql/${purse}`]: left } };
  },
  sqlLoaded: (_, purse, coins) =>
    coins === 4 ? "given_up" : { write: { [`sql/${purse}`]: coins }, publish: coins },
} satisfies Record<string, Rule>;

/** The same rule, with one timer if it writes its rows. A superseded event writes none. */
function withTimer(rule: Rule): Rule {
  return (rows, purse, coins) => {
    const decision = rule(rows, purse, coins);
    return typeof decision !== "string" && decision.write
      ? { ...decision, days: [coins] }
      : decision;
  };
}

const allRules = {
  ...rules,
  timedWithdraw: withTimer(rules.withdraw),
  timedRaise: withTimer(rules.raise),
  timedTip: withTimer(rules.tip),
  timedSqlDeposit: withTimer(rules.sqlDeposit),
  timedSqlWithdraw: withTimer(rules.sqlWithdraw),
  schedule: (_, __, coins) => ({ days: [1, 2, 3, 4].slice(0, coins) }),
  forecast: (rows, purse) => (purse in rows ? { days: [at(rows, purse)] } : {}),
  wrongTimer: () => "definition_failed",
  timedSqlLoaded: () => "definition_failed",
} satisfies Record<string, Rule>;

const at = (rows: State["rows"], key: string): number => rows[key] ?? 0;

/** Takes one event. One that would wait becomes a dead letter, as at its last try. */
export function take(state: State, { type, id, purse, coins, depth = 2, dueDay }: Event): State {
  const content = `${type} ${purse} ${coins}`;
  const receipt = state.receipts[id];
  const firstDay = state.dueDays[id];
  const isOtherTimer = firstDay !== undefined && dueDay !== undefined && firstDay !== dueDay;
  if (receipt === content && !isOtherTimer) return state;
  if (depth > 16) return { ...state, deadLetters: [...state.deadLetters, `${id} chain_too_long`] };
  const failsInWrite =
    type === "invalid" || type === "wrongTimer" || (type === "forgetful" && coins > 2);
  const isMismatch = receipt !== undefined && !failsInWrite;
  const decision: Decision = isMismatch
    ? "payload_mismatch"
    : allRules[type](state.rows, purse, coins);
  if (typeof decision === "string")
    return { ...state, deadLetters: [...state.deadLetters, `${id} ${decision}`] };
  const published = decision.publish === undefined ? [] : [`${id} ${decision.publish}`];
  const timers = (decision.days ?? []).map((day, index) => `${id} due/${purse}/${index} ${day}`);
  return {
    rows: { ...state.rows, ...decision.write },
    receipts: { ...state.receipts, [id]: content },
    dueDays: dueDay === undefined ? state.dueDays : { ...state.dueDays, [id]: dueDay },
    notifications: [...state.notifications, ...published],
    deadLetters: state.deadLetters,
    timers: [...state.timers, ...timers],
  };
}

/** In one message group, nothing can happen while an event waits. */
export const onFifo = (events: readonly Event[]): State => events.reduce(take, EMPTY);

/** An event that waits is delivered again after the others. It has three tries. */
export function onStandard(events: readonly Event[], start = EMPTY, tries = 3): State {
  let state = start;
  const waiting: Event[] = [];
  for (const event of events) {
    const next = take(state, event);
    const reason = next.deadLetters[state.deadLetters.length] ?? "";
    if (tries > 1 && /(row_missing|not_yet)$/.test(reason)) waiting.push(event);
    else state = next;
  }
  return waiting.length > 0 ? onStandard(waiting, state, tries - 1) : state;
}
