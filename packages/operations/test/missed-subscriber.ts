// A model of one subscriber: its filter, its queue, its function, and what AWS says about them.
import { isoTime } from "@todoke/core/base/time";
import type { ProgressColumns } from "@todoke/core/ops/columns";
import { toDeliverySettings } from "@todoke/core/subscriber/delivery";
import type { OldestMessage } from "@todoke/operations/base/context";
import type { QueueFacts } from "@todoke/operations/retrying/queue-facts";
import { buildQueueFacts } from "@todoke/testing/facts";
import { ARN } from "./missed-aws.ts";

export const MINUTE = 60_000;
export const STEP = MINUTE / 2;
const { timeoutSeconds, visibilitySeconds } = toDeliverySettings({});
export const MODES = ["running", "slow", "paused", "cannot start"] as const;
const ROW_OUTLIVES_PAUSE = 160_000;

export interface Event {
  readonly id: string;
  readonly type: string;
  readonly at: number;
}

export const keyOf = ({ id }: Event): string => `mail/${id}`;

interface Message {
  readonly event: Event;
  readonly sentAt: number;
  readonly failsUntil: number;
  readonly givesUp: boolean;
  /** Only FIFO uses it. */
  readonly group: string;
  visibleAt: number;
  receives: number;
  /** The next attempt, as its retry row has it. */
  nextAt?: number;
}

/** Another component on the topic has published it, so the check never reports it. */
const FOREIGN: Event = { id: "foreign", type: "foreign", at: 0 };

export interface Surroundings {
  readonly clock: () => number;
  readonly random: () => number;
  /** Notes that a case has occurred. */
  readonly saw: (feature: string) => void;
  readonly put: (table: string, item: Record<string, unknown>) => void;
}

/** Undefined stands for all types. */
type Types = string[] | undefined;
export const has = (types: readonly string[] | null | undefined, type: string): boolean =>
  types?.includes(type) ?? true;

export class Subscriber {
  readonly name: string;
  on: Types;
  types: Types;
  mode: (typeof MODES)[number] = "running";
  isFifo = false;
  hasCloudWatch = true;
  /** Until then, another reader of its queue deletes half of the messages. */
  leaksUntil = 0;
  resentAt: number | undefined;
  report: ProgressColumns | undefined;
  readonly queue = new Set<Message>();
  readonly claimed = new Set<Event>();
  readonly handled = new Set<Event>();
  readonly reopenedAt = new Map<Event, number>();
  /** Reopened, and not claimed since. */
  readonly waiting = new Set<Event>();
  /** What has become of the message of each reopened event. */
  readonly rerunMessages = new Map<Event, "never sent" | "sent" | "purged">();
  /** In the undelivered queue, and without a row. */
  readonly givenUp: Event[] = [];
  #old: { on: Types; types: Types; codeUntil: number; filterUntil: number } | undefined;
  readonly #counts: { waiting: number; in_flight: number }[] = [];
  readonly #ages: OldestMessage[] = [];
  readonly #world: Surroundings;

  constructor(name: string, on: Types, types: Types, world: Surroundings) {
    this.name = name;
    this.on = on;
    this.types = types;
    this.#world = world;
  }

  wants(type: string): boolean {
    return has(this.on, type) && has(this.types, type);
  }

  deploy(on: Types, types: Types): void {
    const { clock, random } = this.#world;
    const codeUntil = clock() + random() * MINUTE;
    const filterUntil = clock() + random() * 15 * MINUTE;
    this.#old = { on: this.on, types: this.types, codeUntil, filterUntil };
    this.on = on;
    this.types = types?.toSorted();
  }

  publish(event: Event, mayFail: boolean): void {
    const { clock, saw } = this.#world;
    const { types } = this.#old && clock() < this.#old.filterUntil ? this.#old : this;
    if (has(types, event.type)) this.enqueue(event, mayFail);
    else if (this.wants(event.type)) saw("old filter");
  }

  enqueue(event: Event, mayFail: boolean): void {
    const { clock, random } = this.#world;
    const sentAt = clock();
    const fails = mayFail && random() < 0.08;
    const failsUntil = fails ? sentAt + random() * 50 * MINUTE : 0;
    const givesUp = fails && random() < 0.4;
    const group = `customer ${Math.floor(random() * 5)}`;
    this.queue.add({ event, group, sentAt, failsUntil, givesUp, visibleAt: sentAt, receives: 0 });
    if (this.rerunMessages.has(event)) this.rerunMessages.set(event, "sent");
  }

  /** A new group waits for three minutes, and holds back its second message. */
  addWaitingGroup(): void {
    const sentAt = this.#world.clock();
    const message = {
      event: FOREIGN,
      group: `${sentAt}`,
      sentAt,
      givesUp: false,
      visibleAt: sentAt,
      receives: 0,
    };
    for (const failsUntil of [sentAt + 3 * MINUTE, 0]) this.queue.add({ ...message, failsUntil });
  }

