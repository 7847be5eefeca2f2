// test/idle-connections.long.test.ts tests the bundled functions, with TLS.
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { Readable } from "node:stream";
import { DynamoDBClient, ListTablesCommand } from "@aws-sdk/client-dynamodb";
import { asObject } from "@todoke/core/base/object";
import { expect, onTestFinished, test, vi } from "vitest";
import { withIdleLimit } from "./idle-connections.ts";

async function start() {
  vi.useFakeTimers({ toFake: ["Date"] });
  const server = createServer({ keepAliveTimeout: 0 }).listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => {
    vi.useRealTimers();
    server.close().closeAllConnections();
  });
  const settings = {
    endpoint: `http://127.0.0.1:${asObject(server.address()).port}`,
    region: "local",
    credentials: { accessKeyId: "test", secretAccessKey: "test" },
    maxAttempts: 1,
  };
  const ownClient = withIdleLimit(new DynamoDBClient(settings));
  const connections: unknown[] = [];
  server.on("connection", (socket) => connections.push(socket));

  /** @returns a function that answers the call, and returns the number of its connection */
  async function begin(client = ownClient) {
    const call = client.send(new ListTablesCommand({}));
    const [request, response] = await new Promise<[IncomingMessage, ServerResponse]>(
      (resolve, reject) => {
        server.once("request", (...exchange) => resolve(exchange));
        call.catch(reject);
      },
    );
    return async () => {
      response.end("{}");
      await call;
      return connections.indexOf(request.socket) + 1;
    };
  }
  const call = async (client = ownClient) => (await begin(client))();
  return { settings, begin, call, ownClient };
}

const moveClock = (milliseconds: number) => vi.setSystemTime(Date.now() + milliseconds);

test("a connection is reused for five seconds after each call, and no longer", async () => {
  const { call } = await start();
  const used = [];
  for (const milliseconds of [0, 5_000, 5_000, 5_001, 0, -60_000]) {
    moveClock(milliseconds);
    used.push(await call());
  }
  expect(used).toEqual([1, 1, 1, 2, 2, 3]);
});

test("the connections after a pause share one TLS context", async () => {
  const { call, ownClient } = await start();
  const callAfterPause = async () => {
    moveClock(6_000);
    await call();
    const { httpsAgent } = Object(ownClient.config.requestHandler).httpHandlerConfigs();
    return httpsAgent.options.secureContext;
  };
  await call();
  const first = await callAfterPause();
  expect(first).toBeDefined();
  expect(await callAfterPause()).toBe(first);
});

test("each connection has its own idle time", async () => {
  const { begin, call } = await start();
  const callTwice = async () => {
    const [first, second] = [await begin(), await begin()];
    return [await first(), await second()];
  };
  expect(await callTwice()).toEqual([1, 2]);
  moveClock(3_000);
  expect(await call()).toBe(2);
  moveClock(3_000);
  expect(await callTwice()).toEqual([2, 3]);
});

test("a call that spans a freeze is not broken, and its connection is not reused", async () => {
  const { begin, call } = await start();
  expect(await call()).toBe(1);
  const finish = await begin();
  moveClock(60_000);
  expect(await call()).toBe(2);
  expect(await finish()).toBe(1);
  expect(await call()).toBe(2);
});

test("the app's own client keeps its connection", async () => {
  const { settings, call } = await start();
  const appClient = new DynamoDBClient(settings);
  expect([await call(appClient), await call()]).toEqual([1, 2]);
  moveClock(60_000);
  expect([await call(), await call(appClient)]).toEqual([3, 1]);
});

test("the SDK's settings for connections stay", async () => {
  const { settings, call } = await start();
  const client = withIdleLimit(new DynamoDBClient({ ...settings, defaultsMode: "mobile" }));
  await call(client);
  expect(client.config.requestHandler).toMatchObject({
    config: { connectionTimeout: 30_000, httpsAgent: { keepAlive: true, maxSockets: 50 } },
  });
});

test("a mock needs neither an agent nor a socket", async () => {
  const { settings } = await start();
  const body = Readable.from([Buffer.from('{"TableNames":["Inbox"]}')]);
  const handle = async () => ({ response: { statusCode: 200, headers: {}, body } });
  const client = withIdleLimit(new DynamoDBClient({ ...settings, requestHandler: { handle } }));
  expect(await client.send(new ListTablesCommand({}))).toMatchObject({ TableNames: ["Inbox"] });
});

test("a mock of the client's class needs no settings", () => {
  const mock = {};
  expect(withIdleLimit(mock)).toBe(mock);
});

test("a later spy on the handler's class gets the call", async () => {
  const { settings } = await start();
  const client = withIdleLimit(new DynamoDBClient(settings));
  const spy = vi.spyOn(Object.getPrototypeOf(client.config.requestHandler), "handle");
  onTestFinished(() => spy.mockRestore());
  spy.mockRejectedValue(new Error("mocked"));
  await expect(client.send(new ListTablesCommand({}))).rejects.toThrow("mocked");
});
