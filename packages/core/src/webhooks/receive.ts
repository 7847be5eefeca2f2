import { errorText } from "../base/errors.ts";
import type { Clock } from "../base/time.ts";
import type { OutgoingEvent } from "../sending/outgoing-event.ts";
import { type Endpoint, secretAdvice } from "./endpoint.ts";
import { readRequest } from "./events.ts";
import { findSignature, type HeaderReading, signingProvider } from "./headers.ts";
import { providers } from "./providers.ts";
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
  // The app's framework gives this answer, because the handler throws.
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
  assertRequest(request, endpoint);
  const refuse = async (notAccepted: NotAccepted) => {
    await report(notAccepted);
    return new Response(null, { status: STATUS[notAccepted.why] });
  };

  const { readings, hasSignatureHeader, thrown } = findSignature(endpoint, request.headers);
  if (request.bodyUsed || request.body?.locked) {
    if (hasSignatureHeader || signingProvider(request.headers)) {
      await report({ why: "body_read", advice: LEAVE_BODY });
    }
    throw new TypeError(
      `The webhook ${endpoint.name} cannot check the signature, because the request's body was already read. ${LEAVE_BODY}`,
    );
  }
  if (readings.length === 0) {
    const response = await refuse(hasSignatureHeader ? UNREADABLE_HEADER : whyUnsigned(request));
    if (thrown) throw thrown.error;
    return response;
  }
  const body = await readBody(request);
  if (body === undefined) return refuse({ why: "too_large" });
  const right = readings.find(({ signed }) => hasRightSignature(endpoint, signed, body));
  if (!right) return refuse(whyWrong(endpoint, readings, request, body));
  const { signed, header } = right;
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
function assertRequest(request: Request, { name }: Endpoint): void {
  if (typeof request?.headers?.get !== "function") {
    throw new TypeError(
      `The webhook ${name} needs a Request of the Fetch API. In Hono, pass c.req.raw`,
    );
  }
}

const LEAVE_BODY =
  "Remove the middleware or validator that reads the body from this route, or let it read request.clone()";

const UNREADABLE_HEADER: NotAccepted = {
  why: "wrong_signature",
  advice:
    "The headers hold no signature of a known form and version. Let the provider sign with an HMAC, and let proxies pass its headers on unchanged",
};

function whyUnsigned({ headers }: Request): NotAccepted {
  const other = signingProvider(headers);
  if (other === undefined) return { why: "no_signature" };
  const advice = `The request has the signature header of the provider "${other}". Set the option provider to that, or give the sender the URL of its own route`;
  return { why: "wrong_provider", advice };
}

function whyWrong(
  endpoint: Endpoint,
  readings: readonly HeaderReading[],
  { headers }: Request,
  body: Buffer,
): NotAccepted {
  const ofSecret = secretAdvice(endpoint);
  if (ofSecret) return { why: "invalid_secret", advice: ofSecret };

  // Some of Polar's secrets look like whsec_ and base64, but must not be decoded.
  const signsAsText = (secret: string) =>
    readings.some(({ signed }) =>
      hasRightSignature({ ...endpoint, keys: [Buffer.from(secret)] }, signed, body),
    );
  if (endpoint.known === providers.standard && endpoint.secrets.some(signsAsText)) {
    const advice = "The provider signs with the secret's own text. Pass btoa(secret)";
    return { why: "invalid_secret", advice };
  }
  if (Number(headers.get("content-length") ?? body.length) !== body.length) {
    const advice =
      "The body has another length than was sent. Pass its bytes unchanged. In Express, add this route before express.json()";
    return { why: "wrong_signature", advice };
  }
  return { why: "wrong_signature" };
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
