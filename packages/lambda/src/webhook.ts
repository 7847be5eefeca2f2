import type { OrInCall } from "@todoke/core/base/in-call";
import {
  findUnknownNames,
  type KnownNames,
  withNearestNames,
} from "@todoke/core/base/unknown-names";
import { captureCallSite } from "@todoke/core/diagnostics/source-location";
import { WEBHOOK_ACCEPTED } from "@todoke/core/telemetry/metrics";
import {
  type EndpointOptions,
  listEndpointOptionNames,
  type TokenEndpointOptions,
  toEndpoint,
} from "@todoke/core/webhooks/endpoint";
import { type NotAccepted, receiveWebhook } from "@todoke/core/webhooks/receive";
import { createWarningLogger, log } from "./log.ts";
import { createSendDeadline, sendToComponent } from "./send.ts";
import { clockAhead } from "./settings.ts";
import { countWebhookRequest, explainUncounted } from "./webhook-metrics.ts";

// Apps derive their own types from the signature of `webhook`, and those could stop compiling if
// its options accepted more. So `OrInCall` keeps `WebhookOptions` for such types, and lets only a
// call pass more: a token, or `undefined` in an optional field.
interface Destination<Missing = undefined> {
  /** The name of a linked component. Needed only to choose between several. */
  readonly to?: string | Missing;
}

export interface WebhookOptions<Missing = never>
  extends EndpointOptions<Missing>,
    Destination<Missing> {}

export interface TokenWebhookOptions extends TokenEndpointOptions, Destination {}

const OPTIONS = { to: true } satisfies KnownNames<Destination>;

// Shared, because an app may call `webhook` for each request.
const warn = createWarningLogger("webhook");

/**
 * Returns the handler of a webhook, for a route of your app. It verifies the request, and
 * sends each event to the linked component with the id `NAME/ID` and the type `NAME.TYPE`.
 *
 * Pass `secret` if the provider signs its requests. Pass `token` if it sends a fixed token in a
 * header, as PAY.JP and GitLab do. A token does not protect the body.
 *
 * The handler answers 200 when SQS has the events, 401 to a wrong signature, time or token, 413 to a body
 * over 6 MiB, and 503 if it could not send. A verified request that is no event becomes a dead letter.
 * If you supply the queue, let it accept 1 MiB: a message over its limit gets 503 on each retry.
 *
 * If the route has sent its events to Todoke without `webhook` before, `eventId` must still return the
 * old id, without `NAME/`. Otherwise a provider's retry is applied again. Put the old type in `aliases`.
 *
 * It runs on Node 20.12 or later. `next build` loads each route, so it needs the secret too.
 *
 * @param name part of each event's id, so do not change it later
 * @throws TypeError if the provider is unknown, or the secret or token that it needs is missing or invalid
 * @example
 * const stripe = webhook("stripe", { secret: Resource.StripeSecret.value });
 * app.post("/webhooks/stripe", (c) => stripe(c.req.raw));
 */
export function webhook<Use extends string = "call">(
  name: string,
  options: OrInCall<Use, WebhookOptions, WebhookOptions<undefined> | TokenWebhookOptions>,
): (request: Request) => Promise<Response> {
  const knownNames = { ...listEndpointOptionNames(options), ...OPTIONS };
  // First, because a misspelled `secret` or `provider` is the cause of the error below.
  const unknown = findUnknownNames(options, knownNames);
  if (unknown.length > 0) {
    const names = withNearestNames(unknown, knownNames);
    warn({ code: "unknown_options", names, calledAt: captureCallSite(webhook) });
  }
  const endpoint = toEndpoint(name, options);
  const { to } = options;
  return (request) =>
    receiveWebhook(request, endpoint, {
      // A signature has the provider's time, which the local sandbox does not move.
      clock: () => Date.now() - clockAhead(),
      async send(events) {
        // The route must answer 503, and log why, before its function times out.
        await sendToComponent(events, createSendDeadline(events), to);
        await countWebhookRequest(name, WEBHOOK_ACCEPTED, to);
      },
      report: (notAccepted) => reportNotAccepted(name, notAccepted, to),
    });
}

async function reportNotAccepted(
  name: string,
  notAccepted: NotAccepted,
  to: string | undefined,
): Promise<void> {
  const fields = { webhook: name, ...notAccepted };
  // Scanners send no signature or token, and must not raise the alarm.
  if (notAccepted.why === "no_signature" || notAccepted.why === "no_token")
    return log("webhook", "WARN", "refused", fields);
  const uncounted = explainUncounted(to);
  if (notAccepted.why === "not_sent") log("webhook", "ERROR", "not sent", { ...fields, uncounted });
  else log("webhook", "WARN", "refused", { ...fields, uncounted });
  await countWebhookRequest(name, notAccepted.why, to);
}
