// The facts from which the overview is judged: read/ collects them, and rules/ judges them. All are
// plain data, which a test can write by hand. A time is epoch milliseconds if it is a number, and
// ISO 8601 if it is a string.
import type {
  DefinitionsColumns,
  IgnoredType,
  LastOfType,
  Signal,
  WebhooksColumns,
} from "@todoke/core/ops/columns";
import type { SweepRun } from "@todoke/core/ops/sweeper-runs";
import type { SweeperState } from "@todoke/core/ops/sweeper-state";
import type { LostWorkRow } from "@todoke/core/telemetry/lost-work-row";
import type * as c from "../contract.ts";
import type { MessagingFacts } from "../retrying/queue-facts.ts";

/** The first round of reads. It decides what the second round must read. */
export interface FirstFacts extends MessagingFacts {
  readonly unanswered: c.Overview["unanswered"];
  /** Whether Lambda delivers messages to the consumer. */
  readonly consumer: c.Consumer | undefined;
  readonly deployedAt: string | undefined;
  readonly logUrl: string | undefined;
  /** The counters of the last ten minutes, oldest first. */
  readonly minutes: c.Metrics["points"];
  readonly minutesReadAt: number;
  /** For each of those minutes, when each event type was last recorded in it. */
  readonly lastRecorded: readonly LastOfType[];
  readonly backlog: c.Overview["backlog"];
  /** Set if a count of the backlog is from an earlier request. */
  readonly backlogCountedAt: number | undefined;
  readonly sweeper: SweeperFacts;
  readonly deadLetters: c.DeadLetters;
  /** Set if each open dead letter of a long pause is being redriven: when the last one was. */
  readonly pauseRedrivenAt?: number | undefined;
  /** New messages in the dead-letter queue. A message that SQS has moved there has no row yet. */
  readonly queuedDeadLetters: number;
  /** The open rows, and the messages that the sweeper has not turned into rows yet. */
  readonly undelivered: { readonly stored: number; readonly queued: number };
  readonly groups: c.Overview["groups"];
  readonly ignoredTypes: readonly IgnoredType[];
  readonly lostWork: readonly LostWork[];
  /** Undefined until the consumer has run. */
  readonly definitions: DefinitionsColumns | undefined;
  /** Since this time, many events were sent with `tx`, and none had a commit. */
  readonly rolledBackSince: string | undefined;
  /** Undefined until the sweeper has run. */
  readonly webhooks: WebhooksColumns | undefined;
  /** Why the sweeper could not send an alert. */
  readonly alertError: string | undefined;
}

export interface Facts extends FirstFacts {
  readonly now: number;
  readonly probed: Probed;
  /** The consumer's last failure to publish. Read only while events are pending. */
  readonly publishFailure: Signal | undefined;
  /**
   * The newest inbox rows, read while something may be failing. The consumer reports no successes,
   * so these rows show whether it works again.
   */
  readonly newestRows: readonly NewestRow[];
  /** The end of the last period that has counters. Read only if `minutes` has no event. */
  readonly countedUntil: number | undefined;
  /** Read only if all recent events since the deploy were ignored. */
  readonly aroundDeploy: AroundDeploy | undefined;
  /**
   * The subscribers whose missed notifications were just sent again, and for which the sweeper's
   * check can still find more.
   */
  readonly unfinishedChecks: readonly string[];
}

export interface LostWork extends LostWorkRow {
  /**
   * By event id: when each event that the row names was recorded, if it has a receipt. The second
   * round reads these times.
   */
  readonly recordedAt?: Readonly<Record<string, string | undefined>>;
}

export interface SweeperFacts {
  readonly flag: SweeperState | undefined;
  /** The last three, newest first. */
  readonly runs: readonly SweepRun[];
  readonly intervalSeconds: number;
}

/** What the probes of this process have found. */
export interface Probed {
  readonly failing: readonly (Signal & { readonly source: c.Source })[];
  /** When a source that had failed a probe passed one again. */
  readonly recovered: Readonly<Partial<Record<c.Source, string>>>;
  /** False if the last probe got no answer. */
  readonly isKnown: boolean;
  /**
   * The consumer is a stub of `sst dev`, and no machine answers. Subscribers are not probed. So if
   * the consumer has `dev: false`, a stopped `sst dev` shows only as stalled subscribers.
   */
  readonly isDevStopped: boolean;
  /** The app's wrapper around the consumer does not return the list of failed messages. */
  readonly dropsResult: boolean;
}

export const NOT_PROBED: Probed = {
  failing: [],
  recovered: {},
  isKnown: true,
  isDevStopped: false,
  dropsResult: false,
};

export interface NewestRow {
  readonly event_type?: string | undefined;
  readonly recorded_at?: string | undefined;
  readonly sent_at?: string | undefined;
}

export interface AroundDeploy {
  readonly hourBefore: Pick<c.Figures, "recorded" | "ignored">;
  readonly lastRecordedAt: string | undefined;
}
