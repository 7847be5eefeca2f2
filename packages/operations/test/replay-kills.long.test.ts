import { ScanCommand } from "@aws-sdk/client-dynamodb";
import { isoTime } from "@todoke/core/base/time";
import { countMessagesInQueue } from "@todoke/local/commands/once";
import { pass } from "@todoke/local/faults/gateway";
import type { Call } from "@todoke/local/faults/wire";
import { createOperationsContext } from "@todoke/local/web/web";
import { createJob } from "@todoke/operations/jobs/jobs";
import { loadJob } from "@todoke/operations/jobs/view";
import { app, appFile } from "@todoke/testing/app/app";
import { startWhole } from "@todoke/testing/app/whole";
import { buildRowWithoutNotification, buildSentRow, putRows } from "@todoke/testing/fill";
import { expect, onTestFinished, test } from "vitest";

// Real processes and SIGKILL: once before the sweeper's first write, and once after each write.

const anHourAgo = Date.now() - 3_600_000;
const admin = { name: "test", role: "admin" } as const;

const isWrite = ({ operation, body }: Call): boolean =>
  /^(TransactWrite|SendMessage)/.test(operation) ||
  (/^(Update|Put)Item/.test(operation) && /"job"|reopened/.test(String(body)));

test.each([
  ["subscriber.replay", false],
  ["subscriber.replay", true],
  // FIFO would drop a second message, and hide a second run.
  ["subscriber.rerun", false],
] as const)(
  "a killed %s runs each handler once and counts each event once, FIFO: %s",
  async (action, fifo) => {
    const subscribers = { Mailer: { module: appFile("order-mailer.ts") } };
    const { system, stop } = await startWhole({
      app: { ...app, subscribers },
      fifo,
      sweepIntervalSeconds: 3_600,
    });
    onTestFinished(stop);
    const context = createOperationsContext(system);
    const { dynamodb } = system.clients;
    const queue = system.messaging.subscriberQueues.Mailer ?? expect.unreachable();
    const untilHandled = () => expect.poll(() => countMessagesInQueue(system, queue)).toBe(0);

    let point = 0;
    for (let wasKilled = true; wasKilled; point++) {
      const start = anHourAgo + point * 1_000;
      const ids = ["b", "c", "a"].map((name) => `${point}-${name}`);
      await putRows(dynamodb, "ProcessedEvents", [
        ...ids.map((id, index) => buildSentRow(id, "C-42", start + index)),
        { ...buildRowWithoutNotification(`${point}-silent`), recorded_at: isoTime(start) },
      ]);
      const events = { from: isoTime(start), to: isoTime(start + 999) };
      const request = {
        action,
        subscriber: "Mailer",
        events,
        reason: "kills",
        rate_per_second: 50,
      };
      if (action === "subscriber.rerun") {
        await createJob(
          { ...request, action: "subscriber.replay" },
          admin,
          undefined,
          () => 20_000,
          context,
        );
        await untilHandled();
      }
      // Enough time to store the job, and too little to start it.
      const { id } = await createJob(request, admin, undefined, () => 4_999, context);

      let writes = 0;
      wasKilled = false;
      const remove = system.gateway.onCall((call) => {
        if (wasKilled || !call.caller.startsWith("sweeper") || !isWrite(call)) return pass;
        if (call.phase === "response") writes += 1;
        if (writes < point) return pass;
        wasKilled = true;
        system.kill(call.caller);
        return { kind: "dropConnection" };
      });
      await system.sweeper.run();
      remove();
      // The subscriber handles what it has got, and the lease ends.
      await untilHandled();
      system.clock.advance(60_000);
      await system.sweeper.run();
      await untilHandled();

      expect(await loadJob(id, context), `after point ${point}`).toMatchObject({
        state: "done",
        outcomes: [
          { outcome: "sent", count: 3 },
          { outcome: "ignored", detail: "no_notification", count: 1 },
        ],
      });
      const { Items = [] } = await dynamodb.send(new ScanCommand({ TableName: "MailerInbox" }));
      const runs = Items.map(({ done_at, attempts }) => done_at && attempts?.N);
      expect(new Set(runs)).toEqual(new Set([action === "subscriber.rerun" ? "2" : "1"]));
      const handled = Items.toSorted((a, b) => Number(a.done_at?.N) - Number(b.done_at?.N))
        .map(({ event_id }) => event_id?.S?.replace("order-mail/", ""))
        .filter((one) => one?.startsWith(`${point}-`));
      expect(fifo ? handled : handled.toSorted()).toEqual(fifo ? ids : ids.toSorted());
    }
    expect(point).toBeGreaterThanOrEqual(8);
    expect(countMessagesInQueue(system, system.messaging.notifications)).toBe(0);
  },
);
