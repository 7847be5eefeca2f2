// What version 0.2 added. README.md lists it. The tests of 0.1 check this release's `deployed.json`.

import { writeFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { Answer, CallOptions } from "../harness/api.ts";
import { expectStatus, summaryOf, useApp } from "../harness/app.ts";
import type { Json } from "../harness/frozen.ts";
import { logOf } from "../harness/log.ts";
import { useStage } from "../harness/stage.ts";
import { loadPostgres } from "../harness/stored.ts";
import { createSystem, WITH_DATABASE } from "../harness/system.ts";
import { configTypeErrors, typeErrors } from "../harness/types.ts";
import { until } from "../harness/until.ts";

const app = useApp("0.2");
const reason = "a check";

const once = async (state: string, ...flags: string[]) => {
  const printed = expectStatus(
    0,
    await app.todoke(["start", "Billing", "--once", "--json", "--state", state, ...flags]),
  );
  return { summary: summaryOf(printed), log: logOf(app, state) };
};

test("todoke --version", async () => {
  expect(expectStatus(0, await app.todoke(["--version"])).trim()).toBe(app.installedVersion());
});

test("overrideType, split, ignore, aliases, new envelopes, --stage, --skip-subscribers", async () => {
  const flags = ["--input", "events.jsonl", "--stage", "preview", "--skip-subscribers", "Audit"];
  const { summary, log } = await once("state-options", ...flags);
  expect(summary).toMatchObject({
    recorded: 8,
    announced: 8,
    handled: 8,
    ignored: 1,
    letters: 1,
    lost: 0,
  });
  const ids = ["alias", "overridden", "split-1", "split-2", "element", "base64", "scheduler"];
  expect(log).toHaveItems([
    ...ids.map((event_id) => ({
      event_id,
      event_type: "invoice.settled",
      outcome: "sent",
      version: app.installedVersion(),
    })),
    { mail: "N-1", key: "mail/N-1", body: { stage: "preview", greeting: "from .env.preview" } },
    { service: "consumer", Ignored: 1 },
  ]);
});

test("--encoding, --no-subscribers, a formatted array as input", async () => {
  // The two bytes are あ in EUC-JP.
  const text = JSON.stringify([{ type: "noted", data: { id: "\xa4\xa2" } }], undefined, 2);
  writeFileSync(app.path("euc-jp.json"), text, "latin1");
  const { summary, log } = await once(
    "state-encoding",
    "--input",
    "euc-jp.json",
    "--encoding",
    "euc-jp",
    "--no-subscribers",
  );
  expect(summary).toMatchObject({ recorded: 1, handled: 0 });
  expect(log).toHaveItems([{ event_id: "あ", outcome: "sent" }]);
});

test("the app's own tests pass with todoke/test", async () => {
  expectStatus(0, await app.node(["src/events.test.ts"]));
});

test("the app compiles with the types that todoke start has written", async () => {
  expect(await typeErrors(app)).toEqual([]);
});

describe("todoke start Billing", () => {
  const billing = createSystem(app, "state-billing");
  const { call, send, losses, uncalledRoutes } = billing;
  beforeAll(() => billing.start("Billing"));
  afterAll(billing.stop);

  const invoice = (invoiceId: string, yen: Json) => ({
    type: "invoice.settled",
    data: { invoiceId, yen, customer: "C-77" },
  });
  // With the lowest role that could call the route.
  const get = (route: string, options?: CallOptions) =>
    call(`GET /api/v1${route}`, { role: "viewer", ...options });
  const post = (route: string, body: object, options?: CallOptions) =>
    call(`POST /api/v1${route}`, { role: "operator", body, ...options });
  const path = { event_id: "I-1", index: 0 };

  test("OpenAPI: every route, parameter and field", async () => {
    expect(await losses()).toEqual([]);
  });

  test("the consumer's pause, subscribers, rows, search", async () => {
    await post("/consumer/pause", { reason });
    await until(
      "it is paused",
      () => get("/consumer"),
      (consumer) => consumer.state === "paused",
    );
    await post("/consumer/resume", { reason });
    await send(invoice("I-1", 500), invoice("I-2", "300"), { type: "nobody.knows" });
    const isHandled = ({ items }: Answer) =>
      items.some((one) => one.subscriber === "Mail" && one.state === "handled");
    await until("Mail has it", () => get("/events/{event_id}/deliveries", { path }), isHandled);
    expect((await get("/subscribers")).items).toHaveItems([{ name: "Mail" }, { name: "Audit" }]);
    const row = await get("/events/{event_id}/rows/{index}", { path, role: "operator" });
    expect(JSON.parse(row.item)).toMatchObject({ yen: 500 });
    expect((await get("/search/events", { query: { text: "i-1" } })).items).toHaveItems([
      { event_id: "I-1" },
    ]);
    for (const route of [
      "/overview",
      "/metrics",
      "/events",
      "/sweeper",
      "/sweeper/run-count",
      "/activity",
    ])
      await get(route);
    expect(await get("/system/checks")).toMatchObject({ version: app.installedVersion() });
  });

  test("dead letters: list, search, correct, discard, restore", async () => {
    const { items: groups } = await until(
      "there are two dead letters",
      () => get("/dead-letters/groups"),
      ({ count }) => count === 2,
    );
    const group = groups.find((one) => one.reason === "schema_failed").id;
    const { items, total } = await get("/dead-letters/list", { query: { group } });
    expect({ items, total }).toMatchObject({
      total: 1,
      items: [{ kind: "dead_letter", status: "open", event_type: "invoice.settled" }],
    });
    const letter = { path: { message_id: items[0].message_id } };
    expect(
      await get("/search/dead-letters", { query: { text: "C-77" }, role: "operator" }),
    ).toMatchObject({ items: [letter.path] });

    const receive = {
      MaxNumberOfMessages: 10,
      VisibilityTimeout: 0,
      MessageAttributeNames: ["All"],
    };
    const namesIt = ({ MessageAttributes }: Json) =>
      JSON.parse(MessageAttributes.letter.StringValue).message_id === items[0].message_id;
    const copies = () => billing.queue("todoke-dead-letters", "ReceiveMessage", receive);
    await until("its copy in the queue names it", copies, ({ Messages }) =>
      Messages?.some(namesIt),
    );

    const body = JSON.stringify(invoice("I-2", 300));
    expect(await post("/dead-letters/{message_id}/check", { body }, letter)).toMatchObject({
      events: [{ result: "valid", event_id: "I-2" }],
    });
    const { revision } = await get("/dead-letters/{message_id}", letter);
    const { id: job_id } = await post(
      "/dead-letters/{message_id}/correct",
      { body, revision, reason },
      letter,
    );
    const results = () => get("/jobs/{job_id}/results", { path: { job_id } });
    await until("it is recorded", results, (page) => page.items[0]?.outcome === "recorded");
    expect(await get("/dead-letters/{message_id}", letter)).toMatchObject({
      status: "resolved",
      corrected: true,
    });
    const original = await get("/dead-letters/{message_id}/original", {
      ...letter,
      role: "operator",
    });
    expect(original).toMatchObject({ body: JSON.stringify(invoice("I-2", "300")) });

    const letters = { reason: "unknown_type" };
    for (const [action, role, open] of [
      ["discard", "admin", 0],
      ["restore", "operator", 1],
    ] as const) {
      await post("/jobs", { action: `dead_letters.${action}`, letters, reason }, { role });
      await until(
        action,
        () => get("/dead-letters"),
        ({ count }) => count === open,
      );
    }
  });

  test("retentionDays, and the receipt of an expired event", async () => {
    const { event } = await get("/events/{event_id}", { path });
    expect(Math.round((event.ttl * 1_000 - Date.parse(event.sent_at)) / 864e5)).toBe(2);
    await post("/sandbox/clock", { seconds: 3 * 86_400 });
    const receipt = {
      event_id: "I-1",
      event_type: "invoice.settled",
      recorded_at: event.recorded_at,
    };
    expect(await get("/events/{event_id}", { path, query: { include: "receipt" } })).toMatchObject({
      receipt,
    });
    expect(await get("/search", { query: { text: "I-1" } })).toMatchObject({ expired: [receipt] });
  });

  test("the metrics of open dead letters", async () => {
    await until("the sweeper reports them", () =>
      billing.log().some((line) => "OpenDeadLetters" in line && "OpenUndelivered" in line),
    );
  });

  test("every new route was called", () => {
    expect(uncalledRoutes("0.1")).toEqual([]);
  });
});

describe("todoke start Books", () => {
  const books = createSystem(app, "state-books");
  const { get, send, query } = books;
  beforeAll(() => books.start("Books", ...WITH_DATABASE));
  afterAll(books.stop);

  const clients = ["drizzle", "kysely", "postgres", "pg", "prisma"];
  const booked = (id: string, client: string) => ({
    type: "booked",
    action: "open",
    data: { id, client, yen: 19.99, note: "が𠮷" },
  });
  const eventsOf = (name: string) => clients.map((client) => booked(`${name} ${client}`, client));
  /** Sends events. Each must then have one row from the consumer, and one from the subscriber. */
  const applyOnce = async (events: Json[]) => {
    await send(...events);
    const ids = events.map(({ data }) => data.id);
    const waiting = () => {
      const log = books.log();
      const isDone = (line: Json) =>
        line.service === "fees" && ["done", "skipped"].includes(line.outcome);
      const left = ids.filter((id) => !log.some((line) => line.event_id === id && isDone(line)));
      return left
        .map((id) => log.findLast((line) => line.event_id === id))
        .map((line) => line?.error ?? line?.reason);
    };
    await until("the subscriber has them all", waiting, ({ length }) => length === 0);
    const rows = await query("select id, count(*)::int from entries group by id");
    const wanted = Object.fromEntries(
      ids.flatMap((id) => [
        [id, 1],
        [`fee ${id}`, 1],
      ]),
    );
    expect(Object.fromEntries(rows.map(({ id, count }) => [id, count]))).toHaveFields(wanted);
  };

  test("Postgres: events with a stored receipt are not applied again", async () => {
    // DynamoDB is empty, so only these receipts know the events.
    await loadPostgres(books);
    const reversed = (object: Json) => Object.fromEntries(Object.entries(object).toReversed());
    const reordered = eventsOf("注文'2").map((event) =>
      reversed({ ...event, data: reversed(event.data) }),
    );
    await applyOnce([...eventsOf("1"), ...reordered]);
  });

  test("Postgres: each client writes new events once, on the stored table", async () => {
    await applyOnce([...eventsOf("new"), ...eventsOf("new")]);
  });

  test("Postgres: other content under a stored id, and SQL errors", async () => {
    const failed = ["23505", "23514"].map((code) => ({ type: "failed", data: { code } }));
    await send(
      booked("3 pg", "kysely"),
      { ...booked("3 drizzle", "drizzle"), action: "close" },
      ...failed,
    );
    const { items } = await until(
      "there are four dead letters",
      () => get("/dead-letters/list"),
      ({ total }) => total >= 4,
    );
    const reasons = {
      "3 pg": "payload_mismatch",
      "3 drizzle": "payload_mismatch",
      23505: "business_conflict",
      23514: "write_refused",
    };
    expect(Object.fromEntries(items.map((one) => [one.event_id, one.reason]))).toHaveFields(
      reasons,
    );
    expect(await query("select id from entries where id = 'rolled back'")).toEqual([]);
  });

  test("todoke sql keeps the stored receipts, and sets up an empty database", async () => {
    const sql = expectStatus(0, await app.todoke(["sql"]));
    await query(sql);
    await applyOnce([booked("3 prisma", "prisma")]);
    await query(`drop table todoke_receipts; ${sql}`);
    await applyOnce([booked("last", "pg")]);
  });
});

describe("with SST's types", () => {
  useStage(app);

  test("sst.config.ts compiles", async () => {
    expect(await configTypeErrors(app)).toEqual([]);
  });
});
