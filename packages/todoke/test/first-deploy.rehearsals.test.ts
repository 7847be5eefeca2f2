// Follows "Deploy your app" of docs/first-deploy.md, and the same steps in the example app's README.
import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { SendMessageCommand } from "@aws-sdk/client-sqs";
import { close } from "@todoke/local/base/server";
import { block, writeExample } from "@todoke/testing/manual";
import { shell } from "@todoke/testing/shell";
import { expect, test } from "vitest";
import { createClone } from "./clone.ts";
import { type Deployed, find, ofType, runDeployed } from "./deployed.ts";
import { installInto } from "./install.ts";
import { openAccount } from "./sst/deploy.ts";
import { createFront, listenForCommands } from "./sst/front.ts";
import { invoice } from "./stage.ts";
import { createUsersLambda } from "./users-lambda.ts";

const slow = { timeout: 600_000 };

/**
 * Runs the commands for a token, a deploy and a check, and starts the stage between the last two.
 *
 * @param afterDeploy does what SST would do for a function's archive
 */
async function follow(
  commands: readonly string[],
  app: string,
  cleanup: AsyncDisposableStack,
  afterDeploy = () => {},
) {
  const aws = await openAccount(app);
  cleanup.defer(aws.close);
  let deployed: Deployed;
  const front = cleanup.adopt(
    createFront(() => deployed),
    close,
  );
  const lambda = cleanup.adopt(
    createUsersLambda(() => ({ ...aws.lastChange(), deployed })),
    close,
  );
  const environment = {
    ...aws.environment,
    ...(await listenForCommands(front, lambda)),
  };
  const run = (script = "") => shell(app, script, environment);

  const [createToken, deploy, check] = commands;
  const token = /^ +(todoke_\S+)$/m.exec(await run(createToken))?.[1] ?? "";
  const said = await run(deploy);
  afterDeploy();
  deployed = await runDeployed({ succeeded: true, said, regions: [], ...aws.lastChange() }, app);
  cleanup.defer(() => deployed.stop());
  const api = async (path: string) => {
    const url = /http:\S+ApiUrl\//.exec(said)?.[0] ?? expect.unreachable(said);
    const response = await fetch(`${url}api/v1${path}`, { headers: { "x-ops-token": token } });
    return response.json();
  };
  return { aws, deployed, run, api, check: () => run(check) };
}

test(
  "an app of one's own deploys, passes its check, and is removed with its tables",
  slow,
  async () => {
    await using cleanup = new AsyncDisposableStack();
    const app = mkdtempSync(join(tmpdir(), "todoke-first-deploy-"));
    cleanup.defer(() => rmSync(app, { recursive: true, force: true }));
    await installInto(app);
    writeExample(app);
    // The check calls the dashboard, and no stand-in has CloudFront.
    await shell(
      app,
      "sed -i.old 's/tables: \\[billing\\],/& dashboard: { router: false },/' sst.config.ts",
    );
    const commands = block("first-deploy.md", "npx todoke token").split("\n");
    const { aws, deployed, run, api, check } = await follow(commands, app, cleanup);
    expect(await check()).toMatch(/^The stage hanako passed/m);

    const queue = find(aws.lastChange().resources, "sqs/queue:Queue", "InvoicesQueueQueue");
    const MessageBody = JSON.stringify(invoice("I-1", "C-7", 300));
    await deployed.clients.sqs.send(
      new SendMessageCommand({ QueueUrl: String(queue.outputs.url), MessageBody }),
    );
    await expect.poll(() => api("/event-count?state=sent")).toMatchObject({ count: 1 });

    await run("npx sst remove --stage hanako");
    const retainedOf = (type: string) =>
      new Set(ofType(aws.lastChange().removed, type).map(({ retain }) => retain));
    expect(retainedOf("dynamodb/table:Table")).toEqual(new Set([false]));
    expect(retainedOf("sqs/queue:Queue")).toEqual(new Set([false]));
  },
);

test("a fresh clone deploys the example app, and removes it completely", slow, async () => {
  await using cleanup = new AsyncDisposableStack();
  const clone = await createClone();
  cleanup.defer(() => rmSync(clone, { recursive: true, force: true }));
  const commands = block("../packages/orders/README.md", "npm run token").split("\n");
  const { aws, deployed, run, api, check } = await follow(commands, clone, cleanup, () =>
    symlinkSync(
      join(clone, "packages/dashboard/dist"),
      join(clone, ".sst/artifacts/EventsApi-src/page"),
    ),
  );
  expect(await check()).toMatch(/^note +Events schedule.*^The stage trial passed/ms);
  await deployed.invoke("EventsSweeperHandler", {});
  expect(await check()).toMatch(/^ok +Events schedule/m);

  await run(commands[3]);
  const sent = () => api("/event-count?state=sent");
  await expect.poll(sent, { timeout: 200_000, interval: 1_000 }).toMatchObject({ count: 100 });
  expect(await api("/overview")).toMatchObject({ dead_letters: { count: 0 }, undelivered: 0 });

  await run(commands[4]);
  const tables = ofType(aws.lastChange().removed, "dynamodb/table:Table");
  expect(tables.map(({ retain }) => retain)).toEqual(Array(6).fill(false));
});
