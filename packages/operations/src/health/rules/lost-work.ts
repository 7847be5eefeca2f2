// Turns the rows of lost work into causes for the overview and the alerts. A row collects the
// warnings of one kind from the consumer or a subscriber. An operator can mark it as fixed.
import { DAY_MILLISECONDS } from "@todoke/core/base/durations";
import { limits } from "@todoke/core/base/limits";
import { isoTime } from "@todoke/core/base/time";
import {
  computeLostWorkEnd,
  isLostWorkOpen,
  isMarkedFixed,
  QUIET_MILLISECONDS,
} from "@todoke/core/telemetry/lost-work-row";
import type * as c from "../../contract.ts";
import type { Facts, LostWork } from "../facts.ts";

type LostWorkFacts = Pick<Facts, "lostWork" | "now">;

export const describeLostWork = ({ lostWork, now }: LostWorkFacts): c.Cause[] =>
  lostWork.filter((row) => isLostWorkOpen(row, now)).map(toCause);

export const describeFixedLostWork = ({ lostWork }: LostWorkFacts): c.Cause[] =>
  lostWork.filter(isMarkedFixed).map(toCause);

const toCause = (row: LostWork): c.Cause => ({
  code: "lost_work",
  severity: "warning",
  reason: row.code,
  warning: row.text,
  warning_parts: row.parts,
  error: row.error,
  subscriber: row.subscriber,
  event_types: row.event_type === undefined ? undefined : [row.event_type],
  event_id: row.first_event_id,
  event_ids: listAllEvents(row),
  count: countWarnings(row),
  since: row.first_at,
  failed_at: row.last_at,
  recorded_from: computeRecordedFrom(row),
  fixed_up_to: row.fixed_up_to,
  deadline: isoTime(Date.parse(row.last_at) + DAY_MILLISECONDS),
  shown_until: isoTime(computeLostWorkEnd(row)),
});

/**
 * A stored row can have begun without `count` and `first_sent_at`. Then `first_sent_at` is missing
 * or later than `first_at`. The first warnings are then not counted, so the count is unknown.
 */
const countWarnings = ({ first_sent_at, first_at, count }: LostWork): number | undefined =>
  first_sent_at && first_sent_at <= first_at ? count : undefined;

/** @returns undefined unless the row has the id of every affected event */
function listAllEvents(row: LostWork): string[] | undefined {
  // The warning `subscriber_renamed` names the event that happened to come first, and not the
  // affected ones.
  if (row.code === "subscriber_renamed" || row.event_ids === undefined) return undefined;
  return row.event_ids.length === countWarnings(row) ? [...new Set(row.event_ids)] : undefined;
}

/**
 * The earliest time at which an affected event can have been recorded. It takes the earliest of
 * these times:
 * - `first_at`, the first warning.
 * - The times in `recordedAt`, for the events whose ids the row lists.
 * - If that is not every event: `first_sent_at`, which is the earliest warning, or when the oldest
 *   of their notifications was sent.
 *
 * An event's time is the start of its batch, so its warning and its notification come later. So the
 * consumer's timeout is subtracted.
 *
 * @returns undefined if the events can be of any age. `first_sent_at` is then in 1970.
 */
function computeRecordedFrom(row: LostWork): string | undefined {
  const { first_at, first_sent_at, count, event_ids = [], recordedAt = {} } = row;
  const knowsAll =
    event_ids.length === count && event_ids.every((id) => Object.hasOwn(recordedAt, id));
  const timeOfUnknownEvents = knowsAll ? undefined : first_sent_at;
  const times = [first_at, timeOfUnknownEvents, ...Object.values(recordedAt)].flatMap(
    (at) => at ?? [],
  );
  const from = Math.min(...times.map(Date.parse)) - limits.consumerTimeoutSeconds * 1_000;
  return from > 0 ? isoTime(from) : undefined;
}

/**
 * Decides the alarm. The alarm ends after an hour without a warning, so that it fires again if the
 * loss returns.
 */
export const hasRecentLoss = ({ lostWork, now }: LostWorkFacts): boolean =>
  lostWork.some(
    (row) =>
      isLostWorkOpen(row, now) &&
      [row.last_at, row.first_saved_at].some(
        (at) => at && now - Date.parse(at) < QUIET_MILLISECONDS,
      ),
  );
