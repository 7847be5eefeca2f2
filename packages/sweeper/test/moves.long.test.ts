// Work that moves between a queue and a table is still open: the overview has a cause, and no alert
// says "over". The queues, the tables, the jobs and the alerts are the real ones.
import { ChangeMessageVisibilityCommand } from "@aws-sdk/client-sqs";
import { isoTime } from "@todoke/core/base/time";
import { pass } from "@todoke/local/faults/gateway";
import type { Overview } from "@todoke/operations/contract";
import { findMissedNotifications } from "@todoke/operations/missed/check";
import { createAlerter } from "@todoke/sweeper/alerts/alerter";
import { importQueues } from "@todoke/sweeper/tasks/dead-letters/import";
import { createScheduledOverview } from "@todoke/sweeper/tasks/overview";
import { startDeadLetterWorld } from "@todoke/testing/dead-letter-world";
import { buildOrder } from "@todoke/testing/domain";
import { buildSentRow, buildUndelivered, putFailures, putRows } from "@todoke/testing/fill";
import { subscribe } from "@todoke/testing/subscriber-queue";
import { useWorld } from "@todoke/testing/use-world";
import { expect, onTestFinished, test } from "vitest";
import { createSeededRandom } from "../../lab/src/explore/random.ts";

const world = useWorld(startDeadLetterWorld);

/** For a longer search: `SEEDS=50 npm test -- packages/sweeper/test/moves.long.test.ts`. */
const SEEDS = Array.from({ length: Number(process.env.SEEDS ?? 3) }, (_, seed) => seed);

async function causes(): Promise<string[]> {
  const overview: Overview = await world.get("/overview");
  return overview.causes.map(({ code }) => code);
}

/**
 * @param texts gets the lines below the headings
 * @returns a function that runs the sweeper once a minute, and returns the alerts about groups
 */
function createSweeps(texts: string[] = []) {
  const readOverview = createScheduledOverview(world.context);
  let headings: string[] = [];
  const alert = createAlerter(
    { name: "shop" },
    async ({ heading, lines, path }) => {
      if (!path.includes("group=")) return;
      headings.push(heading);
      texts.push(...lines);
    },
    world.context,
  );
  return async (minutes: number): Promise<string[]> => {
    headings = [];
    for (let minute = 0; minute < minutes; minute++) {
      world.time.ahead += 60_000;
      await world.runImport();
      await alert(await readOverview(), () => 50_000);
    }
    return headings;
  };
}

async function subscribeMail({ hasReceipts = true } = {}) {
  const deadLetterTargetArn = world.messaging.undelivered.arn;
  const RedrivePolicy = JSON.stringify({ deadLetterTargetArn, maxReceiveCount: 1 });
  const mail = await subscribe(world, "Mail", {}, { RedrivePolicy });
  if (hasReceipts) await mail.storeName();
  return {
    ...mail,
    /** SQS moves all its messages to the undelivered queue. */
    async fail() {
      while ((await world.receive(mail.url)).length > 0);
    },
    async work() {
      for (const id of await mail.takeIds())
        await mail.handle(`mail/${id}`, { done_at: world.clock() });
    },
  };
}

const resend = () => world.job("undelivered.resend", {});
const discard = () => world.job("dead_letters.discard", { kind: "undelivered" });

const PROBLEM = "[shop] Action needed. Mail has not handled 2 order.placed notifications.";
const OVER = "[shop] This problem is over: Mail has not handled 2 order.placed notifications.";
const UNCONFIRMED =
  "[shop] Sent again, not confirmed: Mail has not handled 2 order.placed notifications.";

/** Two notifications are undelivered, and have their alert. */
async function startProblem(options?: Parameters<typeof subscribeMail>[0]) {
  const mail = await subscribeMail(options);
  const sweep = createSweeps();
  await world.process(buildOrder(`${mail.inbox}-1`), buildOrder(`${mail.inbox}-2`));
  await mail.fail();
  expect(await sweep(2)).toEqual([PROBLEM]);
  return { mail, sweep };
}

