// Measures how much a run of the sweeper, or one request to the API, reads while 10,000 events are
// retrying.
import { join } from "node:path";
import { SendMessageCommand } from "@aws-sdk/client-sqs";
import { pass } from "@todoke/local/faults/gateway";
import { startWeb } from "@todoke/local/web/web";
import { buildRetry, putManyRetries } from "@todoke/testing/fill";
import { countRowsRead } from "@todoke/testing/rows-read";
import { countCalls, startCountedSystem } from "./counting.ts";
import type { BenchSettings, ResultTable } from "./measure.ts";

const EVENTS = 10_000;
const REQUESTS = {
  "the overview": "/overview?counts=cached",
  "a page of 100 retrying events": "/retrying",
  "the figures by type": "/type-figures",
  "a filter of retrying events": "/retrying?reason=not_yet",
};

/** Half of the events fail, and half wait. Each request is the first of its process. */
export async function measureLongListCosts({
  folder,
}: Pick<BenchSettings, "folder">): Promise<ResultTable> {
  await using cleanup = new AsyncDisposableStack();
  const system = await startCountedSystem("todoke", join(folder, "long-list"));
  cleanup.defer(system.stop);
  // The overview reads no rows while the queue is empty.
  const delayed = { QueueUrl: system.messaging.events.url, MessageBody: "{}", DelaySeconds: 900 };
  await system.clients.sqs.send(new SendMessageCommand(delayed));
  const waits = { reason: "not_yet", waits_for: "The invoice does not exist" } as const;
  const retries = Array.from({ length: EVENTS }, (_, index) =>
    buildRetry(String(index), index % 2 ? waits : {}, { at: Date.now() - 15_000 - index * 17 }),
  );
  await putManyRetries(system.clients.dynamodb, retries);

  async function measure(name: string, work: () => Promise<unknown>) {
    let rows = 0;
    const stop = system.gateway.onCall((call) => {
      if (call.caller === "api" || call.caller === "sweeper") rows += countRowsRead(call);
      return pass;
    });
    const { calls, readUnits, writeUnits } = await countCalls(system, work).finally(stop);
    return { name, calls, readUnits, writeUnits, rows };
  }
  await system.sweeper.run();
  const figures = [await measure("a run of the sweeper", () => system.sweeper.run())];
  for (const [name, path] of Object.entries(REQUESTS)) {
    const page = new Promise<string>(() => {});
    const web = await startWeb({ system, demo: undefined, auth: "none", ports: [0], page });
    cleanup.defer(web.stop);
    const request = async () => {
      const response = await fetch(`${web.url}/api/v1${path}`);
      if (!response.ok) throw new Error(`${path}: ${await response.text()}`);
    };
    figures.push(await measure(name, request));
  }
  return {
    title: "with 10,000 retrying events",
    headings: ["calls", "read units", "write units", "rows read"],
    figures,
  };
}
