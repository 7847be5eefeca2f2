import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  DeleteTableCommand,
  PutItemCommand,
  ScanCommand,
  UpdateItemCommand,
  UpdateTableCommand,
  UpdateTimeToLiveCommand,
} from "@aws-sdk/client-dynamodb";
import {
  ListSubscriptionsByTopicCommand,
  SetSubscriptionAttributesCommand,
  SubscribeCommand,
  UnsubscribeCommand,
} from "@aws-sdk/client-sns";
import {
  CreateQueueCommand,
  DeleteQueueCommand,
  GetQueueAttributesCommand,
  SetQueueAttributesCommand,
} from "@aws-sdk/client-sqs";
import { marshall } from "@aws-sdk/util-dynamodb";
import { toTimerItem } from "@todoke/core/inbox/timer";
import { toOpsTable } from "@todoke/core/ops/table";
import { PROBE_EVENT_ID, saveNeedsRecord } from "@todoke/core/telemetry/probe";
import { createTables } from "@todoke/local/engines/tables";
import { pass } from "@todoke/local/faults/gateway";
import {
  type AwsResponse,
  createErrorResponse,
  createJsonResponse,
  type Service,
} from "@todoke/local/faults/wire";
import { sendMessages, toMessage } from "@todoke/local/system/producer";
import { app, appFile, choosyApp } from "@todoke/testing/app/app";
import { startWhole } from "@todoke/testing/app/whole";
import { buildOrder } from "@todoke/testing/domain";
import { useWorld } from "@todoke/testing/use-world";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { checkStage } from "../src/check/command.ts";
import { findStage } from "../src/check/stage.ts";

// `todoke check` on the local system. What only Lambda has is broken in check-deployed.test.ts.

const folder = mkdtempSync(join(tmpdir(), "todoke-check-"));
writeFileSync(join(folder, "index.html"), "<html></html>");
for (const name of ["consumer", "mailer"]) writeFileSync(join(folder, name), "");
afterAll(() => rmSync(folder, { recursive: true }));

const breakable = (name: string) => ({
  module: appFile("breakable.ts"),
  export: name,
  environment: { FAULT_FILE: join(folder, name) },
});
const whole = useWorld(() =>
  startWhole({
    app: { ...app, consumer: breakable("consumer"), subscribers: { Mailer: breakable("mailer") } },
    page: Promise.resolve(folder),
    concurrency: 1,
    quickRetries: true,
    sweepIntervalSeconds: 3_600,
    onProblem: () => {},
  }),
);

const run = () => checkStage("local", findStage("local", whole.system.state.directory));

/** The lines that are neither ok nor a note, as `result id subject: message`. */
async function problems(): Promise<string[]> {
  const found = (await run()).checks.filter(({ result }) => result !== "ok" && result !== "note");
  expect(found.filter(({ remedy }) => !remedy)).toEqual([]);
  return found.map(
    ({ result, id, subject, message }) => `${[result, id, subject].join(" ").trim()}: ${message}`,
  );
}
const finds = async (...lines: readonly RegExp[]) =>
  expect(await problems()).toEqual(lines.map((line) => expect.stringMatching(line)));

function todoke(...args: readonly string[]) {
  const cli = join(import.meta.dirname, "../src/cli.ts");
  return new Promise<{ status: unknown; stdout: string; stderr: string }>((resolve) => {
    execFile(process.execPath, [cli, ...args], { cwd: folder }, (error, stdout, stderr) =>
      resolve({ status: error?.code ?? 0, stdout, stderr }),
    );
  });
}
const checkLocal = (...flags: readonly string[]) =>
  todoke("check", "--stage", "local", "--state", whole.system.state.directory, ...flags);

/** Until the end of the test, AWS gives this answer to a caller's operation. */
function answerTo(caller: string, operation: string, answer: AwsResponse, about = "") {
  const remove = whole.system.gateway.onCall((call) =>
    call.phase === "request" &&
    call.caller.startsWith(caller) &&
    call.operation === operation &&
    call.body.includes(about)
      ? { kind: "answer", answer }
      : pass,
  );
  onTestFinished(remove);
}
const denial = (service: Service) => {
  const code = {
    dynamodb: "AccessDeniedException",
    sqs: "AccessDenied",
    sns: "AuthorizationError",
  };
  return createErrorResponse(service, {
    status: 403,
    code: code[service],
    message: "Not authorized",
  });
};

