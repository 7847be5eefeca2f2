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

const withoutCondition = {
  file: "core/src/recording/plan.ts",
  right: "ConditionExpression: IS_NEW",
  wrong: "ConditionExpression: undefined",
};
const silenceAsAnswer = {
  file: "core/src/publishing/topic.ts",
  right: '({ kind: "unknown", error: errorText(error) })',
  wrong: '({ kind: "acknowledged", messageId: "none" })',
};
const overtaking = {
  file: "core/src/subscriber/batch.ts",
  right: 'if (previous?.outcome.kind === "given-back")',
  wrong: "if (false)",
};
const failingTask = {
  file: "sweeper/src/run.ts",
  right: "run: summariseTypes",
  wrong: 'run: () => Promise.reject(new Error("planted in a task"))',
};

// A rehearsal takes minutes, so the bugs share one. Each breaks other guarantees.
test("four planted bugs fail their lines, and the stage is removed", {
  timeout: 1_500_000,
}, async () => {
  const fails = ["one effect", "no loss", "sent means acknowledged", "isolation"];
  const holds = ["atomic", "no ghosts", "sst remove deletes the stage"];
  using changes = new DisposableStack();
  for (const { file, right, wrong } of [withoutCondition, silenceAsAnswer, overtaking, failingTask])
    changes.use(withChange(clone, `packages/${file}`, right, wrong));
  await using rehearsal = await openRehearsal(clone);
  const { status, said, report } = await rehearsal.run("npm run prove -- --yes").ended;
  console.log(report.match(/^failed .+/gm)?.join("\n"));
  expect(namesWith("failed", report), said).toEqual(expect.arrayContaining(fails));
  expect(namesWith("held", report), said).toEqual(expect.arrayContaining(holds));
  expect(report).toMatch(/^failed +isolation +handled out of order/m);
  expect(report).toMatch(
    /^failed +no task of the sweeper keeps failing +"known types".*planted in a task/m,
  );
  // The removal deletes the logs, so the report must have their errors.
  expect(report).toMatch(/^Log of StandardConsumer:\n {2}\{"level":"(WARN|ERROR)"/m);
  expect(report).not.toContain("Not read");
  expect(status).toBe(1);
});
