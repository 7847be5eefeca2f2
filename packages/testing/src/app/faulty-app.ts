import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { App } from "@todoke/local/base/app";
import { sendMessages, toMessage } from "@todoke/local/system/producer";
import type { System } from "@todoke/local/system/system";
import { afterAll } from "vitest";
import { app } from "./app.ts";

/** The functions of faulty.ts for one test file: a consumer and the subscriber Mailer. */
export function useFaultyApp() {
  const directory = mkdtempSync(join(tmpdir(), "todoke-faults-"));
  afterAll(() => rmSync(directory, { recursive: true }));
  const toFaultyFunction = (name: string) => ({
    module: join(import.meta.dirname, "faulty.ts"),
    export: name,
    environment: { FAULT_FILE: join(directory, name) },
  });
  let lastNumber = 0;
  return {
    app: {
      ...app,
      consumer: toFaultyFunction("consumer"),
      subscribers: { Mailer: toFaultyFunction("mailer") },
    } satisfies App,
    /** @param fault "" for none */
    async setFault(system: System, name: "consumer" | "mailer", fault: string): Promise<void> {
      writeFileSync(join(directory, name), fault);
      await system.deploy();
    },
    nextEventId: () => `order-${lastNumber + 1}`,
    async sendOrders({ clients, messaging }: System, count: number): Promise<void> {
      const bodies = Array.from({ length: count }, () => JSON.stringify({ number: ++lastNumber }));
      await sendMessages(clients.sqs, messaging.events.url, bodies.map(toMessage));
    },
  };
}

/** What is really in the event queue, or in Mailer's. */
export function countQueuedMessages({ messaging }: System, name: "consumer" | "mailer"): number {
  const queue = name === "consumer" ? messaging.events : messaging.subscriberQueues.Mailer;
  const { ready = 0, inflight = 0 } = queue ? messaging.inspect(queue) : {};
  return ready + inflight;
}
