// A running app changes. The functions are real processes, with the permissions of a deploy.
import { block } from "@todoke/testing/manual";
import { expect, test } from "vitest";
import { start } from "./changing-system.ts";

const PATIENCE = { timeout: 60_000 };

test("the manual's procedures raise no alert and lose nothing, while events arrive", async () => {
  const app = await start({
    events: 'event("user.locked"), event("user.left")',
    Mail: 'on: { "user.locked": counts("Mail"), "user.left": counts("Mail") }',
  });
  /** The types that the producer sends, and the subscribers that must handle each. */
  let wanted: Record<string, string[]> = { "user.locked": ["Mail"], "user.left": ["Mail"] };
  const expected: Record<string, number> = {};
  let count = 0;
  async function produce() {
    for (const [type, subscribers] of Object.entries(wanted)) {
      const ids = [`e${count++}`, `e${count++}`];
      for (const name of subscribers) for (const id of ids) expected[`${name} ${id}`] = 1;
      await app.send(type, ...ids);
    }
  }
  const settle = () => expect.poll(app.rows, PATIENCE).toMatchObject(expected);
  /** The deploy kills the processes, while the events before it are on their way. */
  async function step(change: () => Promise<unknown>) {
    await produce();
    await change();
    await produce();
    await settle();
    await app.sweep(2);
  }
  const mail = (...types: string[]) => `on: { ${types.map((one) => `"${one}": counts("Mail")`)} }`;

  // Add a type: the subscriber, the consumer, the producer.
  await step(() => app.deploy({ Mail: mail("user.locked", "user.left", "user.unlocked") }));
  const others = 'event("user.left"), event("user.unlocked")';
  await step(() => app.deploy({ events: `event("user.locked"), ${others}` }));
  wanted = { ...wanted, "user.unlocked": ["Mail"] };

  // Rename a type, in the same order.
  const kept = ["user.locked", "user.blocked", "user.unlocked"];
  await step(() => app.deploy({ Mail: mail(...kept, "user.left") }));
  const renamed = 'event("user.blocked", { aliases: ["user.locked"] })';
  await step(() => app.deploy({ events: `${renamed}, ${others}` }));

  // Add a subscriber.
  await app.deploy({ Points: 'on: { "user.unlocked": counts("Points") }' });
  await app.restart({ Mail: {}, Points: {} });
  wanted = { "user.blocked": ["Mail"], "user.unlocked": ["Mail", "Points"], "user.left": ["Mail"] };
  await step(async () => {});

  // Remove a handler, after its retries have finished.
  await expect.poll(app.retrying, PATIENCE).toEqual([]);
  const { "user.left": _, ...rest } = wanted;
  wanted = rest;
  await step(() => app.deploy({ Mail: mail(...kept) }));
  await app.send("user.left", "unwanted");
  await expect.poll(() => app.skipped.filter((id) => id === "unwanted"), PATIENCE).toHaveLength(2);
  await app.sweep(3);

  expect(await app.rows()).toEqual(expected);
  expect(await app.undelivered()).toEqual([]);
  expect(app.alerts).toEqual([]);
  expect(app.printed.filter((line) => !line.startsWith("Note"))).toEqual([]);
}, 300_000);

test("a retrying notification whose handler is removed is undelivered, until it is back", async () => {
  const app = await start({ events: 'event("left"), event("other")', Mail: "on: { left: fails }" });
  await app.send("left", "A");
  await expect.poll(app.retrying, PATIENCE).toHaveLength(1);
  await app.deploy({ Mail: "on: {}" });
  const reasons = async () => {
    await app.sweep(1, 1);
    return (await app.undelivered()).map(({ reason }: { reason: string }) => reason);
  };
  await expect.poll(reasons, PATIENCE).toEqual(["handler_removed"]);

  async function sendAgain() {
    const [{ message_id }] = await app.undelivered();
    const job = { action: "undelivered.resend", letters: { message_ids: [message_id] } };
    expect(await app.ask("/jobs", { ...job, reason: "Again" })).toHaveProperty("id");
    const ids = async () =>
      (await app.undelivered()).map((one: { message_id: string }) => one.message_id);
    await expect.poll(ids, PATIENCE).not.toContain(message_id);
  }
  await sendAgain();
  await expect.poll(reasons, PATIENCE).toEqual(["handler_removed"]);
  await app.deploy({ Mail: 'on: { left: counts("Mail") }' });
  await sendAgain();
  await expect.poll(app.rows, PATIENCE).toEqual({ "Mail A": 1 });
  expect(app.skipped).toEqual([]);
});

