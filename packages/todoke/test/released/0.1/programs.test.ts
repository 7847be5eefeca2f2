// What version 0.1 offered. README.md lists it.

import { GetQueueUrlCommand, SendMessageCommand, SQSClient } from "@aws-sdk/client-sqs";
import { findFreePort } from "@todoke/testing/free-port";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type CallOptions, routesIn } from "../harness/api.ts";
import { expectStatus, summaryOf, useApp } from "../harness/app.ts";
import { type Fields, frozenJson, type Json } from "../harness/frozen.ts";
import { useStage } from "../harness/stage.ts";
import { createSystem } from "../harness/system.ts";
import { configTypeErrors, typeErrors } from "../harness/types.ts";
import { until } from "../harness/until.ts";

const app = useApp("0.1");
const shop = createSystem(app);
const { call, get, uncalledRoutes, send, change } = shop;
const reason = "a check";

async function once(state: string, input: string, { flags = [], env = {} }: Fields = {}) {
  const args = ["start", "Shop", "--once", "--json", "--state", state, "--input", input, ...flags];
  const summary = summaryOf(expectStatus(0, await app.todoke(args, { env })));
  expect(summary, input).toMatchObject({
    lost: 0,
    writtenTwice: 0,
    handledTwice: 0,
    pending: 0,
    parked: 0,
  });
  const names = ["announcements", "skipped", "superseded", "deadLetters", "letters", "redriven"];
  expect(Object.keys(summary)).toHaveItems([...names, "crashes", "awsCalls", "seconds"]);
  return summary;
}
const all = { recorded: 13, announced: 13, handled: 17 };

let outage: Promise<Json>;
// It waits a minute for the sweeper, so it runs beside the other tests.
beforeAll(() => {
  outage = once("state-outage", "events.jsonl", { flags: ["--sns-down", "2"] });
  // Its test reports a failure.
  outage.catch(() => {});
});

test("the app compiles", async () => {
  expect(await typeErrors(app)).toEqual([]);
});

test("todoke --help", async () => {
  const all = await Promise.all(
    [["--help"], ["start", "--help"], ["token", "--help"], ["token"]].map((args) =>
      app.todoke(args),
    ),
  );
  const text = all.map(({ stdout }) => stdout).join("");
  const words = ["todoke start", "token create", "token list", "token remove", "--role", "--name"];
  const flags = [
    "once",
    "input",
    "deliveries",
    "crash",
    "sns-down",
    "json",
    "fifo",
    "fresh",
    "state",
  ];
  flags.push("port", "dashboard-port", "auth", "help", "expires-in-days");
  for (const word of [...words, ...flags.map((flag) => `--${flag}`)]) expect(text).toContain(word);
  for (const one of all) expectStatus(0, one);
});

test("a mistake on the command line ends with status 2", async () => {
  for (const args of [["start", "Nobody"], ["start", "--nonsense"], ["nonsense"]]) {
    expectStatus(2, await app.todoke(args));
  }
});

test("todoke start --once: every envelope, every part of a definition", async () => {
  expect(await once("state-1", "events.jsonl")).toMatchObject({
    sent: 12,
    ...all,
    skipped: 0,
    letters: 0,
  });
  const log = app.read("state-1/functions.log").split("\n");
  const line = JSON.parse(log.find((one) => one.includes('"event_id":"I-1"')) ?? "{}");
  expect(line).toMatchObject({
    service: "consumer",
    outcome: "sent",
    event_type: "invoice.paid",
    receive_count: 1,
  });
  const figures = JSON.parse(log.find((one) => one.includes("CloudWatchMetrics")) ?? "{}");
  const [metrics] = figures._aws?.CloudWatchMetrics ?? [];
  expect(metrics).toMatchObject({ Namespace: "Todoke", Dimensions: [["service", "inbox"]] });
  const mail = JSON.parse(log.find((one) => one.includes('"mail":"I-1"')) ?? "{}");
  expect(mail).toMatchObject({
    idempotencyKey: "mail/I-1",
    greeting: "from .env",
    from: "shop@example.com",
  });
});

