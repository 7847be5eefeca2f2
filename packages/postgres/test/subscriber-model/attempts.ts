// Plays a history with a real subscriber, and compares each delivery with attempt-model.ts.
import { randomUUID } from "node:crypto";
import { setImmediate } from "node:timers/promises";
import { type DynamoDBClient, TransactWriteItemsCommand } from "@aws-sdk/client-dynamodb";
import { GiveUp, NotYet } from "@todoke/core";
import { WriteRefused } from "@todoke/core/base/errors";
import { toItem } from "@todoke/core/dynamodb/attribute-value";
import { findStoredRows } from "@todoke/core/subscriber/stored-rows";
import { type HandlerContext, handleNotification } from "@todoke/core/subscriber/subscriber";
import { now } from "@todoke/testing/domain";
import type pg from "pg";
import { expect } from "vitest";
import { z } from "zod";
import { transaction } from "../../src/pg.ts";
import { injectFaults, withSqlFault } from "../model/faults.ts";
import type { SqlWorld } from "../world.ts";
import {
  afterDelivery,
  type Delivery,
  type History,
  type Row,
  type Seen,
  type Step,
  UNTRIED,
} from "./attempt-model.ts";
import { createSubscriber } from "./deliveries.ts";
import { clientOf, createQueue } from "./queues.ts";

const OUTCOMES = {
  done: "done",
  skipped: "skipped",
  "given-back": "retry",
  "given-up": "undelivered",
} satisfies Record<string, Seen["outcome"]>;

const schema = z.object({ id: z.string() });

/** In Postgres's protocol, a query is `Q`, four bytes of length, and its text. */
const COMMIT = /^Q.{4}commit/is;

