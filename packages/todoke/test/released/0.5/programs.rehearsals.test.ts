// What version 0.5 added. README.md lists it.

import { findFreePort } from "@todoke/testing/free-port";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { exec, order, quote } from "../0.4/producers.ts";
import { expectStatus, summaryOf, useApp } from "../harness/app.ts";
import { useCarrier } from "../harness/carrier.ts";
import { frozenJson, type Json } from "../harness/frozen.ts";
import { useStage } from "../harness/stage.ts";
import { createSystem, event, WITH_DATABASE } from "../harness/system.ts";
import { typeErrors } from "../harness/types.ts";
import { until } from "../harness/until.ts";
import {
  copyRows,
  createTables,
  deliver,
  deliveries,
  payout,
  routeOf,
  sendQuotes,
  stripe,
} from "./producers.ts";

const app = useApp("0.5");
const carrier = useCarrier(app);
const club = createSystem(app);
const { get, post, losses, uncalledRoutes, send, reaches, letterOf } = club;
const { letters, rowOf, isLogged, causesOf, alertsNaming, afterSweeps } = club;
const reason = "a check";

test("todoke/test, WriteRefused, and the codes of warnings", async () => {
  const answer = await app.node(["src/events.test.ts"]);
  const codes = [
    "unknown_options",
    "subscriber_without_name",
    "subscriber_without_inbox",
    "handler_returned",
  ];
  expect(`${expectStatus(0, answer)} ${answer.stderr}`.match(/\w+/g)).toHaveItems(codes);
  expect(app.packageCodes()).toHaveItems(["wrong_clock"]);
});

test("--once: each subscriber's figures, and the functions' output", async () => {
  const answer = await app.todoke([
    "start",
    "--once",
    "--json",
    "--state",
    club.state,
    "--input",
    "events.jsonl",
    "--port",
    `${await findFreePort()}`,
  ]);
  expectStatus(0, answer);
  const Mail = { handled: 1, skipped: 1, withoutHandler: ["settings.asked"] };
  expect(summaryOf(answer.stdout)).toMatchObject({
    recorded: 3,
    lost: 0,
    letters: 0,
    subscribers: { Mail },
  });
  expect(answer.stderr).toContain("a line of the app");
  expect(answer.stdout).not.toContain("a line of the app");
});

