import { createServer } from "node:http";
import { DynamoDB, DynamoDBClient, ScanCommand } from "@aws-sdk/client-dynamodb";
import { DynamoDBDocument } from "@aws-sdk/lib-dynamodb";
import { close, listen } from "@todoke/local/base/server";
import { Entity } from "electrodb";
import { afterAll, beforeEach, expect, test } from "vitest";
import * as z from "zod";
import { defineEvent } from "../index.ts";
import { tryEvent } from "./try-event.ts";
import { type TrySubscriberOptions, trySubscriber } from "./try-subscriber.ts";

/** The signatures of the requests that have reached the account of the shell. */
let escaped: unknown[] = [];
const account = createServer((request, response) => {
  escaped.push(request.resume().headers.authorization);
  response.end('{"Items":[]}');
});
const settings = {
  endpoint: `http://127.0.0.1:${await listen(account)}`,
  region: "eu-west-1",
  credentials: { accessKeyId: "shell", secretAccessKey: "shell" },
};
beforeEach(() => {
  escaped = [];
});
afterAll(() => close(account));

const client = new DynamoDBClient(settings);
const documents = DynamoDBDocument.from(client);
const text = { type: "string", required: true } as const;
const Member = new Entity(
  {
    model: { service: "club", entity: "member", version: "1" },
    attributes: { team: text, name: text },
    indexes: {
      byTeam: {
        pk: { field: "pk", composite: ["team"] },
        sk: { field: "sk", composite: ["name"] },
      },
      byName: { index: "ByName", pk: { field: "gsi", composite: ["name"] } },
    },
  },
  { client, table: "Members" },
);
const members = (...names: string[]) => names.map((name) => Member.put({ team: "a", name }));
const readNames = async () =>
  (await Member.query.byTeam({ team: "a" }).go()).data.map(({ name }) => name);

/** Runs code as a subscriber's handler. */
async function run(code: () => Promise<unknown>, options: TrySubscriberOptions = {}) {
  let seen: unknown;
  const on = async () => {
    seen = await code();
  };
  const notification = { eventId: "1", eventType: "a", body: {} };
  const trial = await trySubscriber({ on }, notification, { clients: [client], ...options });
  return { ...trial, seen };
}

test("a query in load sees the given rows, and those of earlier events", async () => {
  const joined = defineEvent({
    type: "joined",
    schema: z.object({ name: z.string() }),
    eventId: ({ name }) => name,
    load: readNames,
    write: ({ name }) => members(name),
    notify: (_, { loaded }) => ({ subject: loaded.join() }),
  });
  const options = { rows: members("aki"), before: [{ name: "ben" }], clients: [client] };
  const { notification, rows, warnings } = await tryEvent(joined, { name: "cho" }, options);
  expect([notification.subject, warnings, escaped]).toEqual(["aki,ben", [], []]);
  expect(rows.map(({ name }) => name)).toEqual(["ben", "cho", "aki"]);
});

test.each([
  ["the client", client],
  ["its document client", documents],
])(
  "with %s in the list, both use the rows, and their writes are in the result",
  async (_, listed) => {
    const code = async () => {
      await documents.put({ TableName: "Members", Item: { pk: "p", sk: "s", name: "own" } });
      return [(await documents.scan({ TableName: "Members" })).Count, await readNames()];
    };
    expect(await run(code, { rows: members("aki"), clients: [listed] })).toMatchObject({
      seen: [2, ["aki"]],
      rows: [{ name: "aki" }, { name: "own" }],
    });
  },
);

test("trials at the same time do not mix, and one without the option reaches the account", async () => {
  const allRun = Promise.withResolvers<void>();
  let running = 0;
  const code = async () => {
    if (++running === 3) allRun.resolve();
    await allRun.promise;
    return readNames();
  };
  const trials = await Promise.all([
    run(code, { rows: members("aki") }),
    run(code, { rows: members("ben", "cho") }),
    run(code, { rows: members("dan"), clients: [] }),
  ]);
  expect(trials.map(({ seen }) => seen)).toEqual([["aki"], ["ben", "cho"], []]);
  expect(escaped).toHaveLength(1);
});

