// `--crash` with real subscribers that write their rows, and then send an email.
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { createChangingApp } from "@todoke/testing/app/changing";
import { startWhole } from "@todoke/testing/app/whole";
import { createScratchDirectory } from "@todoke/testing/dynamodb-engines";
import { createDirectRows } from "@todoke/testing/world";
import { expect, onTestFinished, test, vi } from "vitest";
import { parseFlags } from "../../src/commands/flags.ts";
import { runOnce } from "../../src/commands/once.ts";
import { startLedger } from "../../src/system/ledger.ts";
import { sendMessages, toMessage } from "../../src/system/producer.ts";
import { CRASH_POINTS } from "../../src/system/subscriber-faults.ts";

const toPaid = (id: string) => toMessage(JSON.stringify({ type: "paid", data: { id } }));

async function start(settings: object = {}) {
  const folder = await createScratchDirectory();
  onTestFinished(folder.remove);
  const file = join(folder.path, "steps");
  const step = (name: string) =>
    `process.getBuiltinModule("fs").appendFileSync(${JSON.stringify(file)}, "${name} " + eventId + "\\n");`;
  const changing = createChangingApp({
    events: 'event("paid")',
    Mail: `on: async ({ eventId }, { once }) => {
      ${step("start")} await once([add(eventId)]); ${step("email")} }`,
  });
  onTestFinished(changing.remove);
  const { system, stop } = await startWhole({ app: changing.appWith({ Mail: settings }) });
  onTestFinished(stop);
  const tables = createDirectRows(system.clients.dynamodb);
  return {
    system,
    steps: () => (existsSync(file) ? readFileSync(file, "utf8").trim().split("\n") : []),
    rows: async () => (await tables.all("Orders")).map(({ times }) => times),
  };
}

test.each<[(typeof CRASH_POINTS)[number], string[]]>([
  ["after the claim", ["start", "email"]],
  ["before the commit", ["start", "start", "email"]],
  ["after the commit", ["start", "start", "email"]],
  ["before the receipt", ["start", "email", "start", "email"]],
  ["after the receipt", ["start", "email"]],
])("a kill %s writes the rows once, and loses no email", async (point, steps) => {
  // With two attempts, only the first is killed.
  const app = await start({ maxAttempts: 2 });
  const random = vi.spyOn(Math, "random");
  onTestFinished(() => random.mockRestore());
  random.mockReturnValue((CRASH_POINTS.indexOf(point) + 0.5) / CRASH_POINTS.length);
  const { system } = app;
  const ledger = startLedger(system);
  system.subscriberFaults.set({ crashShare: 1 });
  const finished = new Promise((resolve) =>
    system.onOutcome(({ from, outcome }) => from === "subscriber-Mail" && resolve(outcome)),
  );
  await sendMessages(system.clients.sqs, system.messaging.events.url, [toPaid("A")]);
  expect(await finished).toBe(point === "after the receipt" ? "skipped" : "done");
  expect(system.killed).toBe(1);
  expect(await ledger.close()).toMatchObject({
    handledTwice: 0,
    subscribers: { Mail: { handled: 1 } },
  });
  expect(app.steps()).toEqual(steps.map((step) => `${step} A`));
  expect(await app.rows()).toEqual([1]);
});

test.each<{ maxAttempts?: number }>([{}, { maxAttempts: 1 }, { maxAttempts: 3 }])(
  "with --crash 1 and the settings %j, the run ends with each notification handled",
  async (settings) => {
    const app = await start(settings);
    const ids = ["A", "B", "C", "D"];
    const flags = parseFlags(["--once", "--crash", "1"], "npm start");
    expect(await runOnce(app.system, ids.map(toPaid), flags, () => {})).toMatchObject({
      recorded: 4,
      handled: 4,
      handledTwice: 0,
      undelivered: 0,
      letters: 0,
      subscribers: { Mail: { handled: 4 } },
    });
    expect(await app.rows()).toEqual([1, 1, 1, 1]);
    expect(app.steps()).toEqual(expect.arrayContaining(ids.map((id) => `email ${id}`)));
    const log = readFileSync(app.system.state.path("functions.log"), "utf8");
    expect(/^subscriber-Mail-\d+ was killed on purpose/m.test(log)).toBe(
      settings.maxAttempts !== 1,
    );
  },
);
