// What version 0.4 added. README.md lists it.

import { writeFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { clients } from "../0.3/producers.ts";
import { expectStatus, type RunOptions, summaryOf, useApp } from "../harness/app.ts";
import { useCarrier } from "../harness/carrier.ts";
import { type Fields, frozenJson, type Json, warningCodesOf } from "../harness/frozen.ts";
import { useStage } from "../harness/stage.ts";
import { createSystem, event, WITH_DATABASE } from "../harness/system.ts";
import { configTypeErrors } from "../harness/types.ts";
import { until } from "../harness/until.ts";
import {
  deliveries,
  exec,
  largeDelivery,
  markApplied,
  order,
  PADDING,
  placeOrders,
  quote,
  sendWith,
  startHooks,
  trace,
} from "./producers.ts";

const app = useApp("0.4");
const carrier = useCarrier(app);
const club = createSystem(app);
const { get, post, losses, uncalledRoutes, send, reaches, eventOf } = club;
const { letterOf, letters, rowOf, queue, dynamodb, variables, isLogged } = club;
const reason = "a check";

const sales = ["kyoto/1", "osaka/1", "kobe/1", "nara/1"];

type Retry = [eventId: string, reader: string, isQuick: boolean];

/** On one machine, a pause is a second. From the second attempt to the fourth, that of a quick retry is longer. */
function expectPauses(wanted: readonly Retry[]) {
  async function check([event_id, reader, isQuick]: Retry) {
    const read = async () =>
      (await get("/events/{event_id}/retrying", { path: { event_id } })).items.find(
        (one) => one.reader === reader,
      );
    const isLong = ({ last_at, next_at }: Json) =>
      Date.parse(next_at) - Date.parse(last_at) > 3_000;
    // A busy machine can fail to set one pause.
    const row = await until(
      `${reader} retries ${event_id}`,
      read,
      (one) => one?.attempts > (isQuick && !isLong(one ?? {}) ? 4 : 1),
    );
    expect(isLong(row), JSON.stringify(row)).toBe(isQuick);
  }
  return Promise.all(wanted.map(check));
}

test("the app's own tests pass with todoke/test", async () => {
  expectStatus(0, await app.node(["src/events.test.ts"]));
});

test("--with-attributes and --rows", async () => {
  const rows = ["shops.jsonl", "shops-scan.json", "shops-export.json"].flatMap((file) => [
    "--rows",
    `Rows=${file}`,
  ]);
  const args = [
    "start",
    "--once",
    "--json",
    "--no-subscribers",
    "--state",
    club.state,
    "--input",
    "sales.jsonl",
    "--with-attributes",
    ...rows,
  ];
  args.push("--migrate", "node_modules/.bin/todoke sql | node src/migrate.ts");
  const summary = summaryOf(expectStatus(0, await app.todoke(args)));
  expect(summary).toMatchObject({
    sent: 5,
    recorded: 4,
    announced: 4,
    rolledBack: 1,
    letters: 0,
    lost: 0,
  });
});

// It continues with the state of --once, whose events no subscriber has got.
describe("todoke start", () => {
  beforeAll(() => club.start("Club", ...WITH_DATABASE));
  afterAll(club.stop);

  test("the rows of --rows, and wrapNumbers", async () => {
    for (const [index, pk] of ["kyoto", "osaka", "kobe", "nara"].entries())
      expect(await rowOf(pk), pk).toMatchObject({ sales: 10 * index + 11 });
    const rate = "0.12345678901234567890123";
    expect(await reaches("kyoto/1", "sent")).toMatchObject({ body: { rate } });
    expect(
      await dynamodb("GetItem", { TableName: "Rows", Key: { pk: { S: "sale#kyoto/1" } } }),
    ).toMatchObject({ Item: { rate: { N: rate } } });
  });

  test("a replay to one subscriber", async () => {
    const count = async (subscriber: string) =>
      (
        await get("/replay-count", {
          query: { subscriber, from: "2020-01-01T00:00:00Z" },
          role: "viewer",
        })
      ).items;
    const replay = async () => {
      const events = { event_types: ["sale.closed"], from: "2020-01-01T00:00:00Z" };
      const { id: job_id } = await post(
        "/jobs",
        { action: "subscriber.replay", subscriber: "Ledger", events, reason },
        { role: "operator" },
      );
      return until(
        "the job is done",
        () => get("/jobs/{job_id}", { path: { job_id } }),
        ({ state }) => state === "done",
      );
    };
    expect(await count("Ledger")).toHaveFields([
      { event_type: "sale.closed", skip: undefined, count: 4 },
    ]);
    expect(await count("Mail")).toMatchObject([{ skip: "filtered", count: 4 }]);
    const wanted = {
      action: "undelivered.resend",
      replay: { subscriber: "Ledger", event_types: ["sale.closed"] },
    };
    expect(await replay()).toMatchObject({ ...wanted, outcomes: [{ outcome: "sent", count: 4 }] });
    for (const id of sales) await until(`Ledger has ${id}`, () => rowOf(`ledger#${id}`));
    expect(await count("Ledger")).toMatchObject([{ skip: "handled", count: 4 }]);
    expect(await replay()).toMatchObject({
      outcomes: [{ outcome: "ignored", detail: "handled", count: 4 }],
    });
    for (const id of sales) expect(await rowOf(`ledger#${id}`), id).toMatchObject({ times: 1 });
  });

  const retrying = async (query?: Fields, role?: string) =>
    (await get("/retrying", { query, role })).items;
  const reported = (id: string) =>
    until(`onError gets ${id}`, () => carrier.bodiesOf(`error/${id}`)[0]);

  test("quick retries, the list of retrying events, and onError", async () => {
    const faults = {
      "load/Q-fails": "fails",
      "load/Q-waits": "waits",
      "mail/O-fails": "fails",
      "ledger/O-fails": "waits",
    };
    for (const [path, fault] of Object.entries(faults)) carrier.faults.set(path, fault);
    await send(quote("Q-fails"), quote("Q-waits"), order("O-fails"));
    await expectPauses([
      ["Q-fails", "consumer", true],
      ["O-fails", "subscriber:Mail", true],
      ["O-fails", "subscriber:Ledger", false],
    ]);

    const all = [
      {
        reader: "consumer",
        event_id: "Q-fails",
        event_type: "quote.asked",
        reason: "load_failed",
        holds_group: false,
      },
      {
        reader: "consumer",
        event_id: "Q-waits",
        reason: "not_yet",
        waits_for: "The carrier is closed",
      },
      {
        reader: "subscriber:Mail",
        event_id: "O-fails",
        event_type: "order.placed",
        reason: "handler_failed",
      },
      { reader: "subscriber:Ledger", event_id: "O-fails", reason: "not_yet" },
    ];
    await until(
      "all four are listed",
      () => retrying(),
      ({ length }) => length === 4,
    );
    expect(await retrying({}, "operator")).toHaveItems(all);
    const filters = [
      { reader: "consumer", reason: "load_failed" },
      { text: "q-waits" },
      { reader: "subscriber:Mail", type: "order.placed" },
    ];
    for (const [index, query] of filters.entries())
      expect(await retrying(query), JSON.stringify(query)).toMatchObject([all[index]]);
    const {
      items,
      next_cursor: cursor,
      total,
    } = await get("/retrying", { query: { limit: 3 }, role: "viewer" });
    items.push(...(await retrying({ limit: 3, cursor }, "viewer")));
    expect({ total, length: items.length }).toMatchObject({ total: 4, length: 4 });
    expect(JSON.stringify(items), "a viewer sees no error texts").not.toContain("The carrier");
    expect((await get("/search", { query: { text: "Q-fails" } })).retrying).toHaveItems([all[0]]);
    expect((await get("/type-figures")).items).toHaveItems([
      { event_type: "quote.asked", retrying: 2 },
    ]);

    const willRetry = { willRetry: true, isGiveUp: false };
    expect(await reported("Q-fails")).toMatchObject({
      ...willRetry,
      eventType: "quote.asked",
      message: "The carrier has failed for load/Q-fails",
    });
    expect(await reported("O-fails")).toMatchObject({
      ...willRetry,
      eventId: "O-fails",
      eventType: "order.placed",
    });
    expect(carrier.requestsTo("error/Q-waits")).toEqual([]);

    carrier.faults.clear();
    await post("/sandbox/clock", { seconds: 60 });
    for (const id of ["Q-fails", "Q-waits", "quote-O-fails"]) await reaches(id, "sent");
    await until("Ledger has it", () => rowOf("ledger#O-fails"));
    await until(
      "the list is empty",
      () => retrying(),
      ({ length }) => length === 0,
    );
  });

  test("GiveUp in load, in a SQL function and in a subscriber", async () => {
    for (const path of ["load/Q-final", "mail/O-final"]) carrier.faults.set(path, "gives up");
    await send(quote("Q-final"), event("order.refused", { id: "R-final" }), order("O-final"));
    for (const id of ["Q-final", "R-final"])
      expect(await letterOf(id), id).toMatchObject({ reason: "given_up" });
    await isLogged({ service: "mail", event_id: "O-final", outcome: "given-up" });
    const undelivered = await letterOf("O-final", "undelivered");
    expect(undelivered).toMatchObject({ reason: "subscriber_gave_up", subscriber: "Mail" });
    for (const id of ["Q-final", "O-final"])
      expect(await reported(id), id).toMatchObject({ willRetry: false, isGiveUp: true });
    carrier.faults.clear();
    await post("/jobs", {
      action: "undelivered.resend",
      letters: { message_ids: [undelivered.message_id] },
      reason,
    });
    await reaches("quote-O-final", "sent");
    const [first, ...others] = carrier.bodiesOf("mail/O-final");
    expect(others.at(-1)).toMatchObject({ idempotencyUuid: first.idempotencyUuid });
  });

  test("todoke exec", async () => {
    const script = "console.log(JSON.stringify(process.env)); process.exit(7)";
    const account = {
      AWS_PROFILE: "an-account",
      AWS_SESSION_TOKEN: "of-an-account",
      AWS_ACCESS_KEY_ID: "of-an-account",
      KEPT: "yes",
    };
    const [own, missing, stopped] = await Promise.all([
      exec(club, ["node", "-e", script], { env: account }),
      exec(club, ["no-such-command"]),
      exec({ app, state: "state-none" }, ["node", "-e", ""]),
    ]);
    const variables = JSON.parse(expectStatus(7, own));
    expect({
      ...variables,
      port: Number(URL.parse(variables.AWS_ENDPOINT_URL)?.port),
    }).toMatchObject({ KEPT: "yes", port: club.port() });
    expect(JSON.stringify(variables)).not.toContain("an-account");
    expectStatus(127, missing);
    expectStatus(2, stopped);
  });

  test("send with tx, and database(), with each client", async () => {
    await placeOrders(club, ...clients.map((client) => `rollback:R-${client}:${client}`));
    const dropped = () => letters({ status: "discarded", reason: "rolled_back" });
    const wanted = clients.map((client) => ({
      event_id: `R-${client}`,
      event_type: "order.placed",
    }));
    expect(
      await until("all are dropped", dropped, ({ length }) => length > clients.length),
    ).toHaveItems(wanted);
    await isLogged({ event_id: "R-pg", outcome: "rolled-back" });
    await until(
      "the overview says so",
      () => get("/overview"),
      ({ causes }) => causes.some(({ code }) => code === "all_rolled_back"),
    );

    carrier.faults.set("database", "fails");
    await placeOrders(
      club,
      ...clients.map((client) => `commit:C-${client}:${client}`),
      "commit:C-none:none",
      "delay:later",
    );
    await isLogged({ event_id: "C-none", why: "no_database" });
    carrier.faults.clear();
    for (const client of [...clients, "none"]) {
      await reaches(`C-${client}`, "sent");
      expect(
        { committed: await rowOf(`count#C-${client}`), dropped: await rowOf(`count#R-${client}`) },
        client,
      ).toHaveFields({ committed: { times: 1 }, dropped: undefined });
    }
  });

  test("delaySeconds", async () => {
    await reaches("later-not", "sent");
    const { Attributes } = await queue("todoke-events", "GetQueueAttributes", {
      AttributeNames: ["All"],
    });
    expect({ ...Attributes, ...(await eventOf("later")) }).toMatchObject({
      ApproximateNumberOfMessagesDelayed: "1",
      code: "not_found",
    });
    await post("/sandbox/clock", { seconds: 900 });
    await reaches("later", "sent");
  });

  test("todoke mark-applied", async () => {
    const files = {
      "lines.txt": "M-line\r\nC-pg\r\n",
      "table.csv": 'yen,event_id\n5,"csv"\n',
      "table.tsv": Buffer.from([...Buffer.from("yen\tid\n5\tM-"), 0x92, 0x8d, 0x95, 0xb6]),
      "psql.txt": " yen | id \n-----+----\n   5 | M-psql\n(1 row)\n",
      "events.json": '{"data":{"id":"M-json"}}\n',
      "scan.json": '{"Items":[{"id":{"S":"M-scan"}}],"Count":1}',
    };
    for (const [name, content] of Object.entries(files)) writeFileSync(app.path(name), content);
    const runs: [string[], RunOptions?][] = [
      [["lines.txt", "--component", "Club"]],
      [["table.csv", "--column", "event_id", "--prefix", "M-"]],
      [["table.tsv", "--column", "id", "--encoding", "shift_jis"]],
      [["psql.txt", "--column", "id"]],
      [["events.json", "--column", "data.id"]],
      [["scan.json", "--column", "id"]],
      [["-", "--exact"], { input: "1.23E+15\n" }],
      [["-", "--dry-run"], { input: "M-dry\n" }],
    ];
    for (const one of runs) expectStatus(0, await markApplied(club, ...one));
    const ids = ["M-line", "M-csv", "M-注文", "M-psql", "M-json", "M-scan", "1.23E+15"];
    await send(...[...ids, "M-dry"].map(order));
    for (const event_id of ids) {
      expect(
        await get("/events/{event_id}", { path: { event_id }, query: { include: "receipt" } }),
        event_id,
      ).toMatchObject({ receipt: { marked: true } });
      await isLogged({ event_id, outcome: "skipped" });
      expect(await rowOf(`count#${event_id}`), event_id).toBeUndefined();
    }
    for (const id of ["M-dry", "C-pg"]) await reaches(id, "sent");
    expect((await get("/activity", { query: { limit: 100 } })).items).toHaveItems([
      { action: "events.mark_applied" },
    ]);
  });

  describe("webhook", () => {
    let hooks: Awaited<ReturnType<typeof startHooks>>;
    beforeAll(async () => {
      hooks = await startHooks(club);
    });

    const answers = async (request: Json, wanted: object = { status: 200 }) =>
      expect(
        await hooks.deliver(request),
        `${request.name} ${JSON.stringify(request.body).slice(0, 50)}`,
      ).toHaveFields(wanted);
    const stripe = (id: string, more?: object) => ({
      name: "stripe",
      body: { id, type: "invoice.paid" },
      ...more,
    });

    test("each provider's ids, types and payloads, and its retries", async () => {
      const events = deliveries(1).flatMap((one) => one.events);
      for (const request of deliveries(1)) await answers(request);
      for (const { id, type, data, source } of events) {
        const { body } = await reaches(id, "sent");
        expect({ ...body, fields: Object.keys(body.data).sort() }, id).toHaveFields({
          event_type: type,
          data,
          source,
          fields: Object.keys(data).sort(),
        });
      }
      for (const request of deliveries(2)) await answers(request);
      for (const { id } of events) {
        await isLogged({ event_id: id, outcome: "skipped" });
        expect(await rowOf(`count#${id}`), id).toMatchObject({ times: 1 });
      }
    });

    test("a former secret, handshakes, a large request, an unreadable one, and ignore", async () => {
      await answers(stripe("evt_former", { secret: "whsec_former", secondsAgo: 120 }));
      await reaches("stripe/evt_former", "sent");
      await answers(
        { name: "slack", body: { type: "url_verification", challenge: "abc" } },
        { status: 200, text: "abc" },
      );
      await answers({ name: "billing", body: { hello: "abc" } }, { status: 200, text: "abc" });
      await answers({
        name: "github",
        body: {},
        headers: { "x-github-delivery": "G-0", "x-github-event": "ping" },
      });
      await answers(largeDelivery);
      expect(await reaches("stripe/evt_large", "sent")).toMatchObject({
        body: { padding: PADDING },
      });
      await answers({ name: "stripe", body: { id: "evt_other", type: "payout.paid" } });
      await isLogged({ service: "consumer", outcome: "ignored" });
      await answers({
        name: "billing",
        body: "not=json",
        headers: { "x-account": "account-of-the-letter" },
      });
      const { message_id } = await until(
        "it is a dead letter",
        async () => (await letters({ reason: "unreadable_envelope" }))[0],
      );
      const { body } = await get("/dead-letters/{message_id}", { path: { message_id } });
      expect(body).toContain("not=json");
      expect(body).toContain("account-of-the-letter");
      expect(await letters({ reason: "unknown_type" })).toEqual([]);
    });

    test("refusals, their log lines and their metric", async () => {
      for (const request of deliveries(1))
        await answers({ ...request, secret: "whsec_d3Jvbmc=" }, { status: 401 });
      await answers(stripe("evt_refused", { secret: null }), { status: 401 });
      await answers(stripe("evt_refused", { secondsAgo: 3_600 }), { status: 401 });
      await answers(stripe("evt_refused", { name: "unlinked" }), { status: 503 });
      const lines = await hooks.stop();
      const refusals = ["wrong_signature", "no_signature", "wrong_time"].map((why) => ({
        service: "webhook",
        webhook: "stripe",
        why,
      }));
      const { inbox } = JSON.parse(variables().SST_RESOURCE_Club);
      const _aws = {
        CloudWatchMetrics: [{ Namespace: "Todoke", Dimensions: [["service", "inbox"]] }],
      };
      expect(lines).toHaveItems([
        ...refusals,
        { _aws, service: "webhook", inbox, WebhooksRefused: 1 },
      ]);
      expect(await eventOf("stripe/evt_refused")).toMatchObject({ code: "not_found" });
    });
  });

  test("OpenAPI: every route, parameter and field", async () => {
    expect(await losses()).toEqual([]);
  });

  test("a chain, with its trace", async () => {
    carrier.faults.set("load/quote-O-broken", "gives up");
    await sendWith(club, order("O-traced"), trace);
    await send(order("O-broken"), { ...order("O-body"), ...trace });
    for (const id of ["O-traced", "quote-O-traced", "O-body"])
      expect(await reaches(id, "sent"), id).toMatchObject({ attributes: trace });
    expect(carrier.bodiesOf("mail/O-traced")[0]).toMatchObject({ trace });
    const cause = { depth: 0, event_id: "O-traced", event_type: "order.placed", state: "sent" };
    const effect = {
      depth: 1,
      event_id: "quote-O-traced",
      event_type: "quote.asked",
      state: "sent",
      subscriber: "Mail",
    };
    await isLogged({ service: "mail", event_id: "O-traced", outcome: "done" });
    for (const { event_id, depth } of [cause, effect]) {
      const items = [cause, effect].map((one) => ({ ...one, is_requested: one.depth === depth }));
      expect(
        await get("/events/{event_id}/chain", { path: { event_id }, role: "viewer" }),
        event_id,
      ).toMatchObject({ items });
    }
    const { message_id } = await letterOf("quote-O-broken");
    const items = [
      { event_id: "O-broken" },
      { depth: 1, state: "dead_letter", dead_letter_id: message_id, is_requested: true },
    ];
    expect(
      await get("/dead-letters/{message_id}/chain", { path: { message_id }, role: "viewer" }),
    ).toMatchObject({ items });
    const found = await get("/search/events", { query: { text: trace.traceparent.split("-")[1] } });
    expect(found.items).toHaveItems([{ event_id: "O-traced" }, { event_id: "quote-O-traced" }]);
  });

  test("a subscriber's types", async () => {
    await sendWith(club, event("sale.closed", { id: "2" }), { shop: "osaka" });
    await isLogged({ service: "ledger", event_id: "osaka/2", outcome: "done" });
    const { items } = await get("/events/{event_id}/deliveries", { path: { event_id: "osaka/2" } });
    expect(items).toHaveItems([
      { subscriber: "Mail", state: "not_seen", reason: "not_in_types" },
      { subscriber: "Ledger", state: "handled" },
    ]);
    const { types = [] } =
      (await get("/subscribers")).items.find(({ name }) => name === "Mail") ?? {};
    expect({ types: types.toSorted(), got: carrier.requestsTo("mail/osaka/2") }).toMatchObject({
      types: ["order.cancelled", "order.placed"],
      got: [],
    });
  });

  test("the figures of each type", async () => {
    const wanted = [
      { event_type: "sale.closed", recorded: 5, dead_letters: 0, retrying: 0, undelivered: 0 },
      { event_type: "order.refused", recorded: 0, dead_letters: 1 },
    ];
    for (const range of ["hour", "day", "week"])
      expect(
        (await get("/type-figures", { query: { range }, role: "viewer" })).items,
        range,
      ).toHaveItems(wanted);
  });

  test("the codes of warnings", async () => {
    await send(event("careless", {}));
    await reaches("careless/undefined", "sent");
    const codes = [
      "unknown_definition_keys",
      "placeholder_in_id",
      "get_rounds_number",
      "unknown_notification_keys",
      "body_field_overwritten",
    ];
    for (const warning_code of [...codes, "invalid_as_null", "handler_not_in_types"])
      await isLogged({ warning_code });
    // The package must still name the others. A code that is no longer used can stay in the manual.
    expect(app.packageCodes()).toHaveItems(warningCodesOf(app.release));
  });

  test("every new route was called", () => {
    expect(uncalledRoutes("0.3")).toEqual([]);
  });
});

// In this stage, the component has `quickRetries: false`, and Mail has `true`.
describe("todoke start --stage patient", () => {
  beforeAll(() => club.start("Club", ...WITH_DATABASE, "--stage", "patient"));
  afterAll(club.stop);

  test("quickRetries of the component", async () => {
    for (const path of ["load/Q-patient", "mail/O-patient", "ledger/O-patient"])
      carrier.faults.set(path, "fails");
    await send(quote("Q-patient"), order("O-patient"));
    await expectPauses([
      ["Q-patient", "consumer", false],
      ["O-patient", "subscriber:Ledger", false],
      ["O-patient", "subscriber:Mail", true],
    ]);
  });
});

describe("sst deploy", () => {
  const stage = useStage(app);
  const { named, arnOf } = stage;
  beforeAll(stage.deploy);

  test("no resource that holds data or an address is replaced", () => {
    expect(stage.lasting()).toHaveFields(frozenJson(app.release, "deployed.json"));
  });

  test("types, versioning, permissions and the alarm WebhooksRefused", () => {
    const filterOf = (name: string) =>
      stage.inputs().find(({ endpoint }) => endpoint === arnOf(`${name}QueueQueue`)).filterPolicy;
    expect({
      Mail: JSON.parse(filterOf("Mail")).event_type.toSorted(),
      Ledger: filterOf("Ledger"),
    }).toHaveFields({ Mail: ["order.cancelled", "order.placed"], Ledger: undefined });
    expect(stage.inputs()).toHaveItems([
      {
        eventSourceArn: arnOf("ClubQueueQueue"),
        functionName: named("ClubConsumerFunction").outputs.qualifiedArn,
      },
    ]);

    const rights = [
      ["ClubConsumerRole", "sqs:ChangeMessageVisibility", "ClubQueueQueue"],
      ["MailRole", "sqs:ChangeMessageVisibility", "MailQueueQueue"],
      ["MailRole", "sqs:SendMessage", "ClubUndeliveredQueue"],
      ["ClubApiRole", "sns:GetSubscriptionAttributes", "ClubTopicTopic"],
      ["ServerRole", "sqs:SendMessage", "ClubQueueQueue"],
    ] as const;
    for (const [role, action, resource] of rights) {
      expect(stage.actionsOf(role, arnOf(resource)), `${role} on ${resource}`).toContain(action);
    }
    const metric = {
      namespace: "Todoke",
      metricName: "WebhooksRefused",
      dimensions: { service: "webhook", inbox: named("ClubInboxTable").outputs.name },
    };
    expect(stage.inputs()).toHaveItems([
      {
        name: "shop-production-Club-WebhooksRefused",
        ...metric,
        alarmActions: [arnOf("ClubAlarmsTopic")],
      },
    ]);
  });

  test("sst.config.ts compiles", async () => {
    expect(await configTypeErrors(app)).toEqual([]);
  });
});
