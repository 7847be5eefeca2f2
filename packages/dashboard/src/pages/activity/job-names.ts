// Names a manual action, and what its job was started for.
import type { DeadLetter, Job } from "@todoke/operations/contract";
import { describeReason } from "../../rows/dead-letter-table.tsx";
import { formatPeriod } from "../../rows/list-bar.tsx";
import { formatTypeClass } from "../../rows/type-class.tsx";
import { t } from "../../text/text.ts";

interface Done {
  readonly action: string;
  /** The API has one discard and one restore for dead letters and for undelivered notifications. */
  readonly kind?: DeadLetter["kind"] | undefined;
  readonly publishing_failed?: boolean | undefined;
}

/** The title of a manual action, in Activity and on an event's timeline. */
export function formatActionTitle({ action, kind, publishing_failed }: Done): string {
  if (publishing_failed) return t().activity.publishingFailed;
  return t().activity.actionOf(
    kind === "undelivered" ? action.replace(/^dead_letters\./, "undelivered.") : action,
  );
}

/** "To Mail · order.placed · May 19, 00:00 – May 19, 23:59", or "order.placed · Not JSON" */
export function formatSelection({ kind, replay, selection = {} }: Job): string {
  const { state, subscriber, event_type, reason, matched_at } = selection;
  const conditions = [
    kind === "subscriber.rerun" && t().runAgain.title,
    replay ? t().sendAgain.to(replay.subscriber) : subscriber,
    state && t().common.states[state === "on_time" ? "pending" : state],
    replay?.event_types?.join(t().jobs.list) ?? event_type,
    formatTypeClass(selection),
    reason && describeReason(reason),
    formatPeriod(replay ?? selection),
  ].filter(Boolean);
  return conditions.length === 0 && matched_at ? t().jobs.noFilter : conditions.join(" · ");
}
