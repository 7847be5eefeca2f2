// What version 0.7 added. README.md lists it.

import { findFreePort } from "@todoke/testing/free-port";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { named, retryOf } from "../0.6/producers.ts";
import { expectStatus, useApp } from "../harness/app.ts";
import { useCarrier } from "../harness/carrier.ts";
import { type Fields, frozenJson, warningCodesOf } from "../harness/frozen.ts";
import { useStage } from "../harness/stage.ts";
import { configTypeErrors, typeErrors } from "../harness/types.ts";
import { until } from "../harness/until.ts";
import { createClub, reason, rerun, SWEEPER_DENIALS } from "./producers.ts";

const app = useApp("0.7");
const carrier = useCarrier(app);
const club = createClub(app, carrier);
const { get, post, send, reaches, letterOf, causesOf, afterSweeps, isLogged } = club;
const { isHandled, actOn, readDelivery, passMinutes } = club;

test("the app's own tests pass with todoke/test", async () => {
  expectStatus(0, await app.node(["src/events.test.ts"]));
});

test("the package names each code of a warning", () => {
  expect(app.packageCodes()).toHaveItems(warningCodesOf(app.release));
});

describe("todoke start", () => {
  let routePort = 0;
  beforeAll(async () => {
    routePort = await findFreePort();
    await club.start("--route-port", `${routePort}`);
  });
  afterAll(club.stop);

  test.each([
    ["payjp", "x-payjp-webhook-token", { id: "W-1", type: "charge.succeeded" }],
    ["gitlab", "x-gitlab-token", { object_kind: "push" }],
    ["depot", "x-depot-token", { id: "W-1", type: "packed" }],
  ])("the webhook %s accepts only its token", async (name, header, body) => {
    const request = (token: string) =>
      fetch(`http://127.0.0.1:${routePort}/${name}`, {
        method: "POST",
        headers: { [header]: token, "idempotency-key": "W-1" },
        body: JSON.stringify(body),
      });
    expect(await request("another-token")).toMatchObject({ status: 401 });
    expect(await request("a-token-only-for-tests")).toMatchObject({ status: 200 });
    await reaches(`${name}/W-1`, "no_notification");
  });

  test("the 17th event of a chain is a dead letter", async () => {
    await send(...named("loop.turned", "turn-1"));
    expect(await letterOf("turn-17")).toMatchObject({ reason: "chain_too_long" });
  });

  test("an admin runs a handler again, unless it has called once or remember", async () => {
    await send(
      ...named("order.placed", "O-1"),
      ...named("coupon.asked", "C-1"),
      ...named("label.asked", "L-1"),
    );
    const steps = { "O-1": "none", "C-1": "once", "L-1": "remember" };
    for (const [id, used_step] of Object.entries(steps)) {
      await isHandled(id);
      expect(await readDelivery(id), id).toMatchObject({ state: "handled", used_step });
    }
    const selection = rerun(...Object.keys(steps));
    const { at, items } = await post("/job-preview", selection);
    expect(items).toHaveItems([{ subscriber: "Mail", forecast: "runs_again", count: 1 }]);
    const job = { ...selection, confirmed: { at, event_types: ["order.placed"] }, reason };
    await post("/jobs", job, { role: "operator", problem: "forbidden" });
    const { id: job_id } = await post("/jobs", job);
    const done = await until(
      "it is done",
      () => get("/jobs/{job_id}", { path: { job_id } }),
      ({ state }) => state === "done",
    );
    expect(done).toMatchObject({ kind: "subscriber.rerun", action: "undelivered.resend" });
    expect(done.events).toHaveItems([
      { event_id: "O-1", outcome: "sent" },
      { event_id: "C-1", outcome: "ignored", detail: "used_once" },
      { event_id: "L-1", outcome: "ignored", detail: "used_remember" },
    ]);
    const mails = await until(
      "it has run again",
      () => carrier.bodiesOf("mail/O-1"),
      ({ length }) => length > 1,
    );
    expect(mails).toEqual([{ idempotencyKey: "Mail/O-1" }, { idempotencyKey: "Mail/O-1" }]);
  });

  test("lost work has a metric, and an operator marks it as fixed", async () => {
    await passMinutes(1);
    await isLogged({ service: "sweeper", LostWork: 1 });
    const [cause] = await causesOf("lost_work");
    expect(cause).toMatchObject({ reason: "step_after_once", count: 1 });
    await club.markFixed(cause, { role: "viewer", problem: "forbidden" });
    expect(await club.markFixed(cause)).toMatchObject({ still_open: false });
    await until(
      "it is gone",
      () => causesOf("lost_work"),
      ({ length }) => length === 0,
    );
    expect((await get("/activity")).items).toHaveItems([
      {
        action: "lost_work.mark_fixed",
        target: "Mail coupon.asked step_after_once",
        up_to: cause.failed_at,
      },
    ]);
  });

  test("a missed notification is found, and can be sent again", async () => {
    await club.loseMessages(1, () => send(...named("order.placed", "O-2")));
    await reaches("O-2", "sent");
    await passMinutes(21);
    const letter = await club.findMissed("O-2");
    expect(await readDelivery("O-2")).toMatchObject({ state: "undelivered", missed: true });
    await until(
      "Mail is checked",
      () => get("/subscribers"),
      ({ items }) => items[0].check.state === "checked",
    );
    await actOn("undelivered.resend", letter);
    await isHandled("O-2");
    expect(carrier.requestsTo("mail/O-2")).toHaveLength(1);
  });

  test("a task of the sweeper that keeps failing is a problem", async () => {
    for (const path of SWEEPER_DENIALS) carrier.faults.set(path, "denied");
    for (const minutes of [1, 5]) await passMinutes(minutes);
    const cause = await afterSweeps(
      "it is a cause",
      async () => (await causesOf("task_failing"))[0],
    );
    expect(cause).toMatchObject({ reason: "dead letters" });
    expect(await get("/sweeper")).toMatchObject({ failing_tasks: [{ name: "dead letters" }] });
    await isLogged({ service: "sweeper", TaskFailing: 1 });
    carrier.faults.clear();
  });

  test("the facts of an error, `retried_by`, and erasing a refusal", async () => {
    for (const path of ["load/Q-1", "declined/F-1", "print/L-2"]) carrier.faults.set(path, "fails");
    await send(
      ...named("quote.asked", "Q-1"),
      ...named("charge.due", "F-1"),
      ...named("label.asked", "L-2"),
    );
    expect(await retryOf(club, "Q-1")).toMatchObject({
      error_function: "load()",
      error_class: "RangeError",
    });
    expect(await retryOf(club, "F-1")).toMatchObject({ stored_refusal: "kept" });
    await afterSweeps(
      "a retry gets the result",
      async () => (await retryOf(club, "L-2")).stored_result,
    );
    const query = { include: "undelivered,retrying", event_type: "charge.due" };
    expect(await get("/events", { query })).toMatchObject({
      items: [{ event_id: "F-1", retried_by: ["Mail"] }],
    });
    const { kind, id } = (await club.search("F-1")).find((hit: Fields) => hit.kind === "refusal");
    expect(await post("/erase", { items: [{ kind, id, force: true }], reason })).toMatchObject({
      items: [{ outcome: "erased" }],
    });
  });

  test("OpenAPI: every route, parameter and field", async () => {
    expect(await club.losses()).toEqual([]);
    expect(club.uncalledRoutes("0.6")).toEqual([]);
  });
});

