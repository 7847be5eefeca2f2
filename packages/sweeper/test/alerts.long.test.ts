import { createServer, type ServerResponse } from "node:http";
import { json } from "node:stream/consumers";
import {
  ListSubscriptionsByTopicCommand,
  SetSubscriptionAttributesCommand,
} from "@aws-sdk/client-sns";
import { readSweeperState } from "@todoke/core/ops/sweeper-state";
import { close, listen } from "@todoke/local/base/server";
import { pass } from "@todoke/local/faults/gateway";
import { type Call, createJsonResponse, createXmlResponse } from "@todoke/local/faults/wire";
import { sendMessages, toMessage } from "@todoke/local/system/producer";
import { createOperationsContext } from "@todoke/local/web/web";
import { countQueuedMessages, useFaultyApp } from "@todoke/testing/app/faulty-app";
import { startWhole } from "@todoke/testing/app/whole";
import { expect, onTestFinished, test, vi } from "vitest";

// The real sweeper function, with the variables that a deploy gives it, and a server in Slack's place.

const { app, setFault, sendOrders, nextEventId } = useFaultyApp();

interface Post {
  readonly text: string;
  readonly blocks: readonly { readonly text: { readonly type: string; readonly text: string } }[];
}

async function start(settings: object = {}) {
  const posts: Post[] = [];
  const slack = { answer: (response: ServerResponse): unknown => response.end("ok") };
  const server = createServer(async (request, response) => {
    posts.push(Object(await json(request)));
    slack.answer(response);
  });
  const webhook = `http://127.0.0.1:${await listen(server)}/services/SECRET`;
  onTestFinished(() => close(server));
  const alerts = {
    name: "shop production Orders",
    url: "https://events.example.com",
    slackSecret: "Hook",
  };
  const environment = {
    TODOKE_ALERTS: JSON.stringify({ ...alerts, ...settings }),
    SST_RESOURCE_Hook: JSON.stringify({ value: webhook }),
  };
  const { system, web, stop } = await startWhole({
    app: { ...app, sweeper: { ...app.sweeper, environment } },
    sweepIntervalSeconds: 600,
    onProblem() {},
  });
  onTestFinished(stop);
  const ask = async (path: string, body?: object) => {
    const post = body && {
      method: "POST",
      body: JSON.stringify(body),
      headers: { "content-type": "application/json" },
    };
    return Object(await (await fetch(`${web.url}/api/v1${path}`, post)).json());
  };
  return {
    system,
    slack,
    posts,
    ask,
    /**
     * Runs the sweeper as its schedule would.
     *
     * @param meanwhile what must happen in each minute
     * @returns the texts that Slack got
     */
    async minutes(count: number, meanwhile?: () => Promise<unknown>): Promise<string[]> {
      const before = posts.length;
      for (let run = 0; run < count; run++) {
        system.clock.advance(60_000);
        await meanwhile?.();
        expect(await system.sweeper.run()).toMatchObject({ kind: "returned" });
      }
      return posts.slice(before).map(({ text }) => text);
    },
    /** It republishes one event, and may not write its result until `allow` is called. */
    async startStuckJob() {
      const event_ids = [nextEventId()];
      await sendOrders(system, 1);
      await expect.poll(async () => (await ask("/event-count?state=sent")).count).toBe(1);
      const allow = system.gateway.onCall(({ operation, parsed }) =>
        operation === "TransactWriteItems" && JSON.stringify(parsed).includes("still_pending")
          ? { kind: "answer", answer: createJsonResponse(400, { __type: "AccessDeniedException" }) }
          : pass,
      );
      const request = { action: "event.republish", events: { event_ids }, force: true };
      const job = await ask("/jobs", { ...request, reason: "Lost mail" });
      expect(job).toMatchObject({ state: "running" });
      return { id: job.id, allow };
    },
    drained: (name: "consumer" | "mailer") =>
      vi.waitFor(() => expect(countQueuedMessages(system, name)).toBe(0), {
        timeout: 120_000,
        interval: 200,
      }),
  };
}

test("a stalled subscriber is one alert, and its recovery another, while no page is open", async () => {
  const { system, ask, minutes, drained } = await start();
  await setFault(system, "mailer", "throws");
  await sendOrders(system, 20);
  await drained("consumer");
  // These minutes pass faster than SQS retries, so the rows would expire.
  const countRetried = async (since: number) => {
    const { items }: { items: { last_at: string }[] } = await ask("/retrying");
    return items.filter(({ last_at }) => Date.parse(last_at) > since).length;
  };
  const allRetried = () => {
    const since = system.clock.now() - 30_000;
    return expect.poll(() => countRetried(since)).toBe(20);
  };
  await allRetried();
  const [alert = "", ...others] = await minutes(6, allRetried);
  expect(others).toEqual([]);
  expect(alert.split("\n")).toEqual([
    "[shop production Orders] Action needed. Mailer is stalled.",
    expect.stringMatching(
      /^Nothing was finished since .*\d\d:\d\d.*\. 20 notifications wait in its queue\.$/,
    ),
    // The rest of the error names a customer.
    "RangeError",
    "Check its log. The notifications are retried.",
    expect.stringMatching(/^Began at .* · Times in UTC$/),
    "https://events.example.com/retrying?reader=subscriber%3AMailer",
  ]);
  await setFault(system, "mailer", "");
  await drained("mailer");
  expect(await minutes(4)).toEqual([
    expect.stringContaining("[shop production Orders] This problem is over: Mailer is stalled."),
  ]);
});

