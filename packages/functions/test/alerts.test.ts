import { createServer, type ServerResponse } from "node:http";
import { json } from "node:stream/consumers";
import { close, listen } from "@todoke/local/base/server";
import { pass } from "@todoke/local/faults/gateway";
import { sendMessages, toMessage } from "@todoke/local/system/producer";
import { messagesOf, useFaultyApp } from "@todoke/testing/app/faulty-app";
import { startWhole } from "@todoke/testing/app/whole";
import { expect, onTestFinished, test, vi } from "vitest";

// The real sweeper function, with the variables that a deploy gives it, and a server in Slack's place.

const { app, setFault, sendOrders } = useFaultyApp();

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
    drained: (name: "consumer" | "mailer") =>
      vi.waitFor(() => expect(messagesOf(system, name)).toBe(0), {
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
