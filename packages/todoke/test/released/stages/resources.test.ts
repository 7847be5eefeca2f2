// A deploy over a stage of any release must find its resources again. README.md says how the list was made.

import { beforeAll, expect, test } from "vitest";
import { installInto } from "../../install.ts";
import { writeConfiguration } from "../../wiring-app.ts";
import { useFolder } from "../harness/app.ts";
import { frozenJson } from "../harness/frozen.ts";
import { useStage } from "../harness/stage.ts";

/** Each setting that has decided a resource's name, parent or provider in some release. */
const run = `
  const table = (name) => new sst.aws.Dynamo(name, { fields: { event_id: "string" }, primaryIndex: { hashKey: "event_id" } });
  const onCall = ["night@example.com"];

  new Todoke("Shop", { consumer: handler, onCall }).subscribe("Stock", { handler });
  new Todoke("InTurn", { ...base, fifo: true });
  new Todoke("Routed", { consumer: handler, dashboard: { router: { instance: new sst.aws.Router("Doors") } } });

  const deadLetterQueue = new sst.aws.Queue("OwnLetters");
  new Todoke("Own", {
    consumer: handler,
    deadLetterQueue,
    queue: new sst.aws.Queue("OwnQueue", { visibilityTimeout: "200 seconds", dlq: { queue: deadLetterQueue.arn, retry: 1000 } }),
    topic: new sst.aws.SnsTopic("OwnTopic"),
    inbox: new sst.aws.Dynamo("OwnInbox", {
      fields: { event_id: "string", shard: "string", recorded_at: "string", pending_shard: "string", due_at: "string" },
      primaryIndex: { hashKey: "event_id" },
      globalIndexes: {
        pending: { hashKey: "pending_shard", rangeKey: "due_at", projection: "keys-only" },
        timeline: { hashKey: "shard", rangeKey: "recorded_at", projection: "keys-only" },
      },
      ttl: "ttl",
    }),
    onCall: new sst.aws.SnsTopic("OwnAlarms"),
    dashboard: { router: false },
  });

  const named = (part) => ({ name: "tuned-" + part });
  const parts = ["queue", "deadLetterQueue", "undelivered", "topic", "inbox", "ops", "deadLetters"];
  const tuned = new Todoke(
    "Tuned",
    { consumer: handler, dashboard: { router: false }, transform: Object.fromEntries(parts.map((part) => [part, named(part)])) },
    { parent: new $util.ComponentResource("shop:index:Team", "Team") },
  );
  tuned.subscribe("Audit", { handler, inbox: table("Restored") });
  tuned.subscribe("Mail", { handler, transform: { queue: named("mail-queue"), inbox: named("mail-inbox") } });

  const alerts = { slack: new sst.Secret("AlertWebhook", "placeholder") };
  const club = { consumer: { handler, versioning: true }, dashboard: { router: false }, onCall, alerts };
  new Todoke("Club", club, { protect: true, retainOnDelete: true })
    .subscribe("Shipping", { handler, types: ["order.placed"], timeout: "3 minutes", maxAttempts: 5 });

  const ledger = new Todoke("Ledger", base, { provider: new aws.Provider("Books", { region: "ap-northeast-1" }) });
  ledger.subscribe("Fees", { handler });
  ledger.topic.subscribe("Archive", handler);`;

const app = useFolder("stages");
beforeAll(async () => {
  await installInto(app.folder);
  writeConfiguration(app.folder, run);
});
const stage = useStage(app);

test("no resource that holds data, moves it or has an address is replaced or deleted", async () => {
  await stage.deploy();
  expect(stage.allLasting()).toHaveFields(frozenJson("stages", "deployed.json"));
});

test("the functions keep the names that are in the keys of their receipts", () => {
  const variablesOf = (name: string) => stage.inputsOf(`${name}Function`).environment.variables;
  expect(variablesOf("ShopConsumer")).toMatchObject({ TODOKE_COMPONENT: "shop/Shop" });
  expect(variablesOf("Stock")).toMatchObject({
    TODOKE_COMPONENT: "shop/Shop",
    TODOKE_SUBSCRIBER: "Stock",
  });
});