test("five waves of dead letters with one cause are one alert, without their payload", async () => {
  const { system, minutes, drained } = await start({ language: "ja" });
  const texts: string[] = [];
  for (let wave = 0; wave < 5; wave++) {
    const bodies = Array.from({ length: 100 }, (_, index) => `{"number":"田中 ${wave} ${index}"}`);
    await sendMessages(system.clients.sqs, system.messaging.events.url, bodies.map(toMessage));
    await drained("consumer");
    texts.push(...(await minutes(1)));
  }
  expect(texts).toEqual([
    expect.stringMatching(
      /^\[shop production Orders\] 対応が必要です。order\.placed が 200 件失敗しました。\n/,
    ),
  ]);
  expect(texts[0]).toMatch(
    /時刻は Asia\/Tokyo\nhttps:\/\/events\.example\.com\/dead-letters\?kind=dead_letter&amp;group=/,
  );
  expect(texts[0]).not.toContain("田中");
});

test("an operator's text stays text", async () => {
  const { minutes, posts, ask } = await start();
  const reason = "<!channel> *now* <https://example.com|click>";
  await ask("/consumer/pause", { reason });
  const [text] = await minutes(2);
  expect(text).toContain("Reason: &lt;!channel&gt; *now* &lt;https://example.com|click&gt;");
  expect(posts[0]).toMatchObject({ mrkdwn: false });
  expect(posts[0]?.blocks.map((block) => block.text)).toMatchObject([
    { type: "plain_text", text: expect.stringContaining(reason) },
    { type: "mrkdwn", text: "<https://events.example.com/system>" },
  ]);
});

test("while Slack hangs the sweeper publishes, the overview says so, and the alert follows later", async () => {
  const { system, slack, minutes, drained, ask } = await start();
  const refusal = { kind: "fail-entries", entries: () => true } as const;
  const outage = system.faults.add({ operation: "PublishBatch", fault: refusal });
  await sendMessages(system.clients.sqs, system.messaging.events.url, [toMessage("{half")]);
  await drained("consumer");
  await minutes(1);
  await sendOrders(system, 5);
  await drained("consumer");
  outage.remove();
  system.clock.advance(1_000);

  // Each side waits for the other. This ends in time only if the sweep does not wait for Slack.
  const posted = Promise.withResolvers<ServerResponse>();
  slack.answer = posted.resolve;
  const stopHolding = system.gateway.onCall(async ({ caller, operation }) => {
    if (caller === "sweeper" && operation === "PublishBatch") await posted.promise;
    return pass;
  });
  const running = minutes(1);
  const response = await posted.promise;
  await expect.poll(async () => (await ask("/event-count?state=sent")).count).toBe(5);
  stopHolding();
  response.writeHead(503).end();
  await running;
  const failing = async () =>
    (await ask("/overview")).causes.find(({ code }: { code: string }) => code === "alerts_failing");
  expect(await failing()).toMatchObject({ error: "Error: Slack answered 503" });

  slack.answer = (next) => next.end("ok");
  expect(await minutes(3)).toEqual([expect.stringContaining("Action needed. 1 message failed.")]);
  expect(await failing()).toBeUndefined();
});

test("when DynamoDB refuses every write, the alert is still sent, and only once", async () => {
  const { system, posts } = await start();
  system.faults.add({
    service: "dynamodb",
    match: ({ operation }) => !/Get|Query/.test(operation),
    fault: { kind: "refuse" },
  });
  await sendOrders(system, 3);
  for (let run = 0; run < 6; run++) {
    system.clock.advance(60_000);
    await system.sweeper.run();
  }
  expect(posts.map(({ text }) => text.split("\n")[0])).toEqual([
    expect.stringContaining("Action needed. DynamoDB has refused writes since"),
  ]);
});

