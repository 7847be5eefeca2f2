import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { app } from "@todoke/testing/app/app";
import { startWhole } from "@todoke/testing/app/whole";
import { expect, onTestFinished, test } from "vitest";
import { sendMessages, toMessage } from "../../src/system/producer.ts";

test("saved code handles the next event, and a syntax error keeps the previous code", async () => {
  const folder = mkdtempSync(join(import.meta.dirname, ".reload-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const module = join(folder, "consumer.ts");
  const save = (type: string) =>
    writeFileSync(
      module,
      `import { createConsumer } from "@todoke/lambda/create-consumer";
      import { defineEvent } from "@todoke/core/definition/event";
      import * as z from "zod";
      const event = defineEvent({
        type: "${type}",
        schema: z.object({ id: z.string() }),
        eventId: ({ id }) => id,
        notify: () => ({}),
      });
      export const handler = createConsumer({ events: [event] });`,
    );
  save("noted");
  const problems: string[] = [];
  const { system, stop } = await startWhole({
    app: { ...app, consumer: { module } },
    onProblem: (problem) => problems.push(problem),
    watch: true,
  });
  onTestFinished(stop);
  const outcomes: string[] = [];
  system.onOutcome(({ event_id, outcome }) => outcomes.push(`${event_id} ${outcome}`));
  const send = async (type: string, id: string) => {
    const body = JSON.stringify({ type, data: { id } });
    await sendMessages(system.clients.sqs, system.messaging.events.url, [toMessage(body)]);
  };

  await send("noted", "first");
  await expect.poll(() => outcomes).toContain("first sent");
  save("changed");
  await expect.poll(() => problems.join()).toContain("Reloaded your changes");
  await send("changed", "second");
  await expect.poll(() => outcomes).toContain("second sent");
  writeFileSync(module, "export const handler = ;");
  await expect.poll(() => problems.join()).toContain("Unexpected");
  await send("changed", "third");
  await expect.poll(() => outcomes).toContain("third sent");
});
