// Derives from the counters of the last minutes what the overview says about traffic: the rates,
// the time of the last event, and whether a deploy ignores all events.

import { MINUTE_MILLISECONDS } from "@todoke/core/base/durations";
import { isoTime } from "@todoke/core/base/time";
import { ROLLOUT_MILLISECONDS } from "../../activity/deploys.ts";
import type * as c from "../../contract.ts";
import type { Facts, FirstFacts } from "../facts.ts";
import { toRatePerMinute } from "./rates.ts";

/**
 * Some apps ignore most events. So a deploy is suspected only if at least this many recorded events
 * were expected and are missing. Fewer may just not have arrived.
 */
const MISSING_EVENTS = 10;

const countHandled = (figures: c.Figures): number =>
  figures.recorded + figures.duplicates + figures.superseded + figures.dead_lettered;

export type Counters = Pick<Facts, "minutes" | "minutesReadAt">;

/** What the consumer and the sweeper have done in this minute and the one before. */
export function summarizeRecentWork({ minutes, minutesReadAt }: Counters) {
  const sum = (count: (figures: c.Figures) => number) =>
    minutes.slice(-2).reduce((total, minute) => total + count(minute), 0);
  const rate = (count: (figures: c.Figures) => number) =>
    toRatePerMinute(sum(count), minutesReadAt);
  return {
    recorded: sum((minute) => minute.recorded + minute.duplicates + minute.superseded),
    refused: sum((minute) => minute.given_back),
    perMinute: {
      finished: rate((minute) => countHandled(minute) + minute.ignored),
      recorded: rate((minute) => minute.recorded),
      ignored: rate((minute) => minute.ignored),
      sent: rate(
        (minute) =>
          minute.sent_consumer +
          minute.sent_redelivery +
          minute.sent_sweeper +
          minute.sent_operator,
      ),
    },
  };
}

export const hadEvents = (figures: c.Figures): boolean =>
  countHandled(figures) + figures.ignored + figures.given_back > 0;

/** The end of the last minute in which the consumer had an event, or of the hour if that has expired. */
export function findLastEventTime({ minutes, countedUntil, now }: Facts): string | undefined {
  const recent = minutes.findLast(hadEvents);
  const end = recent ? Date.parse(recent.at) + MINUTE_MILLISECONDS : countedUntil;
  return end === undefined ? undefined : isoTime(Math.min(now, end));
}

type Traffic = Pick<FirstFacts, "minutes" | "queues" | "deployedAt">;

const isAfterDeploy = (time: string | undefined, { deployedAt }: Traffic): boolean =>
  Date.parse(time ?? "") > Date.parse(deployedAt ?? "") + ROLLOUT_MILLISECONDS;

/** @returns the ignored events since the last deploy; 0 if they are few, or if there were others */
export function countOnlyIgnored(facts: Traffic): number {
  const minutesAfterDeploy = facts.minutes.filter(({ at }) => isAfterDeploy(at, facts));
  const ignored = minutesAfterDeploy.reduce((sum, minute) => sum + minute.ignored, 0);
  if (ignored < MISSING_EVENTS || minutesAfterDeploy.some((minute) => countHandled(minute) > 0))
    return 0;
  // An event that fails or waits is not ignored. Both sources are needed: no counter has the waits,
  // and during an outage no retry rows are written.
  const hasRetries =
    minutesAfterDeploy.some((minute) => minute.given_back > 0) ||
    facts.queues[0].content?.retries.rows.some(({ first_at }) => isAfterDeploy(first_at, facts));
  return hasRetries ? 0 : ignored;
}

/**
 * Finds a deploy that ignores the events which were recorded before it. SQS deletes ignored
 * messages, so they are lost.
 *
 * @returns the time of that deploy
 */
export function findIgnoringDeploy(
  facts: Traffic & Pick<Facts, "aroundDeploy">,
): string | undefined {
  const { aroundDeploy, deployedAt } = facts;
  if (!aroundDeploy || isAfterDeploy(aroundDeploy.lastRecordedAt, facts)) return undefined;
  const { recorded, ignored } = aroundDeploy.hourBefore;
  // At the share of the hour before the deploy, this part of the ignored events would have been
  // recorded.
  const recordedShare = recorded / Math.max(1, recorded + ignored);
  return countOnlyIgnored(facts) * recordedShare >= MISSING_EVENTS ? deployedAt : undefined;
}
