import { errorText } from "../base/errors.ts";
import type { Clock } from "../base/time.ts";
import type { OutgoingEvent } from "../sending/outgoing-event.ts";
import type { Endpoint } from "./endpoint.ts";
import { readRequest } from "./events.ts";
import { hasRightSignature, hasRightTime } from "./signature.ts";

/** Why a request was not accepted. It holds no part of the request or of a secret. */
export type NotAccepted =
  | {
      readonly why:
        | "no_signature"
        | "wrong_signature"
        | "invalid_secret"
        | "wrong_provider"
        | "wrong_time"
        | "too_large"
        | "body_read";
      /** A fixed text for the log: what to change. */
      readonly advice?: string;
    }
  | { readonly why: "not_sent"; readonly error: string };

export interface Receiving {
  readonly clock: Clock;
  /** @throws if SQS has not accepted all events */
  send(events: readonly OutgoingEvent[]): Promise<void>;
  /** The answer waits for it, because Lambda freezes a function that has answered. */
  report(notAccepted: NotAccepted): void | Promise<void>;
}

const STATUS: Readonly<Record<NotAccepted["why"], number>> = {
  no_signature: 401,
  wrong_signature: 401,
  invalid_secret: 401,
  wrong_provider: 401,
  wrong_time: 401,
  too_large: 413,
  body_read: 500,
  not_sent: 503,
};

/** Lambda's own limit for a request. */
const MAX_BODY_BYTES = 6 * 1_024 * 1_024;

/**
 * Verifies a request and sends its events. It answers 200 only when SQS has all of them.
 *
 * @throws TypeError if the app passes no `Request`, or one whose body it has read
 */
export async function receiveWebhook(
  request: Request,
  endpoint: Endpoint,
  { clock, send, report }: Receiving,
): Promise<Response> {
  assertUnread(request, endpoint);
  const refuse = async (notAccepted: NotAccepted) => {
    await report(notAccepted);
    return new Response(null, { status: STATUS[notAccepted.why] });
  };
  const header = (name: string) => request.headers.get(name) ?? "";

  const signed = endpoint.provider.signed(header);
  if (!signed.signatures.some(Boolean)) return refuse({ why: "no_signature" });
  const body = await readBody(request);
  if (body === undefined) return refuse({ why: "too_large" });
  if (!hasRightSignature(endpoint, signed, body)) return refuse({ why: "wrong_signature" });
  if (!hasRightTime(signed, clock())) return refuse({ why: "wrong_time" });

  const { events, answer = "" } = readRequest(endpoint, { body, header });
  try {
    if (events.length > 0) await send(events);
  } catch (error) {
    // SQS may have some events of a batch. The provider's retry makes duplicates of those.
    return refuse({ why: "not_sent", error: errorText(error) });
  }
  return new Response(answer, { headers: { "content-type": "text/plain; charset=utf-8" } });
}

/** Not `instanceof`: frameworks have their own classes. */
function assertUnread(request: Request, { name }: Endpoint): void {
  if (typeof request?.headers?.get !== "function") {
    throw new TypeError(
      `The webhook ${name} needs a Request of the Fetch API. In Hono, pass c.req.raw`,
    );
  }
  if (request.bodyUsed || request.body?.locked) {
    throw new TypeError(
      `The webhook ${name} cannot check the signature, because the request's body was already read. Remove the middleware or validator that reads it from this route, or let it read request.clone()`,
    );
  }
}

/** @returns undefined as soon as the body is known to be too large */
async function readBody({ headers, body }: Request): Promise<Buffer | undefined> {
  if (Number(headers.get("content-length")) > MAX_BODY_BYTES) return undefined;
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  // Cancelling could close the connection before the answer is written.
  for await (const chunk of body?.values({ preventCancel: true }) ?? []) {
    bytes += chunk.length;
    if (bytes > MAX_BODY_BYTES) return undefined;
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}
