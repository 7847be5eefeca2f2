// Types that used to be recorded, and that now only a wildcard ignores. SQS deletes their messages.
import { isoTime } from "@todoke/core/base/time";
import { isStillIgnored } from "../../ignored/rule.ts";
import type { Facts } from "../facts.ts";

/** Times are ISO 8601. */
export interface NewlyIgnored {
  readonly event_type: string;
  /** The ignored events from `since` to `last_at`. It is approximate, like all counters. */
  readonly count: number;
  readonly since: string;
  readonly last_at: string;
}

/** @returns one entry for each such type, the oldest first */
export const listNewlyIgnoredTypes = ({
  ignoredTypes,
}: Pick<Facts, "ignoredTypes">): NewlyIgnored[] =>
  ignoredTypes
    .filter(isStillIgnored)
    .toSorted((a, b) => a.since - b.since)
    .map(({ event_type, count, since, last_at }) => ({
      event_type,
      count,
      since: isoTime(since),
      last_at: isoTime(last_at),
    }));
