// What the sweeper's task "paused queue" remembers while the consumer's event source mapping is
// disabled. It is a column of the sweeper's row, and is removed at the resume. Times are ISO 8601.

export interface PausedQueue {
  /** The mapping has been disabled at least since then. */
  readonly since: string;
  /** As far as the sweeper knows, no message in the queue was sent before this time. */
  readonly oldest_at: string;
  /** The sweeper has begun to move the messages to dead letters, and goes on until the resume. */
  readonly is_moving?: true;
}
