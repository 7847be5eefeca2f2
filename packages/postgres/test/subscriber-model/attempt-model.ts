// What each attempt of one notification must do, if its handler can decide otherwise every time. This
// is the model of "steps of a subscriber". It shares no code and no column with core.

export type Database = "DynamoDB" | "Postgres";

/** The type and the id of a follow-up. */
export type FollowUp = `${"ship" | "audit"}/${string}`;

export type Step =
  /** It charges with `once`. If that is refused, it books a debt with a fallback. */
  | "order"
  /** It charges, and has no fallback. If that is refused, it throws `NotYet`, or the refusal. */
  | "charge or wait"
  | "charge or throw"
  /** It has decided not to charge, and writes another kind of row to the same database. */
  | "decline"
  /** A further `once`, after `order`. */
  | "second once"
  | "remember"
  /** Two calls of its own. A read can find the rows of an earlier attempt. */
  | "email"
  | "read"
  | FollowUp;

/** One delivery. After an undelivered notification, it is an operator's Send again. */
export interface Delivery {
  readonly steps: readonly Step[];
  /** With `no receipt`, the handler returns, and DynamoDB takes no receipt. */
  readonly end: "return" | "throw" | "NotYet" | "GiveUp" | "no receipt";
  /** The process dies when the handler reaches its end, or when the commit has failed. */
  readonly crashes: boolean;
  /** Without funds, the charge is refused. */
  readonly hasFunds: boolean;
  /** A `late` commit arrives after the delivery has ended. */
  readonly commitFault: "not arrived" | "lost answer" | "late" | undefined;
  readonly isSqsDown: boolean;
}

export type Row = "charge" | "decline" | "debt";

/** `after`: directly after `once`, with no other call between. */
type Place = "before" | "after" | "rest";

export interface History {
  readonly databases: Readonly<Record<"charge" | "debt", Database>>;
  readonly deliveries: readonly Delivery[];
}

/** What a test can see. */
export interface Seen {
  readonly outcome: "done" | "skipped" | "retry" | "undelivered" | undefined;
  readonly rows: readonly Row[];
  /** For each `order` that has resolved: the row that the handler takes for written. */
  readonly told: readonly Row[];
  /** With each copy, in order. */
  readonly sent: readonly FollowUp[];
  readonly emails: number;
  readonly paidCalls: number;
  readonly hasReceipt: boolean;
}

export interface Model {
  readonly seen: Seen;
  /** The row that is committed, or whose transaction in Postgres has no known end. */
  readonly assumed: Row | undefined;
  /** The follow-ups that a retry knows of. A crash loses those since the last `once`. */
  readonly known: readonly FollowUp[];
  /** The places where an attempt has sent all that it wanted to, so that `known` has it. */
  readonly passed: readonly Place[];
  /** The type of the last `send` that has failed directly after `once`. */
  readonly failedType: string | undefined;
  /** The handler has sent, and then waited on purpose. */
  readonly mayChangeIds: boolean;
  readonly hasSecondOnce: boolean;
  /** The rules that have applied, so that the test can check that it reaches each. */
  readonly features: readonly string[];
}

export const UNTRIED: Model = {
  seen: {
    outcome: undefined,
    rows: [],
    told: [],
    sent: [],
    emails: 0,
    paidCalls: 0,
    hasReceipt: false,
  },
  assumed: undefined,
  known: [],
  passed: [],
  failedType: undefined,
  mayChangeIds: false,
  hasSecondOnce: false,
  features: [],
};

export function afterDelivery(before: Model, delivery: Delivery, history: History): Model {
  const unchanged = (outcome: Seen["outcome"], feature: string): Model => ({
    ...before,
    seen: { ...before.seen, outcome },
    features: [...before.features, feature],
  });
  if (before.seen.hasReceipt) return unchanged("skipped", "a copy after the receipt");
  if (before.hasSecondOnce) return unchanged("undelivered", "a delivery after a second once");
  return afterAttempt(before, delivery, history);
}