const ask = (path: string) =>
  fetch(`${whole.web.url}/api/v1${path}`, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: '{"reason":"A test"}',
  });

test("a new system passes, with one line for each check", async () => {
  const { status, stdout } = await checkLocal();
  expect(stdout.split("\n").map((line) => line.replace(/^(\w+) +(.*?) {2}.*/, "$1 $2"))).toEqual([
    "ok Events queue (events)",
    "ok Events mapping (consumer)",
    "ok Events function (consumer)",
    "ok Events table (inbox)",
    "ok Events table (ops)",
    "ok Events table (dead letters)",
    "ok Events queue (dead letters)",
    "ok Events queue (undelivered)",
    "ok Events function (sweeper)",
    "ok Events subscriptions",
    "note Events schedule",
    "ok Events pending_ttl",
    "ok Events clock",
    "ok Events timers",
    "ok Events subscription (subscriber Mailer)",
    "ok Events queue (subscriber Mailer)",
    "ok Events mapping (subscriber Mailer)",
    "ok Events function (subscriber Mailer)",
    "ok Events table (subscriber Mailer)",
    "ok Events dashboard",
    "note Events alarms",
    "",
    "The stage local passed (ok: 19, note: 2).",
    "",
  ]);
  // The option would change nothing here, and the app may have set it already.
  expect(stdout).not.toContain("onCall");
  expect(status).toBe(0);
});

test("it changes no row, sends no message, runs no handler and leaves a due event and due timers waiting", async () => {
  const { system } = whole;
  const { dynamodb, sqs } = system.clients;
  const outage = system.faults.add({ service: "sns", fault: { kind: "unavailable" } });
  const outcome = new Promise((resolve) => system.onOutcome(resolve));
  await sendMessages(sqs, system.messaging.events.url, [
    toMessage(JSON.stringify(buildOrder("O-1"))),
  ]);
  expect(await outcome).toMatchObject({ outcome: "left-pending" });
  await system.consumer.pause();
  outage.remove();
  system.clock.advance(90_000);
  onTestFinished(system.reset);

  const { events, deadLetters, undelivered, subscriberQueues, inspect } = system.messaging;
  const everything = async () => ({
    rows: await Promise.all(
      Object.keys(system.tables).map(
        async (TableName) => (await dynamodb.send(new ScanCommand({ TableName }))).Items,
      ),
    ),
    messages: [events, deadLetters, undelivered, ...Object.values(subscriberQueues)].map(inspect),
  });
  // The first probe stores that the consumer's wrapper needs a record.
  await saveNeedsRecord(toOpsTable(dynamodb, "Ops"), true);
  // An app may give its events any id, also that of the probe.
  for (const eventId of ["reminder", PROBE_EVENT_ID]) {
    const timer = {
      eventId,
      eventType: "due",
      dueAt: "2020-01-01T00:00:00.000Z",
      body: JSON.stringify(buildOrder("O-2")),
    };
    const item = toTimerItem(
      { ...timer, group: "g" },
      { event_id: PROBE_EVENT_ID, event_type: "set" },
    );
    await dynamodb.send(new PutItemCommand({ TableName: "ProcessedEvents", Item: marshall(item) }));
  }
  const before = await everything();
  const warnings: string[] = [];
  system.onWarning(({ warning }) => warnings.push(warning));
  const accepted = new Set<string>();
  const ofUser = new Set<string>();
  onTestFinished(
    system.gateway.onCall((call) => {
      // The caller `local` is the local system itself, which polls the queues.
      const isAccepted = call.phase === "response" && call.status === 200;
      if (isAccepted && call.caller !== "local") accepted.add(call.operation);
      if (call.caller === "operator") ofUser.add(call.operation);
      return pass;
    }),
  );
  expect((await run()).result).toBe("ok");
  // The sweeper's BatchWriteItem deletes a key that no item can have. BatchExecuteStatement answers
  // 200 although the condition of its statement fails.
  const writes = [...accepted].filter((name) => !/^(Get|BatchGet|Describe|List|Query)/.test(name));
  expect(writes.toSorted()).toEqual(["BatchExecuteStatement", "BatchWriteItem"]);
  expect(await everything()).toEqual(before);
  expect(warnings).toEqual([]);

  const manual = readFileSync(join(import.meta.dirname, "../../../docs/checking.md"), "utf8");
  expect([...ofUser].filter((action) => !manual.includes(`\`${action}\``))).toEqual([]);
});