  #isHeldBack(message: Message): boolean {
    return this.isFifo && [...this.queue].find(({ group }) => group === message.group) !== message;
  }

  purge(): void {
    for (const { event } of this.queue)
      if (this.rerunMessages.has(event)) this.rerunMessages.set(event, "purged");
    this.queue.clear();
    this.#world.saw("purge");
  }

  reopen(event: Event, at: number): void {
    this.handled.delete(event);
    this.waiting.add(event);
    this.reopenedAt.set(event, at);
    this.rerunMessages.set(event, "never sent");
    this.#world.put(this.name, this.#claimOf(event));
  }

  #claimOf(event: Event) {
    return {
      event_id: keyOf(event),
      event_type: event.type,
      reopened_at: this.reopenedAt.get(event),
    };
  }

  holds(event: Event): boolean {
    return this.givenUp.includes(event) || [...this.queue].some((one) => one.event === event);
  }

  step(): void {
    const now = this.#world.clock();
    const visible = () => [...this.queue].filter(({ visibleAt }) => visibleAt <= now);
    const room = { running: Infinity, slow: 1, paused: 0, "cannot start": Infinity }[this.mode];
    const due = visible().sort((a, b) => a.visibleAt - b.visibleAt);
    let received = 0;
    for (const message of due) {
      if (this.#isHeldBack(message)) this.#world.saw("held back");
      else if (received++ < room) this.#receive(message);
    }
    const waiting = visible().length;
    if (waiting > 10) this.#world.saw(`backlog while ${this.mode}`);
    this.#counts.push({ waiting, in_flight: this.queue.size - waiting });
    // On a standard queue, CloudWatch leaves a message out of the age from its third receive.
    const at = [...this.queue].find(({ receives }) => this.isFifo || receives < 3)?.sentAt ?? now;
    this.#ages.push({ at, ageSeconds: (now - at) / 1_000 });
  }

  #receive(message: Message): void {
    const { clock, random, saw, put } = this.#world;
    const [now, { event }] = [clock(), message];
    const { on } = this.#old && now < this.#old.codeUntil ? this.#old : this;
    message.receives += 1;
    message.visibleAt = now + visibilitySeconds * 1_000;
    if (this.waiting.has(event) && now - message.sentAt > 30 * MINUTE)
      saw("rerun: long in the queue");
    if (now < this.leaksUntil && random() < 0.5) {
      this.queue.delete(message);
      return void saw("spread loss");
    }
    if (this.mode === "cannot start") return void saw(this.mode);
    if (event === FOREIGN && now < message.failsUntil) {
      message.nextAt = message.visibleAt;
      return;
    }
    if (this.handled.has(event)) saw("skipped copy");
    else if (event === FOREIGN) saw("overlapping waits");
    else if (has(on, event.type)) {
      const claim = this.#claimOf(event);
      put(this.name, claim);
      this.claimed.add(event);
      this.waiting.delete(event);
      message.nextAt = message.visibleAt;
      if (now < message.failsUntil) return;
      if (message.givesUp) this.givenUp.push(event);
      else {
        put(this.name, { ...claim, done_at: now });
        this.handled.add(event);
      }
    } else if (this.wants(event.type)) saw("old code");
    this.queue.delete(message);
    this.report = {
      finished: (this.report?.finished ?? 0) + 1,
      finished_at: now,
      handlers: on ?? null,
      handlers_at: now,
      names: new Set([`${this.name}/mail`]),
      names_as_of: now,
    };
  }

  /** SQS's counts are up to one minute late, and CloudWatch's age up to five. */
  read(): QueueFacts {
    const { clock, random, saw } = this.#world;
    const now = clock();
    const counts = this.#counts.at(-1 - Math.floor(random() * 3)) ?? { waiting: 0, in_flight: 0 };
    const isEmpty = counts.waiting + counts.in_flight === 0;
    if (isEmpty && this.queue.size > 0) saw("late counts");
    if (!isEmpty && !this.hasCloudWatch) saw("no age");
    const hasAge = !isEmpty && this.hasCloudWatch;
    const age = hasAge ? this.#ages.at(-3 - Math.floor(random() * 8)) : undefined;
    const retrying = [...this.queue].filter(({ receives }) => receives > 0 && !isEmpty);
    const listed = retrying.filter(({ nextAt = 0 }) => now < nextAt + ROW_OUTLIVES_PAUSE);
    if (retrying.some((one) => one.receives >= 3 && !listed.includes(one)))
      saw("retry without age or row");
    const rows = listed.map(({ event, sentAt, nextAt = 0, receives }) => ({
      id: event.id,
      message_id: event.id,
      event_type: event.type,
      reason: "handler_failed" as const,
      attempts: receives,
      sent_at: isoTime(sentAt),
      first_at: isoTime(sentAt),
      failing_since: isoTime(sentAt),
      last_at: isoTime(nextAt - visibilitySeconds * 1_000),
      next_at: isoTime(nextAt),
      deadline: isoTime(sentAt + 60 * MINUTE),
    }));
    const { name, report, resentAt, isFifo } = this;
    const subscriber = { name, queueArn: ARN + name };
    return buildQueueFacts(
      now,
      { ...counts, rows, oldest: age?.ageSeconds ? age : undefined, noneBefore: age?.at },
      { subscriber, report, resentAt, isFifo, timeoutSeconds, visibilitySeconds },
    );
  }
}
