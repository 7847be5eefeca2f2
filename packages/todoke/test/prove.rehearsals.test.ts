// The rehearsal of `npm run prove`, in a fresh copy of this repository.
import { randomUUID } from "node:crypto";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { devNull } from "node:os";
import { join } from "node:path";
import { block, readDocsPage } from "@todoke/testing/manual";
import { afterAll, beforeAll, expect, test } from "vitest";
import { createClone } from "./clone.ts";
import { ofType } from "./deployed.ts";
import { namesWith, openRehearsal, type Rehearsal, withChange } from "./rehearsal.ts";

let clone: string;
beforeAll(async () => {
  clone = await createClone();
});
afterAll(() => rmSync(clone, { recursive: true, force: true }));

const slow = { timeout: 1_500_000 };
const WITHOUT_QUESTION = "exec npm run prove -- --yes";
const until = (said: () => string, text: string) =>
  expect.poll(said, { timeout: 400_000 }).toContain(text);

/** The last command of SST was a removal, and it has deleted a whole stage. */
function expectRemoved({ aws }: Rehearsal): void {
  const { resources, removed } = aws.lastChange();
  expect(resources).toEqual([]);
  expect(ofType(removed, "dynamodb/table:Table")).toHaveLength(11);
}

const CONFIG = "packages/prove/sst.config.ts";
const START_OF_APP = "    const { buildVersion }";
/** Every resource is registered before this. */
const END_OF_APP = "    return {\n      stage:";

/** Code for {@link withChange} that throws the first few times that it runs. */
function failing(times: number, message: string): string {
  const mark = JSON.stringify(join(clone, `failures-${randomUUID()}`));
  return `const fs = process.getBuiltinModule("fs");
    fs.appendFileSync(${mark}, "x");
    if (fs.statSync(${mark}).size <= ${times}) throw new Error("${message}");\n$&`;
}

test("the command of the manual proves the guarantees, and removes its stage", slow, async () => {
  await using rehearsal = await openRehearsal(clone);
  // A Japanese keyboard types this.
  const command = `echo ｙ | ${block("first-deploy.md", "npm run prove")}`;
  // The keys of SSO expire several times in this run.
  const run = rehearsal.run(command, rehearsal.signIn.ways.SSO());
  await until(run.said, "Waiting for the sweeper");
  await rehearsal.goOffline(30_000);
  const { status, said, report } = await run.ended;
  console.log(report);
  expect(namesWith("failed", report), said).toEqual([]);
  expect(namesWith("not tried", report), said).toEqual([
    "sent with the commit",
    "conflicting transactions are retried",
    "alarms fire and reach their address",
    "CloudFront passes the dashboard's requests on",
  ]);
  expect(status).toBe(0);
  expect(rehearsal.signIn.keys().filter((key) => !key.startsWith("shown-"))).toEqual([]);
  expect(rehearsal.signIn.keys().length).toBeGreaterThan(2);
  expect(said).toMatch(/account +0{12}.*region +ap-northeast-1.*time +about.*cost +less.*Go on\?/s);
  expect(said).toMatch(/^ \d:\d\d {2}Causing the fault die-after-commit$/m);
  expect(report).not.toContain("Log of");
  expect(report).not.toContain("todoke check says");
  expect(said).toContain(report);
  expect(report).toContain("NOT on AWS");
  expect(report).not.toMatch(/\d{12}/);
  for (const line of block("first-deploy.md", "held").trimEnd().split("\n")) {
    const pattern = line.replace(/ {2,}/g, " +").replace(/\d+|…/g, ".+");
    expect(report).toMatch(new RegExp(`^${pattern}$`, "m"));
  }

  expectRemoved(rehearsal);
  const { removed } = rehearsal.aws.lastChange();
  const stage = /stage +(\w+) \(new\)/.exec(said)?.[1];
  expect(
    removed.filter(({ urn }) => !urn.startsWith(`urn:pulumi:${stage}::todoke-proof::`)),
  ).toEqual([]);
  const ofOtherStage = (path: string) =>
    path !== "/sst/bootstrap" &&
    !/^\/sst-\w+-\w+\/?$/.test(path) &&
    !path.includes(`/todoke-proof/${stage}`);
  expect(rehearsal.aws.stored().filter(ofOtherStage)).toEqual([]);

  // SST retains source maps in its bucket.
  const retained = removed.flatMap(({ retain, inputs, name }) =>
    retain ? (inputs.bucket ?? name) : [],
  );
  const stored = rehearsal.aws.stored().map((path) => /^\/(sst-[^/]+)/.exec(path)?.[1] ?? path);
  const left = [...retained, ...stored].map((name) =>
    name.replace(/^(sst-\w+-)\w+$/, "$1…").replace(String(stage), "…"),
  );
  const listed = readDocsPage("../packages/prove/README.md").match(
    /(?<=`)(sst-\w+-…|\/sst\/[\w/…-]+)(?=`)/g,
  );
  expect(new Set(left)).toEqual(new Set(listed));
});

