// `createSubscriber` without `name` and `inbox`. The steps share one process, as a function's calls do.
import { execFileSync } from "node:child_process";
import { subscriberInbox } from "@todoke/core/dynamodb/tables";
import { createSubscriber, notificationEvent } from "@todoke/lambda/create-subscriber";
import { buildSubscriberVariables } from "@todoke/lambda/variables";
import { localCredentials, localRegion } from "@todoke/local/base/clients";
import { useWorld } from "@todoke/testing/use-world";
import { startWorld } from "@todoke/testing/world";
import type { Context } from "aws-lambda";
import { expect, onTestFinished, test, vi } from "vitest";

const world = useWorld(() => startWorld({ tables: { Deployed: subscriberInbox } }));
// The subscriber reads nothing else of the context.
const context = { getRemainingTimeInMillis: () => 30_000 } as Context;
const event = notificationEvent({ eventId: "A", eventType: "paid", body: {} });
const on = async () => {};

test("it needs `subscribe`, takes its name and inbox, and can be called only once", async () => {
  const logged = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  onTestFinished(() => {
    logged.mockRestore();
    vi.unstubAllEnvs();
  });
  vi.stubEnv("AWS_ENDPOINT_URL_DYNAMODB", world.gateway.endpointFor("mail"));
  vi.stubEnv("AWS_REGION", localRegion);
  vi.stubEnv("AWS_ACCESS_KEY_ID", localCredentials.accessKeyId);
  vi.stubEnv("AWS_SECRET_ACCESS_KEY", localCredentials.secretAccessKey);

  // A test may import several such files.
  const [alone] = [createSubscriber({ on }), createSubscriber({ on })];
  expect(logged).not.toHaveBeenCalled();
  expect((await alone(event, context)).batchItemFailures).toHaveLength(1);
  expect(logged.mock.calls.join()).toMatch(/subscriber_without_name.*subscriber_without_inbox/s);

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

test.each([
  ["", ["subscriber_without_name", "subscriber_without_inbox"]],
  ['await trySubscriber(handler, { eventId: "A", eventType: "paid", body: {} })', []],
])("a program without `subscribe` that runs '%s' ends with the warnings %j", (code, warnings) => {
  // From this folder, the program gets the same copy of `lambda` as `trySubscriber` does. The
  // mutation tests have two copies.
  const cwd = new URL("../../todoke", import.meta.url);
  const program = `
    const { trySubscriber } = await import("./src/test.ts");
    const { createSubscriber } = await import("@todoke/lambda/create-subscriber");
    const handler = createSubscriber({ on: async () => {} });
    ${code}`;
  const output = execFileSync(process.execPath, ["--input-type=module", "-e", program], {
    cwd,
  }).toString();
  expect(output.match(/subscriber_without_\w+/g) ?? []).toEqual(warnings);
});