test("notifications that were sent again are open until the subscriber has handled them", async () => {
  const { mail, sweep } = await startProblem();
  await resend();
  expect(await causes()).toEqual(["sent_again"]);
  expect(await sweep(5)).toEqual([]);
  await mail.work();
  expect(await causes()).toEqual([]);
  expect(await sweep(3)).toEqual([OVER]);
});

test("they are over when they have failed again, and are discarded", async () => {
  const { mail, sweep } = await startProblem();
  await resend();
  await mail.fail();
  expect(await sweep(3)).toEqual([]);
  const { items } = await world.get("/dead-letters/list?kind=undelivered&status=resolved");
  expect(items).toMatchObject([{ resent: true }, { resent: true }]);
  await discard();
  expect(await sweep(3)).toEqual([OVER]);
});

test("without the subscriber's receipts, the last alert says that they are not confirmed", async () => {
  const { sweep } = await startProblem({ hasReceipts: false });
  await resend();
  expect(await sweep(3)).toEqual([UNCONFIRMED]);
});

test("so it does if they leave the subscriber's queue without a receipt", async () => {
  const { mail, sweep } = await startProblem();
  await resend();
  await mail.take();
  expect(await sweep(4)).toEqual([UNCONFIRMED]);
});

/** Two notifications are purged from the queue. The check has found them, and they have their alert. */
async function startMissed() {
  const mail = await subscribeMail();
  await mail.storeName({ handlers: ["order.placed"], handlers_at: world.clock() });
  await world.rows.put("Ops", { kind: "subscriber_inbox", id: mail.inbox });
  const texts: string[] = [];
  const sweep = createSweeps(texts);
  const readOverview = createScheduledOverview(world.context);
  /** Runs only the check, after each of these pauses. */
  async function check(...minutes: number[]): Promise<void> {
    for (const pause of minutes) {
      world.time.ahead += pause * 60_000;
      const run = { ...world.owner, startedAt: world.clock(), timeLeft: () => 50_000 };
      const { overview, facts } = await readOverview();
      // As under traffic. This consumer writes no counters, and an idle check reads only twice an hour.
      const pipeline = { ...overview.pipeline, last_event_at: isoTime(world.clock()) };
      await findMissedNotifications({ overview: { ...overview, pipeline }, facts }, run);
    }
  }
  async function lose(): Promise<void> {
    expect(await mail.take()).toHaveLength(2);
    await check(60, 2);
  }
  await check(0, 2);
  await world.process(buildOrder(`${mail.inbox}-1`), buildOrder(`${mail.inbox}-2`));
  await lose();
  expect(await sweep(2)).toEqual([PROBLEM]);
  return { mail, sweep, check, lose, texts };
}

test("missed notifications are not over while each resend is lost", async () => {
  const { mail, sweep, check, lose, texts } = await startMissed();
  await resend();
  await lose();
  expect(await sweep(2)).toEqual([PROBLEM, UNCONFIRMED]);
  // The rows are now over an hour older than their new group.
  await resend();
  expect(await sweep(2)).toEqual([]);
  await mail.work();
  await check(60);
  expect(await sweep(2)).toEqual([OVER]);
  expect(texts.join()).toMatch(/use Discard.*Found at.*Fix the cause first/);
  expect(texts.join()).not.toMatch(/Began|error|fail/i);
});

test("nor if they reopen, and are sent once more before the next alert", async () => {
  const { sweep, lose } = await startMissed();
  await resend();
  await lose();
  await resend();
  expect(await sweep(2)).toEqual([UNCONFIRMED]);
});

test.each([
  ["handled", resend],
  ["discarded", discard],
])(
  "missed notifications are over when they are %s, and the check has passed their loss",
  async (_, act) => {
    const { mail, sweep, check } = await startMissed();
    // The team needs half an hour to fix the cause.
    await check(30);
    await act();
    await mail.work();
    expect(await sweep(2)).toEqual([]);
    await check(60);
    expect(await sweep(2)).toEqual([OVER]);
  },
);