test("the same state again: changes, duplicates", async () => {
  expect(await once("state-1", "changes.jsonl")).toMatchObject({
    sent: 3,
    recorded: 2,
    handled: 3,
    skipped: 1,
  });
  expect(await once("state-1", "events.jsonl")).toMatchObject({
    sent: 12,
    recorded: 0,
    skipped: 13,
  });
});

test("every reason of a dead letter", async () => {
  const { deadLetters, superseded, recorded } = await once("state-1", "letters.jsonl");
  const reasons = ["unknown_type", "schema_failed", "invalid_event_id", "payload_mismatch"];
  reasons.push("definition_failed", "write_refused", "row_missing", "business_conflict");
  expect(deadLetters).toHaveFields(Object.fromEntries(reasons.map((reason) => [reason, 1])));
  // A later version may record these events. If it refuses one, the reason keeps its name.
  const limits = [
    "invalid_text",
    "notification_refused",
    "notification_too_large",
    "row_too_large",
  ];
  const others = limits.filter((reason) => deadLetters[reason] !== 1);
  expect(others).toHaveLength(recorded);
  expect(superseded).toBe(1);
});

test("--deliveries, --crash, --fresh, --port", async () => {
  const flags = [
    "--deliveries",
    "3",
    "--crash",
    "0.3",
    "--fresh",
    "--port",
    `${await findFreePort()}`,
  ];
  expect(await once("state-1", "events.jsonl", { flags })).toMatchObject({ sent: 36, ...all });
});

test("--fifo", async () => {
  expect(await once("state-fifo", "events.jsonl", { flags: ["--fifo"] })).toMatchObject({
    sent: 12,
    ...all,
  });
});

