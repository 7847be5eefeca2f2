// The bundled functions, behind a TLS server that forgets their connections. A pause moves the
// function's `Date` and fires no timer, as when an event arrives directly after a freeze.
import { randomUUID } from "node:crypto";
import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { connect } from "node:net";
import { join } from "node:path";
import { ownTables, subscriberInbox } from "@todoke/core/dynamodb/tables";
import { probeEvent } from "@todoke/core/telemetry/probe";
import { notificationEvent } from "@todoke/lambda/create-subscriber";
import { toLinkVariables } from "@todoke/lambda/variables";
import { close, listen } from "@todoke/local/base/server";
import { type LocalAws, startAws } from "@todoke/local/engines/aws";
import { createTables } from "@todoke/local/engines/tables";
import { type Bundle, bundleHandlers } from "@todoke/local/lambda/bundle";
import { buildComponentLink, buildHandlerEnvironment } from "@todoke/local/lambda/environment";
import { createWorker } from "@todoke/local/lambda/lambda";
import { createScratchDirectory } from "@todoke/testing/dynamodb-engines";
import { createQueueRecord } from "@todoke/testing/queue-record";
import { type Certificate, createCertificate, startTlsFront } from "@todoke/testing/tls-front";
import { beforeAll, expect, onTestFinished, test } from "vitest";

const library = join(import.meta.dirname, "../src");
const app = join(import.meta.dirname, "idle-connections.ts");
const entries = {
  app,
  sweeper: join(library, "sweeper.ts"),
  api: join(library, "api.ts"),
  relay: join(library, "relay.ts"),
};

let aws: LocalAws;
let folder: string;
let certificate: Certificate;
let bundles: Record<keyof typeof entries, Bundle>;
beforeAll(async () => {
  const directory = await createScratchDirectory();
  folder = directory.path;
  certificate = await createCertificate(folder);
  bundles = await bundleHandlers(entries, { outDirectory: folder });
  aws = await startAws({ fifo: false, visibilitySeconds: 300, maxReceives: 1_000 });
  await createTables(aws.clients.dynamodb, { ...ownTables, MailerInbox: subscriberInbox });
  return async () => {
    await aws.stop();
    await directory.remove();
  };
});

/** Only a pause moves the function's clock. So on a slow machine, no connection becomes idle too early. */
const STOP_CLOCK = "--import=data:text/javascript,Date.now=(time=>()=>time)(Date.now())";

async function startFunction(bundle: keyof typeof entries, handler: string, variables = {}) {
  const endpoint = aws.gateway.endpointFor(handler);
  const front = await startTlsFront(endpoint, certificate);
  let aheadMilliseconds = 0;
  const worker = createWorker({
    name: handler,
    bundle: bundles[bundle].file,
    handler,
    timeoutMilliseconds: 60_000,
    aheadMilliseconds: () => aheadMilliseconds,
    environment: {
      ...buildHandlerEnvironment(aws.messaging, endpoint),
      ...buildComponentLink(aws.messaging, {}),
      ...toLinkVariables({
        TodokeConsumer: { name: "consumer", mapping: "mapping" },
        ApiSettings: { settings: JSON.stringify({ authentication: "token" }) },
        OpsTokens: { value: "[]" },
      }),
      TODOKE_RELAY_TO: "consumer",
      NODE_OPTIONS: STOP_CLOCK,
      ...front.environment,
      ...variables,
    },
  });
  onTestFinished(async () => {
    await worker.stop();
    await front[Symbol.asyncDispose]();
  });
  await worker.start();
  const pause = (seconds: number) => {
    aheadMilliseconds += seconds * 1_000;
  };
  return { front, worker, pause };
}

const createBatch = () => ({ Records: [createQueueRecord({ type: "booked", id: randomUUID() })] });
const createNotification = () =>
  notificationEvent({ eventId: randomUUID(), eventType: "booked", body: "{}" });
const createProbe = () => probeEvent({ check: true }, false);

// The local endpoint refuses calls to Lambda and CloudWatch. They still take a connection.
test.each([
  ["the consumer", "app", "consumer", createBatch],
  ["the consumer's probe, which calls SQS", "app", "consumer", createProbe],
  ["a subscriber", "app", "subscriber", createNotification],
  ["send", "app", "producer", () => ({})],
  ["the sweeper", "sweeper", "handler", () => ({})],
  ["the API", "api", "handler", createProbe],
  ["the relay", "relay", "handler", createBatch],
] as const)("%s reuses a connection, but not after a pause", async (_, bundle, name, create) => {
  const { front, worker, pause } = await startFunction(bundle, name);
  await worker.invoke(create());
  const { opened } = front.counts();

  pause(600);
  front.purge();
  const outcome = await worker.invoke(create());
  expect(front.counts().usedAfterPurge).toBe(0);
  expect(front.counts().opened).toBeGreaterThan(opened);
  expect(outcome.kind).toBe(bundle === "relay" ? "threw" : "returned");
  expect(JSON.stringify(outcome)).not.toContain("itemIdentifier");

  // Without a pause it reuses them, so this server does notice a purged connection.
  front.purge();
  await worker.invoke(create());
  expect(front.counts().usedAfterPurge).toBeGreaterThan(0);
});

test("a certificate is trusted only with NODE_EXTRA_CA_CERTS", async () => {
  const { worker } = await startFunction("relay", "handler", { NODE_EXTRA_CA_CERTS: "" });
  expect(await worker.invoke(createBatch())).toMatchObject({
    error: { errorMessage: expect.stringContaining("self-signed certificate") },
  });
});

/** Starts a proxy that opens tunnels to ports of this machine. */
async function startProxy() {
  const tunnels: string[] = [];
  const server = createServer().on("connect", ({ url = "" }, socket) => {
    tunnels.push(url);
    const upstream = connect(Number(url.split(":")[1]), "127.0.0.1");
    socket.on("error", () => upstream.destroy());
    upstream.on("error", () => socket.destroy());
    socket.write("HTTP/1.1 200 OK\r\n\r\n");
    socket.pipe(upstream).pipe(socket);
  });
  const url = `http://127.0.0.1:${await listen(server)}`;
  onTestFinished(() => close(server));
  return { url, tunnels };
}

test("the variables of a proxy have no effect, as with any client of the SDK", async () => {
  const { url, tunnels } = await startProxy();
  const variables = { HTTPS_PROXY: url, NODE_USE_ENV_PROXY: "1" };
  const { worker } = await startFunction("app", "producer", variables);
  expect(await worker.invoke({})).toMatchObject({ kind: "returned" });
  expect(tunnels).toEqual([]);
});

test("an agent that the app forces on all requests gets the calls, and keeps its connections", async () => {
  const { url, tunnels } = await startProxy();
  const patch = join(folder, "force-agent.cjs");
  writeFileSync(
    patch,
    `const https = require("node:https");
    const agent = new https.Agent({ keepAlive: true, proxyEnv: { HTTPS_PROXY: "${url}" } });
    const { request } = https;
    https.request = (options, onResponse) => request({ ...options, agent }, onResponse);`,
  );
  const variables = { NODE_OPTIONS: `--require ${JSON.stringify(patch)}` };
  const { worker, pause } = await startFunction("app", "producer", variables);
  expect(await worker.invoke({})).toMatchObject({ kind: "returned" });
  pause(600);
  expect(await worker.invoke({})).toMatchObject({ kind: "returned" });
  expect(tunnels).toHaveLength(1);
});
