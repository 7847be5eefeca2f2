// A local system whose code a test changes. It stops when the test ends.
import { join } from "node:path";
import { sendMessages, toMessage } from "@todoke/local/system/producer";
import { type Code, createChangingApp } from "@todoke/testing/app/changing";
import { startWhole } from "@todoke/testing/app/whole";
import { createScratchDirectory } from "@todoke/testing/dynamodb-engines";
import { createDirectRows } from "@todoke/testing/world";
import { expect, onTestFinished } from "vitest";

export async function start(code: Code, settings: Record<string, object> = { Mail: {} }) {
  const changing = createChangingApp(code);
  onTestFinished(changing.remove);
  const folder = await createScratchDirectory();
  onTestFinished(folder.remove);
  const [alerts, printed, skipped]: [string[], string[], unknown[]] = [[], [], []];
  const duplicates: unknown[] = [];
  async function run(subscribers: typeof settings, fresh: boolean) {
    const whole = await startWhole({
      app: changing.appWith(subscribers),
      stateDirectory: join(folder.path, "state"),
      fresh,
      sweepIntervalSeconds: 600,
      onProblem() {},
      onMismatch: (line) => printed.push(line),
    });
    whole.system.onAlert((one) => alerts.push([one.heading, ...one.lines, one.path].join("\n")));
    whole.system.onOutcome(({ outcome, event_id }) => {
      if (outcome === "no-handler") skipped.push(event_id);
      if (outcome === "skipped") duplicates.push(event_id);
    });
    return whole;
  }
  let whole = await run(settings, true);
  onTestFinished(() => whole.stop());
  const ask = async (path: string, body?: object) => {
    const headers = { "content-type": "application/json" };
    const post = body && { method: "POST", body: JSON.stringify(body), headers };
    return Object(await (await fetch(`${whole.web.url}/api/v1${path}`, post)).json());
  };
  return {
    ask,
    alerts,
    printed,
    skipped,
    duplicates,
    checkHandlers: () => whole.system.checkHandlers(),
    /** @param payloads a string is the payload's `id` */
    send(type: string, ...payloads: (string | object)[]) {
      const { clients, messaging } = whole.system;
      const messages = payloads
        .map((one) => (typeof one === "string" ? { id: one } : one))
        .map((data) => toMessage(JSON.stringify({ type, data })));
      return sendMessages(clients.sqs, messaging.events.url, messages);
    },
    deploy(next: Code) {
      changing.write(next);
      return whole.system.deploy();
    },
    /** For a change of the configuration. Queues and tables keep their content. */
    async restart(subscribers: typeof settings) {
      await whole.stop();
      whole = await run(subscribers, false);
    },
    /** Runs the sweeper, a little later each time. */
    async sweep(runs: number, seconds = 15) {
      for (let count = 0; count < runs; count++) {
        whole.system.clock.advance(seconds * 1_000);
        expect(await whole.system.sweeper.run()).toMatchObject({ kind: "returned" });
      }
    },
    rows: async () =>
      Object.fromEntries(
        (await createDirectRows(whole.system.clients.dynamodb).all("Orders")).map((row) => [
          row.order_id,
          row.times,
        ]),
      ),
    /** The `yen` of each invoice and balance of the manual, by its id. */
    billing: async () =>
      Object.fromEntries(
        (await createDirectRows(whole.system.clients.dynamodb).all("Billing")).map((row) => [
          row.invoiceId ?? row.customerId,
          row.yen,
        ]),
      ),
    causes: async (wanted: string) =>
      (await ask("/overview")).causes.filter(({ code }: { code: string }) => code === wanted),
    retrying: async () => (await ask("/retrying")).items,
    undelivered: async () => (await ask("/dead-letters/list?kind=undelivered")).items,
  };
}
