// When refused webhooks are a problem. A pause does not end it, because a webhook may get one request
// a day. All ages count until the sweeper's last read, so nothing ends while CloudWatch is not read.
import { isoTime } from "@todoke/core/base/time";
import type { WebhookRefusals } from "@todoke/core/ops/columns";
import type * as c from "../../contract.ts";
import type { Facts } from "../facts.ts";

const MINUTE = 60_000;
/** A later refusal may not have reached CloudWatch before this time. */
const QUIET_MILLISECONDS = 5 * MINUTE;
/** As for the alarm. Providers retry after pauses, and each retry must not send an alert. */
const LONG_QUIET_MILLISECONDS = 60 * MINUTE;
const LONGEST_QUIET_MILLISECONDS = 6 * LONG_QUIET_MILLISECONDS;
/** The app may have removed or renamed the webhook. Stripe retries for this long. */
const SILENT_MILLISECONDS = 3 * 24 * 60 * MINUTE;
/** The next read makes up for one that has failed. */
const UNREAD_MILLISECONDS = 5 * MINUTE;
/** So many refusals without an accepted request are an outage, and no stray request. */
const OUTAGE_REQUESTS = 10;

const hasAccepted = ({ accepted_at, last_at }: WebhookRefusals): boolean => accepted_at > last_at;

/** With two endpoints and one secret, a webhook accepts some requests and is still broken. */
function quietNeeded({ is_mixed, returns, count }: WebhookRefusals): number {
  if (returns >= 2) return LONGEST_QUIET_MILLISECONDS;
  const isFixed = !is_mixed && (returns === 0 || count >= OUTAGE_REQUESTS);
  return isFixed ? QUIET_MILLISECONDS : LONG_QUIET_MILLISECONDS;
}

export function isOpen(
  one: WebhookRefusals,
  all: readonly WebhookRefusals[],
  readAt: number,
): boolean {
  if (one.is_over) return false;
  if (one.sweeps_left > 0) return true;
  const quiet = readAt - one.last_at;
  if (one.webhook !== undefined)
    return quiet < (hasAccepted(one) ? quietNeeded(one) : SILENT_MILLISECONDS);
  // Nothing can tell that such a webhook accepts again. It may be one whose name has come late.
  const others = all.filter((other) => other !== one && other.since <= one.last_at);
  return quiet < LONG_QUIET_MILLISECONDS || others.some((other) => isOpen(other, all, readAt));
}

/** One cause for each webhook and reason. */
export function describeWebhooks({ webhooks, now }: Pick<Facts, "webhooks" | "now">): c.Cause[] {
  if (webhooks === undefined) return [];
  const { refusals, read_at, failure } = webhooks;
  const refused = refusals
    .filter((one) => isOpen(one, refusals, read_at))
    .toSorted((a, b) => b.count - a.count)
    .map(
      (one): c.Cause => ({
        code: "webhook_refused",
        // So an outage has its alert although a stray request has already sent one.
        severity: one.since_accepted >= OUTAGE_REQUESTS ? "critical" : "warning",
        webhook: one.webhook,
        reason: one.reason,
        count: one.count,
        since: isoTime(one.since),
        failed_at: isoTime(one.last_at),
        ...(hasAccepted(one) && {
          accepted_at: isoTime(one.accepted_at),
          deadline: isoTime(one.last_at + quietNeeded(one)),
        }),
      }),
    );
  if (failure === undefined || now - failure.since < UNREAD_MILLISECONDS) return refused;
  const { since, error } = failure;
  return [
    ...refused,
    { code: "webhooks_unknown", severity: "warning", since: isoTime(since), error },
  ];
}
