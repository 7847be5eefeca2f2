// Version 0.8 has no timers, so it must leave those of today's code alone. This builds it from the
// git history.
import { ScanCommand } from "@aws-sdk/client-dynamodb";
import { writeInto } from "@todoke/testing/manual";
import { expect, onTestFinished, test } from "vitest";
import { find } from "../../deployed.ts";
import { addRelease, hasRelease } from "../../release.ts";
import { invoice, openStage } from "../../stage.ts";

/** The app of both versions. A fee is added to a balance, so a second one would show. */
const buildConsumer = (imports: string, writes: string) => `
import { createConsumer, defineEvent, ${imports} } from "todoke";
import * as z from "zod";
import { Balance, invoicePaid } from "./events.ts";

const feeDue = defineEvent({
  type: "fee.due",
  schema: z.object({ planId: z.string(), customerId: z.string(), yen: z.int() }),
  eventId: ({ planId }) => "fee of " + planId,
  write: ({ customerId, yen }) => [Balance.update({ customerId }).add({ yen })],
  notify: ({ planId }) => ({ body: { planId } }),
});
const planStarted = defineEvent({
  type: "plan.started",
  schema: z.object({ planId: z.string(), yen: z.int(), at: z.number() }),
  eventId: ({ planId }) => planId,
  write: ({ planId, yen, at }) => [Balance.update({ customerId: "plans" }).add({ yen: 1 }), ${writes}],
  notify: ({ planId }) => ({ body: { planId } }),
});
export const handler = createConsumer({ events: [invoicePaid, planStarted, feeDue] });`;

const WITH_TIMERS = buildConsumer(
  "timer",
  'timer(new Date(at), feeDue, { planId, customerId: "only-in-timers", yen })',
);
const WITHOUT_TIMERS = buildConsumer("", "");
const FEES = ["fee of P-1", "fee of P-2", "fee of P-3", "fee of P-4"];

const listIds = ({ items }: { items: { event_id: string }[] }) =>
  items.map(({ event_id }) => event_id);

test.runIf(process.env.CI || hasRelease("0.8"))(
  "0.8 leaves due timers alone, and each runs once after the next upgrade",
  { timeout: 600_000 },
  async () => {
    const stage = await openStage();
    onTestFinished(stage.close);
    const { api } = stage;
    const install = await addRelease(stage.app, "0.8");
    async function switchTo(version: "0.8" | "today") {
      install(version);
      writeInto(stage.app, "src/consumer.ts", version === "0.8" ? WITHOUT_TIMERS : WITH_TIMERS);
      await stage.deploy();
    }
    /** Each run is two minutes after the one before. */
    async function sweep(times: number) {
      for (let run = 0; run < times; run++) await stage.sweep();
      await stage.drained();
    }
    async function readTimers() {
      const inbox = find(stage.resources, "dynamodb/table:Table", "InvoicesInboxTable");
      const scan = new ScanCommand({ TableName: inbox.inputs.name, ConsistentRead: true });
      const { Items = [] } = await stage.deployed.clients.dynamodb.send(scan);
      return Items.filter(({ event_id }) => event_id?.S?.startsWith("timer\t"));
    }
    /** The ids that the search for personal data finds. */
    async function search(value: string, cursor?: string): Promise<string[]> {
      const page = await api("/erase/search", { value, cursor, reason: undefined });
      return [...listIds(page), ...(page.next_cursor ? await search(value, page.next_cursor) : [])];
    }

    writeInto(stage.app, "src/consumer.ts", WITH_TIMERS);
    await stage.deploy();
    await stage.listen();
    const at = Date.now() + 10 * 60_000;
    const plan = (planId: string, yen: number) => ({
      type: "plan.started",
      data: { planId, yen, at },
    });
    await stage.deliver([plan("P-1", 1), plan("P-2", 10)]);
    await stage.leavePending(plan("P-3", 100));
    const timers = await readTimers();
    expect(timers).toHaveLength(3);

    await switchTo("0.8");
    expect((await api("/system/checks")).version).toBe("0.8.0");
    // The one pending event is P-3.
    expect((await api("/overview")).backlog.pending.count).toBe(1);
    // P-1 is a copy. P-4 is new, and never gets a timer.
    await stage.deliver([plan("P-1", 1), plan("P-4", 1_000), invoice("I-1", "C-1", 5)]);
    // The timers become due during these 16 minutes.
    await sweep(8);
    expect(await stage.notifications("P-1", "P-2", "P-3", "P-4", "I-1")).toEqual([1, 1, 1, 1, 1]);
    const overview = await api("/overview");
    expect(Date.parse(overview.sweeper.last_run.started_at)).toBeGreaterThan(at);
    expect(overview).toMatchObject({
      causes: [],
      unanswered: [],
      backlog: { pending: { count: 0 }, stale: { count: 0 }, parked: { count: 0 } },
      sweeper: { last_run: { status: "done", scanned: 0 } },
      dead_letters: { count: 0 },
    });
    expect(listIds(await api("/events")).toSorted()).toEqual(["I-1", "P-1", "P-2", "P-3", "P-4"]);
    expect(await api("/events/P-3")).toMatchObject({
      event: { state: "sent", sent_by: "sweeper" },
      payload: { rows: [{ key: expect.stringContaining("plans") }] },
    });
    expect(await search("P-2")).toEqual(["P-2"]);
    expect(await search("only-in-timers")).toEqual([]);
    const erased = await api("/erase", { items: [{ kind: "event", id: "P-2" }] });
    expect(erased.items).toMatchObject([{ outcome: "erased" }]);
    expect([...stage.deployed.logs.values()].flat().join("\n")).not.toMatch(/"(WARN|ERROR)"/);
    expect(await readTimers()).toEqual(timers);
    expect([await stage.balance("plans"), await stage.balance("only-in-timers")]).toEqual([4, 0]);

    await switchTo("today");
    await sweep(2);
    expect(await stage.balance("only-in-timers")).toBe(111);
    expect(await stage.notifications(...FEES)).toEqual([1, 1, 1, 0]);
    expect(await readTimers()).toEqual([]);
  },
);
