// What a subscriber needs in a trial: its options, and an inbox.
import { randomUUID } from "node:crypto";
import { type Clock, sleep } from "@todoke/core/base/time";
import { createRecorder } from "@todoke/core/recording/record";
import { withSql } from "@todoke/core/recording/sql";
import type { Dispatcher } from "@todoke/core/subscriber/dispatch";
import { optionsOfHandlers, type SubscriberHandler } from "@todoke/lambda/create-subscriber";
import { checkSubscriberOptions } from "@todoke/lambda/options";
import type { TestTables } from "./test-tables.ts";

export interface TestSubscriber extends Pick<Dispatcher, "on"> {
  readonly name?: string | undefined;
}

/**
 * @param call the name of the function that has got the subscriber
 * @throws TypeError unless it is a result of `createSubscriber`, or valid options for it
 */
export function readSubscriber(
  call: string,
  subscriber: SubscriberHandler | TestSubscriber,
): TestSubscriber {
  const options = typeof subscriber === "function" ? optionsOfHandlers.get(subscriber) : subscriber;
  if (options === undefined) {
    throw new TypeError("Pass the result of createSubscriber without a wrapper, or its options.");
  }
  checkSubscriberOptions(call, options);
  return options;
}

export async function openSubscriberInbox(
  { dynamodb, tableKeys, prepareRecorder }: TestTables,
  tableName: string,
  clock: Clock,
) {
  const inbox = { dynamodb, tableName, tableKeys, clock, sleep, random: Math.random };
  // For rows in Postgres. Receipts there outlive this call, so a new component name keeps calls
  // independent.
  const sql = { ...inbox, component: `trySubscriber/${randomUUID()}`, claimed: true };
  const recorder = await prepareRecorder(withSql(createRecorder(inbox), sql), tableName);
  return { ...inbox, recorder };
}
