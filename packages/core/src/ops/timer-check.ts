// What the sweeper's task `timer check` remembers between runs. It is a column of the sweeper's row.
// Times are ISO 8601.

/** The waiting timers of one type that the consumer would not apply, for one reason. */
export interface BrokenTimers {
  readonly event_type: string;
  /** That of a `TimerFault`, like `error`. */
  readonly reason: string;
  /** That of the first timer. */
  readonly error?: string;
  readonly count: number;
  readonly first_due_at: string;
  /** When a pass first found this problem, and when the last one did. */
  readonly found_at: string;
  readonly checked_at: string;
}

/** One pass through all waiting timers. It can take several runs. */
export interface TimerPass {
  /** Of the next page. The first has none. */
  readonly cursor?: string;
  readonly checked: number;
  readonly broken: readonly BrokenTimers[];
}

export interface TimerCheck {
  /** The deploy of the consumer that is checked. */
  readonly deployed_at: string;
  /** What the last whole pass has found, and what is new in the current one. */
  readonly broken: readonly BrokenTimers[];
  /** Set while a pass is unfinished. */
  readonly pass?: TimerPass;
  /** When the next pass starts, if this result can become outdated. */
  readonly again_at?: string;
  /** How many passes in a row have got no result through the app's wrapper around the consumer. */
  readonly unanswered?: number;
}
