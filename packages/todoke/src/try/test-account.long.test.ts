// The import of `todoke/test` changes its process, so each case starts one. jest and Bun are in the
// rehearsals.
import { execFile } from "node:child_process";
import { mkdtempSync, realpathSync, rmSync, symlinkSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { close, listen } from "@todoke/local/base/server";
import { writeInto } from "@todoke/testing/manual";
import { root } from "@todoke/testing/root";
import { afterAll, beforeEach, expect, onTestFinished, test } from "vitest";

/** The access key of each request to the server that plays AWS, or a user's emulator. */
let received: string[] = [];
const server = createServer((request, response) => {
  const [, key = "unsigned"] = /Credential=([^/]+)/.exec(request.headers.authorization ?? "") ?? [];
  received.push(key);
  request.resume();
  response.end("{}");
});
const port = await listen(server);
const url = `http://127.0.0.1:${port}`;
beforeEach(() => {
  received = [];
});
afterAll(() => close(server));

/** Connects to that server instead of any other host, so that a broken guard reaches no network. */
const STAY_ON_LOOPBACK = `
const { Socket } = require("node:net");
const { connect } = Socket.prototype;
Socket.prototype.connect = function (...args) {
  const [options] = args.flat();
  if (options.host && !options.host.startsWith("127.")) Object.assign(options, { host: "127.0.0.1", port: ${port} });
  return connect.apply(this, args);
};`;

/** Its clients exist before `todoke/test` is imported, if the test imports this file first. */
const CLIENTS = `
import { CloudWatch } from "@aws-sdk/client-cloudwatch";
import { DynamoDB } from "@aws-sdk/client-dynamodb";
import { Lambda } from "@aws-sdk/client-lambda";
import { S3 } from "${import.meta.resolve("@aws-sdk/client-s3")}";
import { SNS } from "@aws-sdk/client-sns";
import { SQS } from "@aws-sdk/client-sqs";
export { DynamoDB, SQS };
export const [cloudWatch, dynamodb, lambda, s3, sns, sqs] = [CloudWatch, DynamoDB, Lambda, S3, SNS, SQS].map((Client) => new Client());
export const show = (call) => call.then(
  () => console.log("answered"),
  (error) => console.log(error.name, error.$metadata?.attempts, error.message),
);`;

const IMPORTS = `
import { cloudWatch, DynamoDB, dynamodb, lambda, s3, show, sns, SQS, sqs } from "./clients.js";
import { trySubscriber } from "todoke/test";
import { Resource } from "sst";`;

interface Setup {
  readonly shell?: Readonly<Record<string, string>>;
  readonly files?: Readonly<Record<string, string>>;
  readonly args?: readonly string[];
}

/** Fails unless the process ends by itself. */
async function run(code: string, { shell, files, args = ["app.test.js"] }: Setup = {}) {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "todoke-account-")));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  symlinkSync(join(root, "node_modules"), join(folder, "node_modules"));
  const appFiles = {
    "package.json": '{"type":"module"}',
    "loopback.cjs": STAY_ON_LOOPBACK,
    "clients.js": CLIENTS,
    "app.test.js": IMPORTS + code,
    ...files,
  };
  for (const [name, text] of Object.entries(appFiles)) writeInto(folder, name, text);
  const env = {
    PATH: process.env.PATH,
    HOME: folder,
    NO_COLOR: "1",
    NODE_OPTIONS: `--require ${JSON.stringify(join(folder, "loopback.cjs"))}`,
    AWS_EC2_METADATA_DISABLED: "true",
    ...shell,
  };
  const options = { cwd: folder, env, timeout: 50_000 };
  const { stdout, stderr } = await promisify(execFile)(process.execPath, args, options);
  return { lines: stdout.trim().split("\n"), stdout, stderr };
}

const KEYS = { AWS_ACCESS_KEY_ID: "shell", AWS_SECRET_ACCESS_KEY: "x", AWS_REGION: "eu-west-1" };

/** The error's name, its one attempt, and its message. */
const refusal = (service: string) =>
  expect.stringMatching(
    `^AwsCallInTest 1 todoke/test has refused a call to AWS \\(${service}\\).* \\.env\\.test as AWS_ENDPOINT_URL\\.$`,
  );