describe("functions", () => {
  test.each([
    ["consumer", "throws at its start", /^failure function consumer: It fails. .* Stripe is not/],
    ["mailer", "throws at its start", /^failure function subscriber Mailer: It fails. .* Stripe/],
    [
      "mailer",
      "has three parameters",
      /^failure function subscriber Mailer: .* Remove the callback/,
    ],
    ["consumer", "needs a real message", /^warning function consumer: .* It refused the probe/],
    ["consumer", "drops the result", /^failure function consumer: Its wrapper drops the result/],
    ["mailer", "drops the result", /^failure function subscriber Mailer: Its wrapper drops the/],
    ["mailer", "returns nothing", /^warning function subscriber Mailer: .* was not checked/],
    ["mailer", "writes a row for Records[0]", /^warning function subscriber .* was not checked/],
  ])("%s %s", async (name, fault, line) => {
    writeFileSync(join(folder, name), fault);
    onTestFinished(() => writeFileSync(join(folder, name), ""));
    if (["throws at its start", "has three parameters"].includes(fault))
      await whole.system.deploy();
    await finds(line);
    const scan = new ScanCommand({ TableName: "MailerInbox" });
    expect((await whole.system.clients.dynamodb.send(scan)).Items).toEqual([]);
  });

  test.each([
    ["consumer", "dynamodb", "TransactWriteItems", "ProcessedEvents", "failure"],
    ["consumer", "dynamodb", "UpdateItem", Object.keys(app.tables)[0], "failure"],
    ["consumer", "dynamodb", "UpdateItem", "TodokeDeadLetters", "failure"],
    ["consumer", "sqs", "DeleteMessageBatch", "todoke-events", "failure"],
    ["consumer", "sqs", "SendMessageBatch", "todoke-dead-letters", "failure"],
    ["consumer", "sns", "PublishBatch", "todoke-notifications", "failure"],
    ["sweeper", "dynamodb", "UpdateItem", "ProcessedEvents", "failure"],
    ["sweeper", "sqs", "DeleteMessageBatch", "todoke-undelivered", "failure"],
    ["sweeper", "sns", "PublishBatch", "todoke-notifications", "failure"],
    ["subscriber", "dynamodb", "UpdateItem", "MailerInbox", "failure"],
    ["subscriber", "sqs", "DeleteMessageBatch", "todoke-notices-Mailer", "failure"],
    ["subscriber", "sqs", "SendMessageBatch", "todoke-events", "warning"],
  ] as const)(
    "the role of the %s lacks %s %s on %s",
    async (caller, service, call, name, result) => {
      answerTo(caller, call, denial(service), name);
      await finds(new RegExp(`^${result} function ${caller}.*: It cannot use the \\w+ ${name}\\.`));
    },
  );

  test.each([
    [
      "dynamodb",
      "BatchWriteItem",
      "ProcessedEvents",
      /dynamodb:BatchWriteItem on the table ProcessedEvents\. .* the same timers again in every run, and may never send later ones\.$/,
    ],
    [
      "dynamodb",
      "BatchGetItem",
      "ProcessedEvents",
      /dynamodb:BatchGetItem on the table ProcessedEvents\. .* sends no timer/,
    ],
    [
      "dynamodb",
      "Query",
      "timer-0",
      /dynamodb:Query on the index pending of the table ProcessedEvents\. .* sends no timer/,
    ],
    [
      "sqs",
      "SendMessageBatch",
      "todoke-events",
      /sqs:SendMessage on the queue todoke-events\. .* sends no timer/,
    ],
  ] as const)(
    "the sweeper cannot send timers without %s %s",
    async (service, call, about, text) => {
      answerTo("sweeper", call, denial(service), about);
      const unchecked = call === "Query" ? [/^unknown timers/] : [];
      await finds(
        new RegExp(`^failure function sweeper: It cannot use ${text.source}`),
        ...unchecked,
      );
    },
  );

  test.each([
    ["ReceiveMessage", "ReceiveMessage"],
    ["DeleteMessage", "DeleteMessageBatch"],
  ])("the sweeper cannot keep the events of a long pause without %s", async (action, call) => {
    answerTo("sweeper", call, denial("sqs"), "todoke-events");
    await finds(
      new RegExp(
        `^failure function sweeper: It cannot use sqs:${action} on the queue todoke-events`,
      ),
    );
  });

  describe("the consumer's PartiQL", () => {
    // check-deployed.test.ts removes the actions from a role. There, DynamoDB refuses whole calls.
    const failStatement = (Code: string, table: string) => {
      const answer = createJsonResponse(200, { Responses: [{ Error: { Code, Message: "No" } }] });
      answerTo("consumer", "BatchExecuteStatement", answer, `UPDATE \\"${table}\\"`);
    };
    const warningAbout = (action: string, code: string) =>
      `warning function consumer: It cannot use dynamodb:${action} on the table Ops. ${code}: No. ` +
      "Without it, each batch takes one more call to save its counts. Nothing is lost.";

    test("counts no table twice", async () => {
      const { checks } = await run();
      // Todoke's three tables, the app's table, two queues and the topic.
      expect(checks.find(({ id }) => id === "function")?.message).toBe(
        "It starts, and reaches its 7 resources.",
      );
    });

    // AWS may validate a statement before it checks the permission.
    test.each(["AccessDenied", "ValidationError"])(
      "does not pass if only the UPDATE of the tally gets %s",
      async (code) => {
        failStatement(code, "Ops");
        expect(await problems()).toEqual([warningAbout("PartiQLUpdate", code)]);
      },
    );

    test("does not pass if only the INSERT of the tally is denied, beside the failed condition", async () => {
      const answer = createJsonResponse(400, {
        __type: "com.amazonaws.dynamodb.v20120810#TransactionCanceledException",
        CancellationReasons: [
          { Code: "AccessDenied", Message: "No" },
          { Code: "ConditionalCheckFailed" },
        ],
      });
      answerTo("consumer", "ExecuteTransaction", answer);
      expect(await problems()).toEqual([warningAbout("PartiQLInsert", "AccessDenied")]);
    });

    test("fails if the mark is denied, and does not blame the tally", async () => {
      failStatement("AccessDenied", "ProcessedEvents");
      answerTo("consumer", "ExecuteTransaction", denial("dynamodb"));
      await finds(
        /^failure function consumer: It cannot use dynamodb:PartiQLUpdate on the table ProcessedEvents\. .* published again\.$/,
      );
    });
  });

  test.each(["consumer", "subscriber"])(
    "the role of the %s cannot shorten a pause",
    async (caller) => {
      answerTo(caller, "ChangeMessageVisibilityBatch", denial("sqs"));
      await finds(
        new RegExp(`^warning function ${caller}.*: It cannot use quick retries on the queue`),
      );
    },
  );

  test("the consumer has no route to SNS", async () => {
    const fault = { kind: "delay", milliseconds: 60_000 } as const;
    const caller = (name: string) => name.startsWith("consumer");
    onTestFinished(whole.system.faults.add({ service: "sns", caller, fault }).remove);
    await finds(/^failure function consumer: It cannot use the topic .* AWS did not answer/);
  });

  test("an outage of SNS is not blamed on the network", async () => {
    const fault = { kind: "unavailable" } as const;
    onTestFinished(whole.system.faults.add({ operation: "PublishBatch", fault }).remove);
    const failed = (await run()).checks.filter(({ result }) => result === "failure");
    expect(failed.map(({ remedy }) => remedy)).toEqual(
      Array(2).fill("AWS has refused the call for now. Run the command again."),
    );
  });

  test("one slow call is no failure", async () => {
    let calls = 0;
    onTestFinished(
      whole.system.gateway.onCall(({ phase, operation }) => {
        if (phase !== "request" || operation !== "TransactWriteItems") return pass;
        calls += 1;
        return calls === 1 ? { kind: "delay", milliseconds: 4_000 } : pass;
      }),
    );
    await finds();
    expect(calls).toBe(2);
  });

  test("the consumer is paused", async () => {
    await whole.system.messaging.withShortPolls(
      ask("/consumer/pause").then(() => whole.system.consumer.pause()),
    );
    onTestFinished(whole.system.lambdaApi.reset);
    await finds(/^failure mapping consumer: The event source mapping is disabled/);
  });
});

