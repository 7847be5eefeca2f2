import { once } from "node:events";
import { createServer } from "node:http";
import { DynamoDBClient, ListTablesCommand } from "@aws-sdk/client-dynamodb";
import { expect, onTestFinished, test } from "vitest";
import { withCachedMiddleware } from "./cached-client.ts";

async function start() {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const client = withCachedMiddleware(
    new DynamoDBClient({
      cacheMiddleware: true,
      endpoint: `http://127.0.0.1:${Object(server.address()).port}`,
      region: "local",
      credentials: { accessKeyId: "test", secretAccessKey: "test" },
    }),
  );
  onTestFinished(() => {
    client.destroy();
    server.close();
  });
  const send = (abortSignal: AbortSignal) =>
    client.send(new ListTablesCommand({}), { abortSignal });
  return { server, client, send };
}

test("two calls share their middleware, and an abort closes only its own connection", async () => {
  const { server, client, send } = await start();
  let builds = 0;
  client.middlewareStack.add(
    (next) => {
      builds += 1;
      return next;
    },
    { step: "build" },
  );
  const controller = new AbortController();
  const aborted = send(controller.signal);
  const [, unanswered] = await once(server, "request");
  const other = send(new AbortController().signal);
  const [, response] = await once(server, "request");

  const closed = once(unanswered, "close");
  controller.abort();
  await expect(aborted).rejects.toMatchObject({ name: "AbortError" });
  await closed;
  response.end('{"TableNames":["Inbox"]}');
  expect(await other).toMatchObject({ TableNames: ["Inbox"] });
  expect(builds).toBe(1);
});

test("an abort ends a call that is waiting inside the SDK", async () => {
  const { client, send } = await start();
  client.middlewareStack.add(() => () => new Promise<never>(() => {}), { step: "build" });
  await expect(send(AbortSignal.timeout(1))).rejects.toMatchObject({ name: "AbortError" });
});

test("a command's own middleware runs for that command, and for no other", async () => {
  const { server, client } = await start();
  server.on("request", (_, response) => response.end("{}"));
  const seen: string[] = [];
  for (const name of ["first", "second", undefined]) {
    const command = new ListTablesCommand({});
    if (name)
      command.middlewareStack.add((next) => (args) => next(args).finally(() => seen.push(name)));
    await client.send(command);
  }
  expect(seen).toEqual(["first", "second"]);
});
