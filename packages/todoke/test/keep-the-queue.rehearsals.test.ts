// Follows the deploys of "Keep the old handler's queue" in docs/recipes/replace-a-handler.md.
// replace-a-handler.test.ts covers the old handler and the page's scripts.
import { SendMessageCommand } from "@aws-sdk/client-sqs";
import { block, writeInto } from "@todoke/testing/manual";
import { shell } from "@todoke/testing/shell";
import { expect, onTestFinished, test } from "vitest";
import { find, ofType } from "./deployed.ts";
import { configuration, invoice, openStage, withoutProtection } from "./stage.ts";

const PAGE = "recipes/replace-a-handler.md";

const withOldQueues = configuration.replace(
  "const invoices",
  `const failed = new sst.aws.Queue("Failed");
  const old = new sst.aws.Queue("Old", { visibilityTimeout: "200 seconds", dlq: { queue: failed.arn, retry: 100 } });
  $&`,
);
const unprotected = withoutProtection(withOldQueues);
const withKeptQueue = unprotected.replace(
  'new Todoke("Invoices", {',
  "$& queue: old, deadLetterQueue: failed,",
);

test("the deploy with the old queue keeps the marked ids, and ends the pause", async () => {
  const stage = await openStage();
  onTestFinished(() => stage.close());
  const deploy = (config: string) => {
    writeInto(stage.app, "sst.config.ts", config);
    return stage.deploy();
  };
  await deploy(withOldQueues);
  await stage.listen();
  await stage.api("/consumer/pause", {});

  const QueueUrl = String(find(stage.resources, "sqs/queue:Queue", "OldQueue").outputs.url);
  for (const message of [invoice("applied", "C", 1), invoice("waiting", "C", 10)]) {
    const MessageBody = JSON.stringify(message);
    await stage.deployed.clients.sqs.send(new SendMessageCommand({ QueueUrl, MessageBody }));
  }
  writeInto(stage.app, "applied.json", '["applied"]');
  const mark = block(PAGE, "npx todoke mark-applied applied.json");
  await shell(stage.app, `npx() { "node_modules/.bin/$@"; }\n${mark}`, {
    ...stage.aws.environment,
    AWS_ENDPOINT_URL_DYNAMODB: stage.deployed.endpoint,
    STAGE: "production",
  });

  await deploy(unprotected);
  expect(await stage.api("/consumer")).toMatchObject({ state: "paused" });
  writeInto(stage.app, "sst.config.ts", withKeptQueue);
  await stage.addStatement();
  const { removed } = await stage.deploy();
  const removedQueues = ofType(removed, "sqs/queue:Queue").map(({ name }) => name);
  expect(removedQueues.sort()).toEqual(["InvoicesDeadLetterQueueQueue", "InvoicesQueueQueue"]);
  expect(ofType(removed, "dynamodb/table:Table")).toEqual([]);

  await stage.drained();
  expect([await stage.balance("C"), await stage.counted()]).toEqual([10, 1]);
  expect(await stage.notifications("applied", "waiting")).toEqual([0, 1]);
});