test("a client of each protocol gets the advice at once, also without a region or a key", async () => {
  const { lines, stderr } = await run(`
    await show(dynamodb.listTables());
    await show(lambda.listFunctions());
    await show(sns.publish({ TopicArn: Resource.Topic.arn, Message: "a" }));
    await show(cloudWatch.listMetrics());
    await show(s3.getObject({ Bucket: Resource.Uploads.name, Key: "a" }));
    await show(s3.putObject({ Bucket: "uploads", Key: "a", Body: Buffer.alloc(5_000_000) }));
    await s3.headObject({ Bucket: "uploads", Key: "a" }).catch(() => {});`);
  expect(lines).toEqual(["dynamodb", "lambda", "sns", "monitoring", "s3", "s3"].map(refusal));
  expect(lines[0]).toContain("Pass the client in the option clients");
  expect(stderr).toMatch(/^todoke\/test has refused a call to AWS \(s3\).*\n$/);
});

test("a client that speaks HTTP/2 gets it too", async () => {
  const { stdout } = await run(`
    import { connect } from "node:http2";
    import { json } from "node:stream/consumers";
    const session = connect(process.env.AWS_ENDPOINT_URL);
    console.log((await json(session.request())).message);
    session.close();`);
  expect(stdout).toContain("todoke/test has refused a call to AWS");
});

test("no profile, key or setting of the machine leads to its account", async () => {
  const profile = `endpoint_url=${url}\nignore_configured_endpoint_urls=true\nuse_fips_endpoint=true`;
  const keys = "aws_access_key_id=file\naws_secret_access_key=x";
  const { lines, stderr } = await run(
    `
    await show(dynamodb.listTables());
    const { accessKeyId, sessionToken } = await dynamodb.config.credentials();
    console.log(accessKeyId, sessionToken, await dynamodb.config.region());
    for (const profile of ["company", "role"]) await show(new DynamoDB({ profile }).config.credentials());`,
    {
      shell: {
        ...KEYS,
        AWS_PROFILE: "company",
        AWS_SESSION_TOKEN: "session",
        AWS_IGNORE_CONFIGURED_ENDPOINT_URLS: "true",
        AWS_USE_DUALSTACK_ENDPOINT: "true",
        AWS_CONTAINER_CREDENTIALS_FULL_URI: url,
        AWS_WEB_IDENTITY_TOKEN_FILE: "package.json",
        AWS_ROLE_ARN: "arn:aws:iam::000000000000:role/ci",
        AWS_ENDPOINT_URL_STS: url,
      },
      files: {
        ".aws/config": `[default]\n${profile}\n[profile role]\n${keys}`,
        ".aws/credentials": `[company]\n${keys}`,
        ".env": `AWS_ENDPOINT_URL=${url}`,
      },
    },
  );
  const noCredentials = expect.stringMatching(/^CredentialsProviderError/);
  expect(lines).toEqual([
    refusal("dynamodb"),
    "todoke-test undefined eu-west-1",
    noCredentials,
    noCredentials,
  ]);
  expect(stderr).not.toContain("Error");
  expect(received).toEqual([]);
});

test("a queue's URL and a client's own endpoint are refused, unless they name an emulator", async () => {
  const { lines } = await run(
    `
    for (const QueueUrl of [Resource.Jobs.url, "http://sqs.eu-west-1.amazonaws.com/1/jobs", "${url}/1/jobs"])
      await show(sqs.purgeQueue({ QueueUrl }));
    const endpoint = "http://dynamodb.eu-west-1.amazonaws.com";
    await show(new DynamoDB({ endpoint }).listTables());
    await show(new DynamoDB({ endpoint: "http://localstack:4566" }).listTables());
    await show(new DynamoDB({ endpoint, credentials: { accessKeyId: "own", secretAccessKey: "x" } }).listTables());`,
    { shell: KEYS },
  );
  const [sqs, dynamodb] = [refusal("sqs"), refusal("dynamodb")];
  expect(lines).toEqual([sqs, sqs, "answered", dynamodb, "answered", "answered"]);
  expect(received).toEqual(["todoke-test", "todoke-test", "own"]);
});