describe("queues", () => {
  const redrive = (queue: string, maxReceiveCount: number) =>
    JSON.stringify({
      deadLetterTargetArn: `arn:aws:sqs:ap-northeast-1:000000000000:${queue}`,
      maxReceiveCount,
    });
  const otherTopic = JSON.stringify({
    Statement: [
      {
        Effect: "Allow",
        Principal: { Service: "sns.amazonaws.com" },
        Action: "sqs:*",
        Condition: { ArnEquals: { "aws:SourceArn": "arn:aws:sns:*:*:other" } },
      },
    ],
  });
  test.each([
    ["events", "VisibilityTimeout", "30", /^failure mapping consumer: .* again after 30 seconds/],
    ["events", "RedrivePolicy", "", /^failure queue events: It has no redrive policy/],
    ["events", "RedrivePolicy", redrive("todoke-dead-letters", 3), /^failure .* only 3 receives/],
    ["events", "RedrivePolicy", redrive("todoke-announcements", 999), /^failure .* does not read/],
    ["events", "MessageRetentionPeriod", "3600", /^failure queue events: .* before its 1000/],
    ["dead-letters", "MessageRetentionPeriod", "345600", /^warning queue dead letters/],
    ["undelivered", "Policy", "", /^failure queue undelivered: Its policy does not let/],
    ["notices-Mailer", "Policy", otherTopic, /^failure queue subscriber Mailer: Its policy/],
    ["notices-Mailer", "KmsMasterKeyId", "alias/aws/sqs", /^failure .* SNS cannot use/],
    ["notices-Mailer", "RedrivePolicy", "", /^failure queue subscriber Mailer: It has no redrive/],
    ["notices-Mailer", "VisibilityTimeout", "10", /^failure mapping subscriber Mailer/],
  ] as const)("%s has another %s (%#)", async (queue, name, value, line) => {
    const { sqs } = whole.system.clients;
    const QueueUrl = whole.system.messaging.events.url.replace(/events$/, queue);
    const set = async (to = "") => {
      await sqs.send(new SetQueueAttributesCommand({ QueueUrl, Attributes: { [name]: to } }));
    };
    const was = await sqs.send(new GetQueueAttributesCommand({ QueueUrl, AttributeNames: [name] }));
    await set(value);
    onTestFinished(() => set(was.Attributes?.[name]));
    await finds(line);
  });
});

