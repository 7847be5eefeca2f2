import { buildOrder, registry } from "@todoke/testing/domain";
import { expect, test } from "vitest";
import { planWrites } from "../recording/plan.ts";
import { dryRun } from "./dry-run.ts";

const consumer = {
  registry: { ...registry, ignore: ["ping"] },
  clock: () => 0,
  recorder: {
    plan: (row: never, writes: never) => planWrites(row, writes, false, { tableName: "Inbox" }),
    findDuplicates: async (events: { eventId: string }[]) =>
      events.map(({ eventId }) => (eventId === "old" ? { kind: "duplicate" } : undefined)),
  },
};
const ping = { type: "ping", data: {} };
const message = (body: object) => ({ body: JSON.stringify(body), messageAttributes: {} });
const ask = (request: object) => dryRun(request as never, () => 30_000, consumer as never);

test("a check tells ignored events from valid ones", async () => {
  expect(await ask({ todokeDryRun: message([ping, buildOrder("new")]) })).toMatchObject({
    events: [{ result: "ignored" }, { result: "valid", event_id: "new" }],
  });
});

test("a message is recorded if all its events are, apart from ignored ones", async () => {
  const bodies = [[buildOrder("old"), ping], [buildOrder("old"), buildOrder("new")], ping];
  expect(await ask({ todokeAreRecorded: bodies.map(message) })).toEqual({
    recorded: [true, false, false],
  });
});
