// Handles one HTTP request of a webhook: verifies its signature or token, sends its events to SQS,
// and chooses the response.
import { errorText } from "../base/errors.ts";
import type { Clock } from "../base/time.ts";
import type { OutgoingEvent } from "../sending/outgoing-event.ts";
import {
  type Endpoint,
  findSecretAdvice,
  type SignedEndpoint,
  type TokenEndpoint,
} from "./endpoint.ts";
import { parseWebhookRequest, type VerifiedRequest } from "./events.ts";
import {
  findSignature,
  findSigningProvider,
  findTokenProvider,
  type HeaderReading,
  hasAnyHeader,
} from "./headers.ts";
import { providers } from "./providers.ts";
import { hasRightSignature, hasRightTime } from "./signature.ts";
import { checkToken } from "./token.ts";

/** Why a request was not accepted. It holds no part of the request, of a secret or of a token. */
export type NotAccepted =
  | {
      readonly why:
        | "no_signature"
        | "wrong_signature"
        | "no_token"
        | "wrong_token"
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
  /** The response waits for this report, because Lambda freezes a function that has responded. */
  report(notAccepted: NotAccepted): void | Promise<void>;
}

const STATUS: Readonly<Record<NotAccepted["why"], number>> = {
  no_signature: 401,
  wrong_signature: 401,
  no_token: 401,
  wrong_token: 401,
  invalid_secret: 401,
  wrong_provider: 401,
  wrong_time: 401,
  too_large: 413,
  // If the handler throws, the app's framework sends this status.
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

  if (request.bodyUsed || request.body?.locked) {
    if (isFromProvider(endpoint, request)) await report({ why: "body_read", advice: LEAVE_BODY });
    const step = endpoint.kind === "token" ? "read the events" : "check the signature";
    throw new TypeError(
      `The webhook ${endpoint.name} cannot ${step}, because the request's body was already read. ${LEAVE_BODY}`,
    );
  }
  // The app's options choose the check. Nothing in a request can choose the token, which is weaker
  // than a signature.
  const result = await (endpoint.kind === "token"
    ? verifyToken(request, endpoint)
    : verifySignature(request, endpoint, clock));
  if ("refusal" in result) {
    const response = await refuse(result.refusal);
    if (result.thrown) throw result.thrown.error;
    return response;
  }

  const { events, answer = "" } = parseWebhookRequest(endpoint, result);
  try {
    if (events.length > 0) await send(events);
  } catch (error) {
    // SQS may have some events of a batch. The provider's retry makes duplicates of those.
    return refuse({ why: "not_sent", error: errorText(error) });
  }
  return new Response(answer, { headers: { "content-type": "text/plain; charset=utf-8" } });
}

interface Refused {
  readonly refusal: NotAccepted;
  /** Set if `signed` of the app's own provider has thrown. */
  readonly thrown?: { readonly error: unknown } | undefined;
}

async function verifySignature(
  request: Request,
  endpoint: SignedEndpoint,
  clock: Clock,
): Promise<VerifiedRequest | Refused> {
  const { readings, hasSignatureHeader, thrown } = findSignature(endpoint, request.headers);
  if (readings.length === 0) {
    if (hasSignatureHeader) return { refusal: UNREADABLE_HEADER, thrown };
    return { refusal: detectWrongProvider(request) ?? { why: "no_signature" }, thrown };
  }
  const body = await readBody(request);
  if (body === undefined) return { refusal: { why: "too_large" } };
  const validReading = readings.find(({ signed }) => hasRightSignature(endpoint, signed, body));
  if (!validReading) return { refusal: explainWrongSignature(endpoint, readings, request, body) };
  if (!hasRightTime(validReading.signed, clock())) return { refusal: { why: "wrong_time" } };
  return { body, header: validReading.header };
}

async function verifyToken(
  request: Request,
  endpoint: TokenEndpoint,
): Promise<VerifiedRequest | Refused> {
  if (!hasAnyHeader(request.headers, [endpoint.provider.tokenHeader])) {
    return { refusal: detectWrongProvider(request) ?? { why: "no_token" } };
  }
  const header = checkToken(endpoint, request.headers);
  if (!header) {
    const advice = findSecretAdvice(endpoint);
    return { refusal: { why: "wrong_token", ...(advice && { advice }) } };
  }
  const body = await readBody(request);
  if (body === undefined) return { refusal: { why: "too_large" } };
  // A route can lose the body: Express gives it none without a parser, and an object after
  // express.json(). No signature fails here, so the provider would get 200 for a lost event.
  const isMissing = body.length === 0 && request.headers.get("content-length") !== "0";
  if (isMissing || body.equals(PARSED_BODY)) {
    const advice = `The body is missing, or was already parsed. ${PASS_BYTES}`;
    return { refusal: { why: "body_read", advice } };
  }
  return { body, header };
}

const PARSED_BODY = Buffer.from("[object Object]");

const PASS_BYTES = "Pass its bytes unchanged. In Express, add this route before express.json()";

/** False for a scanner's request, which has no header for a signature or a token. */
function isFromProvider(endpoint: Endpoint, request: Request): boolean {
  const hasOwnHeader =
    endpoint.kind === "token"
      ? hasAnyHeader(request.headers, [endpoint.provider.tokenHeader])
      : findSignature(endpoint, request.headers).hasSignatureHeader;
  return hasOwnHeader || detectWrongProvider(request) !== undefined;
}

/** This does not use `instanceof`, because frameworks have their own classes. */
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

/** For a request without this webhook's own header. @returns undefined if it has no known one either */
function detectWrongProvider({ headers }: Request): NotAccepted | undefined {
  const signer = findSigningProvider(headers);
  if (signer !== undefined) {
    const advice = `The request has the signature header of the provider "${signer}". Set the option provider to that, or give the sender the URL of its own route`;
    return { why: "wrong_provider", advice };
  }
  const sender = findTokenProvider(headers);
  if (sender === undefined) return undefined;
  const advice = `The request has the token header of the provider "${sender}", which this webhook does not accept. Check the URL and the settings at the sender, and the option provider`;
  return { why: "wrong_provider", advice };
}

function explainWrongSignature(
  endpoint: SignedEndpoint,
  readings: readonly HeaderReading[],
  { headers }: Request,
  body: Buffer,
): NotAccepted {
  const secretAdviceText = findSecretAdvice(endpoint);
  if (secretAdviceText) return { why: "invalid_secret", advice: secretAdviceText };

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
    const advice = `The body has another length than was sent. ${PASS_BYTES}`;
    return { why: "wrong_signature", advice };
  }
  return { why: "wrong_signature" };
}

/** @returns undefined as soon as the body is known to be too large */
async function readBody({ headers, body }: Request): Promise<Buffer | undefined> {
  if (Number(headers.get("content-length")) > MAX_BODY_BYTES) return undefined;
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  // Cancelling could close the connection before the response is written.
  for await (const chunk of body?.values({ preventCancel: true }) ?? []) {
    bytes += chunk.length;
    if (bytes > MAX_BODY_BYTES) return undefined;
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}
