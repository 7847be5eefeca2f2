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
/** The app may have removed or renamed the webhook. Stripe retries for this long. */
const SILENT_MILLISECONDS = 3 * 24 * 60 * MINUTE;
/** The next read makes up for one that has failed. */
const UNREAD_MILLISECONDS = 5 * MINUTE;

const hasAccepted = ({ accepted_at, last_at }: WebhookRefusals): boolean => accepted_at > last_at;

function isOpen(one: WebhookRefusals, all: readonly WebhookRefusals[], readAt: number): boolean {
  const quiet = readAt - one.last_at;
  // Nothing can tell that such a webhook accepts again. It may be one whose name has come late.
  if (one.webhook === undefined) {
    const mayBeSame = (other: WebhookRefusals) => other !== one && other.since <= one.last_at;
    const others = all.filter(mayBeSame);
    return quiet < LONG_QUIET_MILLISECONDS || others.some((other) => isOpen(other, all, readAt));
  }
  if (!hasAccepted(one)) return quiet < SILENT_MILLISECONDS;
  // With two endpoints and one secret, a webhook accepts some requests and is still broken.
  return quiet < (one.is_mixed ? LONG_QUIET_MILLISECONDS : QUIET_MILLISECONDS);
}

/** One that is over is kept for a while, so that a further refusal counts as the same problem. */
export const withoutForgotten = (
  all: readonly WebhookRefusals[],
  readAt: number,
): WebhookRefusals[] =>
  all.filter((one) => isOpen(one, all, readAt) || readAt - one.last_at < LONG_QUIET_MILLISECONDS);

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
        severity: "warning",
        webhook: one.webhook,
        reason: one.reason,
        count: one.count,
        since: isoTime(one.since),
        failed_at: isoTime(one.last_at),
        accepted_at: hasAccepted(one) ? isoTime(one.accepted_at) : undefined,
      }),
    );
  if (failure === undefined || now - failure.since < UNREAD_MILLISECONDS) return refused;
  const { since, error } = failure;
  return [
    ...refused,
    { code: "webhooks_unknown", severity: "warning", since: isoTime(since), error },
  ];
}
