import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { DescribeTableCommand, DescribeTimeToLiveCommand } from "@aws-sdk/client-dynamodb";
import { GetCommand, PutCommand, ScanCommand } from "@aws-sdk/lib-dynamodb";
import type { Tables } from "@todoke/core/dynamodb/tables";
import { createDynamoDbClient } from "@todoke/testing/dynamodb-engines";
import { useWorld } from "@todoke/testing/use-world";
import { beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { resolveDynamoDb, startDynamoDb } from "../../src/engines/dynamodb.ts";
import { checkEngine } from "../../src/engines/engine-check.ts";
import { createTables } from "../../src/engines/tables.ts";
import { testDirectory } from "../system/command.ts";

const tables = {
  Invoices: {
    fields: { customer: "string", number: "number", due: "string" },
    primaryIndex: { hashKey: "customer", rangeKey: "number" },
    globalIndexes: { due: { hashKey: "due", projection: ["total"] } },
    ttl: "expires",
  },
} as const satisfies Tables;

test("an engine that finds its port in use is started on another", async ({ skip }) => {
  const plan = await resolveDynamoDb();
  if (plan.kind !== "dynoxide") return skip();
  // Refuses the first port that it is given, each time. `$4` is the value of --port.
  const binary = join(await testDirectory(), "engine");
  const script = `#!/bin/sh
    [ -e "$0.port" ] || echo "$4" > "$0.port"
    [ "$(cat "$0.port")" = "$4" ] && echo "error: port $4 is already in use" && exit 1
    exec "${plan.binary}" "$@"`;
  writeFileSync(binary, script, { mode: 0o755 });
  const engine = await startDynamoDb({ ...plan, binary });
  onTestFinished(() => engine.stop());
  expect(existsSync(`${binary}.port`)).toBe(true);
  await createTables(createDynamoDbClient(engine.url), tables);
});

describe("tables", () => {
  const engine = useWorld(async () => startDynamoDb(await resolveDynamoDb({ engine: "dynoxide" })));
  let client: ReturnType<typeof createDynamoDbClient>;
  beforeAll(() => {
    client = createDynamoDbClient(engine.url);
  });

  test("are created as declared, and not changed by a second start", async () => {
    await createTables(client, tables);
    await createTables(client, tables);
    const { Table } = await client.send(new DescribeTableCommand({ TableName: "Invoices" }));
    expect(Table).toMatchObject({
      TableStatus: "ACTIVE",
      KeySchema: [
        { AttributeName: "customer", KeyType: "HASH" },
        { AttributeName: "number", KeyType: "RANGE" },
      ],
      GlobalSecondaryIndexes: [
        {
          IndexName: "due",
          KeySchema: [{ AttributeName: "due", KeyType: "HASH" }],
          Projection: { ProjectionType: "INCLUDE", NonKeyAttributes: ["total"] },
        },
      ],
    });
    const ttl = await client.send(new DescribeTimeToLiveCommand({ TableName: "Invoices" }));
    expect(ttl.TimeToLiveDescription).toMatchObject({ AttributeName: "expires" });
  });

  const notes = { fields: { id: "string" }, primaryIndex: { hashKey: "id" } } as const;
  const note = { id: "n-1", area: "kanto", topic: "tea" };

  test("get a new global index, which holds their stored rows", async () => {
    await createTables(client, { Notes: notes });
    await client.send(new PutCommand({ TableName: "Notes", Item: note }));
    const globalIndexes = { byArea: { hashKey: "area" } };
    await createTables(client, {
      Notes: { ...notes, fields: { id: "string", area: "string" }, globalIndexes },
    });
    const scan = () => client.send(new ScanCommand({ TableName: "Notes", IndexName: "byArea" }));
    await expect.poll(scan).toMatchObject({ Items: [note] });
  });

  test("work without an index that has a composite key, and each start says so", async () => {
    const Composite = {
      ...notes,
      fields: { id: "string", area: "string", topic: "string" },
      globalIndexes: { both: { hashKey: ["area", "topic"] }, byArea: { hashKey: "area" } },
    } as const;
    const onProblem = vi.fn();
    await createTables(client, { Composite }, onProblem);
    await createTables(client, { Composite }, onProblem);
    const line = expect.stringContaining("The index both of Composite is not available locally");
    expect(onProblem.mock.calls).toEqual([[line], [line]]);
    await client.send(new PutCommand({ TableName: "Composite", Item: note }));
    const scan = new ScanCommand({ TableName: "Composite", IndexName: "byArea" });
    expect((await client.send(scan)).Items).toEqual([note]);
  });

  test("pass the check for external engines, which finds the PartiQL dialect", async () => {
    expect(await checkEngine(engine.url)).toBe("commas");
  });

  test("with a name of two letters are refused, with the cause", async () => {
    await expect(createTables(client, { Db: notes })).rejects.toThrow(
      "The name of the table Db is too short. A local table has its name in sst.config.ts",
    );
    await createTables(client, { Log: notes });
  });

  test("with other keys are refused, not replaced", async () => {
    await createTables(client, { Customers: notes });
    const now = { fields: { name: "string" }, primaryIndex: { hashKey: "name" } } as const;
    await expect(createTables(client, { Customers: now })).rejects.toThrow(
      "The stored table Customers has other keys (id) than declared (name)",
    );
  });
});

test("an engine that is killed is started again, at the same address, with its data", async () => {
  const directory = await testDirectory();
  const onRestart = vi.fn<(words: string) => void>();
  const engine = await startDynamoDb(await resolveDynamoDb({ engine: "dynoxide" }), {
    directory,
    onRestart,
  });
  const client = createDynamoDbClient(engine.url);
  await createTables(client, tables);
  const Item = { customer: "鈴木", number: 1, total: 12_000 };
  await client.send(new PutCommand({ TableName: "Invoices", Item }));

  const { pid: first = 0 } = engine;
  process.kill(first, "SIGKILL");
  await expect.poll(() => engine.pid).not.toBe(first);
  const Key = { customer: "鈴木", number: 1 };
  const read = () => client.send(new GetCommand({ TableName: "Invoices", Key }));
  await expect.poll(async () => (await read()).Item).toEqual(Item);
  expect(onRestart).toHaveBeenCalledOnce();

  const { pid: second = 0 } = engine;
  await engine.stop();
  expect(() => process.kill(second, 0)).toThrow("ESRCH");
});

test("AWS_ENDPOINT_URL_DYNAMODB takes precedence over installed engines", async () => {
  vi.stubEnv("AWS_ENDPOINT_URL_DYNAMODB", "http://127.0.0.1:8000");
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(await resolveDynamoDb()).toEqual({ kind: "external", url: "http://127.0.0.1:8000" });
  expect(await resolveDynamoDb({ engine: "dynoxide" })).toMatchObject({ kind: "dynoxide" });
});

test("a copy of DynamoDB Local that the user supplies is started with the Java in JAVA_HOME", async () => {
  const dynoxide = await resolveDynamoDb({ engine: "dynoxide" });
  const home = await testDirectory();
  const jar = join(home, "dynamodb-local-2.9.30/DynamoDBLocal.jar");
  for (const folder of ["bin", "dynamodb-local-2.9.30"]) mkdirSync(join(home, folder));
  writeFileSync(jar, "");
  // The jar is empty, and this Java starts dynoxide. `$5` is the jar, and `$7` the port.
  const java = `#!/bin/sh
    [ "$1" = -version ] && echo 'openjdk version "21.0.2"' >&2 && exit
    echo "$5" > "$0.jar"
    exec "${"binary" in dynoxide && dynoxide.binary}" --host 127.0.0.1 --port "$7"`;
  writeFileSync(join(home, "bin/java"), java, { mode: 0o755 });
  vi.stubEnv("JAVA_HOME", home);
  onTestFinished(() => void vi.unstubAllEnvs());
  const plan = await resolveDynamoDb({ engine: "dynamodb-local", cacheDirectory: home });
  const engine = await startDynamoDb(plan);
  onTestFinished(() => engine.stop());
  await createTables(createDynamoDbClient(engine.url), tables);
  expect(readFileSync(join(home, "bin/java.jar"), "utf8").trim()).toBe(jar);
});

test("without an engine, the error lists what was tried", async () => {
  const cacheDirectory = "/nowhere";
  await expect(resolveDynamoDb({ engine: "dynamodb-local", cacheDirectory })).rejects.toThrow(
    /Java 11 or later with DynamoDB Local in \/nowhere/,
  );
});
