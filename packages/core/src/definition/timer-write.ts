// A timer among the writes of a definition. `timer()` itself is in sending/timer.ts, so that an app
// without timers does not bundle the checks of `send`.
import type { BusinessWrite } from "./business-write.ts";

/** An event that the sweeper sends when it is due. */
export interface Timer {
  /** ISO 8601, in UTC. */
  readonly dueAt: string;
  readonly eventId: string;
  readonly eventType: string;
  /** The SQS message. */
  readonly body: string;
  /** For a FIFO queue. */
  readonly group: string;
}

export const TIMER = Symbol("timer");

/** What `timer()` returns. */
export interface TimerWrite extends BusinessWrite {
  readonly [TIMER]: Timer;
}

/** Also finds a timer inside `unlessSuperseded` and `mergeable`, which copy a write's fields. */
export const findTimer = (write: BusinessWrite): Timer | undefined => Reflect.get(write, TIMER);