describe("todoke start", () => {
  beforeAll(() => shop.start("Shop"));
  afterAll(shop.stop);

  const invoice = (id: string) =>
    JSON.stringify({ type: "invoice.paid", data: { invoiceId: id, yen: 1 } });
  const eventOf = (event_id: string, role?: string) =>
    get("/events/{event_id}", { path: { event_id }, role });
  const stateOf = (id: string, state: string) =>
    until(
      `${id} is ${state}`,
      async () => (await eventOf(id).catch(() => undefined))?.event?.state,
      (one) => one === state,
    );
  const lettersOf = async (body = {}) =>
    (await call("POST /api/v1/dead-letters/look", { body })).letters;

  test("the page has its addresses", async () => {
    for (const path of [
      "/",
      "/events",
      "/events/I-1",
      "/search",
      "/dead-letters",
      "/sweeper",
      "/activity",
      "/jobs/1",
      "/system",
      "/sandbox",
    ]) {
      const page = await fetch(shop.address() + path);
      expect(page.ok, path).toBe(true);
      expect(await page.text(), path).toContain("<script");
    }
  });

  test("GET /api/openapi.json has every route", async () => {
    expect(routesIn(await shop.openapi())).toHaveItems(routesIn(frozenJson("0.1", "openapi.json")));
  });

  test("tokens and roles", async () => {
    expect(await get("/healthz", { role: "" })).toMatchObject({ status: "ok" });
    expect(await get("/readyz", { role: "" })).toMatchObject({ status: "ok" });
    const shared = { authentication: "token", stage: "local", read_only: false, sandbox: true };
    for (const role of ["viewer", "operator", "admin"]) {
      expect(await get("/me", { role })).toMatchObject({ role, name: role, ...shared });
    }
    const authorization = `Bearer ${shop.tokenOf("viewer")}`;
    expect(await get("/me", { role: "", headers: { authorization } })).toMatchObject({
      role: "viewer",
    });
    await get("/me", { role: "", problem: "not_authenticated" });
    await call("POST /api/v1/sweeper/run", {
      role: "viewer",
      body: { reason },
      problem: "forbidden",
    });
    await call("POST /api/v1/sweeper/pause", { body: { reason: 5 }, problem: "invalid_request" });
  });

  test("the sandbox and an AWS client send messages", async () => {
    const sqs = new SQSClient({
      endpoint: `http://127.0.0.1:${shop.port()}`,
      region: "ap-northeast-1",
      credentials: { accessKeyId: "any", secretAccessKey: "any" },
    });
    const { QueueUrl } = await sqs.send(new GetQueueUrlCommand({ QueueName: "todoke-events" }));
    const typed = { event_type: { DataType: "String", StringValue: "invoice.paid" } };
    const MessageBody = JSON.stringify({ invoiceId: "I-sqs", yen: 1 });
    await sqs.send(new SendMessageCommand({ QueueUrl, MessageBody, MessageAttributes: typed }));
    expect(
      await send(invoice("I-1"), invoice("I-2"), '{"type":"links.asked","data":{"id":"L-1"}}'),
    ).toMatchObject({ messages: 3 });
    await send(
      '{"type":',
      "null",
      '{"Records":[1]}',
      '{"type":"nobody.knows"}',
      '{"type":"nobody.knows","data":{}}',
    );
    for (const id of ["I-1", "I-2", "I-sqs", "L-1"]) await stateOf(id, "sent");
    sqs.destroy();
  });

  test("an event's details, and the links of its function", async () => {
    const { event, timeline, payload } = await eventOf("I-1");
    expect(event).toMatchObject({
      state: "sent",
      event_type: "invoice.paid",
      sent_by: "consumer",
      attempts: 1,
      keep: false,
    });
    expect(timeline.map(({ kind }) => kind)).toHaveItems([
      "received",
      "recorded",
      "sent",
      "expires",
    ]);
    expect(payload.rows[0]).toMatchObject({ table: "Orders" });
    expect(JSON.parse(payload.notification.body)).toMatchObject({
      event_id: "I-1",
      event_type: "invoice.paid",
      invoice_id: "I-1",
    });
    expect(payload.notification.attributes).toMatchObject({
      event_id: "I-1",
      event_type: "invoice.paid",
    });
    expect(await eventOf("I-1", "viewer")).not.toHaveProperty("payload");
    const links = JSON.parse((await eventOf("L-1")).payload.notification.body);
    expect(links).toMatchObject({
      stage: "local",
      app_stage: "local",
      greeting: "from .env",
      farewell: "from .env.local",
      later: "placeholder",
      papers: "Papers",
      color: "red",
    });
  });

  test("pending events: republish, force and sweep", async () => {
    const settings = {
      sns_refuses: true,
      dynamodb_refuses: false,
      slow_publish_ms: 0,
      crash_share: 0,
    };
    expect(await change({ ...settings, conflict_share: 0, demo_events: false })).toMatchObject({
      sns_refuses: true,
    });
    await send(invoice("W-1"), invoice("W-2"), invoice("W-3"));
    for (const id of ["W-1", "W-2", "W-3"]) await stateOf(id, "pending");
    const republish = "POST /api/v1/events/{event_id}/republish";
    const path = { event_id: "W-1" };
    expect(await call(republish, { path, body: { reason } })).toMatchObject({
      outcome: "still_pending",
    });
    expect(await change({ sns_refuses: false })).toMatchObject({
      sns_refuses: false,
      has_demo: false,
    });
    expect(await call(republish, { path, body: { reason, force: false } })).toMatchObject({
      outcome: "sent",
    });
    await call(republish, { path, body: { reason }, problem: "already_sent" });
    const forced = {
      path,
      body: { reason, force: true },
      headers: { "idempotency-key": `key-${Date.now()}` },
    };
    expect(await call(republish, forced)).toMatchObject({ outcome: "sent" });
    await call(republish, { ...forced, problem: "repeated" });
    await call("POST /api/v1/events/{event_id}/unpark", {
      path,
      body: { reason },
      problem: "not_parked",
    });
    await call(republish, { path: { event_id: "nobody" }, body: { reason }, problem: "not_found" });
    expect(await call("POST /api/v1/sandbox/clock", { body: { seconds: 120 } })).toMatchObject({
      clock_ahead_seconds: 120,
    });
    const swept = await call("POST /api/v1/sweeper/run", { body: { reason, dry_run: false } });
    expect(swept).toMatchObject({ trigger: "operator", status: "done" });
    await stateOf("W-2", "sent");
    expect(await call("POST /api/v1/sweeper/run", { body: { dry_run: true } })).toMatchObject({
      status: "done",
    });
  });

  test("lists, counts, figures", async () => {
    const filter = {
      state: "sent",
      event_type: "invoice.paid",
      from: "2020-01-01T00:00:00Z",
      to: "2999-01-01T00:00:00Z",
    };
    const first = await get("/events", { query: { ...filter, limit: 1 } });
    await get("/events", { query: { ...filter, limit: 1, cursor: first.next_cursor } });
    for (const state of ["pending", "stale", "parked"]) await get("/events", { query: { state } });
    expect(await get("/event-count", { query: filter })).toMatchObject({ count: 6, capped: false });
    const { event_types } = await get("/event-types");
    expect(event_types).toHaveItems(["invoice.paid", "links.asked"]);
    expect(await get("/search", { query: { text: "W-1" } })).toMatchObject({ exact: true });
    await get("/overview");
    await get("/metrics", { query: { step: "hour", to: "2999-01-01T00:00:00Z" } });
    await get("/metrics", { query: { from: new Date(Date.now() - 6e5).toISOString() } });
    const { checks } = await get("/system/checks");
    expect(checks.map(({ id }) => id)).toHaveItems([
      "clock",
      "pending_ttl",
      "schedule",
      "subscriptions",
    ]);
    await get("/sandbox");
  });

  test("dead letters and jobs", async () => {
    const letters = await until(
      "there are five dead letters",
      () => lettersOf(),
      ({ length }) => length === 5,
    );
    const reasons = letters.map((letter) => letter.reason).sort();
    expect(reasons).toEqual([
      "not_an_object",
      "not_json",
      "unknown_type",
      "unknown_type",
      "unreadable_envelope",
    ]);
    const [{ message_id }] = letters;
    expect((await lettersOf({ message_ids: [message_id] })).length).toBe(1);
    await lettersOf({ search: "I-1" });
    expect(await get("/dead-letters")).toMatchObject({ count: 5 });
    const job = (body: object, options?: CallOptions) =>
      call("POST /api/v1/jobs", { body: { reason, ...body }, ...options });
    const redriven = await job({
      action: "dead_letters.redrive",
      letters: { reason: "not_json" },
      rate_per_second: 50,
    });
    expect(redriven).toMatchObject({ state: "done", actor: "admin" });
    expect(redriven.outcomes[0]).toMatchObject({ outcome: "came_back", detail: "not_json" });
    const message_ids = (await lettersOf())
      .filter((one) => one.reason === "unknown_type")
      .map((one) => one.message_id);
    const discard = { action: "dead_letters.discard", letters: { message_ids } };
    await job(discard, { role: "operator", problem: "forbidden" });
    expect((await job(discard)).outcomes[0]).toMatchObject({ outcome: "discarded", count: 2 });
    const events = { event_ids: ["I-1", "nobody"] };
    const again = await job({ action: "event.republish", events, force: true });
    expect(again.outcomes.map(({ outcome }) => outcome).sort()).toEqual(["not_found", "sent"]);
    // A slow job can be stopped.
    const slow = job({
      action: "event.republish",
      events: { state: "sent" },
      force: true,
      rate_per_second: 0.1,
    });
    const running: Json = await until(
      "a job runs",
      async () =>
        (await get("/jobs", { query: { limit: 10 } })).items.find((one) => one.state === "running"),
      Boolean,
    );
    const path = { job_id: running.id };
    await call("POST /api/v1/jobs/{job_id}/stop", { path, body: { reason } });
    await slow;
    expect(await get("/jobs/{job_id}", { path })).toMatchObject({ state: "stopped" });
    const { next_cursor } = await get("/jobs", { query: { limit: 1 } });
    await get("/jobs", { query: { limit: 1, cursor: next_cursor } });
  });

  test("the sweeper's pause and runs, and Activity", async () => {
    const untilTime = new Date(Date.now() + 864e5).toISOString();
    await call("POST /api/v1/sweeper/pause", { body: { reason, until: untilTime } });
    expect(await get("/sweeper")).toMatchObject({ state: "paused", max_attempts: 10 });
    await call("POST /api/v1/sweeper/resume", { body: { reason } });
    const runs = await get("/sweeper/runs", { query: { limit: 1 } });
    if (runs.next_cursor) await get("/sweeper/runs", { query: { cursor: runs.next_cursor } });
    const { items } = await get("/activity", { query: { limit: 100 } });
    const seen = new Set(items.map(({ action }) => action));
    const actions = ["event.republish", "dead_letters.redrive", "dead_letters.discard", "job.stop"];
    actions.push("sweeper.run", "sweeper.pause", "sweeper.resume");
    expect([...seen]).toHaveItems(actions);
    const { next_cursor: cursor } = await get("/activity", { query: { limit: 1 } });
    await get("/activity", { query: { limit: 1, cursor } });
  });

  test("an event that ends its process", async () => {
    await send('{"type":"broken","data":{"id":"B-9","as":"ended_process"}}');
    const isThere = (letters: Json[]) =>
      letters.some((letter) => letter.reason === "ended_process");
    await until("it is a dead letter", () => lettersOf(), isThere);
  });

  test("the sandbox of an app without a demo, and its reset", async () => {
    await call("POST /api/v1/sandbox/events", { body: { count: 1 }, orProblem: "not_found" });
    await call("POST /api/v1/sandbox/park", { body: {}, orProblem: "not_found" });
    expect(await call("POST /api/v1/sandbox/reset", { body: {} })).toMatchObject({
      clock_ahead_seconds: 0,
    });
    expect(await get("/event-count")).toMatchObject({ count: 0 });
  });

  test("AWS_ENDPOINT_URL_DYNAMODB: another system writes where this one does", async () => {
    const env = { AWS_ENDPOINT_URL_DYNAMODB: `http://127.0.0.1:${shop.port()}` };
    expect(await once("state-elsewhere", "events.jsonl", { env })).toMatchObject({
      sent: 12,
      ...all,
    });
    expect(await get("/event-count")).toMatchObject({ count: 13 });
  });

  test("every route was called", () => {
    expect(uncalledRoutes()).toEqual([]);
  });

  test("Ctrl-C ends it with status 0", async () => {
    expect(await shop.stop()).toBe(0);
  });
});

