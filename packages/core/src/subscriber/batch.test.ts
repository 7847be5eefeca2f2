import { createQueueRecord } from "@todoke/testing/queue-record";
import { expect, test } from "vitest";
import { createEndOfBatch, handleInGroups } from "./batch.ts";
import { CLAIMED_ELSEWHERE, type SubscriberOutcome } from "./subscriber.ts";

/** The messages `a-1`, `a-2`, `a-3` of one group, and `b-1` of another. */
const deliveries = ["a-1", "a-2", "a-3", "b-1"].map((messageId) => ({
  record: createQueueRecord("{}", { messageId, groupId: messageId.slice(0, 1) }),
  notification: undefined,
}));

const WAITS = { started: ["a-1", "b-1"], retried: ["a-1", "a-2", "a-3"] };
const GOES_ON = { started: ["a-1", "a-2", "a-3", "b-1"], retried: [] };

test.each<[SubscriberOutcome, object]>([
  [{ kind: "given-back", why: "claimed", error: CLAIMED_ELSEWHERE, claimed: true }, WAITS],
  [{ kind: "given-back", why: "handler_failed", error: "503" }, WAITS],
  [{ kind: "given-back", why: "not_yet", error: "No user" }, WAITS],
  [{ kind: "given-back", why: "unavailable", error: "500" }, WAITS],
  [{ kind: "given-up", error: "400" }, GOES_ON],
  [{ kind: "skipped" }, GOES_ON],
])("the rest of a FIFO group after %j", async (first, expected) => {
  const started: string[] = [];
  const handled = await handleInGroups(
    deliveries,
    () => 30_000,
    async ({ record }) => {
      started.push(record.messageId);
      return record.messageId === "a-1" ? first : { kind: "done" };
    },
  );
  const retried = createEndOfBatch(handled, 0).failed.map(({ messageId }) => messageId);
  expect({ started: started.sort(), retried }).toEqual(expected);
});