test("a notification that keeps crashing is retrying and has a card, beside healthy ones", async () => {
  const app = await start({
    events: 'event("crashes"), event("works")',
    Mail: 'on: { crashes: () => process.kill(process.pid, "SIGKILL"), works: counts("Mail") }',
  });
  await app.send("crashes", "A");
  await expect
    .poll(app.retrying, PATIENCE)
    .toMatchObject([{ event_id: "A", error: expect.stringContaining("crashed or timed out") }]);
  await app.send("works", "B");
  await expect.poll(app.rows, PATIENCE).toEqual({ "Mail B": 1 });
  await expect
    .poll(() => app.causes("subscriber_failing"), PATIENCE)
    .toMatchObject([
      { subscriber: "Mail", error_case: "crashed", error: expect.stringContaining("crashed") },
    ]);
  await app.deploy({ Mail: 'on: { crashes: counts("Mail"), works: counts("Mail") }' });
  await expect.poll(app.rows, PATIENCE).toEqual({ "Mail A": 1, "Mail B": 1 });
  await expect.poll(app.retrying, PATIENCE).toEqual([]);
});

test("lost work is an alert without the event's id, and only a mark calls it fixed", async () => {
  const app = await start({
    events: 'event("paid", { write: writesLate })',
    Mail: 'on: { paid: counts("Mail") }',
  });
  await app.send("paid", "yamada");
  await expect
    .poll(() => app.causes("lost_work"), PATIENCE)
    .toMatchObject([{ reason: "late_write", event_id: "yamada" }]);
  await expect.poll(app.rows, PATIENCE).toEqual({ "Mail yamada": 1 });
  await app.sweep(3);
  expect(app.alerts).toEqual([
    expect.stringMatching(/The consumer has doubled work for paid.\nwrite\(\) has started a write/),
  ]);
  await app.sweep(1, 30 * 24 * 3_600);
  await app.sweep(2);
  expect(app.alerts).toHaveLength(2);
  expect(app.alerts[1]).toMatch(/not marked as fixed: .*\nIt was last seen at .* cannot tell/);
  expect(app.alerts.join()).not.toMatch(/yamada|is over/);

  /** @returns the problem, after the sweeper has seen one more loss */
  async function lose(id: string) {
    await app.send("paid", id);
    await expect.poll(() => app.causes("lost_work"), PATIENCE).toMatchObject([{ event_id: id }]);
    await expect.poll(app.rows, PATIENCE).toHaveProperty([`Mail ${id}`]);
    await app.sweep(2);
    return (await app.causes("lost_work"))[0];
  }
  const mark = ({ reason: warning_code, failed_at: up_to }: Record<string, string>) =>
    app.ask("/lost-work/mark-fixed", { warning_code, event_type: "paid", up_to, reason: "Fixed" });
  await mark(await lose("second"));
  // No run of the sweeper sees the problem closed.
  await mark(await lose("third"));
  await app.sweep(2);
  expect(app.alerts.slice(2)).toEqual([
    expect.stringMatching(/Action needed.*\n\/$/s),
    expect.stringMatching(/Action needed.*come back after it was marked/s),
    expect.stringContaining("Marked as fixed: The consumer has doubled"),
  ]);
});

test("each mistake that loses or doubles work is a problem of its own", async () => {
  const forgetsToAwait = `(_, { once }) => {
    setImmediate(async () => fails());
    return once([]);
  }`;
  const app = await start({
    events: `event("invited"), event("paid", { write: writesLate }),
      event("refunded", { write: writesLate })`,
    Mail: `on: { invited: ${forgetsToAwait} }`,
  });
  for (const type of ["invited", "paid", "refunded"]) await app.send(type, type);
  const found = async () =>
    (await app.causes("lost_work"))
      .map(({ subscriber = "-", reason, event_types }: Record<string, unknown>) =>
        [subscriber, reason, event_types ?? []].flat().join(" "),
      )
      .sort();
  const first = ["- late_write paid", "- late_write refunded", "Mail handler_work_failed invited"];
  await expect.poll(found, PATIENCE).toEqual(first);
});

