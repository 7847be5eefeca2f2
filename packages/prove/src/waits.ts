/**
 * How long `npm run prove` waits. A rehearsal runs the same command against local stand-ins for
 * AWS. Apart from the endpoints, it differs only in these times.
 */
export interface Waits {
  readonly pollSeconds: number;
  /** Until SQS delivers the batch of a killed function again. */
  readonly visibilitySeconds: number;
  /** Orders keep arriving for at least this time. Meanwhile, the killed batches wait for their redelivery. */
  readonly steadySeconds: number;
  /** Nothing more is expected after so long without a waiting message or a pending row. */
  readonly quietSeconds: number;
  /** A message must be this old before its age is compared. */
  readonly ageSeconds: number;
  /** For one fault to happen. */
  readonly faultSeconds: number;
  /** A task of the sweeper that fails for so long has failed in three runs. */
  readonly taskFailingSeconds: number;
  /**
   * For the due timers, once the queues are empty. The sweeper can hold timers back for about five
   * minutes after the consumer has failed, and then needs another run.
   */
  readonly timerSeconds: number;
  /** For AWS to answer again. */
  readonly offlineSeconds: number;
  /** For all events to finish. Each other step gets at most half of it. */
  readonly mostSeconds: number;
}

/** SQS's counts can be a minute old, and a throttled batch waits for another visibility timeout. */
export const onAws: Waits = {
  pollSeconds: 3,
  visibilitySeconds: 200,
  steadySeconds: 120,
  quietSeconds: 150,
  ageSeconds: 120,
  faultSeconds: 60,
  taskFailingSeconds: 110,
  timerSeconds: 420,
  offlineSeconds: 300,
  mostSeconds: 900,
};

export const inRehearsal: Waits = {
  pollSeconds: 3,
  visibilitySeconds: 40,
  steadySeconds: 60,
  quietSeconds: 20,
  ageSeconds: 20,
  faultSeconds: 60,
  taskFailingSeconds: 15,
  timerSeconds: 60,
  offlineSeconds: 60,
  mostSeconds: 400,
};
