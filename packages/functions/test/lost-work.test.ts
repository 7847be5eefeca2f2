// Real subscribers report warnings of lost work, and the real API shows them.
import { subscriberInbox } from "@todoke/core/dynamodb/tables";
import { createSubscriber, notificationEvent } from "@todoke/functions/create-subscriber";
import { localCredentials, localRegion } from "@todoke/local/base/clients";
import { createTables } from "@todoke/local/engines/tables";
import { startApiWorld } from "@todoke/testing/api-world";
import { useWorld } from "@todoke/testing/use-world";
import type { Context } from "aws-lambda";
import { beforeAll, beforeEach, expect, test, vi } from "vitest";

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
  return (eventId: string) =>
    handler(
      notificationEvent({ eventId, eventType: "order.placed", body: { name: "Yamada" } }),
      context,
    );
}

const lostWork = async (role?: "viewer") =>
  (await world.get("/overview", role)).causes.filter(
    ({ code }: { code: string }) => code === "lost_work",
  );
const callsTwice: On = async (_, { once }) => {
  await once([]);
  await once([]);
};
const write = { Put: { TableName: "MailInbox", Item: { event_id: "row" } } };

test.each<[string, On]>([
  ["once_repeated", callsTwice],
  ["once_repeated", (_, { once }) => Promise.all([once([]), once([])])],
  ["step_after_once", (_, { once, remember }) => once([]).then(() => remember(() => 1))],
  ["handler_returned_writes", async () => [write]],
  ["failed_after_once", (_, { once }) => once([]).then(() => Promise.reject(new Error("503")))],
])("%s is one problem, with the function, the type and the event", async (reason, on) => {
  expect(await start(on)("A")).toEqual({ batchItemFailures: [] });
  expect(await lostWork()).toMatchObject([
    {
      severity: "warning",
      reason,
      subscriber: prefix,
      event_types: ["order.placed"],
      event_id: "A",
    },
  ]);
});

test("a claim that another delivery has taken over is only logged", async () => {
  const deliver = start(async (_, { once }) => {
    await world.rows.put("MailInbox", { event_id: `${prefix}/A`, claim: "other" });
    await once([]);
  });
  await deliver("A");
  expect(logged.join()).toContain('"warning_code":"once_taken_over"');
  expect(await lostWork()).toEqual([]);
});

test("a step that comes after the handler has failed is only logged", async () => {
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
  expect(logged.join()).toContain('"warning_code":"step_after_failure"');
  expect(await lostWork()).toEqual([]);
});

test("a viewer gets the warning's text, and only the class of the app's error", async () => {
  const fails = () => Promise.reject(new RangeError("No mailbox of Yamada or Suzuki"));
  await start((_, { once }) => once([]).then(fails))("A");
  const [[ofOperator], [ofViewer]] = [await lostWork(), await lostWork("viewer")];
  expect(ofOperator.error).toContain("No mailbox of … or Suzuki");
  expect(ofViewer).toEqual({ ...ofOperator, error: "RangeError" });
  expect(ofViewer.warning).toMatch(/^The handler failed after once.* then call once\(\)\.$/);
});

test("a recurrence is reported at most once a minute, and keeps the first event", async () => {
  const deliver = start(callsTwice);
  const lastAfter = async () => {
    const [{ event_id, since, failed_at }] = await lostWork();
    return [event_id, Date.parse(failed_at) - Date.parse(since)];
  };
  await deliver("A");
  passed.milliseconds += 30_000;
  await deliver("B");
  expect(await lastAfter()).toEqual(["A", 0]);
  passed.milliseconds += 30_000;
  // A copy gives no warning, but its batch saves the one that has waited.
  await deliver("A");
  expect(await lastAfter()).toEqual(["A", 30_000]);
});

test("the problem ends a day after its last warning, and a later one begins anew", async () => {
  const deliver = start(callsTwice);
  await deliver("A");
  passed.milliseconds += 23 * HOUR;
  expect(await lostWork()).toHaveLength(1);
  passed.milliseconds += HOUR + 1;
  expect(await lostWork()).toEqual([]);
  await deliver("B");
  expect(await lostWork()).toMatchObject([{ event_id: "B" }]);
});

test("a failed report fails no event, and a later batch repeats it", async () => {
  vi.stubEnv("SST_RESOURCE_TodokeOps", JSON.stringify({ name: "LateOps" }));
  const deliver = start(callsTwice);
  expect(await deliver("A")).toEqual({ batchItemFailures: [] });
  const fields = { kind: "string", id: "string" } as const;
  const LateOps = { fields, primaryIndex: { hashKey: "kind", rangeKey: "id" } };
  await createTables(world.direct, { LateOps });
  passed.milliseconds += 5_000;
  await deliver("A");
  expect(await world.rows.all("LateOps")).toContainEqual(
    expect.objectContaining({ code: "once_repeated", first_event_id: "A" }),
  );
});

test("a subscriber without Ops only logs", async () => {
  vi.stubEnv("SST_RESOURCE_TodokeOps", "");
  expect(await start(callsTwice)("A")).toEqual({ batchItemFailures: [] });
  expect(logged.join()).toContain('"warning_code":"once_repeated"');
  expect(await world.rows.all("Ops")).toEqual([]);
});
