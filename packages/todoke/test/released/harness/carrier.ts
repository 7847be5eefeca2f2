import { randomUUID } from "node:crypto";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import { close, listen } from "@todoke/local/base/server";
import { afterAll, beforeAll } from "vitest";
import type { App } from "./app.ts";
import type { Json } from "./frozen.ts";

/**
 * The outside service that the apps call. They find it in the secret CarrierUrl. It answers each request
 * with a new text. A path in `faults` gets 503 with that fault, which tells the app how to fail.
 */
export function useCarrier(app: App) {
  const requests: Json[] = [];
  const faults = new Map<string, string>();
  const server = createServer(async (request, response) => {
    const path = request.url?.slice(1) ?? "";
    const answer = randomUUID();
    // A function that is killed can leave half a request.
    const body = await text(request).catch(() => undefined);
    if (body === undefined) return;
    requests.push({ path, body, answer });
    response.writeHead(faults.has(path) ? 503 : 200).end(faults.get(path) ?? answer);
  });
  beforeAll(async () =>
    app.setSecret("CarrierUrl", `http://127.0.0.1:${await listen(server, [0])}`),
  );
  afterAll(() => close(server));
  const requestsTo = (path: string) => requests.filter((one) => one.path === path);
  const bodiesOf = (path: string) => requestsTo(path).map(({ body }) => JSON.parse(body));
  return { faults, requestsTo, bodiesOf };
}
