// What the sweeper's task `timers` remembers between runs. It is a column of the sweeper's row.
// Times are ISO 8601.

/** Why due timers wait. The names are stored, so do not change one. */
export const timerWaitReasons = [
  "sweeper_paused",
  "consumer_paused",
  "pause_dead_letters",
  "consumer_failing",
  "consumer_recovering",
  "consumer_behind",
  "events_failing",
  "unknown",
] as const;
export type TimerWaitReason = (typeof timerWaitReasons)[number];

export interface TimerState {
  /** The last run has found the consumer paused or failing, or could not tell. */
  readonly is_consumer_down?: true;
  /** When the consumer was first seen to work after that. */
  readonly consumer_up_at?: string;
  /** When a run last saw the events of one type fail together. */
  readonly type_outage_at?: string;
  /** Set if the last run has held back due timers. `since` is the time of the first. */
  readonly waiting?: { readonly reason: TimerWaitReason; readonly since: string };
}
