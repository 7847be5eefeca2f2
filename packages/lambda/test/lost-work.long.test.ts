// Real subscribers report warnings of lost work, and the real API shows them.

import { isoTime } from "@todoke/core/base/time";
import { subscriberInbox } from "@todoke/core/dynamodb/tables";
import { receiptKey } from "@todoke/core/inbox/receipt";
import { toOpsTable } from "@todoke/core/ops/table";
import { createLostWorkReporter } from "@todoke/core/telemetry/lost-work";
import { createSubscriber, notificationEvent } from "@todoke/lambda/create-subscriber";
import { localCredentials, localRegion } from "@todoke/local/base/clients";
import { createTables } from "@todoke/local/engines/tables";
import { startApiWorld } from "@todoke/testing/api-world";
import { useWorld } from "@todoke/testing/use-world";
import type { Context } from "aws-lambda";
import { beforeAll, beforeEach, expect, test, vi } from "vitest";
import { createSeededRandom } from "../../lab/src/explore/random.ts";

const world = useWorld(startApiWorld);
const HOUR = 3_600_000;
let logged: string[] = [];
let prefix = "";
const passed = { milliseconds: 0 };

beforeAll(() => createTables(world.direct, { MailInbox: subscriberInbox }));
beforeEach(async ({ task }) => {
  vi.stubEnv("AWS_ENDPOINT_URL_DYNAMODB", world.gateway.endpointFor("mail"));
  vi.stubEnv("SST_RESOURCE_TodokeOps", JSON.stringify({ name: "Ops" }));
  vi.stubEnv("AWS_REGION", localRegion);
  vi.stubEnv("AWS_ACCESS_KEY_ID", localCredentials.accessKeyId);
  vi.stubEnv("AWS_SECRET_ACCESS_KEY", localCredentials.secretAccessKey);
  logged = [];
  prefix = task.id;
  const log = vi.spyOn(process.stdout, "write").mockImplementation((line) => {
    logged.push(String(line));
    return true;
  });
  const start = Date.now();
  const now = vi.spyOn(Date, "now").mockImplementation(() => start + passed.milliseconds);
  passed.milliseconds = 0;
  await world.rows.clear("Ops");
  return () => {
    log.mockRestore();
    now.mockRestore();
    vi.unstubAllEnvs();
  };
});

// The subscriber reads nothing else of the context.
const context = { getRemainingTimeInMillis: () => 30_000 } as Context;
type On = Extract<Parameters<typeof createSubscriber>[0]["on"], (...args: never[]) => unknown>;

/** @returns the function that delivers one notification */
function start(on: On) {
  const handler = createSubscriber({ name: prefix, inbox: "MailInbox", on });
  return (eventId: string, sentAt = Date.now(), attributes = {}) => {
    const event = notificationEvent({
      eventId,
      eventType: "order.placed",
      body: { name: "Yamada" },
    });
    for (const record of event.Records) {
      record.attributes.SentTimestamp = String(sentAt);
      Object.assign(record.messageAttributes, attributes);
    }
    return handler(event, context);
  };
}

const lostWork = async (role?: "viewer") =>
  (await world.get("/overview", role)).causes.filter(
    ({ code }: { code: string }) => code === "lost_work",
  );
/** The receipt is in the transaction of `once`, so the failure comes too late for a retry. */
const forgetsToAwait: On = (_, { once }) => {
  setImmediate(() => Promise.reject(new RangeError("No mailbox of Yamada or Suzuki")));
  return once([]);
};
const write = { Put: { TableName: "MailInbox", Item: { event_id: "row" } } };

test("failed work is one problem, with the function, the type and the event", async () => {
  expect(await start(forgetsToAwait)("A")).toEqual({ batchItemFailures: [] });
  expect(await lostWork()).toMatchObject([
    {
      severity: "warning",
      reason: "handler_work_failed",
      subscriber: prefix,
      event_types: ["order.placed"],
      event_id: "A",
    },
  ]);
});

test("a step that comes after the handler has returned is the same problem, although it is caught", async () => {
  const [mayGoOn, late] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const deliver = start(async ({ eventId }, { once }) => {
    if (eventId === "A") void mayGoOn.promise.then(() => once([])).catch(() => late.resolve());
  });
  await deliver("A");
  mayGoOn.resolve();
  await late.promise;
  await deliver("B");
  const error = expect.stringContaining("once() was called after the handler had returned");
  expect(await lostWork()).toMatchObject([
    { reason: "handler_work_failed", event_ids: ["A"], error },
  ]);
});

test("a failure after `once` is retried, and is no lost work", async () => {
  const deliver = start((_, { once }) => once([]).then(() => Promise.reject(new Error("503"))));
  expect((await deliver("A")).batchItemFailures).toHaveLength(1);
  expect(await lostWork()).toEqual([]);
});

test("a step that comes after the handler has failed is no lost work", async () => {
  const [mayGoOn, late] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const deliver = start((_, { remember }) =>
    Promise.all([
      Promise.reject(new Error("503")),
      mayGoOn.promise.then(() => remember(() => 1)).finally(late.resolve),
    ]),
  );
  await deliver("A");
  mayGoOn.resolve();
  await late.promise;
  await deliver("B");
  expect(await lostWork()).toEqual([]);
});

