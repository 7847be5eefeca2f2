import {
  DeleteItemCommand,
  type DynamoDBClient,
  PutItemCommand,
  ScanCommand,
  TransactionCanceledException,
} from "@aws-sdk/client-dynamodb";
import { createClients } from "@todoke/local/base/clients";
import { startAws } from "@todoke/local/engines/aws";
import { createTables } from "@todoke/local/engines/tables";
import { expect, onTestFinished, test, vi } from "vitest";
import { scenarios } from "../src/explore/scenarios.ts";
import { searchAll, searchRandomly } from "../src/explore/search.ts";
import { simulatedTables } from "../src/explore/state.ts";
import { Store } from "../src/explore/store.ts";
import { prepareSimulation } from "../src/explore/world.ts";

// The explorer's results are only as good as its simulated DynamoDB. A real engine gets the
// commands of some random histories, and must give the same answers.

interface RecordedCall {
  readonly command: unknown;
  /** Undefined if the command only brings the engine to the same state. */
  readonly answer?: string;
}

test("the simulated store answers Todoke's commands as a real engine does", async () => {
  const histories = await record(25);
  const { gateway, stop } = await startAws({ fifo: false, visibilitySeconds: 30, maxReceives: 1 });
  onTestFinished(stop);
  const { dynamodb, destroy } = createClients(gateway.endpointFor("test"), 1);
  let compared = 0;
  await createTables(dynamodb, simulatedTables);
  for (const history of histories) {
    for (const { command, answer } of history) {
      // Each is a DynamoDB command, but the union of their types is too wide for `send`.
      const real = await dynamodb.send(command as never).then(summarise, summarise);
      if (answer === undefined) continue;
      expect(real, JSON.stringify(Object(command).input)).toBe(answer);
      compared += 1;
    }
    await emptyTables(dynamodb);
  }
  expect(compared).toBeGreaterThan(500);
  destroy();
});

async function emptyTables(dynamodb: DynamoDBClient): Promise<void> {
  for (const [TableName, { primaryIndex }] of Object.entries(simulatedTables)) {
    const AttributesToGet = Object.values(primaryIndex);
    const { Items = [] } = await dynamodb.send(new ScanCommand({ TableName, AttributesToGet }));
    for (const Key of Items) await dynamodb.send(new DeleteItemCommand({ TableName, Key }));
  }
}

/** Plays random histories and two with merged updates. @returns the commands and answers of each */
async function record(count: number): Promise<readonly (readonly RecordedCall[])[]> {
  const histories = new Map<Store, RecordedCall[]>();
  const keep = (store: Store, call: RecordedCall) => {
    histories.set(store, [...(histories.get(store) ?? []), call]);
  };
  const { execute, set } = Store.prototype;
  let isExecuting = false;
  vi.spyOn(Store.prototype, "execute").mockImplementation(function (this: Store, command, given) {
    // With a fault, the rows that were written reach the engine through `set`.
    isExecuting = given.forced.size === 0 && given.lag === 0;
    let result: unknown;
    try {
      result = execute.call(this, command, given);
      return result;
    } catch (error) {
      result = error;
      throw error;
    } finally {
      if (isExecuting) keep(this, { command, answer: summarise(result) });
      isExecuting = false;
    }
  });
  vi.spyOn(Store.prototype, "set").mockImplementation(function (this: Store, name, key, row, now) {
    set.call(this, name, key, row, now);
    if (isExecuting) return;
    const [TableName, Key] = [name, { event_id: { S: key } }];
    const put = row && new PutItemCommand({ TableName, Item: { ...row } });
    keep(this, { command: put ?? new DeleteItemCommand({ TableName, Key }) });
  });
  const { timeout } = AbortSignal;
  prepareSimulation();
  await searchRandomly(1, count, {});
  await searchAll(scenarios.sales, 0, {});
  await searchAll(scenarios["sales on a large total"], 0, {});
  AbortSignal.timeout = timeout;
  vi.restoreAllMocks();
  return [...histories.values()];
}

/** The fields of an answer that Todoke reads, sorted where DynamoDB guarantees no order. */
function summarise(answer: unknown): string {
  if (answer instanceof TransactionCanceledException) {
    const reasons = (answer.CancellationReasons ?? []).map(({ Code, Item }) => [
      Code,
      sorted(Item),
    ]);
    return JSON.stringify(reasons);
  }
  if (answer instanceof Error) return answer.name;
  const { Responses, Items, Item, Count } = answer as Record<string, unknown>;
  if (Array.isArray(Responses)) {
    return JSON.stringify(
      Responses.map((one) => one.Error?.Code?.replace(/Exception$/, "") ?? "done"),
    );
  }
  const rows = Items ?? (Responses ? Object.values(Responses).flat() : (Item ?? []));
  return JSON.stringify([
    [rows]
      .flat()
      .map((row) => JSON.stringify(sorted(row)))
      .toSorted(),
    Count,
  ]);
}

function sorted(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(sorted);
  if (typeof value !== "object" || value === null) return value;
  const fields = Object.entries(value).map(([name, one]) => [name, sorted(one)] as const);
  return Object.fromEntries(fields.toSorted(([a], [b]) => (a < b ? -1 : 1)));
}
