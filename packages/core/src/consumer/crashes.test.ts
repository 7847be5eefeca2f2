import { createQueueRecord } from "@todoke/testing/queue-record";
import { expect, test } from "vitest";
import { type Crashes, withQuarantine } from "./crashes.ts";

test("groups with crashes go last, one message at a time, and stop at a failure", async () => {
  const counts = new Map(Object.entries({ a1: 5, b2: 1 }));
  const log: string[] = [];
  const crashes: Crashes = {
    countCrashes: async (ids) => {
      log.push(`count ${ids}`);
      return counts;
    },
    markInProgress: async (messages) => void log.push(`mark ${[...messages]}`),
    clear: async (ids) => void log.push(`clear ${ids}`),
    restartAfterProgress: async () => undefined,
  };
  const records = ["a1", "b1", "b2", "b3", "c1", "d1"].map((messageId) =>
    createQueueRecord("", {
      messageId,
      groupId: messageId.charAt(0),
      receiveCount: messageId === "d1" ? 2 : 3,
    }),
  );
  const { results, blocked } = await withQuarantine(
    records,
    () => 30_000,
    crashes,
    async (some, crashCount) => {
      const ids = some.map(({ messageId }) => messageId);
      log.push(`${crashCount === 5 ? "refuse" : "process"} ${ids}`);
      return { failedMessageIds: ids.filter((id) => id === "b2") };
    },
  );
  expect(log).toEqual([
    "count a1,b1,b2,b3,c1",
    ...["mark c1,0", "process c1,d1", "clear c1"],
    ...["mark b1,0", "process b1", "clear b1"],
    ...["mark b2,1", "process b2", "clear b2"],
    "refuse a1",
  ]);
  expect(results.flatMap(({ failedMessageIds }) => failedMessageIds)).toEqual(["b2"]);
  expect(blocked).toEqual([records[3]]);
});
