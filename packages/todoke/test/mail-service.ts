import { createServer } from "node:http";
import { text } from "node:stream/consumers";

/**
 * A mock of Resend's API, with its rules for keys: https://resend.com/docs/dashboard/emails/idempotency-keys
 * For each key, it refuses the first request with 429. It accepts the second, and loses its answer.
 */
export function createMailService() {
  const requests = new Map<string, number>();
  const accepted = new Map<string, string>();
  const server = createServer(async (request, response) => {
    const key = String(request.headers["idempotency-key"]);
    const body = await text(request);
    const refuse = (statusCode: number, name: string) =>
      response.writeHead(statusCode).end(JSON.stringify({ statusCode, name, message: name }));
    requests.set(key, (requests.get(key) ?? 0) + 1);
    if (requests.get(key) === 1) return refuse(429, "rate_limit_exceeded");
    if (!accepted.has(key)) {
      accepted.set(key, body);
      return response.destroy();
    }
    if (accepted.get(key) !== body) return refuse(409, "invalid_idempotent_request");
    return response.end(JSON.stringify({ id: key }));
  });
  const mailsTo = (address: string) =>
    [...accepted]
      .map(([key, body]) => ({ ...JSON.parse(body), key, requests: requests.get(key) }))
      .filter(({ to }) => to === address)
      .sort((a, b) => a.text.localeCompare(b.text));
  return { server, mailsTo };
}