test("a renamed subscriber handles nothing until its name is back, or the old name is shown", async () => {
  const named = (name: string) => `name: "${name}", inbox: "MailInbox", on: counts("${name}")`;
  const app = await start({ events: 'event("paid")', Mail: 'on: counts("Mail")' });
  await app.send("paid", "A");
  await expect.poll(app.rows, PATIENCE).toEqual({ "Mail A": 1 });
  // The name that it has had from `subscribe` is no change.
  await app.deploy({ Mail: named("Mail") });
  await app.send("paid", "B");
  await expect.poll(app.rows, PATIENCE).toEqual({ "Mail A": 1, "Mail B": 1 });

  const refusal = (name: string) => ({ error: expect.stringContaining(`from Mail to ${name},`) });
  await app.deploy({ Mail: named("mailer") });
  const copy = { action: "event.republish", events: { event_ids: ["A"] }, force: true };
  expect(await app.ask("/jobs", { ...copy, reason: "A copy" })).toHaveProperty("id");
  await app.send("paid", "C");
  await expect.poll(app.retrying, PATIENCE).toMatchObject([refusal("mailer"), refusal("mailer")]);
  await expect
    .poll(() => app.causes("subscriber_failing"), PATIENCE)
    .toMatchObject([{ subscriber: "Mail", ...refusal("mailer") }]);
  // A third name is no way back.
  await app.deploy({ Mail: named("post") });
  await expect.poll(app.retrying, PATIENCE).toMatchObject([refusal("post"), refusal("post")]);
  await app.deploy({ Mail: named("Mail") });
  await expect.poll(app.retrying, PATIENCE).toEqual([]);
  const rows = { "Mail A": 1, "Mail B": 1, "Mail C": 1 };
  expect(await app.rows()).toEqual(rows);

  // The manual's steps. Their statement runs here inside the options.
  const oldName = block("procedures.md", "createSubscriber({ name:")
    .replace('"points"', '"Mail"')
    .replace("Resource.PointsInbox.name", '"MailInbox"');
  await app.deploy({ Mail: `${named("mailer")}, ...(() => { ${oldName} })()` });
  await app.send("paid", "D");
  await expect.poll(app.rows, PATIENCE).toEqual({ ...rows, "mailer D": 1 });
  await app.deploy({ Mail: named("mailer") });
  await app.send("paid", "E");
  await expect.poll(app.rows, PATIENCE).toEqual({ ...rows, "mailer D": 1, "mailer E": 1 });
}, 300_000);

test("a type that a subscriber wants under another name is an alert, until it is fixed", async () => {
  const app = await start(
    {
      events: 'event("member.created", { aliases: ["member.joined"] }), event("invoice.paid")',
      Mail: 'on: { "member.joined": counts("Mail"), "member.banned": fails }',
      Points: 'on: { "invoice.payed": counts("Points") }',
    },
    { Mail: {}, Points: { types: ["invoice.payed"] } },
  );
  await app.checkHandlers();
  await expect
    .poll(() => app.printed.toSorted(), PATIENCE)
    .toEqual([
      "Note: subscriber Mail: It has a handler for member.banned, which is never published.",
      expect.stringMatching(
        /^Warning: subscriber Mail: It skips member.created, and wants its alias/,
      ),
      expect.stringMatching(/^Warning: subscriber Points: It filters out invoice.paid, and wants/),
    ]);
  await app.send("member.joined", "A");
  await expect.poll(() => app.skipped, PATIENCE).toEqual(["A"]);
  const missed = async () => {
    await app.sweep(1);
    return app.causes("type_missed");
  };
  await expect.poll(missed, PATIENCE).toMatchObject([
    { subscriber: "Mail", event_types: ["member.created"], wanted: "member.joined" },
    { subscriber: "Points", event_types: ["invoice.paid"], reason: "misspelled" },
  ]);
  expect((await app.ask("/subscribers")).items[0].notes).toEqual([
    { kind: "never_published", event_type: "member.banned" },
  ]);
  await app.sweep(2);
  expect(app.alerts).toEqual([
    expect.stringMatching(/Mail misses member.created events.*press Send again/s),
    expect.stringMatching(/Points misses invoice.paid events.*Its filter drops them/s),
  ]);

  await app.deploy({ Mail: 'on: { "member.created": counts("Mail") }' });
  const replay = { action: "subscriber.replay", subscriber: "Mail", reason: "Missed" };
  await app.ask("/jobs", { ...replay, events: { event_ids: ["A"] } });
  await expect.poll(app.rows, PATIENCE).toEqual({ "Mail A": 1 });
  await expect.poll(missed, PATIENCE).toHaveLength(1);
  await app.sweep(2);
  expect(app.alerts.slice(2)).toEqual([
    expect.stringMatching(/is over: Mail misses member.created events.*press Send again/s),
  ]);
});

test("a subscriber that one local run leaves out has missed nothing", async () => {
  const app = await start({ events: 'event("paid")', Mail: 'on: { paid: counts("Mail") }' });
  await app.sweep(1);
  await app.send("paid", "before");
  await expect.poll(app.rows, PATIENCE).toEqual({ "Mail before": 1 });
  const checks = async () => (await app.ask("/subscribers")).items;
  await expect.poll(checks, PATIENCE).toMatchObject([{ check: { state: "starting" } }]);

  // As with `--once --no-subscribers`, this run ends before a sweep.
  await app.restart({});
  await app.send("paid", "left-out");
  const sent = async () => (await app.ask("/events?state=sent")).items;
  await expect.poll(sent, PATIENCE).toHaveLength(2);

  await app.restart({ Mail: {} });
  await app.sweep(2, 1_260);
  expect(await app.undelivered()).toEqual([]);
  expect(await checks()).toMatchObject([{ check: { state: "checked" } }]);
});
