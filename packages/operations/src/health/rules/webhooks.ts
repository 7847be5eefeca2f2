// Decides when refused webhook requests are a problem on the overview. The sweeper copies them from
// CloudWatch into entries: a "refusal" is the entry of one webhook and one reason. A webhook is
// "quiet" while it refuses nothing. The problem ends when the webhook has accepted a request again,
// and has been quiet for long enough.
//
// Without an accepted request, a named webhook must be quiet for three days, because it may get
// only one request a day. All ages count until the sweeper's last read of CloudWatch, so no problem
// ends while CloudWatch is not read.
import {
  DAY_MILLISECONDS,
  HOUR_MILLISECONDS,
  MINUTE_MILLISECONDS,
} from "@todoke/core/base/durations";
import { isoTime } from "@todoke/core/base/time";
import type { WebhookRefusals } from "@todoke/core/ops/columns";
import type * as c from "../../contract.ts";
import type { Facts } from "../facts.ts";

/** The shortest quiet time. Before it is over, a later refusal may not have reached CloudWatch. */
const QUIET_MILLISECONDS = 5 * MINUTE_MILLISECONDS;
/**
 * The same time as for the alarm. Providers retry after pauses, and not every retry should send an
 * alert.
 */
const LONG_QUIET_MILLISECONDS = HOUR_MILLISECONDS;
const LONGEST_QUIET_MILLISECONDS = 6 * LONG_QUIET_MILLISECONDS;
/**
 * The quiet time for a webhook that has accepted nothing since. The app may have removed or renamed
 * it. Stripe retries for this long.
 */
const SILENT_MILLISECONDS = 3 * DAY_MILLISECONDS;
/**
 * How long reads of CloudWatch must fail before the overview says so. Until then, the next read can
 * make up for a failed one.
 */
const UNREAD_MILLISECONDS = 5 * MINUTE_MILLISECONDS;
/** So many refusals without an accepted request are an outage, and no stray request. */
const OUTAGE_REQUESTS = 10;

const hasAcceptedSince = ({ accepted_at, last_at }: WebhookRefusals): boolean =>
  accepted_at > last_at;

/**
 * How long a webhook that accepts requests again must stay without a refusal, until the problem
 * ends.
 *
 * With two endpoints and one secret, a webhook accepts some requests and is still broken
 * (`is_mixed`).
 */
function chooseQuietMilliseconds({ is_mixed, returns, count }: WebhookRefusals): number {
  if (returns >= 2) return LONGEST_QUIET_MILLISECONDS;
  const looksFixed = !is_mixed && (returns === 0 || count >= OUTAGE_REQUESTS);
  return looksFixed ? QUIET_MILLISECONDS : LONG_QUIET_MILLISECONDS;
}

/**
 * Whether the overview still shows this entry as a problem.
 *
 * @param refusal the requests that one webhook has refused for one reason
 * @param refusals all such entries
 * @param readAt the sweeper's last read of CloudWatch, in epoch milliseconds
 */
export function isRefusalOpen(
  refusal: WebhookRefusals,
  refusals: readonly WebhookRefusals[],
  readAt: number,
): boolean {
  if (refusal.is_over) return false;
  if (refusal.sweeps_left > 0) return true;
  const quietMilliseconds = readAt - refusal.last_at;
  if (refusal.webhook !== undefined)
    return (
      quietMilliseconds <
      (hasAcceptedSince(refusal) ? chooseQuietMilliseconds(refusal) : SILENT_MILLISECONDS)
    );
  // This entry has the refusals that are in the alarm's total, but that the sweeper found under no
  // webhook's name. So nothing can tell that their webhook accepts requests again. They may belong
  // to a named entry whose metric has arrived late. So this entry also stays open while another one
  // is open that had begun by its last refusal.
  const entriesBegunByThen = refusals.filter(
    (other) => other !== refusal && other.since <= refusal.last_at,
  );
  return (
    quietMilliseconds < LONG_QUIET_MILLISECONDS ||
    entriesBegunByThen.some((other) => isRefusalOpen(other, refusals, readAt))
  );
}

/** One cause for each webhook and reason. */
export function describeWebhooks({ webhooks, now }: Pick<Facts, "webhooks" | "now">): c.Cause[] {
  if (webhooks === undefined) return [];
  const { refusals, read_at, failure } = webhooks;
  const causes = refusals
    .filter((refusal) => isRefusalOpen(refusal, refusals, read_at))
    .toSorted((a, b) => b.count - a.count)
    .map(
      (refusal): c.Cause => ({
        code: "webhook_refused",
        // The higher severity gives an outage its own alert, even if a stray request has already
        // sent one.
        severity: refusal.since_accepted >= OUTAGE_REQUESTS ? "critical" : "warning",
        webhook: refusal.webhook,
        reason: refusal.reason,
        count: refusal.count,
        since: isoTime(refusal.since),
        failed_at: isoTime(refusal.last_at),
        ...(hasAcceptedSince(refusal) && {
          accepted_at: isoTime(refusal.accepted_at),
          deadline: isoTime(refusal.last_at + chooseQuietMilliseconds(refusal)),
        }),
      }),
    );
  if (failure === undefined || now - failure.since < UNREAD_MILLISECONDS) return causes;
  const { since, error } = failure;
  return [
    ...causes,
    { code: "webhooks_unknown", severity: "warning", since: isoTime(since), error },
  ];
}
