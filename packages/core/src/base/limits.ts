/**
 * The numbers that infrastructure and handlers must agree on, each with its unit in its name.
 * `limits.test.ts` checks the relations between them.
 */
export const limits = {
  /** A batch of 10 takes three round trips. The rest is for a slow SNS or DynamoDB. */
  consumerTimeoutSeconds: 30,

  /** No transaction starts in a function's last three seconds, or the last seven with Postgres. */
  minTimeoutSeconds: 10,

  /** Lambda's default for SQS. Larger batches (up to 10,000) work too and are grouped. */
  batchSize: 10,

  /** How long Lambda waits to fill a batch. 0 gives the lowest latency; batches fill under load. */
  batchWindowSeconds: 0,

  /**
   * AWS asks for at least six function timeouts plus the batch window, so that Lambda can retry
   * a throttled invocation before the message shows up a second time.
   * https://docs.aws.amazon.com/lambda/latest/dg/services-sqs-configure.html
   */
  visibilitySeconds: 6 * 30 + 20,

  /** The overview reads the counters of this many minutes. Its sentences say "ten minutes". */
  recentMinutes: 10,

  /**
   * Receives before SQS moves a message to the dead-letter queue: SQS's maximum, which lasts two
   * days. Invalid events are dead-lettered at once, and crashes are limited by {@link maxCrashes}.
   * So only an outage, or a consumer that cannot start, uses up the receives.
   */
  maxReceives: 1_000,

  /**
   * The lowest `maxReceiveCount` that an app's own event queue may have: about six hours of
   * retries.
   */
  minReceives: 100,

  /**
   * On a standard queue, an event can arrive before the event that creates its row. It is retried,
   * and becomes a dead letter when this many receives have found the row missing. Quick retries are
   * not counted.
   */
  missingRowMaxReceives: 3,

  /**
   * A "gap" is a time in which a waiting event was not tried, as in a pause or an outage. After a
   * gap, the event gets three new tries, but only this many times in a row. An overloaded consumer
   * is so late that each try looks like the end of a gap. Without a limit, its waiting events would
   * never become dead letters, and they could be the cause of the overload.
   */
  maxGaps: 10,

  /** How long an event waits with `NotYet`, unless it states another time. */
  defaultWaitSeconds: 3_600,

  /**
   * How long a function hides a message at most. SQS allows 12 hours from the receive, and Lambda
   * may have held the message for a while before the function has run.
   */
  maxHiddenSeconds: 11 * 60 * 60,

  /**
   * After this time, an app may delete the rows that `send` with `tx` wrote in Postgres. From then
   * on, a missing row does not prove a rollback.
   */
  stampDays: 30,

  /** After this, `load()` is aborted and its event is retried. */
  loadTimeoutMilliseconds: 10_000,

  /**
   * If the app's code refuses an event because of rows that `load()` has read, those rows may have
   * changed between its reads. So the consumer runs `load()` again. If the rows differ each time,
   * the event becomes a dead letter at this many refusals.
   */
  maxRefusedLoads: 5,

  /**
   * The most events in a chain, in which each event causes the next. One more becomes a dead
   * letter. Lambda allows about as many invocations.
   */
  chainEvents: 16,

  /** The consumer counts the crashes of a message from this receive on. */
  trackCrashesFromReceive: 3,

  /** Crashes after which a message becomes a dead letter. */
  maxCrashes: 5,

  /**
   * SQS's maximum. It must outlast {@link maxReceives}, because SQS deletes old messages silently.
   */
  queueRetentionDays: 14,

  /** SQS's maximum. It applies to the queue; open dead-letter rows do not expire. */
  deadLetterRetentionDays: 14,

  /** The default of `retentionDays`. The receipt remains after the inbox row has expired. */
  defaultRetentionDays: 30,

  /**
   * A new row is due after this time. It is longer than a consumer can run, so the sweeper does not
   * publish what a consumer is publishing.
   */
  sweepGraceSeconds: 60,

  /** Publish attempts after which a row is stopped. */
  maxAttempts: 10,

  /** An event that is pending for longer needs attention, on the dashboard and in the alarm. */
  pendingBehindSeconds: 300,

  sweepIntervalSeconds: 60,
  /** A problem gets an alert when this many consecutive sweeps have seen it. */
  sweepsPerAlert: 2,
  sweeperTimeoutSeconds: 50,

  /** How long other runs leave a claimed row alone. It is longer than a sweeper can run. */
  sweepLeaseSeconds: 90,

  /**
   * A notification can count as missed this long after it was sent. That is longer than a queue's delay
   * of up to 15 minutes, and leaves time for SNS's delivery and SQS's counts.
   */
  missedAfterSeconds: 20 * 60,

  /**
   * If a subscriber's handler is deployed within this time after the first event of a new type, the
   * check for missed notifications guesses that the handler was meant to get the earlier events.
   */
  lateHandlerSeconds: 3_600,

  /**
   * If a removed handler is deployed again within this time after its first skipped event, that
   * check guesses that the removal was a mistake, and reports the skipped events.
   */
  returningHandlerDays: 7,

  /**
   * While a subscriber has this many open missed notifications, the check for further ones is
   * paused.
   */
  maxOpenMissed: 10_000,

  /** How long a run of the sweeper is stored. */
  sweepRunTtlDays: 30,

  /** The longest pause between two attempts at one row. */
  sweepBackoffCapSeconds: 600,

  /**
   * With less time left, a handler starts no new work, so that the SDK's retries end before the
   * invocation. What SNS has acknowledged is still marked.
   */
  stopStartingMilliseconds: 3_000,

  /** A call to AWS is aborted after this, so a hanging connection cannot use up the invocation. */
  callTimeoutMilliseconds: 10_000,

  /** A payload, a notification or a result may be nested this deep. A deeper one works if the stack has room. */
  jsonLevelCount: 1_000,

  /** The size of a timer's message. The sweeper holds 400 of them at a time. */
  timerBytes: 32 * 1_024,

  /** Partitions of each index of the inbox. */
  shardCount: 16,

  /**
   * How long audit rows and hourly counters are kept: enough for a yearly review or comparison.
   */
  auditTtlDays: 400,

  /** A partition key can have 2,048 bytes. The rest is for the keys of receipts and timers. */
  eventIdBytes: 1_024,

  /** https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/Constraints.html */
  itemBytes: 400 * 1_024,
  itemLevelCount: 32,
  partitionKeyBytes: 2_048,
  sortKeyBytes: 1_024,
  expressionBytes: 4_096,
  expressionOperators: 300,
  transactionItems: 100,
  transactionBytes: 4 * 1_024 * 1_024,
  partiqlStatements: 25,
  batchGetKeys: 100,
  batchWriteItems: 25,

  /** SNS's default, attributes included; the same for a whole PublishBatch. */
  notificationBytes: 256 * 1_024,
  publishBatchEntries: 10,

  /** DynamoDB's 400 KiB, less room for the other columns of the inbox row. */
  storedNotificationBytes: 390 * 1_024,

  /** https://docs.aws.amazon.com/AWSSimpleQueueService/latest/SQSDeveloperGuide/quotas-messages.html */
  queueMessageBytes: 1_024 * 1_024,
  queueBatchEntries: 10,

  /** The result of `decode()`. Ten such messages must fit the consumer's memory. */
  decodedBytes: 4 * 1_024 * 1_024,

  /** Time that retries after conflicts leave for publishing the other events of the batch. */
  publishReserveMilliseconds: 4_000,

  /** Parallel calls of one kind in one invocation. */
  concurrency: 8,
} as const;

export const daysToSeconds = (days: number): number => days * 24 * 60 * 60;

/** One retry is normal. A message that waits longer than two is late, on the dashboard and in the alarms. */
export const behindSeconds = (retrySeconds: number): number => 2 * retrySeconds;
