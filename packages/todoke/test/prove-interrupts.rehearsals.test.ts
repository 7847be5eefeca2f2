// `npm run prove` removes its stage after Ctrl-C or SIGKILL, or says how to remove it.
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { devNull } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { createClone } from "./clone.ts";
import { ofType } from "./deployed.ts";
import {
  CONFIG,
  END_OF_APP,
  expectRemoved,
  failing,
  START_OF_APP,
  slow,
  until,
  WITHOUT_QUESTION,
} from "./proof.ts";
import { namesWith, openRehearsal, withChange } from "./rehearsal.ts";

let clone: string;
beforeAll(async () => {
  clone = await createClone();
});
afterAll(() => rmSync(clone, { recursive: true, force: true }));

test("it deploys twice, Ctrl-C removes the stage, and no second proof starts", slow, async () => {
  using _ = withChange(clone, CONFIG, START_OF_APP, failing(clone, 1, "ResourceConflictException"));
  await using rehearsal = await openRehearsal(clone);
  const run = rehearsal.run(WITHOUT_QUESTION);
  await until(run.said, "Causing the fault");
  expect((await rehearsal.run(WITHOUT_QUESTION).ended).said).toContain("Another proof is running");
  run.signal("SIGINT");
  const { said, report } = await run.ended;
  expect(report, said).toContain("The run was interrupted.");
  expect(namesWith("failed", report)).toEqual([]);
  expect(report).toMatch(/^held +AWS accepts .+ the second sst deploy has succeeded/m);
  expect(report).toMatch(/The first sst deploy has failed:.+ResourceConflictException/s);
  expect(namesWith("held", report)).not.toContain("one effect");
  expect(said).not.toContain("may still exist");
  expectRemoved(rehearsal);

  // Lambda can answer 409 if a function gets its URL and a permission at once.
  const orders = ofType(rehearsal.aws.lastChange().removed, "lambda/permission:Permission")
    .filter(({ name }) => name.startsWith("Webhook"))
    .map(({ dependsOn }) => dependsOn.some((urn) => urn.endsWith("::WebhookUrl")));
  expect(orders).toEqual([true, true]);
});

// SST's exit status is then 0.
test("a second Ctrl-C leaves the stage, and each later run says so", slow, async () => {
  // A failed deploy is the shortest way to the removal.
  using _ = withChange(clone, CONFIG, START_OF_APP, failing(clone, 2, "Enough"));
  await using rehearsal = await openRehearsal(clone);
  const hold = join(clone, "hold");
  writeFileSync(hold, "");
  const run = rehearsal.run(WITHOUT_QUESTION, { SST_TEST_HOLD_REMOVAL: hold });
  await until(() => readFileSync(hold, "utf8"), "waiting");
  run.signal("SIGINT");
  await until(run.said, "The stage is removed first");
  run.signal("SIGINT");
  const { said, report } = await run.ended;
  expect(namesWith("not tried", report), said).toContain("sst remove deletes the stage");
  const [, removal = "none"] = /may still exist.+\n\n {2}(.+)\n$/.exec(said) ?? [];

  const other = rehearsal.run(WITHOUT_QUESTION);
  await until(other.said, "Deploying");
  other.signal("SIGINT");
  await other.ended;
  expect((await rehearsal.run("npm run prove").ended).said).toContain(removal);
});

test("after SIGKILL, the next run prints a command that removes the stage", slow, async () => {
  await using rehearsal = await openRehearsal(clone);
  const login = rehearsal.signIn.ways["aws login"]();
  const run = rehearsal.run(WITHOUT_QUESTION, login);
  await until(run.said, "Causing the fault");
  run.signal("SIGKILL");
  const [removal = ""] = /AWS_PROFILE=.+$/m.exec((await run.ended).said) ?? [];
  expect((await rehearsal.run("npm run prove").ended).said).toContain(
    `An earlier run may have left its stage. To remove it:\n\n  ${removal}\n`,
  );
  // The user has changed the profile since.
  const changed = { ...login, AWS_SHARED_CREDENTIALS_FILE: rehearsal.signIn.otherAccountFile };
  const refused = await rehearsal.run(removal, { ...changed, AWS_CONFIG_FILE: devNull }).ended;
  expect(refused.said).toContain("is in the account 000000000000, and these credentials are for 1");
  expect(refused.status).toBe(2);

  // The user signs in again. The SDK rewrites its token in place, so the kill can leave that file empty.
  rehearsal.signIn.ways["aws login"]();
  const newShell = { ...login, AWS_PROFILE: undefined, AWS_REGION: undefined };
  const { status, said } = await rehearsal.run(removal, newShell).ended;
  expect(status, said).toBe(0);
  expect(rehearsal.signIn.keys().filter((key) => !key.startsWith("shown-"))).toEqual([]);
  expectRemoved(rehearsal);
  expect((await rehearsal.run("npm run prove").ended).said).not.toContain("An earlier run");
});

test("Ctrl-C during the deploy waits for SST, and then removes", slow, async () => {
  const mark = join(clone, "deploying");
  const hang = `const fs = await import("node:fs");
    fs.writeFileSync(${JSON.stringify(mark)}, "yes");
    while (fs.existsSync(${JSON.stringify(mark)})) await new Promise((end) => setTimeout(end, 200));
    process.exit(1);\n$&`;
  using _ = withChange(clone, CONFIG, END_OF_APP, hang);
  writeFileSync(mark, "");
  await using rehearsal = await openRehearsal(clone);
  const run = rehearsal.run(WITHOUT_QUESTION);
  await until(() => readFileSync(mark, "utf8"), "yes");
  run.signal("SIGINT");
  const { said, report } = await run.ended.finally(() => rmSync(mark));
  expect(report, said).toContain("The run was interrupted.");
  expect(namesWith("held", report), said).toEqual(["sst remove deletes the stage"]);
});
