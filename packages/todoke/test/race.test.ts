// "Sent with the commit" with the packed file: real producers, `todoke start` and a Postgres server.
// TODOKE_TEST_SEED gives the producers another order of their stories.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import { GetQueueAttributesCommand } from "@aws-sdk/client-sqs";
import { sha256Hex } from "@todoke/core/messages/fingerprint";
import { pass, startGateway } from "@todoke/local/faults/gateway";
import { asRecords } from "@todoke/local/faults/wire";
import type { EventOutcome } from "@todoke/local/lambda/function-log";
import { startPgBouncer, usesPgBouncer } from "@todoke/testing/postgres/pgbouncer";
import { hasRealPostgres, startPostgres, type TestPostgres } from "@todoke/testing/postgres/server";
import { beforeAll, expect, onTestFinished, test } from "vitest";
import { type Attempt, installShop, type Shop, startShop, TABLES } from "./race-app.ts";

const SEED = process.env.TODOKE_TEST_SEED ?? "1";
const PATIENT = { timeout: 90_000 };

let app: string;
beforeAll(async () => {
  app = mkdtempSync(join(tmpdir(), "todoke-race-"));
  await installShop(app);
  return () => rmSync(app, { recursive: true, force: true });
});

async function startDatabase(): Promise<TestPostgres> {
  const postgres = await startPostgres();
  onTestFinished(postgres.stop);
  await postgres.query(TABLES);
  return postgres;
}

async function count(postgres: TestPostgres) {
  const [counts] = await postgres.query(`select
    (select count(*)::int from orders) as commits,
    (select count(*)::int from (table orders except table applied) one) as "commits without their event",
    (select count(*)::int from (table applied except table orders) one) as "events without their commit",
    (select (count(*) - count(distinct id))::int from applied) as "applied twice"`);
  return counts;
}

const NO_FAULT = {
  "commits without their event": 0,
  "events without their commit": 0,
  "applied twice": 0,
};

interface Story extends Omit<Attempt, "id" | "attempt"> {
  /** For each producer. */
  readonly times: number;
  /** What `send` and the last statement answer, or how the producer ends. */
  readonly result: string;
  /** The app then commits the same id with other content. */
  readonly triesAgain?: true;
}

const SIGKILL = "exit 137";
const COMMIT: Story = { times: 60, result: "sent, COMMIT" };
const STORIES: readonly Story[] = [
  COMMIT,
  { times: 10, end: "rollback", result: "sent, ROLLBACK" },
  { times: 10, end: "rollback", triesAgain: true, result: "sent, ROLLBACK" },
  { times: 10, savepoint: "release", result: "sent, COMMIT" },
  { times: 10, savepoint: "rollback to", result: "sent, COMMIT" },
  { times: 2, waitsFor: "consumer", result: "sent, COMMIT" },
  { times: 2, waitsFor: "consumer", end: "rollback", result: "sent, ROLLBACK" },
  { times: 2, sendFails: "invalid", result: "SendRefused, ROLLBACK" },
  { times: 2, sendFails: "refused", result: "SendFailed, ROLLBACK" },
  { times: 2, sendFails: "unanswered", result: "SendFailed, ROLLBACK" },
  { times: 1, killed: "before its end", result: SIGKILL },
  { times: 1, killed: "after its end", result: SIGKILL },
  { times: 1, waitsFor: "server crash", result: "disconnected" },
];

function shuffledStories(producer: string): readonly Story[] {
  return STORIES.flatMap((story) => Array.from({ length: story.times }, () => story))
    .map((story, index) => ({ story, place: sha256Hex(`${SEED} ${producer} ${index}`) }))
    .sort((a, b) => a.place.localeCompare(b.place))
    .map(({ story }) => story);
}

/** Stands between the producers and SQS, and fails the messages that ask for it. */
async function startFaultySqs({ endpoint }: Shop) {
  const gateway = await startGateway({
    engines: { sqs: endpoint, sns: endpoint, dynamodb: endpoint },
  });
  onTestFinished(gateway.stop);
  const sqs = { url: gateway.endpointFor("producer"), queueUrl: "" };
  gateway.onCall(({ phase, parsed }) => {
    sqs.queueUrl = String(parsed.QueueUrl);
    const { sendFails } = JSON.parse(String(asRecords(parsed.Entries)[0]?.MessageBody)).event;
    const fails = sendFails === (phase === "request" ? "refused" : "unanswered");
    return fails ? { kind: "dropConnection" } : pass;
  });
  return sqs;
}

async function messagesIn({ sqs }: Shop, QueueUrl: string): Promise<number> {
  const command = new GetQueueAttributesCommand({ QueueUrl, AttributeNames: ["All"] });
  const { Attributes: all = {} } = await sqs.send(command);
  return (
    Number(all.ApproximateNumberOfMessages) + Number(all.ApproximateNumberOfMessagesNotVisible)
  );
}

/** What the consumer has logged for each delivery. */
const deliveriesIn = (shop: Shop): EventOutcome[] =>
  shop
    .lines("functions.log")
    .filter((line) => line.includes('"event_id"'))
    .map((line) => JSON.parse(line));

/** Whether Postgres has answered the consumer's question about this event. */
const hasChecked = (shop: Shop, id: string): boolean =>
  deliveriesIn(shop).some(({ event_id, why }) => event_id === id && why !== "unavailable");

