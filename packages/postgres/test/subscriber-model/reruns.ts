// Plays a history with a real subscriber and the real `reopenReceipt`, and compares each step with
// rerun-model.ts.
import type { DynamoDBClient, TransactWriteItem, Update } from "@aws-sdk/client-dynamodb";
import { errorText } from "@todoke/core/base/errors";
import { toItem } from "@todoke/core/dynamodb/attribute-value";
import { findReopenObstacle, reopenReceipt } from "@todoke/core/subscriber/reopen";
import { type HandlerContext, handleNotification } from "@todoke/core/subscriber/subscriber";
import { now } from "@todoke/testing/domain";
import type pg from "pg";
import { expect } from "vitest";
import { injectFaults } from "../model/faults.ts";
import type { SqlWorld } from "../world.ts";
import { createSubscriber } from "./deliveries.ts";
import { writes } from "./handler.ts";
import {
  afterCall,
  afterEnd,
  afterReopening,
  answersTo,
  type Delivery,
  type History,
  type Reopening,
  type RerunModel,
  UNHANDLED,
} from "./rerun-model.ts";

/** Each claim has expired by the next step. */
const timeOf = (step: number): number => now + step * 200_000;

/**
 * @param eventId a new one, which is also the name of its jar
 * @returns what has happened in this history
 */
export async function playReruns(
  { aws, postgres }: SqlWorld,
  pool: pg.Pool,
  eventId: string,
  history: History,
): Promise<ReadonlySet<string>> {
  const key = `jars/${eventId}`;
  const isSql = history.database === "Postgres";
  const features = new Set<string>();
  const idempotencyKeys = new Set<string>();
  /** The time of each receipt, so one for each finished run. */
  const receipts = new Set<unknown>();
  /** For each call in `remember`: how many runs had finished before it. */
  const paidAfter: number[] = [];
  let attempts = 0;
  let model = UNHANDLED;

  const rerunOf = (jobId: string) => ({ jobId, handledBy: timeOf(history.handledBy[jobId] ?? 0) });

  function reopen({ job, fault }: Reopening, at: number): Promise<string> {
    const dynamodb = injectFaults({ calls: fault ? { 0: fault } : {} }).through(aws.host.dynamodb);
    const rerun = { ...rerunOf(job), at: timeOf(at) };
    const options = { abortSignal: AbortSignal.timeout(30_000) };
    const inbox = { ...aws.host, dynamodb, tableName: "Inbox" };
    return reopenReceipt(inbox, key, rerun, options).catch(errorText);
  }

  function compareAnswer(answer: string, reopening: Reopening, at: number): void {
    if (!/call failed|answer was lost/.test(answer)) {
      expect(answersTo(model, reopening.job, history), `step ${at}`).toContain(answer);
      for (const feature of featuresOf(model, reopening, answer, history)) features.add(feature);
    }
    model = afterReopening(model, reopening, history);
  }

  async function call({ calls }: Delivery, { once, remember }: HandlerContext): Promise<void> {
    if (calls === "once")
      await once(writes[isSql ? "sqlAdd" : "add"]({ jar: eventId, coins: 1 }, pool));
    if (calls === "refused once")
      await once(writes[isSql ? "sqlTopUp" : "topUp"]({ jar: "missing", coins: 1 }, pool));
    if (calls.endsWith("remember"))
      await remember(() => {
        paidAfter.push(receipts.size);
        if (calls === "failed remember") throw new Error("The shop timed out");
      });
  }

  async function deliver(delivery: Delivery, at: number): Promise<void> {
    const { end, claimFault, isOldVersion, meanwhile } = delivery;
    const down = end === "no receipt" ? ["SET done_at"] : [];
    // An item with committed rows refuses the usual claim, so the second call claims it.
    const calls = claimFault ? { [model.mayHaveRows ? 1 : 0]: claimFault } : {};
    const faults = injectFaults({ calls, down });
    const dynamodb = faults.through(aws.host.dynamodb);
    const subscriber = createSubscriber(
      { dynamodb: isOldVersion ? asOldVersion(dynamodb) : dynamodb, clock: () => timeOf(at) },
      { sqs: aws.host.sqs, queueUrl: "unused" },
    );
    let answer: string | undefined;
    await handleNotification(
      { eventId, eventType: "ordered", subject: undefined, body: {} },
      async (_, context) => {
        attempts += 1;
        idempotencyKeys.add(`${context.idempotencyKey} ${context.idempotencyUuid}`);
        await call(delivery, context).catch(() => undefined);
        answer = meanwhile && (await reopen(meanwhile, at));
        if (end === "crash") faults.injected.add("crash");
        if (end === "throw") throw new Error("The mail service answered 503");
      },
      () => 30_000 - 50 * faults.count(),
      subscriber,
    );
    model = afterCall(model, delivery, history);
    if (meanwhile && answer) {
      compareAnswer(answer, meanwhile, at);
      features.add(`${answer} while the handler runs`);
    }
    model = afterEnd(model, delivery, at);
    if (
      isOldVersion &&
      delivery.calls === "once" &&
      model.jobs.length > 0 &&
      model.receiptAt === at
    )
      features.add("version 0.6 calls once in a later run");
  }

  for (const [at, step] of history.steps.entries()) {
    if ("job" in step) compareAnswer(await reopen(step, at), step, at);
    else await deliver(step, at);

    const item = await aws.rows.get("Inbox", { event_id: key });
    if (item?.done_at !== undefined) receipts.add(item.done_at);
    else expect(item?.used_step, "a mark that version 0.6 would keep").not.toBe("none");
    expect({ doneAt: item?.done_at, attempts, paid: paidAfter.length }, `step ${at}`).toEqual({
      doneAt: model.receiptAt === undefined ? undefined : timeOf(model.receiptAt),
      attempts: model.attempts.length,
      paid: model.paidCalls,
    });
    for (const job of Object.keys(history.handledBy).filter((one) => !model.jobs.includes(one))) {
      const preview = findReopenObstacle(item && toItem(item, "Inbox"), rerunOf(job)) ?? "waiting";
      expect(answersTo(model, job, history), `the preview after step ${at}`).toContain(preview);
    }
  }

  const [jar] = isSql
    ? await postgres.query("select coins from jars where name = $1", [eventId])
    : [await aws.rows.get("Jars", { jar: eventId })];
  expect(jar?.coins ?? 0, "writes of the row").toBe(model.rowWrites);
  expect(new Set(paidAfter).size, "runs with a call in remember").toBeLessThanOrEqual(1);
  expect(receipts.size, "finished runs").toBeLessThanOrEqual(1 + model.jobs.length);
  expect(idempotencyKeys.size, "idempotency keys").toBeLessThanOrEqual(1);
  return features;
}

