import { globSync, readFileSync } from "node:fs";
import { resolve } from "node:path";
import { expect, test } from "vitest";
import { flags, kinds, type OpsRow, toEventInMessageId } from "./kinds.ts";
import { parseOpsItem, toOpsItem } from "./store.ts";

const root = resolve(import.meta.dirname, "../../../..");
const read = (path: string) => readFileSync(resolve(root, path), "utf8");

const NOW = 1_800_000_000_999;
const TTL = {
  1: "1800086400",
  2: "1800172800",
  7: "1800604800",
  8: "1800691200",
  14: "1801209600",
  15: "1801296000",
  30: "1802592000",
  31: "1802678400",
  400: "1834560000",
};

type Expected = readonly [row: OpsRow, kind: string, id: string, days?: keyof typeof TTL];

// Released versions have stored these keys. The compiler asks for a line for each new kind.
const expected: Record<keyof typeof kinds | keyof typeof flags, Expected> = {
  retry: [kinds.retry("consumer", 0).row("MESSAGE"), "retry 0", "MESSAGE", 15],
  retrySnapshot: [kinds.retrySnapshot(kinds.retry("consumer", 0)), "snapshot retry 0", "-", 1],
  crash: [kinds.crash.row("MESSAGE"), "crash", "MESSAGE", 14],
  crashProgress: [kinds.crashProgress.row("MESSAGE"), "crash_progress", "MESSAGE", 14],
  missingRow: [kinds.missingRow.row("MESSAGE"), "missing_row", "MESSAGE", 14],
  notYet: [kinds.notYet.row("MESSAGE"), "not_yet", "MESSAGE", 14],
  sqlCommit: [kinds.sqlCommit("EVENT"), "sql_commit EVENT", "-", 30],
  consumerSignal: [kinds.consumerSignal.row("sns"), "consumer signal", "sns ", 15],
  subscriberFailure: [kinds.subscriberFailure.row("MESSAGE"), "subscriber failure", "MESSAGE", 15],
  subscriberProgress: [kinds.subscriberProgress.row("QUEUE"), "subscriber progress", "QUEUE"],
  lostWork: [
    kinds.lostWork.row("SUBSCRIBER", "CODE", "TYPE"),
    "subscriber or consumer warning",
    "SUBSCRIBER CODE TYPE",
    31,
  ],
  subscriberInbox: [kinds.subscriberInbox.row("TABLE"), "subscriber_inbox", "TABLE"],
  copy: [kinds.copy("MESSAGE"), "copy MESSAGE", "-", 400],
  refusedFollowUp: [kinds.refusedFollowUp("HASH"), "refused_follow_up HASH", "-", 400],
  redriveResult: [
    kinds.redriveResult.row("TIME", "ROW", "HASH"),
    "redrive_result",
    "TIME ROW HASH",
    14,
  ],
  migration: [kinds.migration.row("TABLE"), "migration", "receipts/TABLE"],
  reopened: [kinds.reopened.row("NAME", "TIME", "HASH"), "reopened", "NAME TIME HASH"],
  lateRows: [kinds.lateRows.row("HOUR", "HASH"), "late rows", "HOUR HASH"],
  resentRecoveries: [kinds.resentRecoveries.row("MINUTE"), "resent recoveries", "MINUTE", 1],
  minute: [kinds.minute.row("MINUTE", "TYPE"), "minute", "MINUTE/TYPE", 8],
  tally: [kinds.tally(0).row("MINUTE", "WRITER"), "tally 0", "MINUTE WRITER", 15],
  hour: [kinds.hour.row("HOUR", "TYPE"), "hour", "HOUR/TYPE", 400],
  waiting: [kinds.waiting.row("TIME"), "waiting", "TIME", 8],
  deploy: [kinds.deploy.row("TIME"), "deploy", "TIME", 400],
  request: [kinds.request.row("HASH"), "request", "HASH", 7],
  jobRequest: [kinds.jobRequest.row("JOB"), "choice", "JOB", 400],
  jobResult: [kinds.jobResult("JOB").row("TIME", "POSITION"), "job JOB", "TIME POSITION", 400],
  jobOutcome: [
    kinds.jobOutcome("JOB").row(0, "OUTCOME", "DETAIL"),
    "outcomes JOB",
    "0 OUTCOME DETAIL",
    400,
  ],
  consumerProgress: [flags.consumerProgress, "flag", "consumer progress"],
  probe: [flags.probe, "flag", "probe"],
  fold: [flags.fold, "flag", "fold"],
  lateProgress: [flags.lateProgress, "flag", "late rows"],
  expiryChange: [flags.expiryChange, "flag", "expiry change"],
  knownTypes: [flags.knownTypes, "flag", "types"],
  definitions: [flags.definitions, "flag", "definitions"],
  ignoredTypes: [flags.ignoredTypes, "flag", "ignored types"],
  rollbacks: [flags.rollbacks, "flag", "rollbacks"],
  webhooks: [flags.webhooks, "flag", "webhooks"],
  noNotification: [flags.noNotification, "flag", "no notification"],
  watch: [flags.watch, "flag", "watch"],
  handledCheck: [flags.handledCheck, "flag", "handled check"],
  lastImport: [flags.lastImport("dead_letter"), "flag", "import dead_letter"],
};