test.runIf(usesPgBouncer)(
  "racing producers leave no commit without its event, and no event without its commit",
  { timeout: 400_000 },
  async () => {
    const postgres = await startDatabase();
    const bouncer = await startPgBouncer(postgres.url);
    onTestFinished(bouncer.stop);
    const shop = await startShop(app, ".todoke/race", postgres.url);
    const sqs = await startFaultySqs(shop);

    let crashes = Promise.resolve();
    async function crashServer(): Promise<void> {
      // Only the recovery from a crash empties an unlogged table.
      await postgres.query("create unlogged table witness as select 1");
      await postgres.crash();
      expect(await postgres.query("table witness")).toEqual([]);
      await postgres.query("drop table witness");
    }
    const waitsFor = {
      consumer: (id: string) => expect.poll(() => hasChecked(shop, id), PATIENT).toBe(true),
      "server crash"() {
        crashes = crashes.then(crashServer);
        return crashes;
      },
    };

    /** @returns the stories of this producer by order id, if they had their result */
    async function produce(name: string, databaseUrl: string) {
      const played = new Map<string, Story>();
      let tell = shop.startProducer(databaseUrl, sqs.url);
      let attempt = 0;
      // The crash that another producer has asked for interrupts this one too. It then tries again.
      async function play(id: string, story: Story): Promise<string> {
        for (let tries = 0; tries < 200; tries++) {
          attempt += 1;
          let result = await tell({ ...story, id, attempt });
          if (result === "waits" && story.waitsFor) {
            await waitsFor[story.waitsFor](id);
            result = await tell("continue");
            if (result === story.result) return result;
          }
          if (result === SIGKILL) tell = shop.startProducer(databaseUrl, sqs.url);
          if (result !== "disconnected") return result;
          await wait(200);
        }
        throw new Error(`${name} cannot reach Postgres`);
      }
      for (const [index, story] of shuffledStories(name).entries()) {
        const id = `${name}-${index}`;
        if ((await play(id, story)) === story.result) played.set(id, story);
        if (story.triesAgain) await play(id, COMMIT);
      }
      return played;
    }

    const routes = await Promise.all(
      Object.entries({ direct: postgres.url, pgbouncer: bouncer.url }).map(async ([name, url]) => {
        const both = await Promise.all([produce(`${name}1`, url), produce(`${name}2`, url)]);
        return both.flatMap((played) => [...played]);
      }),
    );
    await expect.poll(() => messagesIn(shop, sqs.queueUrl), PATIENT).toBe(0);

    // Each of four producers commits 60 + 10 + 10 + 2 + 1 orders.
    expect(await count(postgres)).toEqual({ ...NO_FAULT, commits: 332 });
    expect((await shop.api("/dead-letters/list")).items).toEqual([]);
    const orders = await postgres.query("table orders");
    const published = () =>
      shop.lines("announcements.jsonl").map((line) => JSON.parse(JSON.parse(line).Message));
    const asSet = (rows: typeof orders) => new Set(rows.map((row) => `${row.id} ${row.attempt}`));
    await expect.poll(() => asSet(published()), PATIENT).toEqual(asSet(orders));

    // Each fault has happened, with and without PgBouncer, and the consumer has met it.
    const deliveries = deliveriesIn(shop);
    for (const played of routes) {
      expect(new Set(played.map(([, story]) => story))).toEqual(new Set(STORIES));
      const met = (isWanted: (story: Story) => boolean) => {
        const ids = new Set(played.filter(([, story]) => isWanted(story)).map(([id]) => id));
        const its = deliveries.filter(({ event_id }) => ids.has(event_id ?? ""));
        return its.flatMap(({ outcome, why }) => [outcome, why]);
      };
      expect(met(({ waitsFor, end }) => waitsFor === "consumer" && !end)).toContain(
        "not_committed",
      );
      expect(met(({ waitsFor }) => waitsFor === "server crash")).toContain("rolled-back");
      expect(met(({ sendFails }) => sendFails === "unanswered")).toContain("rolled-back");
      expect(met(({ killed }) => killed === "before its end")).toContain("rolled-back");
      expect(met(({ savepoint }) => savepoint === "rollback to")).toContain("rolled-back");
    }
  },
);

test.runIf(hasRealPostgres)(
  "a consumer with the wrong database says so, and after the fix each commit is applied once",
  { timeout: 400_000 },
  async () => {
    const [right, wrong] = await Promise.all([startDatabase(), startDatabase()]);
    let shop = await startShop(app, ".todoke/wrong", wrong.url);
    const causes = async () =>
      (await shop.api("/overview")).causes.map(({ code }: { code: string }) => code);
    const deadLetters = async (status: string) =>
      (await shop.api(`/dead-letters/list?status=${status}`)).items.length;

    const tell = shop.startProducer(right.url);
    expect(await tell({ id: "never", attempt: 1, end: "rollback" })).toBe("sent, ROLLBACK");
    for (const id of "ABCDEF") expect(await tell({ id, attempt: 1 })).toBe("sent, COMMIT");
    await expect.poll(async () => (await shop.api("/retrying")).total, PATIENT).toBe(7);
    await expect.poll(causes, PATIENT).toContain("commit_unknown");
    expect(await deadLetters("discarded")).toBe(0);
    expect(await count(right)).toMatchObject({ "commits without their event": 6 });
    expect(
      await wrong.query("select id from applied union all select event_id from todoke_receipts"),
    ).toEqual([]);

    await shop.stop();
    shop = await startShop(app, ".todoke/wrong", right.url);
    // No operator acts.
    const twoMinutes = { ...PATIENT, timeout: 200_000 };
    await expect.poll(() => count(right), twoMinutes).toEqual({ ...NO_FAULT, commits: 6 });
    await expect.poll(() => deadLetters("discarded"), twoMinutes).toBe(1);
    expect(await deadLetters("open")).toBe(0);
    await expect.poll(causes, PATIENT).not.toContain("commit_unknown");
  },
);
