import type { Event, Overview, Sandbox } from "@todoke/api/contract";
import { beforeAll, expect, test } from "vitest";
import type { System } from "../../src/system/system.ts";
import type { Web } from "../../src/web/web.ts";
import { startWhole } from "../app/whole.ts";

let system: System;
let web: Web;
beforeAll(async () => {
  const whole = await startWhole({ auth: "token", sweepIntervalSeconds: 60 });
  ({ system, web } = whole);
  return whole.stop;
});

/** Calls the API as the page does. Each test checks the answer's shape. */
async function ask<Answer>(method: string, path: string, body?: object): Promise<Answer> {
  const answer = await fetch(`${web.url}/api/v1${path}`, {
    method,
    headers: { "content-type": "application/json", "x-ops-token": web.tokens.admin ?? "" },
    ...(body ? { body: JSON.stringify(body) } : {}),
  });
  if (!answer.ok) throw new Error(`${answer.status} ${await answer.text()}`);
  return answer.json() as Promise<Answer>;
}

const countOf = async (state: string): Promise<number> =>
  (await ask<{ items: Event[] }>("GET", `/events?state=${state}`)).items.length;

test("after an SNS outage and an hour on the clock, the sweeper publishes the pending events", async () => {
  await ask("PUT", "/sandbox", { sns_refuses: true, crash_share: 0.3 });
  const sent = await ask("POST", "/sandbox/events", {
    ...{ count: 20, duplicate_share: 0.1, malformed_share: 0.1 },
  });
  expect(sent).toEqual({ messages: 22, duplicates: 2, malformed: 2 });
  await expect.poll(() => countOf("pending"), { timeout: 60_000 }).toBe(18);
  await ask("PUT", "/sandbox", { sns_refuses: false, crash_share: 0 });
  await ask("POST", "/sandbox/clock", { seconds: 3_600 });
  expect(await countOf("pending")).toBe(0);
  expect(await countOf("sent")).toBe(18);
  expect(await ask<Sandbox>("GET", "/sandbox")).toMatchObject({ clock_ahead_seconds: 3_600 });
  expect(system.sweeper.runs).toBe(1);

  // Its inbox rows expire thirty days after they were sent.
  const moved = await ask("POST", "/sandbox/clock", { seconds: 31 * 86_400 });
  expect(moved).toMatchObject({ rows_deleted: expect.any(Number) });
  expect(await countOf("sent")).toBe(0);
});

test("the sandbox stops an event, and a reset deletes everything", async () => {
  const { event_id } = await ask<{ event_id: string }>("POST", "/sandbox/park", {});
  const { items } = await ask<{ items: Event[] }>("GET", "/events?state=parked");
  expect(items).toMatchObject([
    { event_id, state: "parked", last_error: "Stopped in the sandbox" },
  ]);
  await ask("POST", "/sandbox/reset", {});
  expect(await ask<Sandbox>("GET", "/sandbox")).toMatchObject({ clock_ahead_seconds: 0 });
  expect(await ask<Overview>("GET", "/overview")).toMatchObject({
    ...{ is_new: true, causes: [], dead_letters: { count: 0 } },
  });
  await ask("POST", "/sandbox/events", { count: 1 });
  await expect.poll(() => countOf("sent"), { timeout: 20_000 }).toBe(1);
});