test("the event queue is FIFO and the topic is not", async () => {
  const { QueueUrl: queue = "" } = await whole.system.clients.sqs.send(
    new CreateQueueCommand({ QueueName: "events.fifo", Attributes: { FifoQueue: "true" } }),
  );
  const stage = findStage("local", whole.system.state.directory);
  const components = stage.components.map((one) => ({ ...one, queue }));
  expect((await checkStage("local", { ...stage, components })).checks[0]).toMatchObject({
    result: "failure",
    message: expect.stringContaining("It is FIFO and the topic is not"),
  });
});

describe("tables", () => {
  const send: typeof whole.system.clients.dynamodb.send = (command: never) =>
    whole.system.clients.dynamodb.send(command);
  const recreate = (TableName: string) =>
    onTestFinished(async () => {
      await send(new DeleteTableCommand({ TableName })).catch(() => {});
      await createTables(whole.system.clients.dynamodb, whole.system.tables);
    });
  const setTtl = (AttributeName: string, Enabled: boolean) =>
    send(
      new UpdateTimeToLiveCommand({
        TableName: "ProcessedEvents",
        TimeToLiveSpecification: { AttributeName, Enabled },
      }),
    );

  test("the inbox is deleted", async () => {
    recreate("ProcessedEvents");
    await send(new DeleteTableCommand({ TableName: "ProcessedEvents" }));
    await finds(
      /^failure function consumer: It cannot use the table ProcessedEvents(?!.*It cannot use)/,
      /^failure table inbox: The table ProcessedEvents does not exist/,
      // Only once, although four of its calls fail.
      /^failure function sweeper: It cannot use the table ProcessedEvents(?!.*It cannot use)/,
      /^unknown pending_ttl/,
      /^unknown timers/,
    );
  });

  test("the index of pending rows is deleted", async () => {
    recreate("ProcessedEvents");
    const GlobalSecondaryIndexUpdates = [{ Delete: { IndexName: "pending" } }];
    await send(
      new UpdateTableCommand({ TableName: "ProcessedEvents", GlobalSecondaryIndexUpdates }),
    );
    await finds(
      /^failure table inbox: The index pending is missing/,
      /^unknown pending_ttl/,
      /^unknown timers/,
    );
  });

  test("the TTL is off, and then on another attribute", async () => {
    recreate("ProcessedEvents");
    await setTtl("ttl", false);
    await finds(/^warning table inbox: Its TTL is off/);
    await setTtl("attempts", true);
    await finds(/^failure table inbox: Its TTL is on the attribute attempts/);
  });

  test("a subscriber's inbox has another key", async () => {
    recreate("MailerInbox");
    await send(new DeleteTableCommand({ TableName: "MailerInbox" }));
    const MailerInbox = { fields: { id: "string" }, primaryIndex: { hashKey: "id" } } as const;
    await createTables(whole.system.clients.dynamodb, { MailerInbox });
    await finds(/^failure table subscriber Mailer: It has other keys/);
  });

  // The local engines have no backups, so the gateway gives DynamoDB's answer.
  test.each([
    ["ENABLED", []],
    ["DISABLED", [/^warning table inbox: Point-in-time recovery is off/]],
  ])("point-in-time recovery is %s", async (PointInTimeRecoveryStatus, lines) => {
    const ContinuousBackupsDescription = {
      PointInTimeRecoveryDescription: { PointInTimeRecoveryStatus },
    };
    const answer = createJsonResponse(200, { ContinuousBackupsDescription });
    answerTo("operator", "DescribeContinuousBackups", answer, "ProcessedEvents");
    await finds(...lines);
  });

  test("a pending row has a TTL", async () => {
    const { system } = whole;
    const outage = system.faults.add({ service: "sns", fault: { kind: "unavailable" } });
    const outcome = new Promise((resolve) => system.onOutcome(resolve));
    const message = toMessage(JSON.stringify(buildOrder("O-2")));
    await sendMessages(system.clients.sqs, system.messaging.events.url, [message]);
    const Key = { event_id: { S: Object(await outcome).event_id } };
    outage.remove();
    onTestFinished(system.reset);
    await send(
      new UpdateItemCommand({
        TableName: "ProcessedEvents",
        Key,
        UpdateExpression: "SET #ttl = :ttl",
        ExpressionAttributeNames: { "#ttl": "ttl" },
        ExpressionAttributeValues: { ":ttl": { N: "4000000000" } },
      }),
    );
    await finds(/^failure pending_ttl: DynamoDB would delete pending rows/);
  });
});