test.each(Object.entries(expected))("%s keeps its key and TTL", (_, [row, kind, id, days]) => {
  const ttl = days && { ttl: { N: TTL[days] } };
  expect(toOpsItem({ ...row, columns: {} }, {}, NOW)).toStrictEqual({
    kind: { S: kind },
    id: { S: id },
    ...ttl,
  });
});

test.each([
  [kinds.missingRow.row(toEventInMessageId("m", { occurrence: 0, hash: "h" })), "m 0 h"],
  [kinds.notYet.row(toEventInMessageId("m", { occurrence: 2, hash: "h" })), "m 2 h"],
  [kinds.minute.row("2026-05-20T17:23", ""), "2026-05-20T17:23/"],
  [kinds.jobResult("j").row("t"), "t"],
  [kinds.jobOutcome("j").row(7, "moved", undefined), "7 moved "],
  [flags.lastImport("undelivered"), "import undelivered"],
])("the other forms of an id stay the same: %#", (row, id) => {
  expect(row.id).toBe(id);
});

test("a subscriber's retries have a kind that its role may write", () => {
  const reader = { queueArn: "arn:aws:sqs:us-east-1:000000000000:mail.fifo" };
  expect(kinds.retry(reader, 3).kind).toBe("subscriber retry mail.fifo 3");
});

test("a row is read with its columns and id, and without its kind and TTL", () => {
  const item = toOpsItem(kinds.crash.row("m"), { crashes: 2 }, NOW);
  expect(item.crashes).toEqual({ N: "2" });
  expect(parseOpsItem(kinds.crash, item)).toEqual({ id: "m", crashes: 2 });
});

test("no other source file spells a key of Ops", () => {
  const words = Object.values(expected).map(([{ kind }]) => kind.replace(/ [A-Z]+$/, ""));
  const spellings = [
    // A key in DynamoDB's form, also of a kind that is not declared.
    /\bkind"?: \{ S: ["`]/,
    // A plain key. Many unions have a `kind` too, so this needs a declared word.
    new RegExp(`\\bkind: ["\`](${words.join("|")})("|\`| \\$\\{)[^{}]*(\\}[^{}]*)?\\bid\\b`),
    // Only Ops has the partition key `kind`.
    /KeyConditionExpression: ["`]#?kind\b/,
  ];
  const files = globSync("packages/*/src/**/*.ts", {
    cwd: root,
    exclude: ["**/*.test.ts", "packages/core/src/ops/**"],
  });
  expect(files.length).toBeGreaterThan(100);
  const found = files.flatMap((file) => {
    const source = read(file);
    return spellings.flatMap((one) => source.match(one)?.[0].concat(` in ${file}`) ?? []);
  });
  expect(found).toEqual([]);
});
