// The events that `npm run prove` sends, and what must become of each.
import {
  type Fault,
  formatDueId,
  formatSeriesId,
  type Series,
  type TimerName,
  types,
} from "./app/payload.ts";

export const components = ["standard", "fifo"] as const;
export type Component = (typeof components)[number];

/** The subscriber that gets all notifications of a component. */
export const subscriberOf = { standard: "StandardAll", fifo: "FifoAll" } as const;
/** The standard component's second subscriber, which has a filter. */
export const FILTERED = "Filtered";

/** Every payload has both, and both must arrive unchanged. */
export const TEXT = '届け 𠮷野家 🍵 "quoted" \\ \n';
export const BIG = "9007199254740993";

export interface PlannedEvent {
  readonly component: Component;
  readonly id: string;
  readonly type: string;
  readonly group?: string | undefined;
  readonly fault?: Fault | undefined;
  readonly number?: number;
  /** Undefined makes the payload invalid. */
  readonly text: string | undefined;
  /** The reason of the dead letter that it must become. */
  readonly refusal?: string;
}

const FAULTS_IN_LOAD: readonly unknown[] = [
  "die-before-commit",
  "throw",
  "retry-after",
  "give-up",
  "condition-fails",
];

function planEvent(
  component: Component,
  name: string,
  overrides: Partial<PlannedEvent> = {},
): PlannedEvent {
  const group = component === "fifo" ? (overrides.group ?? name) : undefined;
  const type = FAULTS_IN_LOAD.includes(overrides.fault) ? types.faulty : types.plain;
  return { component, id: `${component}-${name}`, type, text: TEXT, ...overrides, group };
}

const onBoth = <Result>(make: (component: Component) => Result | Result[]): Result[] =>
  components.flatMap(make);
const times = <Result>(count: number, make: (index: number) => Result): Result[] =>
  Array.from({ length: count }, (_, index) => make(index));

/** These events show that the functions run. */
const first = onBoth((component) => planEvent(component, "first"));

const disruptions = [
  "die-before-commit",
  "die-after-commit",
  "die-after-publish",
  "subscriber-dies-after-commit",
  "dynamodb-down",
  "sns-down",
] as const;

/**
 * Each is sent alone, because its fault hits the whole batch. Two kills in one batch would each
 * take a visibility timeout.
 */
const alone = onBoth((component) =>
  disruptions.map((fault) => planEvent(component, fault, { fault })),
);

/**
 * The fault of the first follower, by the disruption before it. Both followers arrive in the batch
 * of the redelivery. If the first fails, the second must wait.
 */
const faultOfFollower: Partial<Record<Fault, Fault>> = {
  "die-after-commit": "throw",
  "subscriber-dies-after-commit": "subscriber-throws",
};

/**
 * On FIFO, two followers come after each event of `alone`, in its message group. They must wait for
 * it.
 */
const followers = disruptions.flatMap((group) => [
  planEvent("fifo", `after-${group}-1`, { group, fault: faultOfFollower[group] }),
  planEvent("fifo", `after-${group}-2`, { group }),
]);

const GROUP_COUNT = 5;

/** The events of `many` that have a fault or a special type, by their index. */
const unusual: Readonly<Record<number, Partial<PlannedEvent>>> = {
  11: { fault: "throw" },
  14: { fault: "subscriber-throws" },
  17: { text: undefined, refusal: "schema_failed" },
  23: { fault: "throw" },
  26: { fault: "condition-fails", refusal: "business_conflict" },
  32: { type: "proof.unknown", refusal: "unknown_type" },
  35: { fault: "give-up", refusal: "given_up" },
  38: { fault: "subscriber-gives-up" },
  44: { fault: "throw" },
  47: { fault: "subscriber-throws" },
  50: { type: types.stale, fault: "row-changes" },
  53: { type: types.wide },
  56: { type: types.picked },
  59: { type: types.backslash },
  62: { type: types.twoBackslashes },
};

const many = onBoth((component) =>
  times(85, (index) =>
    planEvent(component, String(index), {
      group: `group-${index % GROUP_COUNT}`,
      ...unusual[index],
    }),
  ),
);

// A copy of an event with a fault could repair it, and hide a lost retry.
const healthy = many.filter(({ fault, refusal }) => !fault && !refusal);

/**
 * The proof measures the pause before their retries. So they are sent when the queues are empty: behind a
 * backlog, a retry also waits for the other messages. On FIFO, each has a group of its own, because its
 * pause would grow behind another failure.
 */
