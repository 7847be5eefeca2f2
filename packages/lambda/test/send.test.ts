import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";

/** Removes what Node 20 lacks. */
const AS_NODE_20 = `
  for (const [owner, names] of [
    [Map, "groupBy"], [Object, "groupBy"], [Promise, "withResolvers try"], [Array, "fromAsync"],
    [JSON, "rawJSON isRawJSON"], [RegExp, "escape"], [Error, "isError"],
    [Set.prototype, "union intersection difference isSubsetOf isSupersetOf isDisjointFrom"],
    [Iterator.prototype, "map filter flatMap toArray some every find reduce forEach take drop"],
  ]) for (const name of names.split(" ")) delete owner[name];
  const { parse } = JSON;
  JSON.parse = (text, revive) => parse(text, revive && ((key, value) => revive(key, value)));
`;

const IMPORTS = `
  const { defineEvent } = await import("@todoke/core");
  const { send } = await import("@todoke/lambda/send");
  const { webhook } = await import("@todoke/lambda/webhook");
  const schema = { "~standard": { validate: (value) => ({ value }) } };
  const booked = defineEvent({ type: "booked", schema, eventId: ({ id }) => id });
`;

/** Runs a script that links three components. @returns its output, and what SQS has got */
async function runScript(script: string, setUp = "") {
  const received: { queue: string; body: string }[] = [];
  const regions: (string | undefined)[] = [];
  const sqs = createServer(async (request, response) => {
    regions.push(request.headers.authorization?.split("/")[2]);
    const { QueueUrl, Entries } = Object(await json(request));
    const Successful = [];
    for (const { Id, MessageBody } of Entries) {
      received.push({ queue: QueueUrl.split("/").at(-1), body: MessageBody });
      const MD5OfMessageBody = createHash("md5").update(MessageBody).digest("hex");
      Successful.push({ Id, MessageId: Id, MD5OfMessageBody });
    }
    response.end(JSON.stringify({ Successful }));
  });
  await once(sqs.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void sqs.close());
  const endpoint = `http://127.0.0.1:${Object(sqs.address()).port}`;
  const link = (queue: string) =>
    JSON.stringify({ type: "todoke.index.Todoke", queue: `${endpoint}/0/${queue}` });
  const env = {
    AWS_REGION: "eu-west-1",
    AWS_ACCESS_KEY_ID: "test",
    AWS_SECRET_ACCESS_KEY: "test",
    AWS_ENDPOINT_URL_SQS: endpoint,
    AWS_EC2_METADATA_DISABLED: "true",
    SST_RESOURCE_Hotels: link("hotels"),
    SST_RESOURCE_Flights: link("flights.fifo"),
    // The client sends to the endpoint above, and not to this host.
    SST_RESOURCE_Trains: JSON.stringify({
      type: "todoke.index.Todoke",
      queue: "https://sqs.ap-northeast-3.amazonaws.com/0/trains",
      inbox: "TrainsInbox",
    }),
  };
  const { stdout } = await promisify(execFile)(
    process.execPath,
    ["--input-type=module", "--eval", setUp + IMPORTS + script],
    { cwd: import.meta.dirname, env, timeout: 60_000 },
  );
  return { stdout, received, regions };
}

test("the option to chooses the component, and an unknown option sends nothing", async () => {
  const { stdout, received } = await runScript(`
    await send(booked, { id: "F-1" }, { to: "Flights" });
    await send(booked, { id: "H-1" }, { to: "Hotels" });
    await send(booked, { id: "H-2" }, { to: "Hotels", priority: 5 }).catch(({ name, message }) =>
      console.log(JSON.stringify({ name, message })));
  `);
  expect(received).toEqual([
    { queue: "flights.fifo", body: '{"type":"booked","data":{"id":"F-1"}}' },
    { queue: "hotels", body: '{"type":"booked","data":{"id":"H-1"}}' },
  ]);
  expect(JSON.parse(stdout)).toMatchObject({
    name: "SendRefused",
    message: expect.stringMatching(/does not use: priority.*Nothing was sent/),
  });
});

test("send and webhook use the region of the queue, and the log says that the alarm cannot see the route", async () => {
  const { stdout, regions } = await runScript(
    `await send(booked, { id: "T-1" }, { to: "Trains" });
    await send(booked, { id: "H-1" }, { to: "Hotels" });
    const { createHmac } = await import("node:crypto");
    const body = '{"events":[{"webhookEventId":"1","type":"paid"}]}';
    const headers = { "x-line-signature": createHmac("sha256", "s").update(body).digest("base64") };
    for (const secret of ["s", "wrong"])
      await webhook("line", { secret, to: "Trains" })(new Request("http://127.0.0.1/", { method: "POST", body, headers }));`,
  );
  expect(regions).toEqual(["ap-northeast-3", "eu-west-1", "ap-northeast-3"]);
  expect(stdout).toContain('"uncounted":"the route does not run in ap-northeast-3');
});

test("send needs nothing that Node 20 lacks, also for long numbers", async () => {
  const { received } = await runScript(
    `await send(booked, { id: 72057594037927937n, fare: 0.1 + 0.2 }, { to: "Flights" });`,
    AS_NODE_20,
  );
  expect(received.map(({ body }) => body)).toEqual([
    '{"type":"booked","data":{"id":72057594037927937,"fare":0.30000000000000004}}',
  ]);
});

test("webhook needs nothing that Node 20 lacks, also for long numbers", async () => {
  const { stdout, received } = await runScript(
    `const { createHmac } = await import("node:crypto");
    const body = '{"events":[{"webhookEventId":"1","type":"paid","order":72057594037927937}]}';
    const headers = { "x-line-signature": createHmac("sha256", "s").update(body).digest("base64") };
    const request = new Request("http://127.0.0.1/", { method: "POST", body, headers });
    process.stdout.write(String((await webhook("line", { secret: "s", to: "Flights" })(request)).status));`,
    AS_NODE_20,
  );
  expect(stdout).toBe("200");
  expect(received).toEqual([
    {
      queue: "flights.fifo",
      body: '{"id":"line/1","type":"line.paid","data":{"webhookEventId":"1","type":"paid","order":72057594037927937}}',
    },
  ]);
});