test("after a trial, a client has its own address, key and region, also with cacheMiddleware", async () => {
  const cached = new DynamoDB({ ...settings, cacheMiddleware: true });
  const count = async () => (await cached.send(new ScanCommand({ TableName: "Members" }))).Count;
  for (const names of [["aki"], ["ben", "cho"]]) {
    expect((await run(count, { rows: members(...names), clients: [cached] })).seen).toBe(
      names.length,
    );
    await count();
  }
  expect(escaped).toEqual(Array(2).fill(expect.stringMatching(/=shell\/\d+\/eu-west-1\//)));
});

test("a client needs no region and no credentials", async () => {
  const missing = () => Promise.reject(new Error("missing"));
  const bare = new DynamoDB({ ...settings, region: missing, credentials: missing });
  const scan = () => bare.scan({ TableName: "Members" });
  const trial = await run(scan, { rows: members("aki"), clients: [bare] });
  expect(trial).toMatchObject({ errors: [], seen: { Count: 1 } });
});

test("a call that comes after its trial fails, and does not reach the account", async () => {
  const ended = Promise.withResolvers<void>();
  let late: Promise<unknown> | undefined;
  await run(
    async () => {
      late = ended.promise.then(readNames);
    },
    { rows: members("aki") },
  );
  ended.resolve();
  await expect(late).rejects.toThrow();
  expect(escaped).toEqual([]);
});

test("a table without rows is empty for each kind of read", async () => {
  const Key = { id: 1, hash: new Uint8Array([1]) };
  const { seen, errors } = await run(() =>
    Promise.all([
      readNames(),
      documents.get({ TableName: "First", Key }).then(({ Item }) => Item),
      documents.get({ TableName: "First", Key }).then(({ Item }) => Item),
      documents
        .batchGet({ RequestItems: { Second: { Keys: [Key] } } })
        .then(({ Responses }) => Responses),
      documents
        .transactGet({ TransactItems: [{ Get: { TableName: "Third", Key } }] })
        .then(({ Responses }) => Responses),
    ]),
  );
  expect([errors, seen]).toEqual([[], [[], undefined, undefined, { Second: [] }, [{}]]]);
});

test("an index needs the option tables, and the error says so", async () => {
  const find = async () => (await Member.query.byName({ name: "aki" }).go()).data;
  const rows = members("aki");
  expect((await run(find, { rows })).errors.join()).toContain(
    "Declare the table in the option tables",
  );
  const Members = {
    fields: { pk: "string", sk: "string", gsi: "string" },
    primaryIndex: { hashKey: "pk", rangeKey: "sk" },
    globalIndexes: { ByName: { hashKey: "gsi" } },
  } as const;
  expect((await run(find, { rows, tables: { Members } })).seen).toEqual([
    { team: "a", name: "aki" },
  ]);
});

test("a missing table name and a failed condition are errors, as on AWS", async () => {
  const Key = { id: 1 };
  const nameError = (call: Promise<unknown>) => call.catch(({ name }) => name);
  const { seen } = await run(async () => [
    await nameError(documents.scan({ TableName: undefined })),
    await nameError(
      documents.delete({ TableName: "First", Key, ConditionExpression: "attribute_exists(id)" }),
    ),
  ]);
  expect(seen).toEqual(["ValidationException", "ConditionalCheckFailedException"]);
});

test("a trial inside another keeps the outer one's client", async () => {
  const inner = async () => (await run(readNames, { clients: [new DynamoDB(settings)] })).seen;
  expect([(await run(inner, { rows: members("aki") })).seen, escaped]).toEqual([["aki"], []]);
});

test("a request with another address stays in the trial", async () => {
  const moved = new DynamoDB(settings);
  const { hostname, port } = new URL(settings.endpoint);
  moved.middlewareStack.add(
    (next) => (args) =>
      next({ ...args, request: Object.assign(Object(args.request), { hostname, port }) }),
    { step: "build" },
  );
  const trial = await run(() => moved.scan({ TableName: "Members" }), {
    rows: members("aki"),
    clients: [moved],
  });
  expect([trial.seen, escaped]).toMatchObject([{ Count: 1 }, []]);
});

test("anything but a list of clients is refused", async () => {
  await expect(run(readNames, { clients: [Member] as never })).rejects.toThrow("clients[0] is not");
  await expect(run(readNames, { clients: client as never })).rejects.toThrow("must be a list");
  expect(escaped).toEqual([]);
});