describe("the sweeper", () => {
  test("it is paused, and then misses its runs", async () => {
    onTestFinished(whole.system.reset);
    await whole.system.sweeper.run();
    await ask("/sweeper/pause");
    await finds(/^warning schedule: An operator has paused the sweeper/);
    await ask("/sweeper/resume");
    whole.system.clock.advance(200_000);
    // A move of the Sandbox's clock is no fault of the machine's clock.
    await finds(/^failure schedule: The sweeper does not run/);
  });
});

describe("subscriptions", () => {
  const topic = () => ({ TopicArn: whole.system.messaging.topicArn });
  async function mailer() {
    const list = await whole.system.clients.sns.send(new ListSubscriptionsByTopicCommand(topic()));
    const { SubscriptionArn } =
      list.Subscriptions?.find((one) => /Mailer/.test(`${one.Endpoint}`)) ?? {};
    return { SubscriptionArn };
  }

  test("one is not confirmed", async () => {
    const { sns } = whole.system.clients;
    const { SubscriptionArn } = await sns.send(
      new SubscribeCommand({ ...topic(), Protocol: "email", Endpoint: "hanako@example.com" }),
    );
    onTestFinished(async () => void (await sns.send(new UnsubscribeCommand({ SubscriptionArn }))));
    await finds(/^failure subscriptions: Unconfirmed subscriptions get no notifications: 1/);
  });

  test.each([
    ["RawMessageDelivery", "true", "false", /^warning subscription subscriber Mailer: With raw/],
    ["FilterPolicy", '{"event_type":["a"]}', "{}", /^warning subscription .* filter policy/],
  ])("the subscriber's has %s", async (AttributeName, value, was, line) => {
    const set = async (AttributeValue: string) => {
      const input = { ...(await mailer()), AttributeName, AttributeValue };
      await whole.system.clients.sns.send(new SetSubscriptionAttributesCommand(input));
    };
    await set(value);
    onTestFinished(() => set(was));
    await finds(line);
  });
});

