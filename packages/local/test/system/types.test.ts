import { choosyApp } from "@todoke/testing/app/app";
import { startWhole } from "@todoke/testing/app/whole";
import { counting, order } from "@todoke/testing/domain";
import { expect, onTestFinished, test } from "vitest";
import { sendMessages, toMessage } from "../../src/system/producer.ts";

test("a subscriber gets only its types, and is warned of a handler that they lack", async () => {
  const { system, web, stop } = await startWhole({ app: choosyApp });
  onTestFinished(stop);
  const warnings: string[] = [];
  system.onWarning(({ service, warning }) => warnings.push(`${service} ${warning}`));
  await expect
    .poll(() => warnings)
    .toEqual([expect.stringMatching(/^audit moved: This type has a handler, but it is not in/)]);

  await system.subscribers.Audit?.pause();
  const bodies = [order("O-1"), counting("C-1", "visits", 1)].map((one) => JSON.stringify(one));
  await sendMessages(system.clients.sqs, system.messaging.events.url, bodies.map(toMessage));
  const get = async (path: string) =>
    Object(await (await fetch(`${web.url}/api/v1${path}`)).json());
  const deliveries = (id: string) => async () => (await get(`/events/${id}/deliveries`)).items;
  // The queue with which the local system counts notifications is in neither list.
  await expect.poll(deliveries("O-1")).toEqual([
    { subscriber: "Audit", state: "not_seen", reason: "not_in_types" },
    { subscriber: "Mail", state: "handled", attempts: 1, at: expect.any(String) },
  ]);
  await expect.poll(deliveries("C-1")).toEqual([
    { subscriber: "Audit", state: "not_seen" },
    { subscriber: "Mail", state: "not_seen", reason: "no_handler" },
  ]);
  expect((await get("/subscribers")).items).toMatchObject([
    { name: "Audit", waiting: 1 },
    { name: "Mail" },
  ]);
});