const EMULATOR = { ...KEYS, AWS_ENDPOINT_URL: url };
const toEnvFile = (variables: object): string =>
  Object.entries(variables)
    .map(([name, value]) => `${name}=${value}\n`)
    .join("");

test.each<[string, Setup]>([
  ["the shell", { shell: { ...EMULATOR, AWS_IGNORE_CONFIGURED_ENDPOINT_URLS: "true" } }],
  [".env.test", { files: { ".env.test": toEnvFile(EMULATOR) } }],
  ["both", { shell: EMULATOR, files: { ".env.test": "AWS_ACCESS_KEY_ID=file" } }],
])("an emulator that is named in %s gets the calls, with the user's key", async (_, setup) => {
  const { lines } = await run("await show(dynamodb.listTables());", setup);
  expect([lines, received]).toEqual([["answered"], ["shell"]]);
});

test("the emulator of one service gets its calls, and other services are refused", async () => {
  const { lines } = await run("await show(dynamodb.listTables()); await show(sns.listTopics());", {
    shell: { ...KEYS, AWS_ENDPOINT_URL_DYNAMODB: url },
  });
  expect([lines, received]).toEqual([["answered", refusal("sns")], ["todoke-test"]]);
});

test("a child process has its own endpoint, because its parent may wait for it", async () => {
  const { lines } = await run(
    `import { execFileSync } from "node:child_process";
    execFileSync(process.execPath, ["child.js"], { stdio: "inherit", timeout: 20_000 });`,
    { files: { "child.js": `${IMPORTS} await show(dynamodb.listTables());` } },
  );
  expect(lines).toEqual([refusal("dynamodb")]);
});

test("a Node without BoundSocket gets the advice too", async () => {
  const { lines } = await run("await new Promise(setImmediate); await show(sns.listTopics());", {
    files: { "old.cjs": 'require("node:net").BoundSocket = undefined;' },
    args: ["--require", "./old.cjs", "app.test.js"],
  });
  expect(lines).toEqual([refusal("sns")]);
});

test("a webhook whose secret is only in .env points to .env.test", async () => {
  const { stdout, stderr } = await run(
    `
    import { webhook } from "todoke/send";
    import { signedRequest } from "todoke/test";
    const route = webhook("stripe", { secret: Resource.Stripe.value });
    const response = await route(signedRequest("stripe", { secret: "whsec_real", body: {} }));
    console.log("status", response.status);`,
    { files: { ".env": "SST_SECRET_Stripe=whsec_real" } },
  );
  expect(stdout).toContain("status 401");
  expect(stdout + stderr).toContain("Put SST_SECRET_Stripe=… into .env.test");
});

const VITEST = [
  "node_modules/vitest/vitest.mjs",
  "run",
  "--no-cache",
  "--testTimeout=40000",
  "--pool",
];

test.each([
  ["node:test", "node:test", ["--test"]],
  ["vitest's forks", "vitest", [...VITEST, "forks"]],
  ["vitest's threads", "vitest", [...VITEST, "threads"]],
])("with %s, a subscriber has no real key and no account", async (_, runner, args) => {
  const { stdout } = await run(
    `
    import { test } from "${runner}";
    const on = async () => void (await dynamodb.scan({ TableName: "Orders" }));
    const notification = { eventId: "1", eventType: "paid", body: {} };
    test("subscriber", async () => {
      const refused = await trySubscriber({ on }, notification);
      const connected = await trySubscriber({ on }, notification, { clients: [dynamodb] });
      console.log(Resource.Mail.value, Resource.Pay.value, connected.outcome, String(refused.errors));
    });`,
    {
      args,
      shell: { ...KEYS, TZ: "UTC" },
      files: {
        ".env": "SST_SECRET_Mail=real\nSST_SECRET_Pay=real",
        ".env.local": "SST_SECRET_Mail=real",
        ".env.test": "SST_SECRET_Pay=harmless",
      },
    },
  );
  expect(stdout).toMatch(/Mail harmless done .*todoke\/test has refused a call to AWS/);
  expect(received).toEqual([]);
});