test("a subscriber's types lack a handler's type, and then differ from its filter", async () => {
  const { system, stop } = await startWhole({ app: choosyApp, page: Promise.resolve(folder) });
  onTestFinished(stop);
  const warnings = async () => {
    const { checks } = await checkStage("local", findStage("local", system.state.directory));
    return checks
      .filter(({ result, subject }) => result === "warning" && subject?.startsWith("subscriber"))
      .map(({ subject, message }) => `${subject}: ${message}`);
  };
  expect(await warnings()).toEqual([
    "subscriber Audit: It has handlers for types that SNS does not deliver to it: moved.",
  ]);

  const { sns } = system.clients;
  const list = new ListSubscriptionsByTopicCommand({ TopicArn: system.messaging.topicArn });
  const { Subscriptions = [] } = await sns.send(list);
  const { SubscriptionArn } = Subscriptions.find((one) => one.Endpoint?.endsWith("Audit")) ?? {};
  const filter = { AttributeName: "FilterPolicy", AttributeValue: '{"event_type":["other"]}' };
  await sns.send(new SetSubscriptionAttributesCommand({ SubscriptionArn, ...filter }));
  expect(await warnings()).toContain("subscriber Audit: Its filter policy differs from its types.");
});

test("the dashboard's API cannot read DynamoDB", async () => {
  answerTo("api", "GetItem", denial("dynamodb"));
  await finds(/^failure dashboard: .*readyz answers with status 5\d\d/);
});

describe("the command", () => {
  test("names the user's missing permissions, and exits with 2", async () => {
    answerTo("operator", "DescribeTimeToLive", denial("dynamodb"), "Ops");
    answerTo("operator", "ListQueueTags", denial("sqs"));
    const { status, stdout } = await checkLocal();
    expect(stdout.match(/^(?!ok|note).+/gm)).toEqual([
      expect.stringMatching(/^unknown .*\(ops\) .* do not allow dynamodb:DescribeTimeToLive\./),
      expect.stringMatching(/^unknown .*subscribers .* do not allow sqs:ListQueueTags\./),
      expect.stringMatching(/^The stage local could not be checked completely/),
    ]);
    expect(status).toBe(2);
  });

  test("prints JSON, and exits with 1 on a failure", async () => {
    answerTo("consumer", "PublishBatch", denial("sns"));
    const { status, stdout } = await checkLocal("--json");
    const { checks, ...report } = JSON.parse(stdout);
    expect(report).toEqual({ stage: "local", result: "failure" });
    expect(checks).toContainEqual({
      component: "Events",
      id: "function",
      subject: "consumer",
      result: "failure",
      message: expect.stringContaining("It cannot use the topic todoke-notifications."),
      remedy: "Allow the call in its role.",
    });
    expect(status).toBe(1);
  });

  test.each([
    [["check"], 2, "The stage is missing"],
    [["check", "--stage", "production"], 2, "There is no sst.config.ts"],
    [["check", "--stage", "local"], 2, "No local system is running"],
    [["check", "--help"], 0, "Exit status"],
    [["token", "--help"], 0, "--expires-in-days N"],
  ])("%j exits with %i", async (args, status, text) => {
    const result = await todoke(...args);
    expect(result.stdout + result.stderr).toContain(text);
    expect(result.status).toBe(status);
  });
});

// Last, because only a restart repairs these.
test("a subscription is made again without its redrive policy, deleted, and a queue is deleted", async () => {
  const { clients, messaging } = whole.system;
  const topic = { TopicArn: messaging.topicArn };
  const Endpoint = messaging.subscriberQueues.Mailer?.arn;
  const { Subscriptions = [] } = await clients.sns.send(new ListSubscriptionsByTopicCommand(topic));
  const { SubscriptionArn } = Subscriptions.find((one) => one.Endpoint === Endpoint) ?? {};
  await clients.sns.send(new UnsubscribeCommand({ SubscriptionArn }));
  await finds(/^failure subscription subscriber of MailerInbox: .* is gone/);

  await clients.sns.send(new SubscribeCommand({ ...topic, Protocol: "sqs", Endpoint }));
  await clients.sqs.send(new DeleteQueueCommand({ QueueUrl: messaging.deadLetters.url }));
  await finds(
    /^failure function consumer: It cannot use the queue todoke-dead-letters/,
    /^failure queue dead letters: It does not exist/,
    /^failure function sweeper: It cannot use the queue todoke-dead-letters/,
    /^failure subscription subscriber Mailer: What SNS cannot deliver is not stored/,
  );
});