/** @returns the rules of the model that have applied */
export async function playAttempts(
  { aws, postgres, relay }: SqlWorld,
  pool: pg.Pool,
  history: History,
): Promise<readonly string[]> {
  const eventId = randomUUID();
  const events = createQueue("events", false);
  const told: Row[] = [];
  let emails = 0;
  let paidCalls = 0;

  function buildWrites(row: Row | "second", isAllowed: boolean) {
    const jar = `${eventId}/${row}`;
    if (history.databases[row === "debt" ? "debt" : "charge"] === "Postgres") {
      return transaction(pool, async (tx) => {
        await tx.query(
          "insert into jars values ($1, 1) on conflict (name) do update set coins = jars.coins + 1",
          [jar],
        );
        if (!isAllowed) throw new WriteRefused("No funds");
      });
    }
    const Update = {
      TableName: "Jars",
      Key: { jar },
      UpdateExpression: `ADD coins :one SET is_${row} = :one`,
      ExpressionAttributeValues: { ":one": 1 },
      ConditionExpression: isAllowed ? undefined : "attribute_exists(funds)",
    };
    return [{ Update }];
  }

  async function deliver(delivery: Delivery, time: number): Promise<Seen["outcome"]> {
    const { steps, end, crashes, hasFunds, commitFault, isSqsDown } = delivery;
    const down = [end === "no receipt" && "SET done_at", isSqsDown && "SendMessage"];
    const faults = injectFaults({ down: down.filter((text) => text !== false) });
    const commits = failCommits(faults.through(aws.host.dynamodb), aws.host.dynamodb, commitFault);
    const crash = () => crashes && faults.injected.add("crash");
    let hasLostSqlCommit = () => false;

    async function charge(step: Step, { once }: HandlerContext): Promise<void> {
      try {
        const row = step === "decline" ? "decline" : "charge";
        commits.isArmed = hasFunds || row === "decline";
        await once(buildWrites(row, commits.isArmed));
        told.push(row);
      } catch (error) {
        if (!(error instanceof WriteRefused && error.isFinal)) throw error;
        if (step === "charge or throw" || step === "decline") throw error;
        if (step === "charge or wait") throw new NotYet("No funds");
        commits.isArmed = true;
        await once(buildWrites("debt", true));
        told.push("debt");
      }
    }

    async function take(step: Step, context: HandlerContext): Promise<unknown> {
      if (step === "order" || step === "decline" || step.startsWith("charge"))
        return charge(step, context);
      if (step === "second once") return context.once(buildWrites("second", true));
      if (step === "remember") return context.remember(() => ++paidCalls);
      if (step === "email") return setImmediate(++emails);
      if (step === "read") return listRows();
      const [type = ""] = step.split("/");
      return context.send({ type, schema, eventId: ({ id }) => id }, { id: step });
    }

    async function handle(_: unknown, context: HandlerContext): Promise<void> {
      try {
        for (const step of steps) await take(step, context);
      } catch (error) {
        if (commits.hasFailed || hasLostSqlCommit()) crash();
        throw error;
      }
      if (crash() || end === "throw") throw new Error("The mail service answered 503");
      if (end === "NotYet") throw new NotYet("No address");
      if (end === "GiveUp") throw new GiveUp("The address is invalid");
    }

    const subscriber = createSubscriber(
      { dynamodb: commits.dynamodb, clock: () => time },
      { sqs: faults.through(clientOf(events, events)), queueUrl: events.url },
    );
    const fault = commitFault === "not arrived" ? "disconnect" : "lose-answer";
    if (commitFault) hasLostSqlCommit = () => !relay.hasUnusedFault();
    const { kind } = await withSqlFault(
      commitFault ? { sql: { at: COMMIT, fault } } : {},
      relay,
      pool,
      () =>
        handleNotification(
          { eventId, eventType: "ordered", subject: undefined, body: {} },
          handle,
          () => 30_000 - 50 * faults.count(),
          subscriber,
          { messageId: randomUUID(), moveToUndelivered: async () => undefined },
        ),
    );
    await commits.deliverLate();
    return OUTCOMES[kind];
  }

  /** Each row as often as it was written. */
  async function listRows(): Promise<string[]> {
    const text = "select name as jar, coins from jars where starts_with(name, $1)";
    const items = ["charge", "decline", "debt", "second"].map((row) =>
      aws.rows.get("Jars", { jar: `${eventId}/${row}` }),
    );
    return [...(await Promise.all(items)), ...(await postgres.query(text, [eventId]))].flatMap(
      (row) => Array(Number(row?.coins ?? 0)).fill(String(row?.jar).split("/")[1]),
    );
  }

  let model = UNTRIED;
  for (const [index, planned] of history.deliveries.entries()) {
    const delivery = model.seen.rows.length > 0 ? { ...planned, commitFault: undefined } : planned;
    // Each claim has expired by the next delivery.
    const outcome = await deliver(delivery, now + index * 200_000);
    model = afterDelivery(model, delivery, history);
    const item = (await aws.rows.get("Inbox", { event_id: `jars/${eventId}` })) ?? {};
    const rows = await listRows();
    const sent = events.records().map(({ body }) => JSON.parse(body).data.id);
    const hasReceipt = item.done_at !== undefined;
    expect(
      { outcome, rows, told, sent, emails, paidCalls, hasReceipt },
      `delivery ${index}`,
    ).toEqual(model.seen);

    if (hasReceipt) continue;
    const forOperators = findStoredRows(toItem(item, "Inbox"));
    expect(forOperators !== undefined, "operators see rows").toBe(model.assumed !== undefined);
    if (rows.length === 0) expect(forOperators).not.toBe("committed");
    else expect(item.claimed_until, "what lets version 0.9 claim the item").toBeUndefined();
  }
  return model.features;
}

/**
 * While it is armed, each transaction meets the fault.
 *
 * @param direct works even after a crash
 */
function failCommits(
  client: DynamoDBClient,
  direct: DynamoDBClient,
  fault: Delivery["commitFault"],
) {
  let late: TransactWriteItemsCommand | undefined;
  const sendDirectly = (command: TransactWriteItemsCommand) =>
    direct.send(command, { abortSignal: AbortSignal.timeout(30_000) });
  async function send(command: object, options: object) {
    if (!(command instanceof TransactWriteItemsCommand && fault && commits.isArmed))
      return Object(client).send(command, options);
    if (fault === "lost answer" && !commits.hasFailed) await sendDirectly(command);
    if (fault === "late") late ??= command;
    commits.hasFailed = true;
    throw new Error("The answer was lost");
  }
  const dynamodb: DynamoDBClient = Object.create(client, { send: { value: send } });
  const commits = {
    dynamodb,
    isArmed: false,
    hasFailed: false,
    deliverLate: () => late && sendDirectly(late),
  };
  return commits;
}
