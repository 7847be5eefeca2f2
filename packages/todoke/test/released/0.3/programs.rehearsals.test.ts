// What version 0.3 added. README.md lists it.

import { rmSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { expectStatus, summaryOf, useApp } from "../harness/app.ts";
import { useCarrier } from "../harness/carrier.ts";
import { frozenJson, type Json } from "../harness/frozen.ts";
import { useStage } from "../harness/stage.ts";
import { createSystem, event, WITH_DATABASE } from "../harness/system.ts";
import { configTypeErrors } from "../harness/types.ts";
import { until } from "../harness/until.ts";
import { booked, clients, deposit, entriesTable, gift, order, season } from "./producers.ts";

const app = useApp("0.3");
const carrier = useCarrier(app);
const club = createSystem(app);
const { get, post, losses, uncalledRoutes, send, reaches } = club;
const { eventOf, letterOf, letters, rowOf, query, queue } = club;
const { dynamodb, variables, recover, log, alertsNaming, afterSweeps } = club;
const reason = "a check";

test("the app's own tests pass with todoke/test", async () => {
  expectStatus(0, await app.node(["src/events.test.ts"]));
});

test("--once waits for NotYet and for the events of subscribers", async () => {
  carrier.faults.set("mail/O-2", "fails");
  const args = [
    "start",
    "Club",
    "--once",
    "--json",
    "--state",
    "state-once",
    "--input",
    "events.jsonl",
  ];
  const summary = summaryOf(expectStatus(0, await app.todoke(args)));
  expect(summary).toMatchObject({
    sent: 4,
    recorded: 5,
    announced: 3,
    withoutNotification: 2,
    sentBySubscribers: 1,
    undelivered: 1,
    lost: 0,
  });
});

describe("todoke start", () => {
  beforeAll(() => club.start("Club", ...WITH_DATABASE));
  afterAll(club.stop);

  test("todoke check", async () => {
    const check = (...flags: string[]) => app.todoke(["check", ...flags]);
    const local = ["--stage", "local", "--state", club.state];
    await until(
      "the sweeper has run",
      () => get("/sweeper/runs"),
      ({ items }) => items.length > 0,
    );
    const report = JSON.parse(expectStatus(0, await check(...local, "--json")));
    expect(report).toMatchObject({ stage: "local", result: "ok" });
    const ids = [
      "function",
      "mapping",
      "queue",
      "table",
      "subscription",
      "subscriptions",
      "schedule",
      "pending_ttl",
      "clock",
      "dashboard",
    ];
    expect(report.checks).toHaveItems(ids.map((id) => ({ component: "Club", id })));

    const { Attributes } = await queue("todoke-events", "GetQueueAttributes", {
      AttributeNames: ["VisibilityTimeout"],
    });
    await queue("todoke-events", "SetQueueAttributes", { Attributes: { VisibilityTimeout: "1" } });
    const broken = await check(...local, "--json").finally(() =>
      queue("todoke-events", "SetQueueAttributes", { Attributes }),
    );
    const { result, checks } = JSON.parse(expectStatus(1, broken));
    const { subject, message, remedy } =
      checks.find((one: Json) => one.id === "mapping" && one.result === "failure") ?? {};
    expect({ result, texts: [subject, message, remedy].map((one) => typeof one) }).toMatchObject({
      result: "failure",
      texts: ["string", "string", "string"],
    });

    expectStatus(0, await check("--help"));
    expectStatus(2, await check("--stage", "local", "--state", "state-none"));
  });

  test("todoke/send, with local.env", async () => {
    const script = ["--env-file=state/local.env", "src/checkout.ts"];
    const link = JSON.parse(variables().SST_RESOURCE_Club);
    const SST_RESOURCE_Club = JSON.stringify({ ...link, queue: `${link.queue}-missing` });
    expectStatus(0, await app.node([...script, "fail"], { env: { SST_RESOURCE_Club } }));
    expectStatus(0, await app.node([...script, "send"]));
    await reaches("sent-alone", "sent");
    for (let yen = 0; yen < 11; yen++)
      expect(await reaches(`sent-${yen}`, "sent")).toMatchObject({
        body: { yen },
        attributes: { by: `sent-${yen}` },
      });
    expect(await reaches("sent-ping", "sent")).toMatchObject({ body: { by: "script" } });
    expect(await eventOf("unsent")).toMatchObject({ code: "not_found" });
  });

  test("todoke recover missing", async () => {
    const { inbox } = JSON.parse(variables().SST_RESOURCE_Club);
    const key = {
      AttributeDefinitions: [{ AttributeName: "event_id", AttributeType: "S" }],
      KeySchema: [{ AttributeName: "event_id", KeyType: "HASH" }],
    };
    await dynamodb("CreateTable", {
      TableName: "Restored",
      BillingMode: "PAY_PER_REQUEST",
      ...key,
    });
    const { Items } = await dynamodb("Scan", { TableName: inbox, ConsistentRead: true });
    for (const Item of Items) await dynamodb("PutItem", { TableName: "Restored", Item });
    expect(expectStatus(0, await recover("missing", inbox, "Restored"))).toBe("");
    await send(deposit("after-the-backup"));
    await reaches("after-the-backup", "sent");
    expect(expectStatus(1, await recover("missing", inbox, "Restored"))).toBe("after-the-backup\n");
  });

  const hasCause = (code: string) =>
    until(
      `the overview has ${code}`,
      () => get("/overview"),
      ({ causes }) => causes.some((one) => one.code === code),
    );

  test("NotYet, load and get: each gift gets its own number", async () => {
    const ids = Array.from({ length: 12 }, (_, index) => `gift-${index}`);
    await send(...ids.map((id) => gift(id, "summer")));
    await hasCause("not_yet");
    await send(season("summer", 12));
    const numbers: number[] = [];
    for (const id of ids) numbers.push((await reaches(id, "sent")).body.number);
    expect(numbers.toSorted((a, b) => a - b)).toHaveFields(ids.map((_, index) => index + 1));
    for (const [index, id] of ids.entries())
      expect(await rowOf(`gift#${id}`), id).toMatchObject({ number: numbers[index] });
    await send(gift("gift-late", "summer"));
    await reaches("gift-late", "no_notification");
  });

  test("NotYet: a dead letter after waitSeconds", async () => {
    const tries = () =>
      log().filter((line) => line.event_id === "gift-never" && line.outcome === "given-back")
        .length;
    await send(gift("gift-never", "never"));
    await until("it waits", tries);
    // Beyond the default of one hour.
    await post("/sandbox/clock", { seconds: 7_200 });
    const before = tries();
    await until("it still waits", () => tries() >= before + 3);
    await post("/sandbox/clock", { seconds: 86_400 });
    expect(await letterOf("gift-never")).toMatchObject({ reason: "not_yet" });
  });

  test("a load that fails is retried", async () => {
    carrier.faults.set("quote/Q-1", "fails");
    await send(event("quote.asked", { id: "Q-1" }));
    await hasCause("load_failing");
    carrier.faults.delete("quote/Q-1");
    const { body } = await reaches("Q-1", "sent");
    expect(carrier.requestsTo("quote/Q-1")).toHaveItems([{ answer: body.quote }]);
  });

  test("decode in a consumer", async () => {
    await send("type=deposit.made&id=form&yen=7");
    expect(await reaches("form", "sent")).toMatchObject({ body: { yen: 7 } });
  });

  test("timeout, maxAttempts, remember and send in a subscriber", async () => {
    carrier.faults.set("mail/O-3", "fails");
    await send(order("O-3"));
    const { message_id } = await letterOf("O-3", "undelivered");
    expect(carrier.requestsTo("mail/O-3")).toHaveLength(5);
    carrier.faults.delete("mail/O-3");
    await post("/jobs", {
      action: "undelivered.resend",
      letters: { message_ids: [message_id] },
      reason,
    });
    await reaches("label/O-3", "no_notification");
    const bought = carrier.requestsTo("buy/O-3");
    expect(bought).toHaveLength(1);
    expect(await rowOf("label#O-3")).toMatchObject({ label: bought[0].answer });
    expect(carrier.requestsTo("mail/O-3").at(-1)).toMatchObject({
      body: `${bought[0].answer} 1970-01-01T00:00:00.000Z`,
    });
    const seconds = Math.max(...log().map((line) => line.shippingSeconds ?? 0));
    // Its timeout is 3 minutes.
    expect(seconds).toBeGreaterThan(30);
    expect(seconds).toBeLessThanOrEqual(180);
  });

  const entriesOf = (name: string) => query(`select * from entries where event = '${name}'`);
  const isApplied = (name: string) =>
    until(
      `${name} has a row`,
      () => entriesOf(name),
      ({ length }) => length > 0,
    );

  test("todoke sql notifications, and the tables of todoke/drizzle", async () => {
    const sql =
      expectStatus(0, await app.todoke(["sql"])) +
      expectStatus(0, await app.todoke(["sql", "notifications"]));
    await query(
      `drop table if exists todoke_receipts, todoke_notifications; ${sql}; ${sql}; ${entriesTable}`,
    );
    const program = `
      import { drizzle } from "drizzle-orm/node-postgres";
      import { todokeNotifications, todokeReceipts } from "todoke/drizzle";
      const select = (table, names) => drizzle.mock().select(Object.fromEntries(names.map((name) => [name, table[name]]))).from(table).toSQL().sql;
      console.log(select(todokeReceipts, ["component", "eventId", "eventType", "fingerprint", "digest", "recordedAt"]));
      console.log(select(todokeNotifications, ["component", "eventId", "notification", "checkedAt"]));`;
    const selects = expectStatus(0, await app.node(["--input-type=module"], { input: program }));
    for (const select of selects.trim().split("\n")) await query(select);
  });

  test("isolationLevel and notifyAfter, with each client", async () => {
    const events = clients.map((client) => booked(client, client));
    await send(
      ...events,
      ...events,
      booked("quiet", "pg", { notification: "none" }),
      booked("throws", "pg", { notification: "throws" }),
    );
    for (const client of clients) {
      const { body } = await reaches(client, "sent");
      const level = ["kysely", "pg"].includes(client) ? "repeatable read" : "serializable";
      expect({ body, rows: await entriesOf(client) }, client).toMatchObject({
        body: { level },
        rows: [{ entry: body.entry, level }],
      });
      expect(await isApplied(`fee ${client}`), `the fee of ${client}`).toMatchObject([
        { lot: `${body.entry}`, level: "serializable" },
      ]);
    }
    await reaches("quiet", "no_notification");
    expect(await letterOf("throws")).toMatchObject({ reason: "definition_failed" });
    expect({ quiet: await entriesOf("quiet"), throws: await entriesOf("throws") }).toHaveFields({
      quiet: [{}],
      throws: [],
    });
  });

  test("NotYet in a SQL function, and a notification that uses loaded", async () => {
    await send(event("drawn", { id: "drawn", after: "awaited" }));
    await until("it waits", () =>
      log().some((line) => line.event_id === "drawn" && line.why === "not_yet"),
    );
    await send(booked("awaited"));
    const { body } = await reaches("drawn", "sent");
    expect(await entriesOf("drawn")).toMatchObject([{ lot: body.lot }]);
  });

  /** @returns the lines of a new list */
  const find = async (file: string, ...flags: string[]) => {
    const { inbox } = JSON.parse(variables().SST_RESOURCE_Club);
    rmSync(app.path(file), { force: true });
    expectStatus(
      0,
      await recover("find", file, "--inbox", inbox, "--component", "shop/Club", ...flags),
    );
    return app
      .read(file)
      .split("\n")
      .filter(Boolean)
      .map((line) => JSON.parse(line));
  };

  test("todoke recover find, forget and check", async () => {
    for (const id of ["lost", "fee-lost", "last"]) {
      await send(booked(id));
      await reaches(id, "sent");
      await isApplied(`fee ${id}`);
    }
    await query(`delete from entries where event = 'lost';
      delete from todoke_receipts where component = 'shop/Club' and event_id = 'lost';
      delete from todoke_notifications where event_id = 'lost'`);
    const lost = [{ event_id: "lost", event_type: "booked", unsure: undefined }];
    expect(await find("lost.jsonl", "--type", "booked")).toHaveFields(lost);
    expectStatus(1, await recover("check", "lost.jsonl"));
    expectStatus(0, await recover("forget", "lost.jsonl"));
    await send(booked("lost"));
    expect(await isApplied("lost")).toHaveLength(1);
    expectStatus(0, await recover("check", "lost.jsonl"));
  });

  test("todoke recover, for a subscriber", async () => {
    await query(`delete from entries where event = 'fee fee-lost';
      delete from todoke_receipts where component = 'shop/Club/subscribers' and event_id like '%fee-lost'`);
    const lost = await find(
      "fees.jsonl",
      "--subscriber",
      "fees",
      "--subscriber-inbox",
      "FeesInbox",
    );
    expect(lost).toMatchObject([{ event_id: "fee-lost", unsure: "subscriber" }]);
    expectStatus(1, await recover("forget", "fees.jsonl"));
    expectStatus(0, await recover("forget", "fees.jsonl", "--unsure"));
    await post("/jobs", {
      action: "event.republish",
      events: { event_ids: ["fee-lost"] },
      force: true,
      reason,
    });
    expect(await isApplied("fee fee-lost")).toHaveLength(1);
    expectStatus(0, await recover("check", "fees.jsonl"));
  });

  test("OpenAPI: every route, parameter and field", async () => {
    expect(await losses()).toEqual([]);
  });

  test("an event without a notification in the API", async () => {
    await send(season("autumn", 1));
    await reaches("autumn", "no_notification");
    const [path, filter] = [
      { event_id: "autumn" },
      { event_type: "season.opened", state: "no_notification" },
    ];
    expect((await get("/events", { query: filter })).items).toHaveItems([path]);
    expect(await get("/event-count", { query: { ...filter, state: "sent" } })).toMatchObject({
      count: 0,
    });
    expect(await get("/events/{event_id}/deliveries", { path })).toMatchObject({ items: [] });
    await post(
      "/events/{event_id}/republish",
      { reason, force: true },
      { path, problem: "nothing_to_publish" },
    );
    await get("/overview", { query: { counts: "cached" }, role: "viewer" });
    for (const route of [
      "/metrics",
      "/subscribers",
      "/dead-letters/groups",
      "/consumer",
      "/sweeper",
      "/jobs",
    ])
      await get(route, { role: "viewer" });
  });

  test("a job takes no more than was confirmed", async () => {
    const invalid = (id: string) => event("price.changed", { id });
    const selection = { reason: "schema_failed", event_type: "price.changed" };
    const open = (count: number) =>
      until(
        `${count} are open`,
        () => letters(selection),
        ({ length }) => length === count,
      );
    await send(invalid("P-1"));
    await open(1);
    const at = (
      await fetch(`${club.address()}/api/v1/dead-letters/groups`, {
        headers: { "x-ops-token": club.tokenOf("viewer") },
      })
    ).headers.get("x-time");
    await send(invalid("P-2"));
    await open(2);
    const { id: job_id } = await post("/jobs", {
      action: "dead_letters.discard",
      letters: selection,
      confirmed: { at, count: 1 },
      reason,
    });
    await until(
      "the job is done",
      () => get("/jobs/{job_id}", { path: { job_id } }),
      ({ state }) => state === "done",
    );
    expect(await letters(selection)).toMatchObject([{ event_id: "P-2" }]);
  });

  test("find and erase personal data", async () => {
    const value = "hanako@example.com";
    const erase = async (item: Json, outcome: string) =>
      expect(await post("/erase", { items: [item], value, reason }), item.kind).toMatchObject({
        items: [{ outcome }],
      });
    await send(
      deposit("personal", { note: value }),
      deposit("personal-letter", { note: value, yen: 0.5 }),
    );
    await reaches("personal", "sent");
    const { message_id } = await letterOf("personal-letter");
    const [row, letter] = [
      { kind: "event", id: "personal" },
      { kind: "dead_letter", id: message_id },
    ];
    await post("/erase/search", { value }, { role: "operator", problem: "forbidden" });
    expect(await club.search(value)).toHaveItems([
      { ...row, state: "finished", in_event_id: false },
      { ...letter, state: "unfinished" },
    ]);
    await erase(row, "erased");
    await erase(row, "already_erased");
    await erase({ ...row, id: "none" }, "not_found");
    await erase(letter, "unfinished");
    await erase({ ...letter, force: true }, "erased");
    const left = [
      await club.search(value),
      await eventOf("personal"),
      await get("/dead-letters/{message_id}", { path: { message_id } }),
    ];
    expect(JSON.stringify(left)).not.toContain(value);
    await send(deposit("personal", { note: value }));
    await until("it is still a duplicate", () =>
      log().some((line) => line.event_id === "personal" && line.outcome === "skipped"),
    );
  });

  test("alerts, in their language, and the metrics of new dead letters", async () => {
    await post("/consumer/pause", { reason: "pause-for-the-alert" });
    const alert = await afterSweeps(
      "an alert names the pause",
      () => alertsNaming("pause-for-the-alert")[0],
    );
    expect(alert).toMatch(/\p{Script=Hiragana}/u);
    await post("/consumer/resume", { reason });
    await afterSweeps("the sweeper reports the metrics", () =>
      log().some((line) => "NewDeadLetters" in line && "NewUndelivered" in line),
    );
  });

  test("every new route was called", () => {
    expect(uncalledRoutes("0.2")).toEqual([]);
  });
});

describe("sst deploy", () => {
  const stage = useStage(app);
  const { named, inputsOf, arnOf } = stage;
  beforeAll(stage.deploy);

  test("no resource that holds data or an address is replaced", () => {
    expect(stage.lasting()).toHaveFields(frozenJson(app.release, "deployed.json"));
  });

  test("transform", () => {
    const parts = [
      "queue",
      "deadLetterQueue",
      "undelivered",
      "topic",
      "inbox",
      "ops",
      "deadLetters",
      "mail-queue",
      "mail-inbox",
    ];
    expect(stage.inputs()).toHaveItems(
      parts.map((part) => ({ name: `tuned-${part}`, tags: { part } })),
    );
    const functions = {
      consumer: "TunedConsumerFunction",
      sweeper: "TunedSweeperHandlerFunction",
      api: "TunedApiFunction",
    };
    for (const [PART, name] of Object.entries(functions)) {
      expect(inputsOf(name), name).toMatchObject({
        memorySize: 640,
        environment: { variables: { PART } },
      });
      const variablesOf = (one: Json) => Object.keys(inputsOf(one).environment.variables);
      expect(variablesOf(name), `the environment of ${name}`).toHaveItems(
        variablesOf(name.replace("Tuned", "Club")),
      );
    }
    expect(inputsOf("MailFunction")).toMatchObject({ description: "tuned" });
  });

  test("a subscriber's timeout, maxAttempts and inbox", () => {
    expect(inputsOf("ShippingFunction")).toMatchObject({ timeout: 180 });
    const { redrivePolicy, visibilityTimeoutSeconds } = inputsOf("ShippingQueueQueue");
    expect({
      ...JSON.parse(redrivePolicy),
      outlasts: visibilityTimeoutSeconds > 180,
    }).toMatchObject({ maxReceiveCount: 5, outlasts: true });
    expect(stage.inputs()).toHaveItems([
      { eventSourceArn: arnOf("ShippingQueueQueue"), batchSize: 1 },
    ]);
    expect(JSON.stringify(inputsOf("AuditFunction").environment)).toContain(
      inputsOf("RestoredTable").name,
    );
  });

  test("permissions for get, check, send and alerts; alarms and links", () => {
    const rights = [
      ["ClubConsumerRole", "dynamodb:ConditionCheckItem", "RowsTable"],
      ["ClubConsumerRole", "dynamodb:BatchGetItem", "RowsTable"],
      ["ShippingRole", "sqs:SendMessage", "ClubQueueQueue"],
      ["CheckoutRole", "sqs:SendMessage", "ClubQueueQueue"],
      ["AuditRole", "dynamodb:UpdateItem", "RestoredTable"],
      ["TunedSweeperHandlerRole", "sns:Publish", "AlertsTopic"],
    ] as const;
    for (const [role, action, resource] of rights) {
      expect(stage.actionsOf(role, arnOf(resource)), `${role} on ${resource}`).toContain(action);
    }
    const alarms = [
      "ChainStopped",
      "ChainStopped-Shipping",
      "SubscriberStalled-Shipping",
      "SubscriberBehind-Shipping",
    ];
    const alarmActions = [arnOf("ClubAlarmsTopic")];
    expect(stage.inputs()).toHaveItems(
      alarms.map((name) => ({ name: `shop-production-Club-${name}`, alarmActions })),
    );
    expect(named("ClubLinkRef").outputs.properties).toMatchObject({
      alarmTopic: alarmActions[0],
      deadLetters: inputsOf("ClubDeadLetterRowsTable").name,
    });
    expect(named("TunedTodokeLinkRef").outputs.properties).toMatchObject({ inbox: "tuned-inbox" });
  });

  test("sst.config.ts compiles", async () => {
    expect(await configTypeErrors(app)).toEqual([]);
  });
});
