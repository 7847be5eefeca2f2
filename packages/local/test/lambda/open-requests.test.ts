import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { createServer as createHttp2Server } from "node:http2";
import { createServer as createTcpServer } from "node:net";
import { join } from "node:path";
import { createScratchDirectory } from "@todoke/testing/dynamodb-engines";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { close, listen } from "../../src/base/server.ts";
import { createWorker, describeError } from "../../src/lambda/lambda.ts";

/** `/ok` has a whole answer, `/endless` only its start, and any other path none. */
const answer = (
  { url }: { url?: string | undefined },
  response: { write(text: string): unknown; end(): unknown },
) => {
  if (url === "/endless") response.write("start");
  if (url === "/ok") response.end();
};
const server = createServer(answer);
const http2Server = createHttp2Server(answer).unref();
/** A TLS handshake with it never ends. */
const silent = createTcpServer((socket) => socket.on("error", () => {}).resume()).unref();
const host = `127.0.0.1:${await listen(server)}`;
const http2Host = `127.0.0.1:${await listen(http2Server)}`;
const silentHost = `127.0.0.1:${await listen(silent)}`;
const directory = await createScratchDirectory();
afterAll(async () => {
  http2Server.close();
  silent.close();
  await close(server);
  await directory.remove();
});

let modules = 0;
/** @param top runs when the module loads */
async function invoke(body: string, { top = "", parameters = "async (event)" } = {}) {
  const bundle = join(directory.path, `${++modules}.mjs`);
  writeFileSync(
    bundle,
    `import http from "node:http"; import http2 from "node:http2"; import { once } from "node:events";
    const url = "http://${host}", connect = () => http2.connect("http://${http2Host}"), ignore = () => {};
    const undici = (path, onHeaders) => globalThis[Symbol.for("undici.globalDispatcher.1")].dispatch(
      { origin: url, path, method: "PUT" }, { onConnect: ignore, onError: ignore, onData: ignore, onComplete: ignore, onHeaders });
    ${top}
    export const handler = ${parameters} => { if (event.idle) return new Promise(setImmediate); ${body} };`,
  );
  const open: string[] = [];
  const worker = createWorker({
    name: "consumer",
    bundle,
    runtime: "nodejs22.x",
    environment: {},
    timeoutMilliseconds: 30_000,
    onOpenRequest: (request) => open.push(request),
  });
  onTestFinished(() => worker.stop());
  await worker.start();
  const outcome = await worker.invoke({});
  // Its answer comes after the report of the first.
  await worker.invoke({ idle: true });
  await new Promise(setImmediate);
  return { open, outcome };
}

test.each([
  [
    '[1].forEach(async () => await fetch(url + "/secret?key=1", { method: "POST" }))',
    `POST to ${host}`,
  ],
  ['fetch(new Request(url, { method: "PUT" }))', `PUT to ${host}`],
  ["Promise.resolve().then().then().then().then(() => http.get(url))", `GET to ${host}`],
  [
    'http.get(url, { headers: { "x-amz-target": "AmazonSQS.SendMessage" } })',
    `AmazonSQS.SendMessage to ${host}`,
  ],
  ["connect().request()", `GET to ${http2Host}`],
  ['await fetch(url + "/ok"); undici("/", ignore); await fetch(url + "/ok")', `PUT to ${host}`],
])("reports the open request of %s", async (body, request) => {
  expect(await invoke(body)).toMatchObject({ open: [request], outcome: { kind: "returned" } });
});

test.each(
  Object.entries({
    "kept-alive connections": `await (await fetch(url + "/ok")).text();
      const [response] = await once(http.get(url + "/ok", { agent: new http.Agent({ keepAlive: true }) }), "response");
      await once(response.resume(), "end")`,
    "unread responses": `await fetch(url + "/endless");
      await once(http.get(url + "/endless"), "response");
      await new Promise((resolve) => undici("/endless", resolve));
      await once(connect().request({ ":path": "/endless" }), "response")`,
    "calls that time out": `await once(http.get(url, { signal: AbortSignal.timeout(50) }), "error");
      await fetch(url, { signal: AbortSignal.timeout(200) }).catch(ignore)`,
    "a call that is aborted while it connects": `await fetch("https://${silentHost}", { signal: AbortSignal.timeout(200) }).catch(ignore)`,
    "calls that are aborted in the last line": `const controller = new AbortController(), { signal } = controller;
      fetch(url, { signal }).catch(ignore);
      http.get(url, { signal }).on("error", ignore);
      connect().request({}, { signal }).on("error", ignore);
      await fetch(url + "/ok");
      controller.abort()`,
    "a refused connection": 'await once(http.get("http://127.0.0.1:1"), "error")',
    "a failed Promise.all": `await Promise.all([fetch(url), Promise.reject()]).catch(ignore);
      return { batchItemFailures: [{ itemIdentifier: "1" }] }`,
  }),
)("is silent for %s", async (_, body) => {
  expect(await invoke(body)).toMatchObject({ open: [], outcome: { kind: "returned" } });
});

test("is silent for a request of the module, which a later invocation may await", async () => {
  expect((await invoke("", { top: "const settings = fetch(url);" })).open).toEqual([]);
});

test("after a callback, it is silent only if Lambda waits for the event loop", async () => {
  const parameters = "(event, context, callback)";
  const body = "http.get(url); callback()";
  expect((await invoke(body, { parameters })).open).toEqual([]);
  const impatient = `context.callbackWaitsForEmptyEventLoop = false; ${body}`;
  expect((await invoke(impatient, { parameters })).open).toHaveLength(1);
});

test("an error of fetch is unchanged", async () => {
  const { outcome } = await invoke('await fetch("nothing")');
  expect(outcome.kind === "threw" && describeError(outcome.error)).toBe(
    "TypeError: Failed to parse URL from nothing",
  );
});