test.each([
  ["undelivered.resend", "dead_letters.discard"],
  ["dead_letters.discard", "undelivered.resend"],
] as const)(
  "after %s and a later %s, they are over only when the check has passed the later one",
  async (firstAction, lastAction) => {
    const { mail, sweep, check } = await startMissed();
    const ids = (await world.list("kind=undelivered")).map(({ message_id }) => message_id);
    await world.job(firstAction, { message_ids: ids.slice(0, 1) });
    await mail.work();
    await check(60);
    await world.job(lastAction, { message_ids: ids.slice(1) });
    await mail.work();
    expect(await sweep(3)).toEqual([]);
    await check(60);
    expect(await sweep(2)).toEqual([OVER]);
  },
);

test("they are not over while SNS does not answer, because the check cannot run", async () => {
  const { sweep, check } = await startMissed();
  await discard();
  const endOutage = world.gateway.onCall(({ operation }) =>
    operation === "ListSubscriptionsByTopic" ? { kind: "dropConnection" } : pass,
  );
  onTestFinished(endOutage);
  await check(60);
  expect(await sweep(3)).toEqual([]);
  endOutage();
  await check(2, 2);
  expect(await sweep(2)).toEqual([OVER]);
});

test("after Send again, the overview says that the check can find more", async () => {
  const { mail, check } = await startMissed();
  await resend();
  await mail.work();
  expect(await causes()).toContain("checking_missed");
  await check(22);
  expect(await causes()).not.toContain("checking_missed");
});

test("their alert does not wait for a subscriber that is no longer checked", async () => {
  const { mail, sweep } = await startMissed();
  await discard();
  await mail.storeName({ names_as_of: null });
  expect(await sweep(2)).toEqual([OVER]);
});

test.each([
  ["all at once", 0, 2, "Mail has not handled 3 "],
  ["only one, after the next find", 1, 1, "Mail has not handled 4 "],
  ["none", undefined, 0, undefined],
])(
  "later finds of a loss get one more alert, if the first were sent again: %s",
  async (_, sendsAt, count, title) => {
    const { mail, sweep, check } = await startMissed();
    const first = await world.list("kind=undelivered");
    const message_ids = first.slice(0, count).map((one) => one.message_id);
    // These were lost in the minutes that the check has not reached yet.
    const later = [15, 10, 5].map((ago) =>
      buildSentRow(`later-${ago}`, "C-1", world.clock() - ago * 60_000),
    );
    await putRows(world.direct, "ProcessedEvents", later);
    for (const find of [0, 1, 2]) {
      if (find === sendsAt) await world.job("undelivered.resend", { message_ids });
      await mail.work();
      await check(find === 0 ? 6 : 2, 2);
      expect(await sweep(1)).toEqual([]);
    }
    await check(5);
    expect(await sweep(3)).toEqual(
      title ? [expect.stringContaining(`Action needed. ${title}`)] : [],
    );
  },
);

test("a new message in the undelivered queue is not taken for the copy of a missed one", async () => {
  const { url } = world.messaging.undelivered;
  await world.put(url, "{}");
  await world.runImport();
  await putFailures(world.owner.dynamodb, [{ ...buildUndelivered("A-1"), reason: "missed" }]);
  await world.put(url, "{}");
  await world.runImport();
  expect(await world.list("kind=undelivered")).toHaveLength(3);
});

test("a notification that is back before its job has ended counts as new", async () => {
  const { mail } = await startProblem();
  // They fail before the job counts the queue. It then receives only the old copies.
  const ids = (await world.list("kind=undelivered")).map(({ message_id }) => message_id);
  let hasFailed = false;
  const stop = world.gateway.onCall(async ({ caller, operation, phase }) => {
    if (caller !== "api" || operation !== "GetQueueAttributes" || phase !== "request") return pass;
    if (!hasFailed) {
      hasFailed = true;
      await mail.fail();
      const copies = await world.receive(world.messaging.undelivered.url, 600);
      const QueueUrl = world.messaging.undelivered.url;
      for (const { ReceiptHandle } of copies.filter(({ MessageId = "" }) =>
        ids.includes(MessageId),
      ))
        await world.owner.sqs.send(
          new ChangeMessageVisibilityCommand({ QueueUrl, ReceiptHandle, VisibilityTimeout: 0 }),
        );
    }
    return pass;
  });
  await resend().finally(stop);
  expect(await causes()).toEqual(["undelivered"]);
});