test("a viewer gets the warning's text, and only the class of the app's error", async () => {
  await start(forgetsToAwait)("A");
  const [[ofOperator], [ofViewer]] = [await lostWork(), await lostWork("viewer")];
  expect(ofOperator.error).toContain("No mailbox of … or Suzuki");
  expect(ofViewer).toEqual({ ...ofOperator, error: "RangeError" });
  expect(ofViewer.warning).toMatch(/^Work that the handler did not await .* catch its error\.$/);
});

test("each batch reports its warnings, and the range has every affected event", async () => {
  const deliver = start(forgetsToAwait);
  const began = Date.now();
  const seen = async () => {
    const [{ event_id, count, recorded_from, failed_at }] = await lostWork();
    return [event_id, count, Date.parse(recorded_from) - began, Date.parse(failed_at) - began];
  };
  await deliver("A");
  passed.milliseconds += 1;
  await deliver("B");
  expect(await seen()).toEqual(["A", 2, -30_000, 1]);
  await deliver("long in the queue", began - HOUR);
  expect(await seen()).toEqual(["A", 3, -HOUR - 30_000, 1]);
  await deliver("replayed", began, { todoke_resent: { dataType: "String", stringValue: "true" } });
  expect((await lostWork())[0]).not.toHaveProperty("recorded_from");
});

test("the range begins when its oldest event was recorded, however late that was sent", async () => {
  const deliver = start(forgetsToAwait);
  async function hoursAfter(id: string, hours: number, attributes = {}) {
    const recorded_at = isoTime(Date.now() - hours * HOUR);
    await world.rows.put("ProcessedEvents", { event_id: receiptKey(id), recorded_at });
    await deliver(id, Date.now(), attributes);
    return (Date.now() - 30_000 - Date.parse((await lostWork())[0].recorded_from)) / HOUR;
  }
  const resent = { todoke_resent: { dataType: "String", stringValue: "true" } };
  expect([
    await hoursAfter("new", 0),
    await hoursAfter("swept", 2),
    await hoursAfter("resent", 5, resent),
  ]).toEqual([0, 2, 5]);
  await mark((await lostWork())[0].failed_at);
  passed.milliseconds += 1;
  expect(await hoursAfter("after the mark", 0)).toBe(0);
});

test("a problem that has begun without a count keeps its start, and gets no count that is too low", async () => {
  const at = isoTime(Date.now() - HOUR);
  const key = {
    kind: "subscriber or consumer warning",
    id: `${prefix} handler_work_failed order.placed`,
  };
  const ttl = Math.floor((Date.parse(at) + 48 * HOUR) / 1_000);
  await world.rows.put("Ops", { ...key, first_at: at, last_at: at, ttl });
  await start(forgetsToAwait)("A");
  const [{ since, count, event_ids }] = await lostWork();
  expect([since, count, event_ids]).toEqual([at, undefined, undefined]);
});

const mark = (up_to: string, change = {}, as: "viewer" | "operator" = "operator") => {
  const problem = {
    warning_code: "handler_work_failed",
    subscriber: prefix,
    event_type: "order.placed",
  };
  const body = { ...problem, up_to, reason: "Deployed", ...change };
  return world.ask("POST /lost-work/mark-fixed", { as, body });
};

test("a mark closes the problem, with one audit row, and a later warning begins anew", async () => {
  const deliver = start(forgetsToAwait);
  await deliver("A");
  const [{ failed_at }] = await lostWork();
  const refused = [
    await mark(failed_at, {}, "viewer"),
    await mark(failed_at, { subscriber: undefined }),
    await mark(failed_at, { subscriber: "あ".repeat(200), event_type: "あ".repeat(200) }),
    await mark(isoTime(Date.now() + 1)),
  ];
  expect(refused.map(({ status }) => status)).toEqual([403, 404, 404, 400]);
  expect(await lostWork()).toHaveLength(1);

  expect((await mark(failed_at)).body).toEqual({ still_open: false });
  expect((await mark(failed_at)).status).toBe(409);
  expect(await lostWork()).toEqual([]);
  expect((await world.get("/activity")).items).toMatchObject([
    {
      action: "lost_work.mark_fixed",
      target: `${prefix} order.placed handler_work_failed`,
      up_to: failed_at,
      reason: "Deployed",
    },
  ]);
  passed.milliseconds += 1;
  await deliver("B");
  expect(await lostWork()).toMatchObject([{ event_id: "B", count: 1, fixed_up_to: failed_at }]);
});