/** @param state before the job's write */
function featuresOf(
  { jobs, attempts, receiptAt, rowWrites, paidCalls }: RerunModel,
  { job }: Reopening,
  answer: string,
  { database, handledBy }: History,
): string[] {
  const isRepeated = jobs.includes(job);
  const isChosen = receiptAt !== undefined && receiptAt <= (handledBy[job] ?? 0);
  const isPlain = attempts.every((calls) => calls === "nothing");
  const isLastPlain = attempts.at(-1) === "nothing";
  return Object.entries({
    "for a new job": !isRepeated,
    "for a second job": !isRepeated && jobs.length > 0,
    "for a repeated write": isRepeated,
    "for a repeated write after its run": isRepeated && isChosen && isPlain,
    "for a repeated write after another job's run": isRepeated && isChosen && jobs.at(-1) !== job,
    "after a failed attempt": !isRepeated && attempts.length > jobs.length + 1,
    "after a call in an earlier attempt": isLastPlain && !isPlain,
    [`after a later run has written to ${database}`]: jobs.length > 0 && rowWrites === 1,
    "after a later run has paid": jobs.length > 0 && paidCalls > 0,
  }).flatMap(([feature, isReached]) => (isReached ? `${answer} ${feature}` : []));
}

/** Version 0.6 makes the same writes, without these two columns. */
function asOldVersion(dynamodb: DynamoDBClient): DynamoDBClient {
  function send(
    command: { input: Update & { TransactItems?: TransactWriteItem[] } },
    options: object,
  ) {
    const { input } = command;
    for (const update of input.TransactItems?.flatMap((one) => one.Update ?? []) ?? [input])
      for (const column of ["used_step", "plain_attempts"]) {
        const assignment = `${column} = :${column}`;
        const withComma = new RegExp(`, ${assignment}|${assignment}, `);
        update.UpdateExpression = update.UpdateExpression?.replace(withComma, "");
        delete update.ExpressionAttributeValues?.[`:${column}`];
      }
    return Object(dynamodb).send(command, options);
  }
  return Object.create(dynamodb, { send: { value: send } });
}