test("a dead letter that fails with another error after a redrive is not over", async () => {
  const sweep = createSweeps();
  await world.refuse("back", 1);
  const title = "1 order.placed event failed.";
  expect(await sweep(2)).toEqual([`[shop] Action needed. ${title}`]);
  const body = { action: "dead_letters.redrive", letters: {}, reason: "a test" };
  await world.ask("POST /jobs", { body });
  expect(await causes()).toContain("dead_letters");
  expect(await sweep(2)).toEqual([]);
  await world.useUpReceives();
  expect(await sweep(4)).toEqual([expect.stringContaining("Action needed.")]);
  expect(await world.job("dead_letters.discard", { kind: "dead_letter" })).toMatchObject({
    outcomes: [{ count: 1 }],
  });
  const over = expect.stringContaining("This problem is over");
  expect(await sweep(3)).toEqual([over, over]);
});

/** Imports both queues. @returns the causes before and after each call of the import */
async function watchImport(): Promise<string[][]> {
  // One after the other, and none after the test: on a busy machine, a call of the import can time out.
  let seen = Promise.resolve([await causes()]);
  const look = () => {
    seen = seen.then(async (before) => [...before, await causes()]);
    return seen;
  };
  const stop = world.gateway.onCall(async ({ caller }) => {
    if (caller === "test") await look();
    return pass;
  });
  await importQueues(world.owner, () => 50_000).finally(stop);
  return look();
}

test.each([
  { queue: "undelivered", code: "undelivered" },
  { queue: "deadLetters", code: "dead_letters" },
] as const)("the overview has $code at each step of the import", async ({ queue, code }) => {
  await world.put(world.messaging[queue].url, JSON.stringify(buildOrder("A-1")));
  expect(new Set((await watchImport()).map(String))).toEqual(new Set([code]));
});

test("also if the whole import runs between its read of the rows and that of the queue", async () => {
  await world.put(world.messaging.undelivered.url, "{}");
  const sqs = world.context.sqs.middlewareStack;
  let importing: Promise<unknown> | undefined;
  const counted = Promise.withResolvers<void>();
  onTestFinished(
    world.gateway.onCall(({ caller, operation, phase, body }) => {
      const isCount = operation === "Query" && body.includes("groups undelivered");
      if (caller === "api" && phase !== "request" && isCount) counted.resolve();
      return pass;
    }),
  );
  sqs.add(
    (next) => async (args) => {
      importing ??= counted.promise.then(() => importQueues(world.owner, () => 50_000));
      await importing;
      return next(args);
    },
    { step: "initialize", name: "late" },
  );
  onTestFinished(() => void sqs.remove("late"));
  expect(await causes()).toEqual(["undelivered"]);
});

test("the copy of a dead letter that is already closed is no problem", async () => {
  await world.refuse("erased", 1);
  const [{ message_id } = expect.unreachable()] = await world.list();
  await world.post("/erase", { items: [{ kind: "dead_letter", id: message_id, force: true }] });
  expect([world.copies(), await world.list(), await causes()]).toEqual([1, [], []]);
});

/** As SQS does after too many receives. */
const moveOrder = (id: string) =>
  world.put(world.messaging.deadLetters.url, JSON.stringify(buildOrder(id)));
const discardDeadLetters = () => world.job("dead_letters.discard", { kind: "dead_letter" });

/** For the rest of the test, SQS reports this number of messages in the dead-letter queue. */
function freezeCount(count: number): void {
  const sqs = world.context.sqs.middlewareStack;
  sqs.add(
    (next, { commandName }) =>
      async (args) => {
        const result = await next(args);
        const isOurs =
          "QueueUrl" in args.input && args.input.QueueUrl === world.messaging.deadLetters.url;
        if (commandName === "GetQueueAttributesCommand" && isOurs)
          Object.assign(result.output, { Attributes: { ApproximateNumberOfMessages: `${count}` } });
        return result;
      },
    { step: "initialize", name: "frozen" },
  );
  onTestFinished(() => void sqs.remove("frozen"));
}