// It continues with the state of --once.
describe("todoke start", () => {
  beforeAll(() => club.start("Club", ...WITH_DATABASE));
  afterAll(club.stop);

  test("transforms, nodejs, copyFiles and outputs apply", async () => {
    expect(await reaches("S-1", "sent")).toMatchObject({
      body: { team: "shop", builtBy: "esbuild", greeting: "hello" },
    });
    await send(order("O-2"));
    const { body } = await until("Mail has it", () => carrier.requestsTo("mail/O-2")[0]);
    expect(JSON.parse(body)).toMatchObject({ hookUrl: `${routeOf(club)}stripe` });
  });

  test("a function URL", async () => {
    const ask = (init: Json) => fetch(`${routeOf(club)}echo?a=1&a=2`, init);
    const origin = "http://localhost:3000";
    const response = await ask({
      method: "POST",
      headers: { cookie: "b=1; c=2", "content-type": "image/png", origin },
      body: "abc",
    });
    const headers = {
      "x-shop": "1",
      "set-cookie": "seen=1",
      "access-control-allow-origin": origin,
    };
    expect({ status: response.status, ...Object.fromEntries(response.headers) }).toMatchObject({
      status: 201,
      ...headers,
    });
    const request = {
      version: "2.0",
      rawPath: "/echo",
      rawQueryString: "a=1&a=2",
      queryStringParameters: { a: "1,2" },
      cookies: ["b=1", "c=2"],
    };
    expect(await response.json()).toMatchObject({
      ...request,
      body: "YWJj",
      isBase64Encoded: true,
      requestContext: { http: { method: "POST" } },
    });
    const preflight = await ask({
      method: "OPTIONS",
      headers: { origin, "access-control-request-method": "POST" },
    });
    expect(Object.fromEntries(preflight.headers)).toMatchObject({
      "access-control-allow-methods": "POST",
    });
    expect(await ask({ headers: { origin: "https://shop.example" } })).toMatchObject({
      status: 403,
    });
  });

  test("todoke exec: an account in a .env file does not apply", async () => {
    const variables = expectStatus(
      0,
      await exec(club, [
        process.execPath,
        "--env-file=account.env",
        "-p",
        "JSON.stringify(process.env)",
      ]),
    );
    expect(variables).not.toContain("an-account");
  });

  test("webhook: forms, Shopify's headers, Slack's limit, Svix's types, and no type", async () => {
    for (const request of deliveries) await deliver(club, request);
    for (const { id, event: body } of deliveries)
      expect(await reaches(id, "sent"), id).toHaveFields({ body });
    await deliver(club, { name: "stripe", body: { id: "evt_untyped" } });
    const { message_id } = await until(
      "it is a dead letter",
      async () => (await letters({ reason: "unknown_type" }))[0],
    );
    expect(
      JSON.parse((await get("/dead-letters/{message_id}", { path: { message_id } })).body),
    ).toMatchObject({ id: "stripe/evt_untyped", type: "stripe/untyped" });
  });

  test("webhook: refusals are causes of the overview", async () => {
    await deliver(club, payout({ secret: "whsec_wrong" }), 401);
    await deliver(club, payout({ path: "quoted" }), 401);
    await deliver(club, payout({ path: "github" }), 401);
    // The handler throws.
    await deliver(club, payout({ path: "parsed" }), 502);
    const wanted = Object.entries({
      payouts: "wrong_signature",
      quoted: "invalid_secret",
      github: "wrong_provider",
      parsed: "body_read",
    });
    for (const [webhook, why] of wanted) await isLogged({ service: "webhook", webhook, why });
    expect(typeof (await isLogged({ webhook: "quoted" })).advice).toBe("string");
    await afterSweeps(
      "all are causes",
      async () => (await causesOf("webhook_refused")).length === wanted.length,
    );
    expect(await causesOf("webhook_refused")).toHaveItems(
      wanted.map(([webhook, why]) => ({ webhook, reason: why, count: 1, severity: "warning" })),
    );
    await deliver(club, payout());
    await afterSweeps("it accepts again", async () =>
      (await causesOf("webhook_refused")).some((one) => one.accepted_at && one.deadline),
    );
  });

  test("ignored types: their figures and their cause; alerts", async () => {
    await send(stripe("evt_1", "invoice.paid"));
    await reaches("stripe/evt_1", "sent");
    carrier.faults.set("definitions", "fails");
    await send(stripe("evt_2", "invoice.paid"));
    const [cause] = await afterSweeps("it is a cause", () =>
      causesOf("type_ignored").then((all) => all.length > 0 && all),
    );
    expect(cause).toMatchObject({
      event_types: ["stripe.invoice.paid"],
      count: 1,
      severity: "warning",
    });
    const { items, ignored_over_limit } = await get("/type-figures", { role: "viewer" });
    expect(ignored_over_limit).toBe(0);
    expect(items).toHaveItems([
      { event_type: "stripe.invoice.paid", recorded: 1, ignored: 1, ignored_by_wildcard: 1 },
      { event_type: "payouts.paid", ignored: 1, ignored_by_wildcard: 0 },
    ]);
    for (const name of ["stripe.invoice.paid", "quoted"])
      await afterSweeps(`an alert names ${name}`, () => alertsNaming(name).length);
    carrier.faults.clear();
  });

  const preview = (body: Json) => post("/job-preview", body, { role: "operator" });

  test("WriteRefused in a SQL function", async () => {
    await createTables(club);
    carrier.faults.set("rule", "fails");
    await send(event("fee.due", { id: "F-1" }));
    await isLogged({ service: "post/mail", event_id: "F-1", outcome: "given-back" });
    carrier.faults.clear();
    await isLogged({ service: "post/mail", event_id: "F-1", outcome: "done" });
    const caught = carrier.requestsTo("refused/F-1").map(({ body }) => JSON.parse(body).isFinal);
    expect({ first: caught[0], last: caught.at(-1) }).toMatchObject({ first: false, last: true });
  });

  test("send again: previews, a replay by id, `handled`, and one dead letter for a follow-up", async () => {
    for (const path of ["mail/O-3", "load/quote-O-3"]) carrier.faults.set(path, "gives up");
    await send(order("O-3"));
    const { message_id: letter } = await letterOf("quote-O-3");
    const { message_id } = await letterOf("O-3", "undelivered");
    carrier.faults.clear();
    expect((await get("/events", { query: { include: "undelivered" } })).items).toHaveItems([
      { event_id: "O-3", undelivered_to: ["Mail"] },
    ]);

    const item = (forecast: string, count: number, subscriber?: string) => ({
      forecast,
      count,
      subscriber,
      event_type: "order.placed",
    });
    const toAll = await preview({
      action: "event.republish",
      events: { event_ids: ["O-3"] },
      force: true,
    });
    const recipients = [{ subscriber: "Mail", message_ids: [message_id] }];
    expect(toAll).toHaveFields({
      items: [item("gets", 1, "Mail"), item("sent", 1)],
      recipients,
      only_undelivered_to: "Mail",
    });
    expect(
      await preview({ action: "undelivered.resend", letters: { message_ids: [message_id] } }),
    ).toMatchObject({ items: toAll.items });
    const replay = { action: "subscriber.replay", subscriber: "Mail" };
    const toOne = await preview({
      ...replay,
      events: { state: "sent", event_type: "order.placed" },
    });
    expect(toOne.items).toHaveItems([
      item("handled", 2, "Mail"),
      item("gets", 1, "Mail"),
      item("left_out", 2),
      item("sent", 1),
    ]);
    expect((await get("/replay-count", { query: { subscriber: "Mail" } })).items).toHaveItems([
      { event_type: "settings.asked", had_no_handler: true },
    ]);

    const job = await post(
      "/jobs",
      { ...replay, events: { event_ids: ["O-3"] }, reason },
      { role: "operator" },
    );
    expect(job).toMatchObject({
      kind: "subscriber.replay",
      action: "undelivered.resend",
      total: 1,
    });
    await isLogged({ event_id: "quote-O-3", outcome: "skipped" });
    const open = (await letters({ reason: "given_up" })).map((one) => one.message_id);
    expect({ open, row: await rowOf("count#quote-O-3") }).toHaveFields({
      open: [letter],
      row: undefined,
    });
    const read = () => get("/dead-letters/{message_id}", { path: { message_id } });
    await afterSweeps("the sweeper closes it", async () => (await read()).status === "resolved");
    expect((await read()).history).toHaveItems([{ action: "handled" }]);
  });

  test("a producer with another table: commit_unknown; and late waits", async () => {
    await sendQuotes(club, "other:C-1");
    carrier.faults.set("load/W-1", "waits");
    await send(quote("W-1"));
    await isLogged({ event_id: "C-1", why: "commit_unknown" });
    await until(
      "both are counted",
      () => get("/overview"),
      ({ retrying }) => retrying?.count === 2,
    );
    expect(await causesOf("commit_unknown")).toMatchObject([{ count: 1 }]);
    expect(await get("/retrying", { query: { reason: "commit_unknown" } })).toMatchObject({
      items: [{ event_id: "C-1" }],
    });
    expect(await get("/retrying", { query: { text: "carrier is closed" } })).toMatchObject({
      items: [{ event_id: "W-1" }],
    });
    expect(await get("/search", { query: { text: "carrier is closed" } })).toMatchObject({
      retrying: [{ event_id: "W-1" }],
    });

    await post("/sandbox/clock", { seconds: 13 * 3_600 });
    await until(
      "the wait is late",
      () => causesOf("not_yet"),
      ([one]) => one?.past_half === 1 && one.deadline,
    );
    carrier.faults.clear();
    const { message_id, reason: why } = await letterOf("C-1");
    expect(why).toBe("commit_unknown");
    await copyRows(club);
    await post("/jobs", {
      action: "dead_letters.redrive",
      letters: { message_ids: [message_id] },
      reason,
    });
    await reaches("C-1", "no_notification");
  });

  test("OpenAPI: every route, parameter and field", async () => {
    expect(await losses()).toEqual([]);
  });

  test("the recovery demo, the summary and the expiry", async () => {
    expect(await get("/sandbox")).toMatchObject({ refuse_republishes: true });
    const { event: refused } = await post("/sandbox/refuse", {}, { role: "operator" });
    expect(refused).toMatchObject({ state: "pending" });
    const { event_id } = refused;
    expect(await post("/sandbox/recover", { event_id }, { role: "operator" })).toMatchObject({
      event: { state: "sent", sent_by: "sweeper" },
    });
    expect((await get("/sweeper/runs")).items).toHaveItems([{ sent_ids: [event_id] }]);
    const summary = await get("/event-summary", { role: "viewer" });
    expect({ ...summary, hasSent: summary.sent_last_day > 0 }).toMatchObject({
      hasSent: true,
      recovered_last_hour: 1,
      recovered_ids: [event_id],
    });
    expect(await get("/event-expiry", { role: "viewer" })).toMatchObject({
      retention_days: 30,
      next_day: { count: 0 },
    });
  });

  test("the page has its addresses", async () => {
    // The server gives the page for any address, so they are looked for in its script too.
    const paths = [
      "/events",
      "/retrying",
      "/dead-letters",
      "/types",
      "/subscribers",
      "/personal-data",
      "/search",
      "/sweeper",
      "/activity",
      "/system",
    ];
    expect(app.packageText("page/**/*.js").match(/(?<=["'`])\/[\w-]+/g)).toHaveItems(paths);
    for (const path of paths)
      expect(await fetch(club.address() + path), path).toMatchObject({ status: 200 });
  });

  test("every new route was called", () => {
    expect(uncalledRoutes("0.4")).toEqual([]);
  });
});

describe("sst deploy", () => {
  const stage = useStage(app);
  const { named } = stage;
  beforeAll(stage.deploy);

  test("no resource that holds data or an address is replaced", () => {
    expect(stage.lasting()).toHaveFields(frozenJson(app.release, "deployed.json"));
  });

  test("$transform, permissions and the alarm QueueAge", () => {
    const indexes = `${named("ClubInboxTable").outputs.arn}/index/*`;
    const rights = [
      ["ClubApiRole", "dynamodb:Scan", indexes],
      ["ClubSweeperHandlerRole", "dynamodb:Scan", indexes],
      ["ClubSweeperHandlerRole", "cloudwatch:GetMetricData", "*"],
      ["ClubConsumerRole", "dynamodb:PutItem", named("ClubInboxTable").outputs.arn],
      ...["ClubApi", "ClubSweeperHandler", "ClubConsumer", "Mail"].map(
        (name) => [`${name}Role`, "ses:SendEmail", "*"] as const,
      ),
    ] as const;
    for (const [role, action, resource] of rights) {
      expect(stage.actionsOf(role, resource), `${role} on ${resource}`).toContain(action);
    }
    for (const name of ["ClubApi", "ClubSweeperHandler", "ClubConsumer"]) {
      const { variables } = named(`${name}Function`).inputs.environment;
      expect({ ...variables, hasOps: "SST_RESOURCE_Ops" in variables }, name).toMatchObject({
        TEAM: "shop",
        hasOps: true,
      });
    }
    const { metricQueries = [] } = named("ClubQueueAgeAlarm").inputs;
    expect(metricQueries).toHaveItems([
      { metric: { metricName: "ApproximateAgeOfOldestMessage" } },
      { metric: { metricName: "ApproximateNumberOfMessagesDelayed" } },
    ]);
  });

  test("the app compiles with the types that SST has written", async () => {
    expect(await typeErrors(app)).toEqual([]);
  });
});