describe("sst deploy", () => {
  const stage = useStage(app);
  beforeAll(stage.deploy);

  test("no resource that holds data or an address is replaced", () => {
    expect(stage.lasting()).toHaveFields(frozenJson(app.release, "deployed.json"));
  });

  test.each(["LostWork", "TaskFailing", "ActionNeeded"])(
    "the alarm %s is not protected",
    (name) => {
      expect(stage.named(`Club${name}Alarm`)).toMatchObject({
        protect: false,
        inputs: { name: `shop-production-Club-${name}`, metricName: name },
      });
    },
  );

  test("inputs in jwt, tags for all queues, and the permission to read filters", () => {
    expect(JSON.stringify(stage.inputsOf("ClubApiFunction").environment)).toContain(
      "https://login.example.com/keys",
    );
    const { team, ...ownTags } = stage.inputsOf("MailQueueQueue").tags;
    expect(team).toBe("shop");
    expect(Object.values(ownTags)).toContain("Mail");
    for (const role of ["ClubApiRole", "ClubSweeperHandlerRole"])
      expect(stage.actionsOf(role, stage.arnOf("ClubTopicTopic")), role).toContain(
        "sns:GetSubscriptionAttributes",
      );
  });

  test("the app compiles with the types that SST has written", async () => {
    expect(await typeErrors(app)).toEqual([]);
  });

  test("sst.config.ts compiles", async () => {
    expect(await configTypeErrors(app)).toEqual([]);
  });
});