test("copies that a job has deleted are no problem while SQS still counts them", async () => {
  await world.refuse("late", 2);
  await createSweeps()(3);
  freezeCount(2);
  await discardDeadLetters();
  expect(await causes()).toEqual([]);
});

test("nor are those that the sweeper has deleted", async () => {
  await world.refuse("late", 1);
  await createSweeps()(3);
  const [{ message_id } = expect.unreachable()] = await world.list();
  await world.post("/erase", { items: [{ kind: "dead_letter", id: message_id, force: true }] });
  freezeCount(1);
  await world.runImport();
  expect([world.copies(), await causes()]).toEqual([0, []]);
});

test("a dead letter that was closed with its copy hides a new one for a minute at most", async () => {
  await world.refuse("closed", 1);
  await discardDeadLetters();
  world.time.ahead += 61_000;
  await moveOrder("A-1");
  expect(await causes()).toEqual(["dead_letters"]);
});

test.each([
  { queue: "undelivered", kind: "undelivered", code: "undelivered" },
  { queue: "deadLetters", kind: "dead_letter", code: "dead_letters" },
] as const)("$code shows at once in a queue that was purged", async ({ queue, kind, code }) => {
  const { url } = world.messaging[queue];
  const sweep = createSweeps();
  await world.put(url, JSON.stringify(buildOrder("A-1")));
  await sweep(1);
  await world.take(url);
  await world.job("dead_letters.discard", { kind });
  await sweep(3);
  await world.put(url, JSON.stringify(buildOrder("A-2")));
  expect(await causes()).toEqual([code]);
});

test("the copy of a closed dead letter is no problem while the sweeper is late", async () => {
  await world.refuse("erased", 1);
  const [{ message_id } = expect.unreachable()] = await world.list();
  await world.post("/erase", { items: [{ kind: "dead_letter", id: message_id, force: true }] });
  world.time.ahead += 150_000;
  expect(await causes()).toEqual([]);
});

test("notifications that were sent again to a subscriber that has never started are open", async () => {
  await startProblem({ hasReceipts: false });
  await resend();
  expect(await causes()).toEqual(["sent_again"]);
});

test("the alert of a removed subscriber ends, and does not say that it is over", async () => {
  const { mail, sweep } = await startProblem();
  await resend();
  await mail.unsubscribe();
  expect(await sweep(3)).toEqual([UNCONFIRMED]);
});

test.each(SEEDS)("random moves of notifications, seed %i", async (seed) => {
  const random = createSeededRandom(seed);
  const { mail, sweep } = await startProblem();
  // Where the notifications are that are neither handled nor discarded.
  const truth = { resent: 0, inQueue: 0, inTable: 2 };
  const countOpen = () => truth.resent + truth.inQueue + truth.inTable;
  const alerts: string[] = [];
  const steps = {
    async resend() {
      // The job reads the queue, and would store some of its new messages.
      await steps.sweep();
      await resend();
      Object.assign(truth, { resent: truth.resent + truth.inTable, inTable: 0 });
    },
    async fail() {
      await mail.fail();
      Object.assign(truth, { inQueue: truth.inQueue + truth.resent, resent: 0 });
    },
    async sweep() {
      alerts.push(...(await sweep(1)));
      Object.assign(truth, { inTable: truth.inTable + truth.inQueue, inQueue: 0 });
    },
  };
  const names = ["resend", "fail", "sweep", "sweep"] as const;
  const done: string[] = [];
  for (let count = 0; count < 10; count++) {
    const name = names[Math.floor(random() * names.length)] ?? "sweep";
    done.push(name);
    await steps[name]();
    expect([countOpen(), alerts], done.join()).toEqual([2, []]);
    expect(await causes(), done.join()).not.toEqual([]);
  }
  await steps.sweep();
  if (random() < 0.5) await steps.resend();
  await mail.work();
  await discard();
  expect([...alerts, ...(await sweep(3))], done.join()).toEqual([OVER]);
});
