// `npm run prove` must find a bug in Todoke's own source, and blame the right guarantee.
import { rmSync } from "node:fs";
import { afterAll, beforeAll, expect, test } from "vitest";
import { createClone } from "./clone.ts";
import { namesWith, openRehearsal, withChange } from "./rehearsal.ts";

let clone: string;
beforeAll(async () => {
  clone = await createClone();
});
afterAll(() => rmSync(clone, { recursive: true, force: true }));

test.for([
  {
    bug: "the inbox row and the receipt are written without their condition",
    file: "core/src/recording/plan.ts",
    right: "ConditionExpression: IS_NEW",
    wrong: "ConditionExpression: undefined",
    fails: ["one effect"],
    holds: ["atomic", "no loss", "no ghosts", "sent means acknowledged"],
  },
  {
    bug: "a publish without an answer counts as acknowledged",
    file: "core/src/publishing/topic.ts",
    right: '({ kind: "unknown", error: errorText(error) })',
    wrong: '({ kind: "acknowledged", messageId: "none" })',
    fails: ["no loss", "sent means acknowledged"],
    holds: ["one effect", "atomic", "no ghosts", "isolation"],
  },
  {
    bug: "a subscriber goes on behind a failure in its message group",
    file: "core/src/subscriber/batch.ts",
    right: 'if (before?.outcome.kind === "given-back")',
    wrong: "if (false)",
    fails: ["isolation"],
    holds: ["one effect", "atomic", "no loss", "no ghosts", "sent means acknowledged"],
  },
])("$bug", { timeout: 1_500_000 }, async ({ file, right, wrong, fails, holds }) => {
  using _ = withChange(clone, `packages/${file}`, right, wrong);
  await using rehearsal = await openRehearsal(clone);
  const { status, said, report } = await rehearsal.run("npm run prove -- --yes").ended;
  console.log(report.match(/^failed .+/gm)?.join("\n"));
  expect(namesWith("failed", report), said).toEqual(expect.arrayContaining(fails));
  expect(namesWith("held", report), said).toEqual(
    expect.arrayContaining([...holds, "sst remove deletes the stage"]),
  );
  // The removal deletes the logs, so the report must have their errors.
  expect(report).toMatch(/^Log of StandardConsumer:\n {2}\{"level":"(WARN|ERROR)"/m);
  expect(report).not.toContain("Not read");
  expect(status).toBe(1);
});
