// `todoke/test` beside the real tools with which apps mock the network and the AWS SDK.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { block, writeInto } from "@todoke/testing/manual";
import { installPackages, shell } from "@todoke/testing/shell";
import { afterAll, beforeAll, expect, test } from "vitest";
import { installInto } from "./install.ts";

const home = mkdtempSync(join(tmpdir(), "todoke-mocks-"));
const app = join(home, "app");
beforeAll(async () => {
  await installPackages(home, "nock@15.0.2 aws-sdk-client-mock@4.1.0 msw@3.0.13");
  await installInto(app, ["@aws-sdk/lib-dynamodb"]);
});
afterAll(() => rmSync(home, { recursive: true }));

/** Delivers an event and a notification twice each. @returns what the process has printed */
function tryAfter(setUp: string): Promise<string> {
  const code = `${setUp};
    const { tryEvent, trySubscriber } = await import("todoke/test");
    const { defineEvent } = await import("todoke");
    const z = await import("zod");
    const schema = z.object({ yen: z.number() });
    const Key = { pk: "1" };
    const write = () => [{ Update: { TableName: "Totals", Key, UpdateExpression: "ADD yen :yen", ExpressionAttributeValues: { ":yen": 5 } } }];
    const paid = defineEvent({ type: "paid", schema, eventId: () => "1", load: (_, { get }) => get("Totals", Key, schema), write });
    const event = await tryEvent(paid, { yen: 5 }, { deliveries: 2 });
    const on = (_, { once }) => once(write());
    const handled = await trySubscriber({ on }, { eventId: "1", eventType: "paid", body: {} }, { deliveries: 2 });
    console.log(event.outcome, event.rows[0].yen, handled.outcome, handled.rows[0].yen);`;
  writeInto(app, "trial.js", code);
  return shell(app, `"${process.execPath}" trial.js`, {
    AWS_EC2_METADATA_DISABLED: "true",
    PATH: process.env.PATH,
  });
}

const BLOCK = 'import nock from "nock"; nock.disableNetConnect()';
const ALLOW = 'nock.enableNetConnect("127.0.0.1")';

test("works if nock allows only 127.0.0.1", async () => {
  expect(await tryAfter(`${BLOCK}; ${ALLOW}`)).toBe("duplicate 5 skipped 5\n");
});

test("names the cause and the fix if nock allows nothing", async () => {
  const trial = tryAfter(BLOCK);
  await expect(trial).rejects.toThrow("are blocked: Nock: Disallowed net connect");
  await expect(trial).rejects.toThrow(ALLOW);
});

const MSW = `import { http, passthrough } from "msw";
  import { setupServer } from "msw/node";
  const server = setupServer();
  server.listen({ onUnhandledRequest: "error", onUnhandledFrame: "error" })`;

test("names the cause if MSW refuses unhandled requests, and works with the manual's handler", async () => {
  await expect(tryAfter(MSW)).rejects.toThrow(/are blocked: .*For MSW, see "With mocks"/s);
  const allow = block("recipes/test-tools.md", "server.use");
  expect(await tryAfter(`${MSW}; ${allow}`)).toBe("duplicate 5 skipped 5\n");
});

test("works if the SDK's clients are mocked, and the mocks get only the app's calls", async () => {
  const output = await tryAfter(`
    import { DynamoDBClient, ListTablesCommand } from "@aws-sdk/client-dynamodb";
    import { DynamoDBDocumentClient } from "@aws-sdk/lib-dynamodb";
    import { mockClient } from "aws-sdk-client-mock";
    const mocks = [DynamoDBClient, DynamoDBDocumentClient].map((one) => mockClient(one).resolves({}));
    process.on("exit", () => {
      new DynamoDBClient({ endpoint: "http://127.0.0.1:1" }).send(new ListTablesCommand());
      console.log("calls", ...mocks.map((one) => one.calls().length));
    })`);
  expect(output).toBe("duplicate 5 skipped 5\ncalls 1 0\n");
});
