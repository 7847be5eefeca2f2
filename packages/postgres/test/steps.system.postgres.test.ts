// The guarantee "steps of a subscriber", with real processes that are killed by SIGKILL. The handler
// of steps-app.ts sends, writes with `once`, emails, buys a label with `remember`, and sends again.
import { hasRealPostgres } from "@todoke/testing/postgres/server";
import { useWorld } from "@todoke/testing/use-world";
import { describe, expect, test } from "vitest";
import { type Database, type Interruption, startStepsSystem } from "./steps-system.ts";

const world = useWorld(startStepsSystem);

/** `before`: the call never reaches AWS. `after`: AWS does the work, and the process gets no answer. */
const killAt = (when: "before" | "after", operation: string, text: string): Interruption => ({
  at: "AWS",
  rule: {
    operation,
    match: ({ body }) => body.includes(text),
    fault: { kind: when === "before" ? "refuse" : "drop-response" },
  },
});

type Case = readonly [
  name: string,
  interruption: Interruption,
  /** The rows that the first attempt leaves. */
  rows: number,
  /** In both attempts together. */
  emails: number,
  labels: number,
];

const AT_THE_COMMIT: Record<Database, readonly Case[]> = {
  DynamoDB: [
    ["a kill before the commit", killAt("before", "TransactWriteItems", "/booked"), 0, 1, 1],
    ["a kill after the commit", killAt("after", "TransactWriteItems", "/booked"), 1, 1, 1],
  ],
  Postgres: [
    [
      "a kill before the transaction is noted",
      killAt("before", "UpdateItem", ":sql_call"),
      0,
      1,
      1,
    ],
    ["a kill after the transaction is noted", killAt("after", "UpdateItem", ":sql_call"), 0, 1, 1],
    ["a kill before the commit", { at: "COMMIT", arrives: false }, 0, 1, 1],
    ["a kill during the commit", { at: "COMMIT", arrives: true }, 1, 1, 1],
  ],
};

/** The shortest timeout is ten seconds. So `npm test`, which uses PGlite, leaves this to the part `postgres`. */
const TIMEOUT: Case = ["a timeout in the email", { at: "mail", fault: "no answer" }, 1, 1, 1];

const AFTER_THE_RECEIPT = killAt("after", "UpdateItem", "SET done_at");

const listCases = (database: Database): readonly Case[] => [
  ["a kill before the claim", killAt("before", "UpdateItem", "ADD attempts"), 0, 1, 1],
  ["a kill after the claim", killAt("after", "UpdateItem", "ADD attempts"), 0, 1, 1],
  ["a kill before the first send", killAt("before", "SendMessageBatch", "order.seen"), 0, 1, 1],
  ["a kill after the first send", killAt("after", "SendMessageBatch", "order.seen"), 0, 1, 1],
  ...AT_THE_COMMIT[database],
  ["a kill before the email", { at: "mail", fault: "kill before" }, 1, 1, 1],
  ["a failed email", { at: "mail", fault: "status 503" }, 1, 1, 1],
  ...(hasRealPostgres ? [TIMEOUT] : []),
  // From here on the retry repeats the email, because it is a plain call.
  ["a kill after the email", { at: "mail", fault: "kill after" }, 1, 2, 1],
  ["a kill in the call of remember", { at: "shop", fault: "kill after" }, 1, 2, 2],
  ["a kill before its result is stored", killAt("before", "UpdateItem", "SET remembered"), 1, 2, 2],
  ["a kill after its result is stored", killAt("after", "UpdateItem", "SET remembered"), 1, 2, 1],
  ["a kill before the last send", killAt("before", "SendMessageBatch", "label.bought"), 1, 2, 1],
  ["a kill after the last send", killAt("after", "SendMessageBatch", "label.bought"), 1, 2, 1],
  ["a kill before the receipt", killAt("before", "UpdateItem", "SET done_at"), 1, 2, 1],
  ["a kill after the receipt", AFTER_THE_RECEIPT, 1, 1, 1],
];

describe.each(["DynamoDB", "Postgres"] as const)("with rows in %s", (database) => {
  test.each(listCases(database))(
    "the rows are written once, and the handler runs to its end, after %s",
    async (name, interruption, rows, emails, labels) => {
      const id = `${database} ${name}`.replaceAll(" ", "-");
      const killsBefore = world.countKills();
      await world.deliverAndInterrupt(id, database, interruption);
      expect(world.countKills() - killsBefore).toBe(name.startsWith("a kill") ? 1 : 0);
      await expect.poll(() => world.countRows(id, database)).toBe(rows);
      expect(await world.hasReceipt(id), "the receipt").toBe(interruption === AFTER_THE_RECEIPT);

      await world.redeliver();
      expect({
        rows: await world.countRows(id, database),
        emails: world.countAccepted("mail", id),
        labels: world.countAccepted("shop", id),
        followUps: await world.countFollowUps(id),
        hasReceipt: await world.hasReceipt(id),
        hasFailures: await world.hasFailures(),
      }).toEqual({
        rows: 1,
        emails,
        labels,
        followUps: [1, 1],
        hasReceipt: true,
        hasFailures: false,
      });
    },
  );
});
