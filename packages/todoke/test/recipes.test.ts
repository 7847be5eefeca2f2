import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DynamoDBClient, ScanCommand } from "@aws-sdk/client-dynamodb";
import { toPlain } from "@todoke/core/dynamodb/attribute-value";
import { clientConfig } from "@todoke/local/base/clients";
import { resolveDynamoDb, startDynamoDb } from "@todoke/local/engines/dynamodb";
import { block, readDocsPage, writeInto } from "@todoke/testing/manual";
import { shell } from "@todoke/testing/shell";
import { beforeAll, expect, test } from "vitest";
import { installInto } from "./install.ts";

// The manual's recipes that read message attributes, under `todoke start --once` with kills.
const app = mkdtempSync(join(tmpdir(), "todoke-recipes-"));
const write = (file: string, content: string) => writeInto(app, file, content);

/** A definition of the manual. It has no `write`, so it gets one that adds to an existing row. */
function recipe(name: string, row: string, amount: string): string {
  const [source] =
    new RegExp(`^export const ${name} = .*?^}\\);`, "ms").exec(readDocsPage("recipes/ids.md")) ??
    [];
  if (source === undefined) throw new Error(`docs/recipes/ids.md does not define ${name}`);
  return source.replace(
    "  notify:",
    `  write: (payload, { message }) => [add(${row}, ${amount})],\n$&`,
  );
}

beforeAll(async () => {
  await installInto(app);
  write(
    "sst.config.ts",
    `export default $config({
      app: () => ({ name: "shop", home: "aws" }),
      async run() {
        const { Todoke } = await import("todoke/sst");
        const shops = new sst.aws.Dynamo("Shops", { fields: { pk: "string" }, primaryIndex: { hashKey: "pk" } });
        new Todoke("Events", { consumer: "src/events.handler", tables: [shops] });
      },
    });`,
  );
  write(
    "src/events.ts",
    `import { Resource } from "sst";
    import { createConsumer, defineEvent } from "todoke";
    import * as z from "zod";
    const add = (pk, yen) => ({ Update: {
      TableName: Resource.Shops.name, Key: { pk }, ConditionExpression: "attribute_exists(pk)",
      UpdateExpression: "ADD yen :yen", ExpressionAttributeValues: { ":yen": yen },
    } });
    ${recipe("saleClosed", "message.attributes.shop", "payload.yen")}
    ${recipe("productChanged", "payload.title", "1")}
    export const handler = createConsumer({
      events: [saleClosed, productChanged],
      ${/^ +typeOf: .*X-Shopify-Topic.*/m.exec(readDocsPage("messages.md"))?.[0]}
    });`,
  );
  return () => rmSync(app, { recursive: true, force: true });
});

async function storedRows() {
  const directory = join(app, ".todoke/state");
  const engine = await startDynamoDb(await resolveDynamoDb({ engine: "dynoxide" }), { directory });
  const dynamodb = new DynamoDBClient(clientConfig(engine.url));
  try {
    const { Items = [] } = await dynamodb.send(new ScanCommand({ TableName: "Shops" }));
    return Object.fromEntries(Items.map(toPlain).map(({ pk, yen }) => [pk, yen]));
  } finally {
    dynamodb.destroy();
    await engine.stop();
  }
}

const example = () => block("commands.md", "cat > sales.jsonl").trim();

async function run(commands: string) {
  await shell(app, `${commands} --json > summary.json`);
  return JSON.parse(readFileSync(join(app, "summary.json"), "utf8"));
}

/** Kills are random. A run without one proves nothing, so it is repeated. */
async function runWithKills(commands: string) {
  for (;;) {
    const summary = await run(commands);
    if (summary.crashes > 0) return summary;
  }
}

test("equal sales of two shops are added once each, also in a second run", async () => {
  const summary = await runWithKills(example());
  expect(summary).toMatchObject({ sent: 6, recorded: 2, writtenTwice: 0, letters: 0, lost: 0 });
  expect(await storedRows()).toEqual({ kyoto: 1_500, osaka: 500 });

  expect(await run(`${example().replace("--fresh", "")} --crash 0`)).toMatchObject({
    recorded: 0,
    skipped: 6,
  });
  expect(await storedRows()).toEqual({ kyoto: 1_500, osaka: 500 });
});

test("Shopify's equal bodies are told apart by their header", async () => {
  const messages = Array.from({ length: 15 }, (_, number) => ({
    body: { id: 7, title: number < 10 ? "tea" : "cup" },
    attributes: { "X-Shopify-Topic": "products/update", "X-Shopify-Webhook-Id": `W-${number}` },
  }));
  write("products.json", JSON.stringify(messages, undefined, 2));
  const Items = ["tea", "cup"].map((S) => ({ pk: { S }, yen: { N: "100" } }));
  write("scan.json", JSON.stringify({ Items, Count: 2 }));
  const summary = await runWithKills(
    "npx todoke start --once --fresh --input products.json --with-attributes --rows Shops=scan.json --deliveries 3 --crash 0.5",
  );
  expect(summary).toMatchObject({ sent: 45, recorded: 15, writtenTwice: 0, letters: 0, lost: 0 });
  expect(await storedRows()).toEqual({ tea: 110, cup: 105 });
});

test("a row that DynamoDB refuses stops the run, and its line is named", async () => {
  write("bad.jsonl", '{"pk":"a"}\n{"pk":""}');
  write("none.jsonl", "{}");
  const command = "npx todoke start --once --fresh --input none.jsonl --rows Shops=bad.jsonl";
  expect(await shell(app, `${command} 2>&1 || echo "status $?"`)).toMatch(
    /bad\.jsonl:2: DynamoDB refuses this row: .*\nstatus 2/,
  );
});