test("--sns-down: the sweeper publishes what was recorded during the outage", async () => {
  expect(await outage).toMatchObject({ sent: 12, ...all });
});

describe("an account", () => {
  const stage = useStage(app);

  test("todoke token create, list, remove", async () => {
    const token = (...args: string[]) =>
      app.todoke(["token", ...args, "--stage", "production"], { env: stage.environment() });
    const made = await token(
      "create",
      "--role",
      "operator",
      "--name",
      "hanako",
      "--expires-in-days",
      "90",
    );
    expect(made.stdout, made.stderr).toMatch(/^ {2}\S{20,}$/m);
    const [, id] = /^(\S+) +operator .*hanako$/m.exec((await token("list")).stdout) ?? [];
    expect(id).toBeDefined();
    expectStatus(0, await token("remove", id ?? ""));
  });

  describe("sst deploy", () => {
    beforeAll(stage.deploy);

    test("no resource that holds data or an address is replaced", () => {
      expect(stage.lasting()).toHaveFields(frozenJson(app.release, "deployed.json"));
    });

    test("what 0.2 added to this app: resources, alarms, and the key of receipts in Postgres", () => {
      expect(stage.lasting()).toHaveFields(frozenJson("0.2", "deployed.json"));
      const alarms = [
        "DeadLetters",
        "QueueAge",
        "KeepsFailing",
        "ConsumerErrors",
        "OldestPending",
        "Parked",
      ];
      alarms.push(
        "SweeperMissed",
        "Undelivered",
        "ApiErrors",
        "OpenDeadLetters",
        "OpenUndelivered",
      );
      expect(stage.inputs().map(({ name }) => name)).toHaveItems(
        alarms.map((name) => `shop-production-Shop-${name}`),
      );
      for (const name of ["ShopConsumerFunction", "StockFunction"]) {
        const { inputs } = stage.named(name);
        expect(inputs.environment.variables, name).toMatchObject({ TODOKE_COMPONENT: "shop/Shop" });
      }
    });

    test("sst.config.ts compiles", async () => {
      expect(await configTypeErrors(app)).toEqual([]);
    });

    test("the app compiles with the types that SST has written", async () => {
      expect(await typeErrors(app)).toEqual([]);
    });
  });
});
