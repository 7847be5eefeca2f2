import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { sendMessages, toMessage } from "@todoke/local/system/producer";
import { app, appFile } from "@todoke/testing/app/app";
import { awsPauses, startWhole } from "@todoke/testing/app/whole";
import { createScratchDirectory } from "@todoke/testing/dynamodb-engines";
import { createDirectRows } from "@todoke/testing/world";
import { expect, onTestFinished, test } from "vitest";

// Real functions with the permissions of a deploy, and with AWS's pauses: without quick retries,
// no second attempt would come in these tests.

const PATIENCE = { timeout: 60_000 };

async function start({ fifo = false, mailer = {} } = {}) {
  const folder = await createScratchDirectory();
  onTestFinished(folder.remove);
  const picky = (name: string) => ({
    module: appFile("picky.ts"),
    export: name,
    environment: { FOLDER: folder.path },
  });
  const subscribers = { Mailer: { ...picky("mailer"), ...mailer } };
  const { system, web, stop } = await startWhole({
    ...awsPauses,
    app: { ...app, consumer: picky("consumer"), subscribers },
    fifo,
    concurrency: 1,
    sweepIntervalSeconds: 1,
  });
  onTestFinished(stop);
  const rows = createDirectRows(system.clients.dynamodb);
  const ask = async (path: string, body?: object) => {
    const headers = { "content-type": "application/json" };
    const post = body && { method: "POST", body: JSON.stringify(body), headers };
    return Object(await (await fetch(`${web.url}/api/v1${path}`, post)).json());
  };
  const textOf = (path: string) => (existsSync(path) ? readFileSync(path, "utf8") : "");
  return {
    system,
    ask,
    send(...ids: string[]) {
      const messages = ids.map((id) => toMessage(JSON.stringify({ id, name: "Yamada" })));
      const inOneGroup = messages.map((one) => ({ ...one, group: "g" }));
      return sendMessages(system.clients.sqs, system.messaging.events.url, inOneGroup);
    },
    fix: () => writeFileSync(join(folder.path, "fixed"), ""),
    errors: () => textOf(join(folder.path, "errors")).split("\n").filter(Boolean).sort(),
    log: () => textOf(system.state.path("functions.log")),
    mails: async () =>
      Object.fromEntries((await rows.all("Orders")).map((row) => [row.order_id, row.mails])),
    retryRows: async () => (await rows.all("Ops")).filter(({ kind }) => /retry/.test(`${kind}`)),
    open: async (kind: string) => (await ask(`/dead-letters/list?kind=${kind}`)).items,
  };
}

test.each([false, true])(
  "one failure delays an event by seconds, and onError gets it (FIFO: %s)",
  async (fifo) => {
    const { send, mails, errors, retryRows, log } = await start({ fifo });
    await send("load fails once", "mailer fails once", "last");
    await expect
      .poll(mails, PATIENCE)
      .toEqual({ "load fails once": 1, "mailer fails once": 1, last: 1 });
    await expect.poll(retryRows, PATIENCE).toEqual([]);
    expect(errors()).toEqual([
      "load fails once, asked, RangeError: 503 for Yamada, true",
      "mailer fails once, asked, RangeError: 503 for Yamada, true",
    ]);
    expect(log()).toContain('"warning_code":"on_error_failed"');
    expect(log()).not.toContain("Yamada");
  },
);

test.each([false, true])(
  "after GiveUp, both can be sent again, and each is handled once (FIFO: %s)",
  async (fifo) => {
    const { send, mails, errors, open, ask, fix, log } = await start({ fifo });
    await send("load gives up", "notify fails", "mailer gives up", "last");
    await expect.poll(mails, PATIENCE).toEqual({ last: 1 });
    await expect
      .poll(() => open("undelivered"), PATIENCE)
      .toMatchObject([
        {
          event_id: "mailer gives up",
          subscriber: "Mailer",
          reason: "subscriber_gave_up",
          detail: expect.stringMatching(/^GiveUp: 400 for … \(/),
        },
      ]);
    const reasons = (await open("dead_letter")).map(({ reason }: { reason: string }) => reason);
    expect(reasons.sort()).toEqual(["definition_failed", "given_up"]);
    expect(errors()).toEqual([
      "load gives up, asked, GiveUp: 400 for Yamada, false",
      "mailer gives up, asked, GiveUp: 400 for Yamada, false",
      "notify fails, asked, RangeError: 503 for Yamada, false",
    ]);
    expect(log()).not.toContain("Yamada");

    fix();
    const reason = "It is fixed";
    await ask("/jobs", { action: "dead_letters.redrive", letters: {}, reason });
    await ask("/jobs", { action: "undelivered.resend", letters: { kind: "undelivered" }, reason });
    await expect
      .poll(mails, PATIENCE)
      .toEqual({ "load gives up": 1, "notify fails": 1, "mailer gives up": 1, last: 1 });
    await expect.poll(() => open("undelivered"), PATIENCE).toEqual([]);
  },
);

test("a notification that cannot be moved is retried, and two copies become one row", async () => {
  const { system, send, errors, open, log } = await start();
  // SQS stores the copy, but the subscriber does not learn that.
  const fault = system.faults.add({
    operation: "SendMessageBatch",
    match: ({ parsed }) => JSON.stringify(parsed).includes("given_up_in"),
    fault: { kind: "drop-response" },
  });
  await send("mailer gives up");
  await expect.poll(log, PATIENCE).toContain('"warning_code":"give_up_failed"');
  fault.remove();
  await expect
    .poll(() => errors().map((line) => line.split(", ").at(-1)), PATIENCE)
    .toContain("false");
  expect(errors().at(-1)).toMatch(/true$/);
  await expect.poll(() => open("undelivered"), PATIENCE).toHaveLength(1);
  const { ready, inflight } = system.messaging.inspect(system.messaging.undelivered);
  expect(ready + inflight).toBeGreaterThan(1);
});

test("a subscriber's last attempt is not retried, and its error is kept", async () => {
  const mailer = { maxAttempts: 2, quickRetries: true };
  const { send, errors, open, retryRows } = await start({ mailer });
  await send("mailer fails");
  await expect
    .poll(() => open("undelivered"), PATIENCE)
    .toMatchObject([
      { reason: "subscriber_failed", detail: expect.stringMatching(/^RangeError: 503 for … /) },
    ]);
  expect(errors().map((line) => line.split(", ").at(-1))).toEqual(["false", "true"]);
  await expect.poll(retryRows, PATIENCE).toEqual([]);
});

test("a subscriber with its own maxAttempts keeps its pauses", async () => {
  const { send, retryRows } = await start({ mailer: { maxAttempts: 2 } });
  await send("mailer fails");
  await expect.poll(retryRows, PATIENCE).toHaveLength(1);
  const [{ last_at, next_at, deadline } = {}] = await retryRows();
  const secondsUntil = (time: unknown) =>
    (Date.parse(`${time}`) - Date.parse(`${last_at}`)) / 1_000;
  expect(secondsUntil(next_at)).toBeGreaterThan(170);
  expect(secondsUntil(deadline) - secondsUntil(next_at)).toBeCloseTo(200);
});
