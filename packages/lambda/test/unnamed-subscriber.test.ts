// `createSubscriber` without a name or an inbox, or with a name that another has. The tests share
// one process, as a function's calls do.
import { execFileSync } from "node:child_process";
import { subscriberInbox } from "@todoke/core/dynamodb/tables";
import { createSubscriber, notificationEvent } from "@todoke/lambda/create-subscriber";
import { buildSubscriberVariables } from "@todoke/lambda/variables";
import { localCredentials, localRegion } from "@todoke/local/base/clients";
import { useWorld } from "@todoke/testing/use-world";
import { startWorld } from "@todoke/testing/world";
import type { Context } from "aws-lambda";
import { beforeEach, expect, test, vi } from "vitest";

const world = useWorld(() => startWorld({ tables: { Deployed: subscriberInbox } }));
// The subscriber reads nothing else of the context.
const context = { getRemainingTimeInMillis: () => 30_000 } as Context;
const event = notificationEvent({ eventId: "A", eventType: "paid", body: {} });
const on = async () => {};

beforeEach(async () => {
  const logged = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  for (const { event_id } of await world.rows.all("Deployed"))
    await world.rows.delete("Deployed", { event_id });
  vi.stubEnv("AWS_LAMBDA_FUNCTION_NAME", "mail");
  vi.stubEnv("AWS_ENDPOINT_URL_DYNAMODB", world.gateway.endpointFor("mail"));
  vi.stubEnv("AWS_REGION", localRegion);
  vi.stubEnv("AWS_ACCESS_KEY_ID", localCredentials.accessKeyId);
  vi.stubEnv("AWS_SECRET_ACCESS_KEY", localCredentials.secretAccessKey);
  return () => {
    logged.mockRestore();
    vi.unstubAllEnvs();
  };
});

test.each<[object, string]>([
  [{}, "needs the options name and inbox"],
  [{ name: undefined, inbox: "Deployed" }, "needs the option name"],
  [{ name: "mail" }, "inbox of createSubscriber() is not a table's name"],
  [{ name: "mail", inbox: { name: "Deployed" } }, "Pass Resource.YourInbox.name"],
])("with %j it is created, and handles nothing", async (names, error) => {
  const on = vi.fn();
  const handler = createSubscriber(Object({ ...names, on: { paid: on } }));
  await expect(handler(event, context)).rejects.toThrow(error);
  expect([on.mock.calls, await world.rows.all("Deployed")]).toEqual([[], []]);
});

/** @returns a subscriber with a handler for one type, and that handler */
function create(name: string, type = "paid") {
  const handler = vi.fn(async () => {});
  return { handler, run: createSubscriber({ name, inbox: "Deployed", on: { [type]: handler } }) };
}

test("two subscribers of one name that get a notification together handle nothing", async () => {
  const [mail, points] = [create("together"), create("together")];
  const invocation = { ...context };
  const results = await Promise.allSettled([mail, points].map(({ run }) => run(event, invocation)));
  const message = expect.stringContaining("are named together and handle paid");
  expect(results).toMatchObject([{ reason: { message } }, { reason: { message } }]);
  expect(await world.rows.all("Deployed")).toEqual([]);
});

test("one after the other, the invocation fails, and the fix does each one's work once", async () => {
  const [mail, points, fixed] = [create("in turn"), create("in turn"), create("points")];
  async function invoke(...subscribers: (typeof mail)[]) {
    const invocation = { ...context };
    for (const { run } of subscribers) await run(event, invocation);
  }
  await expect(invoke(mail, points)).rejects.toThrow("give the other its own name");
  await expect(invoke(mail)).rejects.toThrow("give the other its own name");
  await invoke(fixed);
  expect([mail, points, fixed].map(({ handler }) => handler.mock.calls.length)).toEqual([1, 0, 1]);
});

test("a name may repeat if each notification has only one subscriber", async () => {
  const eventOf = (eventId: string, eventType = "paid") =>
    notificationEvent({ eventId, eventType, body: {} });
  const [paid, other, refunded] = [create("one"), create("one"), create("one", "refunded")];
  const invocation = { ...context };
  // Different types, and different events of one type.
  const both = { Records: [...eventOf("A").Records, ...eventOf("B", "refunded").Records] };
  await Promise.all([paid.run(both, invocation), refunded.run(both, invocation)]);
  await other.run(eventOf("C"), invocation);
  // The same subscriber twice, and a new one in the next invocation.
  await paid.run(both, invocation);
  await create("one").run(both, { ...context });
  // Outside Lambda, tests share a context.
  vi.stubEnv("AWS_LAMBDA_FUNCTION_NAME", undefined);
  await create("one").run(both, invocation);
  const keys = (await world.rows.all("Deployed")).map(({ event_id }) => event_id);
  expect(keys.sort()).toEqual(["one/A", "one/B", "one/C"]);
});

test("with `subscribe` it takes its name and inbox, and can be called only once", async () => {
  const variables = buildSubscriberVariables({
    links: { TodokeOps: { name: "Ops" } },
    name: "Mail",
    inbox: "Deployed",
    component: "shop/Orders",
    queueUrl: "",
  });
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
  await createSubscriber({ on })(event, context);
  await createSubscriber({ name: "own", inbox: "Deployed", on })(event, context);
  const keys = (await world.rows.all("Deployed")).map(({ event_id }) => event_id);
  expect(keys.sort()).toEqual(["Mail/A", "own/A"]);
  expect(() => createSubscriber({ on })).toThrow("was called twice without name and inbox");
});

test("a test needs no name and no inbox, and prints nothing", () => {
  // From this folder, the program gets the same copy of `lambda` as `trySubscriber` does. The
  // mutation tests have two copies.
  const cwd = new URL("../../todoke", import.meta.url);
  const program = `
    const { trySubscriber } = await import("./src/test.ts");
    const { createSubscriber } = await import("@todoke/lambda/create-subscriber");
    for (const names of [{}, {}, { name: "mail" }, { name: "mail", inbox: undefined }]) {
      const handler = createSubscriber({ ...names, on: async () => {} });
      const trial = await trySubscriber(handler, { eventId: "A", eventType: "paid", body: {} });
      console.log(trial.outcome, ...trial.warnings);
    }`;
  const output = execFileSync(process.execPath, ["--input-type=module", "-e", program], { cwd });
  expect(output.toString()).toBe("done\n".repeat(4));
});