test("it creates nothing without credentials, a region or a yes", async () => {
  await using rehearsal = await openRehearsal(clone);
  const noKey = { AWS_ACCESS_KEY_ID: undefined, AWS_SECRET_ACCESS_KEY: undefined };
  const cases: [string, Record<string, string | undefined>, string][] = [
    [WITHOUT_QUESTION, noKey, "There are no usable AWS credentials"],
    [WITHOUT_QUESTION, { ...noKey, AWS_PROFILE: "typo" }, 'for the profile "typo"'],
    [WITHOUT_QUESTION, { AWS_PROFILE: "other" }, "may name two accounts"],
    [WITHOUT_QUESTION, { ...noKey, AWS_DEFAULT_PROFILE: "other" }, "does not read AWS_DEFAULT_"],
    [WITHOUT_QUESTION, { AWS_CREDENTIAL_EXPIRATION: new Date().toISOString() }, "last only until"],
    [WITHOUT_QUESTION, { AWS_REGION: undefined }, "No region is set"],
    // The call that finds the account still has a local endpoint.
    [
      WITHOUT_QUESTION,
      {
        AWS_ENDPOINT_URL: undefined,
        AWS_ENDPOINT_URL_STS: rehearsal.aws.environment.AWS_ENDPOINT_URL,
      },
      "only some calls would go to AWS",
    ],
    ["npm run prove -- --stage production", {}, "Unknown option '--stage'"],
    ["echo n | npm run prove", {}, "Go on?"],
    ["echo | npm run prove", {}, "Go on?"],
    ["npm run prove", {}, "npm run prove -- --yes"],
  ];
  for (const [command, variables, message] of cases) {
    const { status, said } = await rehearsal.run(command, variables).ended;
    expect(said).toContain(message);
    expect(said).toContain("Nothing was created.");
    expect(status).toBe(2);
  }
  expect(rehearsal.aws.stored()).toEqual([]);
});

test("it deploys twice, Ctrl-C removes the stage, and no second proof starts", slow, async () => {
  using _ = withChange(clone, CONFIG, START_OF_APP, failing(1, "ResourceConflictException"));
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
  using _ = withChange(clone, CONFIG, START_OF_APP, failing(2, "Enough"));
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

/**
 * Runs a proof to its end, and checks that SST has used only the account that is shown. Each caller
 * has another way to sign in. The first test has SSO, and the test of SIGKILL has aws login.
 */
async function runWith(way: keyof Rehearsal["signIn"]["ways"]) {
  await using rehearsal = await openRehearsal(clone);
  const ended = await rehearsal.run(WITHOUT_QUESTION, rehearsal.signIn.ways[way]()).ended;
  expect(rehearsal.signIn.keys(), ended.said).toEqual(["shown-0"]);
  return ended;
}

test("a failed deploy is in the report, and its stage is removed", slow, async () => {
  using _ = withChange(clone, CONFIG, START_OF_APP, failing(2, "No right for 000000000000"));
  const { status, said, report } = await runWith("the default profile");
  expect(namesWith("failed", report), said).toEqual(["AWS accepts every resource and policy"]);
  expect(namesWith("held", report)).toEqual(["sst remove deletes the stage"]);
  expect(report).toContain("No right for ACCOUNT");
  expect(status).toBe(1);
});

test("a region without function URLs is named, and no line fails", slow, async () => {
  const error =
    "creating Lambda Function URL: AccessDeniedException: Unable to determine service/operation name to be authorized";
  using _ = withChange(clone, CONFIG, START_OF_APP, failing(2, error));
  const { status, said, report } = await runWith("a profile");
  expect(report, said).toMatch(/^not tried +AWS accepts .+ap-northeast-1 has no Lambda function/m);
  expect(namesWith("held", report)).toEqual(["sst remove deletes the stage"]);
  expect(status).toBe(2);
});

test("a deploy that ends before it has a state leaves nothing to remove", slow, async () => {
  using _ = withChange(clone, CONFIG, "export default", failing(2, "Not now"));
  await using rehearsal = await openRehearsal(clone);
  const { status, said, report } = await rehearsal.run(WITHOUT_QUESTION).ended;
  expect(namesWith("failed", report), said).toEqual(["AWS accepts every resource and policy"]);
  expect(said).not.toContain("may still exist");
  expect(status).toBe(1);
});

test("if the removal fails, the last lines are the command for it", slow, async () => {
  using _deploy = withChange(clone, CONFIG, START_OF_APP, failing(2, "No right for 000000000000"));
  using _remove = withChange(clone, CONFIG, 'removal: "remove",', "protect: true,");
  const { status, said, report } = await runWith("keys");
  expect(namesWith("failed", report), said).toContain("sst remove deletes the stage");
  expect(said).toMatch(/may still exist.+\n\n {2}AWS_REGION=.+remove-command\.ts \w+\n$/);
  expect(status).toBe(1);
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

test(
  "a deploy whose engine is killed is tried again, and does not count as held",
  slow,
  async () => {
    // The configuration runs in a child process of the engine.
    using _ = withChange(
      clone,
      CONFIG,
      START_OF_APP,
      'process.kill(process.ppid, "SIGKILL"); process.kill(process.pid, "SIGKILL");\n$&',
    );
    const { said, report } = await runWith("credential_process");
    expect(said).toContain("Deploying once more");
    expect(report).toContain("has not written the outputs of this stage");
    expect(report).toMatch(/^failed +AWS accepts every resource and policy/m);
  },
);
