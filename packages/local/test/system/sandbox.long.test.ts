import { startWhole } from "@todoke/testing/app/whole";
import { useWorld } from "@todoke/testing/use-world";
import { expect, test } from "vitest";

// A test counts the sweeper's runs, so no scheduled one may come between them.
const whole = useWorld(() => startWhole({ auth: "token", sweepIntervalSeconds: 600 }));

/** Calls the API as the page does. Each test checks the answer's shape. */
async function ask(method: string, path: string, body?: object) {
  const answer = await fetch(`${whole.web.url}/api/v1${path}`, {
    method,
    headers: { "content-type": "application/json", "x-ops-token": whole.web.tokens.admin ?? "" },
    ...(body ? { body: JSON.stringify(body) } : {}),
  });
  if (!answer.ok) throw new Error(`${answer.status} ${await answer.text()}`);
  return JSON.parse(await answer.text());
}

const countOf = async (state: string) => (await ask("GET", `/events?state=${state}`)).items.length;

test("after an SNS outage and an hour on the clock, the sweeper publishes the pending events", async () => {
  await ask("PUT", "/sandbox", { sns_refuses: true, crash_share: 0.3 });
  const sent = await ask("POST", "/sandbox/events", {
    count: 20,
    duplicate_share: 0.1,
    malformed_share: 0.1,
  });
  expect(sent).toEqual({ messages: 22, duplicates: 2, malformed: 2 });
  await expect.poll(() => countOf("pending")).toBe(18);
  await ask("PUT", "/sandbox", { sns_refuses: false, crash_share: 0 });
  await ask("POST", "/sandbox/clock", { seconds: 3_600 });
  // The request waits only five seconds for the sweeper.
  await expect.poll(() => countOf("pending")).toBe(0);
  expect(await countOf("sent")).toBe(18);
  expect(await ask("GET", "/sandbox")).toMatchObject({ clock_ahead_seconds: 3_600 });
  await expect.poll(() => whole.system.sweeper.runs).toBe(1);

  // Its inbox rows expire thirty days after they were sent.
  const moved = await ask("POST", "/sandbox/clock", { seconds: 31 * 86_400 });
  expect(moved).toMatchObject({ rows_deleted: expect.any(Number) });
  expect(await countOf("sent")).toBe(0);
});

test("the sandbox stops an event, and a reset deletes everything", async () => {
  const { event_id } = await ask("POST", "/sandbox/park", {});
  const { items } = await ask("GET", "/events?state=parked");
  expect(items).toMatchObject([
    { event_id, state: "parked", last_error: "Stopped in the sandbox" },
  ]);
  await ask("POST", "/sandbox/reset", {});
  expect(await ask("GET", "/sandbox")).toMatchObject({ clock_ahead_seconds: 0 });
  expect(await ask("GET", "/overview")).toMatchObject({
    is_new: true,
    causes: [],
    dead_letters: { count: 0 },
  });
  await ask("POST", "/sandbox/events", { count: 1 });
  await expect.poll(() => countOf("sent")).toBe(1);
});
