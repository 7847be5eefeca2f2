import {
  ConditionalCheckFailedException,
  type DynamoDBClient,
  UpdateItemCommand,
} from "@aws-sdk/client-dynamodb";
import { abortBefore, type Clock, type Sleep, type TimeLeft } from "@todoke/core/base/time";

/**
 * Slack accepts one message a second per webhook. Lambda runs several instances, so they share the
 * time of the next allowed post in one item of the subscriber's inbox.
 *
 * @see https://docs.slack.dev/apis/web-api/rate-limits
 */
export interface Pace {
  /** Waits until this caller may post. @returns false if that is later than `timeLeft` allows */
  takeTurn(timeLeft: TimeLeft): Promise<boolean>;
  /** Makes all instances wait. It never shortens a wait. */
  pause(milliseconds: number, timeLeft: TimeLeft): Promise<void>;
}

interface PaceOptions {
  readonly dynamodb: DynamoDBClient;
  readonly tableName: string;
  readonly clock: Clock;
  readonly sleep: Sleep;
}

const INTERVAL_MILLISECONDS = 1_000;

/** The keys of notifications contain a slash, so none can be equal to this. */
const KEY = { event_id: { S: "slack-rate-limit" } };

export function createPace({ dynamodb, tableName, clock, sleep }: PaceOptions): Pace {
  /**
   * Stores `next` as the time of the next allowed post, unless the stored time is after `latest`.
   *
   * @returns undefined if `next` was stored; otherwise the stored time
   */
  async function setNext(next: number, latest: number, timeLeft: TimeLeft) {
    try {
      await dynamodb.send(
        new UpdateItemCommand({
          TableName: tableName,
          Key: KEY,
          UpdateExpression: "SET next_post_at = :next",
          ConditionExpression: "attribute_not_exists(next_post_at) OR next_post_at <= :latest",
          ExpressionAttributeValues: { ":next": { N: `${next}` }, ":latest": { N: `${latest}` } },
          ReturnValuesOnConditionCheckFailure: "ALL_OLD",
        }),
        { abortSignal: abortBefore(timeLeft, 0) },
      );
      return undefined;
    } catch (error) {
      if (!(error instanceof ConditionalCheckFailedException)) throw error;
      return Number(error.Item?.next_post_at?.N ?? next);
    }
  }
  return {
    async takeTurn(timeLeft) {
      // Turns are not reserved in advance: a Retry-After must also stop callers that are waiting.
      while (timeLeft() > 0) {
        const now = clock();
        const blockedUntil = await setNext(now + INTERVAL_MILLISECONDS, now, timeLeft);
        if (blockedUntil === undefined) return true;
        if (blockedUntil - clock() >= timeLeft()) break;
        await sleep(Math.max(1, blockedUntil - clock()));
      }
      return false;
    },
    async pause(milliseconds, timeLeft) {
      const until = clock() + milliseconds;
      await setNext(until, until, timeLeft);
    },
  };
}
