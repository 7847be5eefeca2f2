// What version 0.6 added. README.md lists it.

import { writeFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { exec, order, quote } from "../0.4/producers.ts";
import { expectStatus, summaryOf, useApp } from "../harness/app.ts";
import { useCarrier } from "../harness/carrier.ts";
import { type Fields, frozenJson, type Json, warningCodesOf } from "../harness/frozen.ts";
import { useStage } from "../harness/stage.ts";
import { event } from "../harness/system.ts";
import { configTypeErrors, typeErrors } from "../harness/types.ts";
import { until } from "../harness/until.ts";
import {
  createShop,
  createTables,
  named,
  notices,
  retryOf,
  sales,
  sendByRoute,
  sns,
  topUp,
  undeliveredOf,
} from "./producers.ts";

const app = useApp("0.6");
const carrier = useCarrier(app);
const club = createShop(app);
const { ledger, seats } = club;
const { get, post, losses, send, change } = club;
const { reaches, eventOf, letterOf, rowOf, query } = club;
const { queue, isLogged, causesOf, alertsNaming, afterSweeps } = club;
const reason = "a check";

const [past, future] = ["2020-01-01T00:00:00Z", "2999-01-01T00:00:00Z"];
const resend = ({ message_id }: Json) =>
  post("/jobs", { action: "undelivered.resend", letters: { message_ids: [message_id] }, reason });

test("the app's own tests pass with todoke/test", async () => {
  expectStatus(0, await app.node(["src/events.test.ts"]));
});

test("--once runs the linked components, and merges", async () => {
  carrier.faults.set("wrap/C-1", "gives up");
  writeFileSync(
    app.path("events.jsonl"),
    [...sales, order("O-1"), ...named("card.sent", "C-1")]
      .map((one) => JSON.stringify(one))
      .join("\n"),
  );
  const args = [
    "start",
    "Club",
    "--once",
    "--json",
    "--stage",
    "before",
    "--state",
    club.state,
    "--input",
    "events.jsonl",
  ];
  const summary = summaryOf(
    expectStatus(0, await app.todoke(args, { env: { SST_SECRET_Removed: "none" } })),
  );
  // O-1 goes on to Ledger, and from there a quote comes back.
  const subscribers = { Mail: { handled: 1 }, Audit: { handled: 1 } };
  expect(summary).toMatchObject({
    sent: 42,
    recorded: 44,
    sentBySubscribers: 2,
    undelivered: 1,
    writtenTwice: 0,
    letters: 0,
    lost: 0,
    subscribers,
  });
  const transactions = summary.awsCalls.TransactWriteItems;
  expect(transactions).toBeLessThan(sales.length);
});

// It continues with the state of --once. Since then, Mail has lost a handler, and Legacy is gone.
describe("todoke start, without a name", () => {
  beforeAll(() => club.startAll(["card.sent"], "--crash", "0.25"));
  afterAll(club.stop);

  const all = { Club: club, Ledger: ledger, Seats: seats };

  test("each component has its dashboard; --crash; a subscriber that is gone", async () => {
    for (const [component, { get, change }] of Object.entries(all)) {
      expect(await get("/me", { role: "viewer" })).toMatchObject({ component });
      expect(await get("/sandbox"), component).toMatchObject({ crash_share: 0.25 });
      await change({ crash_share: 0 });
    }
    expect(ledger.address(), "--dashboard-port").toBe(club.firstAddress());
    expect(club.printed().match(/[\w.-]*\w/g)).toHaveItems([
      "Legacy",
      "todoke-events",
      "Ledger-events",
      "todoke-events.fifo",
    ]);
  });

  test("merged totals are exact, and each component has its own inbox", async () => {
    expect({ total: await rowOf("total#all"), sales: await rowOf("sales") }).toMatchObject({
      total: { yen: 102.5 },
      sales: { times: 40 },
    });
    expect(await eventOf("O-1")).toMatchObject({ event: { event_type: "order.placed" } });
    expect(await ledger.eventOf("O-1")).toMatchObject({ event: { event_type: "entry.booked" } });
    expect(await seats.eventOf("O-1")).toMatchObject({ code: "not_found" });
  });

  test("--route-port; a route, todoke exec and an AWS client reach each component", async () => {
    await sendByRoute(club, "Club/route", "Ledger/route", "Seats/route");
    expectStatus(
      0,
      await exec(club, [
        process.execPath,
        "src/producer.ts",
        "Club/exec",
        "Ledger/exec",
        "Seats/exec",
      ]),
    );
    const entry = JSON.stringify(event("entry.booked", { id: "client" }));
    await queue("todoke-events", "SendMessage", { MessageBody: JSON.stringify(quote("client")) });
    await queue("Ledger-events", "SendMessage", { MessageBody: entry });
    await queue("todoke-events.fifo", "SendMessage", {
      MessageBody: entry,
      MessageGroupId: "a",
      MessageDeduplicationId: "a",
    });
    for (const id of ["route", "exec", "client"]) {
      for (const one of [id, `audit-${id}`]) await reaches(one, "no_notification");
      await seats.reaches(id, "sent");
      for (const book of ["count", "ledger", "seats"])
        expect(await rowOf(`${book}#${id}`), `${book}#${id}`).toMatchObject({ times: 1 });
    }
  });

  test("a subscriber has the name from subscribe", async () => {
    await send(order("O-2"));
    await reaches("audit-O-2", "no_notification");
    expect(carrier.bodiesOf("mail/O-2")).toMatchObject([
      {
        attempt: 1,
        idempotencyKey: "Mail/O-2",
        idempotencyUuid: "f69d8845-0cf0-5914-ba99-4f60336b2752",
        hookUrl: club.route(),
      },
    ]);
    await isLogged({ service: "Mail", event_id: "O-2", outcome: "done" });
  });

  test("message.sns, also after a redrive", async () => {
    carrier.faults.set("notice/refused", "gives up");
    await send(notices);
    const { message_id } = await letterOf("M-1/refused");
    carrier.faults.clear();
    await post("/jobs", {
      action: "dead_letters.redrive",
      letters: { message_ids: [message_id] },
      reason,
    });
    for (const id of ["M-1/accepted", "M-1/refused"])
      expect(await reaches(id, "sent"), id).toMatchObject({ body: { sns } });
    expect(carrier.bodiesOf("notice/accepted")[0]).toMatchObject({ subject: sns.subject });
    carrier.faults.clear();
  });

  test("sent_again, and `resent`", async () => {
    carrier.faults.set("wrap/G-1", "gives up");
    await send(...named("gift.sent", "G-1"));
    const letter = await undeliveredOf(club, "G-1", "subscriber_gave_up");
    carrier.faults.clear();
    carrier.faults.set("slow", "fails");
    await resend(letter);
    expect(
      await until(
        "it is a cause",
        () => causesOf("sent_again"),
        ([one]) => one,
      ),
    ).toMatchObject([{ subscriber: "Mail", severity: "info" }]);
    carrier.faults.clear();
    await isLogged({ service: "Mail", event_id: "G-1", outcome: "done" });
    expect(await get("/dead-letters/{message_id}", { path: letter })).toMatchObject({
      status: "resolved",
      resent: true,
    });
    carrier.faults.clear();
  });

  test("handler_removed: a notification that was tried is kept, and another is skipped", async () => {
    await resend(await undeliveredOf(club, "C-1", "subscriber_gave_up"));
    expect(await undeliveredOf(club, "C-1", "handler_removed")).toMatchObject({
      subscriber: "Mail",
      event_type: "card.sent",
    });
    await send(...named("card.sent", "C-2"));
    expect(await isLogged({ service: "Mail", event_id: "C-2" })).toMatchObject({
      outcome: "no-handler",
    });
  });

  test("RetryAfter in load, a SQL function and a subscriber; attempt; the list's new filters", async () => {
    await createTables(club);
    const faults = {
      "load/Q-1": "600",
      "sql/B-1": "in five minutes",
      "mail/O-3": "in an hour",
      "load/unreadable": "soon",
    };
    for (const [path, fault] of Object.entries(faults)) carrier.faults.set(path, fault);
    await send(quote("Q-1"), ...named("fee.booked", "B-1"), order("O-3"));
    for (const [id, reason, minutes] of [
      ["Q-1", "load_failed", 10],
      ["B-1", "load_failed", 5],
      ["O-3", "handler_failed", 15],
    ] as const) {
      const one = await retryOf(club, id);
      expect(
        {
          ...one,
          minutes: Math.round((Date.parse(one.next_at) - Date.parse(one.last_at)) / 60_000),
        },
        id,
      ).toMatchObject({ reason, minutes });
    }
    // This one has the usual pause. Meanwhile the others must not return.
    await send(quote("unreadable"));
    await until("it is retried", () => carrier.bodiesOf("load/unreadable").length >= 3);
    carrier.faults.delete("load/unreadable");
    await reaches("unreadable", "no_notification");
    await until(
      "three are counted",
      () => get("/overview"),
      ({ retrying_by }) =>
        retrying_by?.consumer?.count === 2 && retrying_by.subscribers?.count === 1,
    );
    expect(
      await get("/retrying", { query: { reader: "subscribers", from: past, to: future } }),
    ).toMatchObject({ items: [{ event_id: "O-3" }] });
    for (const query of [{ from: future }, { to: past }])
      expect(await get("/retrying", { query }), JSON.stringify(query)).toMatchObject({ items: [] });
    for (const path of ["load/Q-1", "sql/B-1", "mail/O-3"])
      expect(carrier.requestsTo(path), path).toHaveLength(1);

    carrier.faults.clear();
    await post("/sandbox/clock", { seconds: 15 * 60 });
    for (const id of ["Q-1", "B-1", "audit-O-3"]) await reaches(id, "no_notification");
    for (const path of ["load/Q-1", "mail/O-3"])
      expect(carrier.bodiesOf(path), path).toMatchObject([{ attempt: 1 }, { attempt: 2 }]);
    expect(await query("select id from fees")).toMatchObject([{ id: "B-1" }]);
    carrier.faults.clear();
  });

  test("on FIFO, a cause names the groups that it holds back", async () => {
    carrier.faults.set("seats/held", "600");
    await sendByRoute(club, "Seats/held");
    const causes = await until(
      "it is a cause",
      () => seats.causesOf("load_failing"),
      ([one]) => one,
    );
    expect(causes).toMatchObject([{ held_groups: 1, held_messages: 0, event_id: "held" }]);
    carrier.faults.clear();
  });

  const isDone = (event_id: string) => isLogged({ service: "Mail", event_id, outcome: "done" });

  test("a refusal stays after send or remember, and NotYet removes it", async () => {
    await query("insert into fees values ('F-1')");
    for (const [id, fault] of [
      ["W-1", "600"],
      ["W-2", "waits"],
      ["F-1", "600"],
    ] as const)
      carrier.faults.set(`declined/${id}`, fault);
    await send(
      ...named("charge.due", "W-1", "W-2"),
      ...named("fee.due", "F-1", "F-2", "rolled-back"),
    );
    for (const id of ["W-1", "W-2", "F-1"]) await retryOf(club, id);
    // Now each write could succeed.
    for (const id of ["W-1", "W-2"]) await topUp(club, id);
    await query("delete from fees where id = 'F-1'");
    await isDone("W-2");
    carrier.faults.clear();
    await post("/sandbox/clock", { seconds: 10 * 60 });
    for (const id of ["W-1", "F-1", "F-2", "rolled-back"]) await isDone(id);
    expect({
      declined: await rowOf("wallet#W-1"),
      waited: await rowOf("wallet#W-2"),
    }).toMatchObject({ declined: { yen: 100 }, waited: { yen: 0 } });
    expect(await query("select id from fees where id <> 'B-1'")).toMatchObject([{ id: "F-2" }]);
    const violation = { code: "23505", constraint: "fees_pkey" };
    expect(carrier.bodiesOf("declined/F-1")).toMatchObject([
      { cause: violation },
      { cause: violation },
    ]);
    expect(carrier.requestsTo("declined/rolled-back")).toHaveLength(1);
    carrier.faults.clear();
  });

  test("warnings with an alert", async () => {
    await send(...named("stock.counted", "K-1"), ...named("coupon.asked", "U-1"));
    const wanted = [
      {
        reason: "write_returned_nothing",
        event_types: ["stock.counted"],
        event_id: "K-1",
        subscriber: undefined,
      },
      {
        reason: "step_after_once",
        event_types: ["coupon.asked"],
        event_id: "U-1",
        subscriber: "Mail",
      },
    ];
    const causes = await until(
      "both are causes",
      () => causesOf("lost_work"),
      ({ length }) => length >= 2,
    );
    const shown = causes.map((one) => ({
      ...one,
      warning: typeof one.warning,
      hours: (Date.parse(one.deadline) - Date.parse(one.failed_at)) / 36e5,
    }));
    expect(shown).toHaveItems(
      wanted.map((one) => ({ ...one, severity: "warning", warning: "string", hours: 24 })),
    );
    expect(causes).toHaveLength(2);
    for (const name of ["stock.counted", "coupon.asked"])
      await afterSweeps(`an alert names ${name}`, () => alertsNaming(name).length);
    expect(app.packageCodes()).toHaveItems(warningCodesOf(app.release));
  });

  test("handlers are compared with what is published; todoke check has each component", async () => {
    await afterSweeps("an alert names the type", () => alertsNaming("refund.issued").length);
    const missed = {
      subscriber: "Mail",
      reason: "misspelled",
      event_types: ["refund.issued"],
      wanted: "refund.isseud",
      severity: "warning",
    };
    expect(await causesOf("type_missed")).toMatchObject([missed]);
    expect((await get("/subscribers")).items).toHaveItems([
      { name: "Mail", notes: [{ kind: "never_published", event_type: "parcel.lost" }] },
    ]);
    const { checks } = JSON.parse(
      expectStatus(
        0,
        await app.todoke(["check", "--stage", "local", "--state", club.state, "--json"]),
      ),
    );
    const handlers = [
      { component: "Club", id: "handlers", result: "warning" },
      { component: "Ledger", id: "handlers", result: "ok" },
    ];
    expect(checks).toHaveItems([...handlers, { component: "Seats", id: "mapping" }]);
  });

  test("OpenAPI: every route, parameter and field", async () => {
    expect(await losses()).toEqual([]);
  });

  test("the new filters and counts", async () => {
    async function finds(query: Json, ...ids: string[]) {
      expect(await get("/events", { query, role: "viewer" }), JSON.stringify(query)).toMatchObject({
        items: ids.map((event_id) => ({ event_id })),
      });
      expect(
        await get("/event-count", { query, role: "viewer" }),
        JSON.stringify(query),
      ).toMatchObject({ count: ids.length });
    }
    await change({ sns_refuses: true });
    await send(...named("refund.issued", "P-1"));
    // Not its state: it is also pending before the consumer has tried SNS.
    await isLogged({ event_id: "P-1", outcome: "left-pending" });
    await finds({ state: "on_time" }, "P-1");
    await change({ sns_refuses: false });
    await afterSweeps(
      "the sweeper sends it",
      async () => (await eventOf("P-1")).event.state === "sent",
    );
    await finds({ sent_by: "sweeper", sent_from: past, sent_to: future }, "P-1");
    for (const query of [{ state: "on_time" }, { sent_from: future }, { sent_to: past }])
      await finds(query);

    const countOf = async (query?: Fields) => ({
      count: (await get("/event-count", { query })).count,
    });
    const inbox = {
      exact: true,
      recorded: await countOf(),
      sent: await countOf({ state: "sent" }),
      no_notification: await countOf({ state: "no_notification" }),
    };
    expect(await get("/event-summary", { role: "viewer" })).toMatchObject({ inbox });
    expect(await get("/event-expiry", { role: "viewer" })).toMatchObject({ exact: true });
    for (const [count, query] of [
      [1, { from: past, to: future }],
      [0, { from: future }],
      [0, { to: past }],
    ] as const) {
      expect(
        await get("/dead-letters/groups", { query: { kind: "undelivered", ...query } }),
      ).toMatchObject({ count });
    }
  });
});

describe("sst deploy", () => {
  const stage = useStage(app);
  const { named: resourceOf } = stage;
  const variablesOf = (name: string) => resourceOf(`${name}Function`).inputs.environment.variables;
  beforeAll(stage.deploy);

  test("no resource that holds data or an address is replaced", () => {
    expect(stage.lasting()).toHaveFields(frozenJson(app.release, "deployed.json"));
  });

  test("provider, protect and retainOnDelete", () => {
    const strays = stage
      .resources()
      .filter(
        ({ urn, type, provider }) =>
          /^aws:/.test(type) &&
          /::(Ledger|Audit)\w*$/.test(urn) &&
          !provider?.includes("::Books::"),
      );
    expect(strays.map(({ urn }) => urn.split("::").at(-1))).toEqual([]);
    const lasting = [
      "ClubQueueQueue",
      "ClubTopicTopic",
      "ClubInboxTable",
      "MailQueueQueue",
      "MailInboxTable",
    ];
    for (const name of lasting)
      expect(resourceOf(name), name).toMatchObject({ protect: true, retain: true });
    // New code replaces its archive.
    for (const name of ["ClubConsumerCode", "MailCode", "AuditInboxTable"])
      expect(resourceOf(name), name).toMatchObject({ protect: false });
  });

  test("$transform with source maps, and the variables of a subscriber", () => {
    expect(variablesOf("Hooks")).toMatchObject({ SOURCE_MAPS: "true" });
    for (const name of ["ClubApi", "ClubSweeperHandler", "ClubConsumer", "Audit"]) {
      expect(variablesOf(name), name).toMatchObject({ TEAM: "shop" });
      expect(stage.actionsOf(`${name}Role`, "*"), name).toContain("ses:SendEmail");
    }
    expect(variablesOf("Mail")).toHaveFields({
      TODOKE_SUBSCRIBER: "Mail",
      HOOK_URL: resourceOf("HooksUrl").outputs.functionUrl,
    });
  });

  test("the app compiles with the types that SST has written", async () => {
    expect(await typeErrors(app)).toEqual([]);
  });

  test("sst.config.ts compiles", async () => {
    expect(await configTypeErrors(app)).toEqual([]);
  });
});
