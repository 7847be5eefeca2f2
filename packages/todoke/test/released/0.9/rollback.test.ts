// Version 0.9 continues what today's code has stored. This builds it from the git history.
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { close, listen } from "@todoke/local/base/server";
import { writeInto } from "@todoke/testing/manual";
import { expect, onTestFinished, test } from "vitest";
import { addRelease, hasRelease } from "../../release.ts";
import { configuration, invoice, openStage } from "../../stage.ts";

/** A fee is added to a balance, so a second one would show. */
const CONSUMER = `
import { createConsumer, defineEvent, timer } from "todoke";
import * as z from "zod";
import { Balance, invoicePaid } from "./events.ts";

const feeDue = defineEvent({
  type: "fee.due",
  schema: z.object({ planId: z.string() }),
  eventId: ({ planId }) => "fee of " + planId,
  write: () => [Balance.update({ customerId: "fees" }).add({ yen: 1 })],
  notify: ({ planId }) => ({ body: { planId } }),
});
const planStarted = defineEvent({
  type: "plan.started",
  schema: z.object({ planId: z.string(), at: z.number() }),
  eventId: ({ planId }) => planId,
  write: ({ planId, at }) => [timer(new Date(at), feeDue, { planId })],
  notify: ({ planId }) => ({ body: { planId } }),
});
export const handler = createConsumer({ events: [invoicePaid, planStarted, feeDue] });`;

test.runIf(process.env.CI || hasRelease("0.9"))(
  "0.9 continues a job, both pauses, an alert and a timer",
  { timeout: 600_000 },
  async () => {
    const headings: string[] = [];
    const slack = createServer(async (request, response) => {
      headings.push(Object(await json(request)).text.split("\n")[0]);
      response.end("ok");
    });
    const hook = `new sst.Secret("Hook", "http://127.0.0.1:${await listen(slack)}/")`;
    onTestFinished(() => close(slack));
    const stage = await openStage();
    onTestFinished(stage.close);
    const { api } = stage;
    const install = await addRelease(stage.app, "0.9");
    writeInto(
      stage.app,
      "sst.config.ts",
      configuration.replace("tables: [billing],", `$& alerts: { slack: ${hook} },`),
    );
    writeInto(stage.app, "src/consumer.ts", CONSUMER);
    /** @returns the alerts about the dead letter */
    async function sweep(times: number) {
      for (let run = 0; run < times; run++) await stage.sweep();
      return headings.splice(0).filter((heading) => heading.includes("invoice.paid"));
    }

    await stage.deploy();
    await stage.listen();
    // Each sweep is two minutes after the one before, so it is due after the rollback.
    const plan = { type: "plan.started", data: { planId: "P-1", at: Date.now() + 13 * 60_000 } };
    await stage.deliver([
      plan,
      invoice("I-1", "C-1", 1),
      invoice("I-2", "C-1", 10),
      invoice("I-9", "C-1", 0.5),
    ]);
    expect(await sweep(2)).toEqual([expect.stringContaining("Action needed")]);
    await api("/sweeper/pause", { reason: "the sweeper's" });
    await stage.leavePending(invoice("I-3", "C-1", 100));
    await api("/consumer/pause", { reason: "the consumer's" });
    await stage.deployed.send(invoice("I-4", "C-1", 1_000));
    // At this rate, a request has the time for only two events.
    const events = { event_ids: ["I-1", "unknown", "I-2"] };
    const job = await api("/jobs", {
      action: "event.republish",
      events,
      force: true,
      rate_per_second: 0.1,
    });
    expect(job.state).toBe("running");
    expect(await stage.notifications("I-1", "I-2", "I-3")).toEqual([2, 1, 0]);
    const readLists = () =>
      Promise.all(
        ["/jobs", "/activity", "/sweeper/runs", "/consumer", "/sweeper/timers"].map((path) =>
          api(path),
        ),
      );
    const lists = await readLists();
    expect(JSON.stringify([lists, await api("/overview")])).not.toContain("__edb_");

    install("0.9");
    await stage.deploy();
    expect((await api("/system/checks")).version).toBe("0.9.0");
    expect(await readLists()).toEqual(lists);
    expect(await sweep(2)).toEqual([]);
    expect(await api(`/jobs/${job.id}`)).toMatchObject({
      state: "done",
      outcomes: [
        { outcome: "sent", count: 2 },
        { outcome: "not_found", count: 1 },
      ],
    });
    const overview = await api("/overview");
    expect(overview).toMatchObject({
      consumer: { state: "paused", pause: { reason: "the consumer's" } },
      sweeper: { state: "paused", pause: { reason: "the sweeper's" } },
    });
    expect(JSON.stringify(overview)).not.toContain("__edb_");
    expect(await stage.notifications("I-1", "I-2", "I-3", "I-4")).toEqual([2, 2, 0, 0]);

    expect(await stage.balance("fees")).toBe(0);

    await api("/consumer/resume", {});
    await api("/sweeper/resume", {});
    await api("/jobs", { action: "dead_letters.discard", letters: { event_type: "invoice.paid" } });
    await stage.drained();
    expect(await sweep(3)).toEqual([expect.stringContaining("over")]);
    await stage.drained();
    expect(await stage.notifications("I-1", "I-2", "I-3", "I-4")).toEqual([2, 2, 1, 1]);
    expect([await stage.balance("C-1"), await stage.counted()]).toEqual([1_111, 4]);

    await stage.deliver([plan]);
    await sweep(1);
    await stage.drained();
    expect(await stage.balance("fees")).toBe(1);
    expect(await stage.notifications("P-1", "fee of P-1")).toEqual([1, 1]);
    expect(await api("/sweeper/timers")).toMatchObject({ items: [] });
  },
);