const retriedWhenIdle = onBoth((component) =>
  (["throw", "subscriber-throws", "retry-after", "subscriber-retry-after"] as const).map((fault) =>
    planEvent(component, fault, { fault }),
  ),
);

const planInSeries = (series: Series, number: number): PlannedEvent => ({
  component: "standard",
  id: formatSeriesId(series, number),
  type: types[series],
  number,
  text: TEXT,
});

export const ORDERS_PER_SECOND = 3;

/** The command sends the order. The subscriber then sends the shipping label as a follow-up. */
export const planShipment = (number: number) => ({
  order: planInSeries("order", number),
  label: planInSeries("label", number),
});
export type Shipment = ReturnType<typeof planShipment>;

/** Todoke records at most this many events of one chain. Lambda allows about as many invocations. */
export const LONGEST_CHAIN = 16;

/** The subscriber answers each event of a loop with the next, until the consumer refuses the chain. */
const planLoopFrom = (number: number) => ({
  recorded: times(LONGEST_CHAIN, (index) => planInSeries("loop", number + index)),
  refused: { ...planInSeries("loop", number + LONGEST_CHAIN), refusal: "chain_too_long" },
});
export type Loop = ReturnType<typeof planLoopFrom>;

const sales = times(40, (index) => planInSeries("sale", index + 1));

/** A sale of the first half is followed by its own copy, and a later one by the copy of an earlier sale. */
const salesWithCopies = sales.flatMap((sale, index) => [
  sale,
  sales[index - sales.length / 2] ?? sale,
]);

/** On each queue, one event that sets timers is recorded, and the condition of another fails. */
const settingTimers = {
  recorded: onBoth((component) => planEvent(component, "timer", { type: types.setsTimers })),
  refused: onBoth((component) =>
    planEvent(component, "refused-timer", {
      type: types.setsTimers,
      fault: "condition-fails",
      refusal: "business_conflict",
    }),
  ),
};

/** The sweeper sends these events, and not the command. */
const planDueEvents = (settingEvents: readonly PlannedEvent[], name: TimerName): PlannedEvent[] =>
  settingEvents.map(({ component, id }) => ({
    component,
    id: formatDueId(id, name),
    type: types.due,
    text: TEXT,
  }));

export const plan = {
  first,
  alone,
  followers,
  /** A copy right behind its event can overlap with it. The copies at the end find it sent. */
  together: [
    ...followers,
    // Early, so that the timers become due while the command waits for other events.
    ...settingTimers.recorded,
    ...settingTimers.refused,
    ...many.flatMap((event, index) =>
      healthy.includes(event) && index % 4 === 0 ? [event, event] : event,
    ),
    ...salesWithCopies,
    ...healthy,
    ...sales,
    planInSeries("loop", 1),
  ],
  sales,
  loop: planLoopFrom(1),
  /** It begins with the dead letter of `loop`. */
  redrivenLoop: planLoopFrom(LONGEST_CHAIN + 1),
  webhook: planEvent("standard", "webhook", { type: types.webhook }),
  /** It has a wrong signature. */
  forged: planEvent("standard", "forged", { type: types.webhook }),
  /** An id of `first`, with other content. */
  mismatches: first.map((event) => ({ ...event, text: "other", refusal: "payload_mismatch" })),
  /** An operator sends them again within the five minutes in which a FIFO topic drops copies. */
  resent: onBoth((component) => planEvent(component, "resent")),
  retriedWhenIdle,
  settingTimers,
  /** The due events of the timers. Only those of `near` may run. */
  timers: {
    near: planDueEvents(settingTimers.recorded, "near"),
    distant: planDueEvents(settingTimers.recorded, "distant"),
    refused: [
      ...planDueEvents(settingTimers.refused, "near"),
      ...planDueEvents(settingTimers.refused, "distant"),
    ],
  },
};

/** Each id once, in the order of sending. Series and timers have their own judges, and are not here. */
export const planned: readonly PlannedEvent[] = [
  ...first,
  ...alone,
  ...followers,
  ...many,
  plan.webhook,
  ...plan.resent,
  ...retriedWhenIdle,
];

/** Those that must be recorded without an operator. */
export const valid = planned.filter(({ refusal }) => refusal === undefined);

export const listEventsWithFault = (...faults: readonly Fault[]): PlannedEvent[] =>
  planned.filter(({ fault }) => fault !== undefined && faults.includes(fault));

export const toProofPayload = ({ id, group, fault, number, text }: PlannedEvent): object => ({
  id,
  group,
  fault,
  number,
  text,
  big: BigInt(BIG),
});