/** Each makes the notification undelivered at once. */
const MISTAKES = [
  "a second once",
  "a new remember before once",
  "a return before once",
  "a changed id at once",
  "a changed id at the return",
  "a replaced event at the return",
  "other events before remember",
  "an unexpected event before once",
  "an unexpected event after once",
  "other writes",
] as const;

/** Why an attempt ends before its handler does. */
type Stop =
  | (typeof MISTAKES)[number]
  | "a refusal that is waited for"
  | "a refusal that is thrown"
  | "a failed send"
  | "a failed commit";

const typeOf = (followUp: FollowUp) => followUp.split("/")[0];

function afterAttempt(before: Model, delivery: Delivery, history: History): Model {
  const databases = { ...history.databases, decline: history.databases.charge };
  const { steps, end, crashes, hasFunds, commitFault, isSqsDown } = delivery;
  let { rows, told, emails, paidCalls } = before.seen;
  let { assumed, known, passed, failedType } = before;
  /** What a retry assumes if this attempt crashes. */
  let [assumedAfterCrash, passedAfterCrash] = [assumed, passed];
  /** Until it reaches `once`, a retry may be misled by its own rows. */
  let isBehind = assumed !== undefined;
  const wanted: FollowUp[] = [];
  /** Where the handler has wanted each. */
  const places: Place[] = [];
  const sent: FollowUp[] = [];
  const features = [...before.features];

  let place = "before" as Place;
  /** Before `once`: it has made a call. After it: its SQL function has not run. */
  let mayBeMisled = false;
  let followsCommit = isBehind;
  /** It has a new event before `once`, or without a wait a new type directly after it. */
  let hasNewEvent = false;
  let unexpected: Stop | undefined;
  const lacksFailedType = () =>
    before.failedType !== undefined && !wanted.map(typeOf).includes(before.failedType);
  const hasReplacedEvent = () =>
    followsCommit &&
    hasNewEvent &&
    (before.known.some((old) => !wanted.includes(old)) || lacksFailedType());

  const hasChangedId = () =>
    !before.mayChangeIds &&
    wanted.some(
      (added) =>
        !before.known.includes(added) &&
        before.known.some((old) => typeOf(old) === typeOf(added) && !wanted.includes(old)),
    );

  /** Sends the wanted events in their order, unless one of them could contradict an earlier attempt. */
  function sendUnlessHeld(): Stop | undefined {
    const waiting = wanted.slice(sent.length);
    if (isBehind) return undefined;
    if (followsCommit && unexpected) return unexpected;
    if (hasChangedId() || hasReplacedEvent() || waiting.length === 0) return undefined;
    if (isSqsDown && places[sent.length] === "after") failedType = waiting.map(typeOf)[0];
    if (isSqsDown) return "a failed send";
    sent.push(...waiting);
    return undefined;
  }

  function callOnce(row: Row): Stop | "refused" | undefined {
    // The debt takes the place of the charge, whatever the funds are now.
    if (row !== "debt" && assumed === "debt") {
      if (hasFunds) features.push(`a sealed refusal of ${databases.charge} for ${databases.debt}`);
      return "refused";
    }
    if (!isBehind && hasChangedId()) return "a changed id at once";
    const isSql = databases[row] === "Postgres";
    const isRefused = rows.length === 0 && row === "charge" && !hasFunds;
    if (!isSql && mayBeMisled && rows.length > 0 && rows[0] !== row) return "other writes";
    if (!isBehind) passed = passedAfterCrash = ["before"];
    if (isSql) [assumed, assumedAfterCrash, known] = [row, row, [...known, ...sent]];
    if (rows.length === 0) {
      if (followsCommit && unexpected) features.push("a new event leaves if nothing was committed");
      followsCommit = false;
      passed = wanted.length === sent.length ? ["before"] : [];
    }
    if (isRefused) assumed = undefined;
    else if (rows.length > 0) features.push(`a retry skips its rows in ${databases[row]}`);
    else {
      if (commitFault !== "not arrived")
        [rows, assumed, assumedAfterCrash, known] = [[row], row, row, [...known, ...sent]];
      if (commitFault) features.push(`${commitFault} in ${databases[row]}`);
      if (commitFault) return "a failed commit";
    }
    if (isBehind && wanted.length > 0) features.push("a send is held until once");
    isBehind = false;
    if (!isRefused) [place, mayBeMisled] = ["after", isSql];
    const stop = sendUnlessHeld();
    if (stop) return stop;
    if (isRefused) return "refused";
    told = [...told, row];
    return undefined;
  }

  function take(step: Step): Stop | undefined {
    switch (step) {
      case "order": {
        const charge = callOnce("charge");
        const result = charge === "refused" ? callOnce("debt") : charge;
        return result === "refused" ? undefined : result;
      }
      case "charge or wait":
      case "charge or throw":
      case "decline": {
        const result = callOnce(step === "decline" ? "decline" : "charge");
        if (result !== "refused") return result;
        return step === "charge or wait"
          ? "a refusal that is waited for"
          : "a refusal that is thrown";
      }
      case "second once":
        return "a second once";
      case "remember":
        if (paidCalls === 0 && isBehind) return "a new remember before once";
        if (paidCalls === 0 && place !== "before" && (hasChangedId() || hasReplacedEvent()))
          return "other events before remember";
        paidCalls = 1;
        if (place === "after") place = "rest";
        return undefined;
      case "email":
      case "read":
        if (step === "email") emails += 1;
        if (place === "before") mayBeMisled = true;
        else place = "rest";
        return undefined;
      default: {
        const wasInDoubt = hasChangedId();
        wanted.push(step);
        places.push(place);
        const isNew =
          place !== "rest" &&
          ![...before.known.map(typeOf), before.failedType].includes(typeOf(step));
        hasNewEvent ||=
          place === "before" ? !before.known.includes(step) : isNew && !before.mayChangeIds;
        if (isNew && mayBeMisled && before.passed.includes(place))
          unexpected ??= `an unexpected event ${place === "before" ? "before" : "after"} once`;
        else if (isNew && followsCommit) features.push(`a new event may leave ${place} once`);
        if (wasInDoubt && !hasChangedId()) features.push("a new id is held until the earlier one");
        return sendUnlessHeld();
      }
    }
  }

  let stop: Stop | undefined;
  for (const step of steps) stop ??= take(step);
  const hasCrashed = crashes && (stop === undefined || stop === "a failed commit");
  const hasReturned = stop === undefined && !hasCrashed && ["return", "no receipt"].includes(end);
  if (hasReturned && isBehind) stop = "a return before once";
  else if (hasReturned && hasChangedId()) stop = "a changed id at the return";
  else if (hasReturned && hasReplacedEvent()) stop = "a replaced event at the return";
  if (stop) features.push(stop, `${stop} with ${assumed ?? "no row"}`);
  if (wanted.length > sent.length && isBehind) features.push("a held send is dropped");

  const hasReceipt = hasReturned && stop === undefined && end === "return";
  const isFinal = stop
    ? MISTAKES.some((mistake) => mistake === stop)
    : end === "GiveUp" && !hasCrashed;
  const hasWaited = stop
    ? stop === "a refusal that is waited for"
    : end === "NotYet" && !hasCrashed;
  const hasPassedBoth = place === "rest" || (place === "after" && hasReturned);
  if (hasPassedBoth && wanted.length === sent.length) passed = ["before", "after"];
  if (hasCrashed) [assumed, passed] = [assumedAfterCrash, passedAfterCrash];
  else known = [...known, ...sent];
  return {
    seen: {
      outcome: hasReceipt ? "done" : isFinal ? "undelivered" : "retry",
      rows,
      told,
      sent: [...before.seen.sent, ...sent],
      emails,
      paidCalls,
      hasReceipt,
    },
    assumed,
    known,
    passed,
    failedType,
    mayChangeIds: before.mayChangeIds || (hasWaited && known.length > 0),
    hasSecondOnce: stop === "a second once",
    features,
  };
}