test("a task that keeps failing has one alert and one end, and a short failure has none", async () => {
  const { system, minutes, ask } = await start();
  const refuse = () =>
    system.faults.add({
      caller: "sweeper",
      operation: "ReceiveMessage",
      fault: { kind: "refuse" },
    });
  const arrive = (body: string) =>
    sendMessages(system.clients.sqs, system.messaging.deadLetters.url, [toMessage(body)]);
  const ofTasks = async (count: number) =>
    (await minutes(count))
      .map((text) => text.split("\n")[0])
      .filter((one) => one?.includes("task"));
  const title = "The sweeper's task “dead letters” keeps failing.";

  const short = refuse();
  await arrive("first");
  expect(await ofTasks(4)).toEqual([]);
  short.remove();
  await minutes(1);
  const long = refuse();
  await arrive("second");
  expect(await ofTasks(4)).toEqual([]);
  expect(await ofTasks(5)).toEqual([`[shop production Orders] Action needed. ${title}`]);
  expect((await ask("/sweeper")).failing_tasks).toMatchObject([{ name: "dead letters" }]);
  expect((await ask("/system/checks")).checks).toContainEqual(
    expect.objectContaining({ id: "schedule", result: "warning" }),
  );
  long.remove();
  expect(await ofTasks(3)).toEqual([`[shop production Orders] This problem is over: ${title}`]);

  // The overview works without one queue, but would miss that subscriber's stall.
  system.faults.add({
    caller: "sweeper",
    operation: "GetQueueAttributes",
    match: ({ parsed }) => /mailer/i.test(JSON.stringify(parsed)),
    fault: { kind: "refuse" },
  });
  await minutes(1);
  system.clock.advance(300_000);
  expect(await minutes(3)).toEqual([expect.stringContaining("cannot read the queue of Mailer")]);
});

const headingsOf = (texts: readonly string[]) => texts.map((text) => text.split("\n")[0]);
const alertOf = (task: string) =>
  `[shop production Orders] Action needed. The sweeper's task “${task}” keeps failing.`;
const endOf = (task: string) => alertOf(task).replace("Action needed.", "This problem is over:");

test("while SQS hangs, each run ends in time, a job goes on, and the team is told", async () => {
  const { system, minutes, ask, startStuckJob } = await start();
  const job = await startStuckJob();
  job.allow();
  const hang = (matches: (call: Call) => boolean) =>
    system.gateway.onCall((call) =>
      call.caller === "sweeper" && matches(call) ? new Promise(() => undefined) : pass,
    );
  // The import needs the queues' tags for this message. Only the task's limit ends that call.
  await sendMessages(system.clients.sqs, system.messaging.undelivered.url, [toMessage("{}")]);
  hang(({ operation }) => operation === "ListQueueTags");
  expect(await minutes(1)).toEqual([]);
  const flag = await readSweeperState(createOperationsContext(system));
  expect(flag?.failed_tasks?.["dead letters"]?.error).toMatch("The task did not end within");
  expect(await ask(`/jobs/${job.id}`)).toMatchObject({ state: "done" });

  hang(({ service }) => service === "sqs");
  system.clock.advance(300_000);
  const texts = await minutes(3);
  expect(headingsOf(texts)).toEqual([alertOf("dead letters"), alertOf("overview")]);
  expect(texts[1]).toContain("cannot read the component's queues");
});

test("a job that is stuck has one alert, which ends when the job goes on", async () => {
  const { system, minutes, ask, startStuckJob } = await start();
  const job = await startStuckJob();
  expect(await minutes(1)).toEqual([]);
  system.clock.advance(300_000);
  expect(headingsOf(await minutes(4))).toEqual([alertOf("jobs")]);
  job.allow();
  expect(headingsOf(await minutes(3))).toEqual([endOf("jobs")]);
  expect(await ask(`/jobs/${job.id}`)).toMatchObject({ state: "done" });
});

test("a check that may not read a filter has one alert, and then finds the missed notification", async () => {
  const { system, minutes, drained } = await start();
  await minutes(1);
  await sendOrders(system, 1);
  await drained("consumer");
  await drained("mailer");
  await minutes(1);
  // The check reads the filter only when a receipt is missing, so SNS must drop a notification.
  const { sns } = system.clients;
  const list = new ListSubscriptionsByTopicCommand({ TopicArn: system.messaging.topicArn });
  const { Subscriptions = [] } = await sns.send(list);
  const { SubscriptionArn } =
    Subscriptions.find(({ Endpoint = "" }) => /mailer/i.test(Endpoint)) ?? {};
  const filter = (AttributeValue: string) =>
    sns.send(
      new SetSubscriptionAttributesCommand({
        SubscriptionArn,
        AttributeName: "FilterPolicy",
        AttributeValue,
      }),
    );
  await filter('{"event_type":["other"]}');
  await sendOrders(system, 1);
  await drained("consumer");
  await filter("{}");

  const denial = "<ErrorResponse><Error><Code>AuthorizationError</Code></Error></ErrorResponse>";
  const allow = system.gateway.onCall(({ caller, operation }) =>
    caller === "sweeper" && operation === "GetSubscriptionAttributes"
      ? { kind: "answer", answer: createXmlResponse(403, denial) }
      : pass,
  );
  system.clock.advance(25 * 60_000);
  expect(await minutes(3)).toEqual([]);
  system.clock.advance(300_000);
  const texts = await minutes(4);
  expect(headingsOf(texts)).toEqual([alertOf("missed notifications")]);
  expect(texts[0]).toContain("The sweeper's role lacks sns:GetSubscriptionAttributes");

  allow();
  system.clock.advance(600_000);
  expect(headingsOf(await minutes(4)).toSorted()).toEqual([
    "[shop production Orders] Action needed. Mailer has not handled 1 order.placed notification.",
    endOf("missed notifications"),
  ]);
});
