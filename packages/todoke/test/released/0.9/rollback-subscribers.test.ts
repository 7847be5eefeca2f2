// A subscriber's unfinished notifications pass through an upgrade from 0.9, a rollback to it, and
// the next upgrade. This builds 0.9 from the git history.
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { close, listen } from "@todoke/local/base/server";
import { writeInto } from "@todoke/testing/manual";
import { expect, onTestFinished, test } from "vitest";
import { addRelease, hasRelease } from "../../release.ts";
import { configuration, invoice, openStage } from "../../stage.ts";

/** Each event counts up a row of its own, so a second write would show. */
const toHandler = (mailUrl: string) => `
import { Resource } from "sst";
import { createSubscriber } from "todoke/subscriber";

export const handler = createSubscriber({
  async on({ eventId }, { once, idempotencyUuid }) {
    async function mail() {
      const body = JSON.stringify({ eventId, idempotencyUuid });
      const response = await fetch("${mailUrl}", { method: "POST", body });
      if (response.ok) return;
      if (eventId === "killed") process.exit(1);
      throw new Error("The mail service is down");
    }
    const count = { UpdateExpression: "ADD writes :one", ExpressionAttributeValues: { ":one": 1 } };
    if (eventId === "mail first") await mail();
    await once([{ Update: { TableName: Resource.Billing.name, Key: { pk: eventId }, ...count } }]);
    if (eventId !== "mail first") await mail();
  },
});`;

const IDS = ["failed", "killed", "mail first"];

test.runIf(process.env.CI || hasRelease("0.9"))(
  "0.9 neither doubles committed rows nor loses their email, and an upgrade keeps idempotencyUuid",
  { timeout: 900_000 },
  async () => {
    let isMailUp = false;
    const requests: { eventId: string; idempotencyUuid: string; isSent: boolean }[] = [];
    const mailService = createServer(async (request, response) => {
      requests.push({ ...Object(await json(request)), isSent: isMailUp });
      response.writeHead(isMailUp ? 200 : 503).end();
    });
    const mailUrl = `http://127.0.0.1:${await listen(mailService, [0])}/`;
    onTestFinished(() => close(mailService));
    const stage = await openStage();
    onTestFinished(stage.close);
    const { api } = stage;
    const install = await addRelease(stage.app, "0.9");
    writeInto(stage.app, "src/statistics.ts", toHandler(mailUrl));
    const subscriber = 'handler: "src/statistics.handler",';
    writeInto(stage.app, "sst.config.ts", configuration.replace(subscriber, "$& maxAttempts: 3,"));

    async function deploy(version: "0.9" | "today") {
      install(version);
      await stage.deploy();
      const isOld = (await api("/system/checks")).version === "0.9.0";
      expect(isOld).toBe(version === "0.9");
    }
    /** @returns `stored_rows` of each open undelivered notification, by event id */
    async function readUndelivered() {
      await stage.drained();
      await stage.sweep();
      const { items } = await api("/dead-letters/list?kind=undelivered");
      return Object.fromEntries(
        items.map(({ event_id, stored_rows }: Record<string, string>) => [
          event_id,
          stored_rows ?? "not stated",
        ]),
      );
    }
    const sendAgain = () => api("/jobs", { action: "undelivered.resend", letters: {} });
    const countWrites = () =>
      Promise.all(
        IDS.map(async (id) =>
          Number((await stage.deployed.row("Billing", "pk", id))?.writes?.N ?? 0),
        ),
      );
    const listSent = () => requests.flatMap(({ eventId, isSent }) => (isSent ? eventId : []));
    const listUuids = (id: string) =>
      requests.flatMap(({ eventId, idempotencyUuid }) => (eventId === id ? idempotencyUuid : []));

    await deploy("0.9");
    await stage.deliver([invoice("mail first", "C-1", 1)]);
    expect(await readUndelivered()).toEqual({ "mail first": "not stated" });
    const attemptsOfOld = listUuids("mail first").length;

    await deploy("today");
    await sendAgain();
    for (const id of ["failed", "killed"]) await stage.deliver([invoice(id, "C-1", 1)]);
    expect(await readUndelivered()).toEqual({
      failed: "committed",
      killed: "committed",
      "mail first": "not stated",
    });
    expect(await countWrites()).toEqual([1, 1, 0]);
    expect(listUuids("mail first").length).toBeGreaterThan(attemptsOfOld);

    // The sweep has moved the clock past the lease of the killed process.
    await deploy("0.9");
    isMailUp = true;
    await sendAgain();
    expect(await readUndelivered()).toEqual({ failed: "not stated", killed: "not stated" });
    expect([await countWrites(), listSent()]).toEqual([[1, 1, 1], ["mail first"]]);

    await deploy("today");
    await sendAgain();
    expect(await readUndelivered()).toEqual({});
    expect([await countWrites(), listSent().toSorted()]).toEqual([[1, 1, 1], IDS]);
    expect(IDS.map((id) => new Set(listUuids(id)).size)).toEqual([1, 1, 1]);
  },
);