test.each([1, 2, 3])(
  "a mark hides only what the operator saw, however late warnings are saved: seed %i",
  async (seed) => {
    const random = createSeededRandom(seed);
    const table = { ...toOpsTable(world.direct, "Ops"), clock: () => Date.now() };
    const processes = [0, 1, 2].map(() => ({
      reporter: createLostWorkReporter(table, prefix),
      unsaved: [] as number[],
    }));
    const saved: number[] = [];
    let [seenAt, markedAt, marks] = [0, 0, 0];
    for (let step = 0; step < 30; step++) {
      passed.milliseconds += 60_000;
      for (const { reporter, unsaved } of processes.filter(() => random() < 0.2)) {
        passed.milliseconds += 1;
        const source = { type: "order.placed", eventId: String(Date.now()) };
        reporter.beside(undefined)({ code: "handler_work_failed", cause: "Error" }, source);
        unsaved.push(Date.now());
      }
      const saving = processes.filter(() => random() < 0.4);
      await Promise.all(saving.map(({ reporter }) => reporter.save(() => 30_000)));
      saved.push(...saving.flatMap(({ unsaved }) => unsaved.splice(0)));
      if (seenAt > markedAt && random() < 0.5) {
        const still_open = saved.some((at) => at > seenAt);
        expect((await mark(isoTime(seenAt))).body).toEqual({ still_open });
        [markedAt, marks] = [seenAt, marks + 1];
      }
      const open = saved.filter((at) => at > markedAt);
      const [cause] = await lostWork();
      expect(cause?.failed_at).toBe(open.length > 0 ? isoTime(Math.max(...open)) : undefined);
      if (cause === undefined) continue;
      expect(Date.parse(cause.recorded_from)).toBeLessThan(Math.min(...open));
      expect(cause.count).toBeGreaterThanOrEqual(open.length);
      expect(cause.event_ids).toEqual(expect.arrayContaining(open.map(String)));
      if (random() < 0.6) seenAt = Date.parse(cause.failed_at);
    }
    expect(marks).toBeGreaterThan(1);
  },
);

test("the problem ends 30 days after its last warning, and a later one begins anew", async () => {
  const deliver = start(forgetsToAwait);
  await deliver("A");
  passed.milliseconds += 62 * HOUR;
  await deliver("B");
  passed.milliseconds += 30 * 24 * HOUR - 1_000;
  expect(await lostWork()).toMatchObject([{ event_ids: ["A", "B"] }]);
  const [{ shown_until }] = await lostWork();
  passed.milliseconds += 1_000;
  expect(shown_until).toBe(isoTime(Date.now() - (Date.now() % 1_000)));
  expect(await lostWork()).toEqual([]);
  await deliver("C");
  expect(await lostWork()).toMatchObject([{ event_ids: ["C"] }]);
});

test("a row with a TTL of two days ends after one", async () => {
  const deliver = start(forgetsToAwait);
  await deliver("A");
  const row = (await world.rows.all("Ops")).find(({ code }) => code === "handler_work_failed");
  await world.rows.put("Ops", { ...row, ttl: Math.floor((Date.now() + 48 * HOUR) / 1_000) });
  passed.milliseconds += 23 * HOUR;
  expect(await lostWork()).toHaveLength(1);
  passed.milliseconds += HOUR;
  expect(await lostWork()).toEqual([]);
  await deliver("B");
  expect(await lostWork()).toMatchObject([{ event_id: "B", count: 1 }]);
});

test("the problem lists its events only if it has all their ids", async () => {
  const deliver = start(forgetsToAwait);
  await deliver("A");
  expect(await lostWork()).toMatchObject([{ event_ids: ["A"] }]);
  await deliver("B".repeat(201));
  expect((await lostWork())[0]).not.toHaveProperty("event_ids");
});

test("each event whose refusal is removed has its own line in the log, and no problem", async () => {
  const charge = { Put: { ...write.Put, ConditionExpression: "attribute_exists(yen)" } };
  const deliver = start((_, { once, remember }) =>
    once([charge]).catch((error) => remember(() => "declined").then(() => Promise.reject(error))),
  );
  for (const id of ["A", "B"]) await deliver(id);
  const lines = logged.filter((line) => line.includes('"warning_code":"refusal_removed"'));
  expect(lines.map((line) => JSON.parse(line))).toMatchObject(
    ["A", "B"].map((event_id) => ({ level: "WARN", message: "warning", event_id })),
  );
  expect(await lostWork()).toEqual([]);
});

test("a failed report fails no event, and a later batch repeats it", async () => {
  vi.stubEnv("SST_RESOURCE_TodokeOps", JSON.stringify({ name: "LateOps" }));
  const deliver = start(forgetsToAwait);
  expect(await deliver("A")).toEqual({ batchItemFailures: [] });
  const fields = { kind: "string", id: "string" } as const;
  const LateOps = { fields, primaryIndex: { hashKey: "kind", rangeKey: "id" } };
  await createTables(world.direct, { LateOps });
  passed.milliseconds += 5_000;
  await deliver("A");
  expect(await world.rows.all("LateOps")).toContainEqual(
    expect.objectContaining({ code: "handler_work_failed", first_event_id: "A" }),
  );
});

test("a subscriber without Ops only logs", async () => {
  vi.stubEnv("SST_RESOURCE_TodokeOps", "");
  expect(await start(forgetsToAwait)("A")).toEqual({ batchItemFailures: [] });
  expect(logged.join()).toContain('"warning_code":"handler_work_failed"');
  expect(await world.rows.all("Ops")).toEqual([]);
});
