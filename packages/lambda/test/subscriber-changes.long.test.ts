// The manual's steps for changing a subscriber and repairing its bugs, with the manual's own code.
import { once } from "node:events";
import { createServer } from "node:http";
import type { JobPreview } from "@todoke/operations/contract";
import type { Code } from "@todoke/testing/app/changing";
import { block } from "@todoke/testing/manual";
import { expect, onTestFinished, test } from "vitest";
import { start } from "./changing-system.ts";

/** The code on both sides of a diff in Procedures. */
function diff(first: string) {
  const text = block("procedures.md", first);
  const without = (lines: RegExp) => text.replace(lines, "").replace(/^[-+ ]/gm, "");
  return { before: without(/^\+.*\n/gm), after: without(/^-.*\n/gm) };
}

/** Sends one mail for each idempotency key, and refuses the events in `failing`. */
async function startMailService() {
  const sent = new Map<string, string>();
  const failing = new Set<string>();
  const server = createServer(({ url = "" }, response) => {
    const [, id = "", key = ""] = url.split("/");
    if (!failing.has(id)) sent.set(key, id);
    response.writeHead(failing.has(id) ? 503 : 200).end();
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => void server.close());
  const url = `http://127.0.0.1:${Object(server.address()).port}`;
  return {
    failing,
    sent: () => [...sent.values()].sort(),
    /** A statement for a handler. */
    call: `if (!(await fetch(["${url}", body.invoice_id, idempotencyUuid].join("/"))).ok) fails();`,
  };
}

/**
 * The app at each step. The points of three types go to `Points`: `moved` takes its mail along from
 * `Mail`, `split` leaves its mail there, and `merged` comes from `Bonus` into an existing handler.
 */
function stepsOfMove(mail: string) {
  const guard = diff(' "invoice.paid"');
  const merge = diff("-await once");
  const notify = diff("-notify");
  const events = (option: string) =>
    `...["moved", "split", "merged"].map((type) => event(type, {
      schema: schema.transform(({ id }) => ({ id, invoiceId: id })), ${option} }))`;
  const on = (handlers: Record<string, string>) => {
    const named = Object.entries(handlers).map(([type, code]) =>
      code.replace("invoice.paid", type).replace("{ once }", "{ once, idempotencyUuid }"),
    );
    return `on: (() => {
      ${block("procedures.md", "const pointsBy")}
      const pointsRows = (body) => [add("points " + body.invoice_id)];
      const ownRows = (body) => [add("own " + body.invoice_id)];
      return { ${named.join("")} };
    })()`;
  };
  const handler = (statements: string) => guard.before.replace(/await once.*/, statements);
  const mailWithPoints = (code: string) => code.replace("await once", `${mail} await once`);
  const mailFirst = (code: string) => code.replace("=> {", `=> { ${mail}`);
  const former = (code: string) => ({
    Mail: on({ moved: mailWithPoints(code), split: mailFirst(code) }),
    Bonus: on({ merged: mailWithPoints(code) }).replaceAll('"Mail"', '"Bonus"'),
  });
  const inPoints = guard.after.replace('"Mail"', '"Points"');
  return {
    before: {
      events: events(notify.before),
      ...former(guard.before),
      Points: on({ merged: handler(merge.before) }),
    },
    guards: {
      ...former(guard.after),
      Points: on({
        moved: mailWithPoints(inPoints),
        split: inPoints,
        merged: handler(`if (pointsBy(body) === "Points") { ${mail} } ${merge.after}`),
      }),
    },
    field: { events: events(notify.after) },
    removal: { Mail: on({ split: handler(mail) }) },
  };
}

type App = Awaited<ReturnType<typeof start>>;

async function runJob(app: App, job: object): Promise<void> {
  const { id } = await app.ask("/jobs", { ...job, reason: "Repair" });
  await expect.poll(() => app.ask(`/jobs/${id}`)).toMatchObject({ state: "done" });
}

const replay = (subscriber: string, event_ids: string[]) => ({
  action: "subscriber.replay",
  subscriber,
  events: { event_ids },
});

/** Waits until the subscriber has a receipt for each event. */
async function handled(app: App, subscriber: string, ids: string[]): Promise<void> {
  const count = async () => {
    const preview: JobPreview = await app.ask("/job-preview", replay(subscriber, ids));
    return preview.items.reduce(
      (sum, one) => sum + (one.forecast === "handled" ? one.count : 0),
      0,
    );
  };
  await expect.poll(count).toBe(ids.length);
}

test("a move, a split and a merge do all work once and raise no alert, with retries waiting", async () => {
  const mails = await startMailService();
  const steps = stepsOfMove(mails.call);
  const app = await start(steps.before, { Mail: {}, Points: {}, Bonus: {} });
  const ids: string[] = [];
  async function produce({ fails = false } = {}) {
    for (const type of ["moved", "split", "merged"]) {
      const id = `${type}-${ids.length}`;
      ids.push(id);
      if (fails) mails.failing.add(id);
      await app.send(type, id);
    }
  }
  const rowsOf = (some: string[]) =>
    Object.fromEntries([
      ...some.map((id) => [`points ${id}`, 1]),
      ...some.filter((id) => id.startsWith("merged")).map((id) => [`own ${id}`, 1]),
    ]);
  async function settle() {
    await expect.poll(app.rows).toMatchObject(rowsOf(ids.filter((id) => !mails.failing.has(id))));
    await expect.poll(app.retrying).toHaveLength(mails.failing.size);
  }
  async function deploy(code: Code) {
    await Promise.all([app.deploy(code), produce()]);
    await produce();
    await settle();
    await app.sweep(1, 1);
  }
  /** Lets the check for missed notifications pass all events so far. */
  async function check() {
    const { at } = await app.ask("/job-preview", replay("Points", ids));
    await app.sweep(1, 1_500);
    const behind = async () => {
      await app.sweep(1, 120);
      const { items } = await app.ask("/subscribers");
      return items.filter((one: { check: { checked_to: string } }) => !(one.check.checked_to > at));
    };
    await expect.poll(behind).toEqual([]);
  }

  await app.sweep(1, 1);
  await produce();
  await produce({ fails: true });
  await settle();
  await deploy(steps.guards);
  await produce({ fails: true });
  await settle();
  await deploy(steps.field);
  await produce({ fails: true });
  await settle();

  mails.failing.clear();
  await settle();
  await check();
  await deploy(steps.removal);
  await app.restart({ Mail: {}, Points: {} });
  await produce();
  await settle();

  // Points has never seen the first two. Only its guard keeps it from doing their work again.
  const preview = await app.ask("/job-preview", replay("Points", ["moved-0", "split-1"]));
  expect(preview.former_subscribers).toEqual([
    { subscriber: "Mail", event_type: "moved", evidence: "receipts", count: 1 },
  ]);
  await check();
  await runJob(app, replay("Points", ids));
  await handled(app, "Points", ids);
  await app.sweep(2);

  expect(await app.rows()).toEqual(rowsOf(ids));
  expect(mails.sent()).toEqual(ids.toSorted());
  expect(await app.undelivered()).toEqual([]);
  expect(await app.causes("lost_work")).toEqual([]);
  expect(app.alerts).toEqual([]);
});

const events = block("getting-started.md", "// src/events.ts");
const consumer = block("getting-started.md", "// src/consumer.ts");

test("after a field is renamed, a waiting and a replayed notification have their old body", async () => {
  const rides = block("changing-events.md", "// src/rides.ts");
  const cashback = block("changing-events.md", "// src/cashback.ts");
  // It trusts today's `notify`, and has balances of its own.
  const unchecked = cashback
    .replace(/"cashback" in .*/, "body.cashback;")
    .replace("body.customer_id", '"unchecked " + body.customer_id');
  const modules = {
    events,
    rides: rides.replace("cashback: yen", "yen"),
    consumer: consumer.replaceAll("invoicePaid", "rideEnded").replace("./events", "./rides"),
  };
  const app = await start(
    { modules, Points: "on: {}", Bonus: "on: {}" },
    { Points: {}, Bonus: {} },
  );
  const ride = (id: string, yen: number) =>
    app.send("ride.ended", { rideId: id, customerId: id, yen });
  await ride("replayed", 1);
  await expect.poll(() => app.skipped).toHaveLength(2);
  await app.deploy({ Points: "on: fails", Bonus: "on: fails" });
  await ride("waiting", 20);
  await expect.poll(app.retrying).toHaveLength(2);

  await app.deploy({ modules: { rides, Points: cashback, Bonus: unchecked } });
  await ride("new", 300);
  for (const name of ["Points", "Bonus"]) {
    await runJob(app, replay(name, ["ride/replayed"]));
    await handled(app, name, ["ride/replayed", "ride/waiting", "ride/new"]);
  }
  expect(await app.billing()).toStrictEqual({
    replayed: 1,
    waiting: 20,
    new: 300,
    // ElectroDB has skipped `undefined`, and the rows were committed with their receipts.
    "unchecked replayed": undefined,
    "unchecked waiting": undefined,
    "unchecked new": 300,
  });
});

test("after a bug, running again writes missing rows, and a correcting event fixes wrong ones", async () => {
  const app = await start({
    modules: { events: events.replace("z.int()", "z.int().transform((yen) => yen * 2)"), consumer },
    Mail: "on: async () => {}",
  });
  const pay = (invoiceId: string, yen: number) =>
    app.send("invoice.paid", { invoiceId, customerId: "C", yen });
  const correct = (invoiceId: string, rightYen: number) =>
    app.send("invoice.corrected", { invoiceId, customerId: "C", wrongYen: rightYen * 2, rightYen });
  await pay("I-1", 1);
  await pay("I-2", 20);
  await handled(app, "Mail", ["I-1", "I-2"]);
  expect(await app.billing()).toEqual({ "I-1": 2, "I-2": 40, C: 42 });

  await app.deploy({
    modules: {
      events,
      corrections: block("procedures.md", "// src/corrections.ts"),
      consumer: `import { invoiceCorrected } from "./corrections.ts";
        ${consumer.replace("[invoicePaid]", "[invoicePaid, invoiceCorrected]")}`,
    },
    Mail: 'on: counts("Mail")',
  });
  await Promise.all([correct("I-1", 1), pay("I-3", 300), correct("I-2", 20), pay("I-4", 4_000)]);
  const right = { "I-1": 1, "I-2": 20, "I-3": 300, "I-4": 4_000, C: 4_321 };
  await expect.poll(app.billing).toEqual(right);

  // A copy, and an invoice that the bug has not touched.
  await correct("I-1", 1);
  await correct("I-3", 300);
  await expect.poll(() => app.duplicates).toContain("doubled-amount/I-1");
  await expect
    .poll(async () => (await app.ask("/dead-letters/list")).items)
    .toMatchObject([{ event_id: "doubled-amount/I-3" }]);
  expect(await app.billing()).toEqual(right);

  await runJob(app, { ...replay("Mail", ["I-1", "I-2", "I-3"]), action: "subscriber.rerun" });
  await expect
    .poll(app.rows)
    .toEqual({ "Mail I-1": 1, "Mail I-2": 1, "Mail I-3": 1, "Mail I-4": 1 });
});
