import { choosyApp } from "@todoke/testing/app/app";
import { awsPauses, startWhole } from "@todoke/testing/app/whole";
import { buildCountedBody, buildOrder } from "@todoke/testing/domain";
import { useWorld } from "@todoke/testing/use-world";
import { expect, test } from "vitest";
import { sendMessages, toMessage } from "../../src/system/producer.ts";

const whole = useWorld(() => startWhole({ app: choosyApp, ...awsPauses }));
const get = async (path: string) =>
  Object(await (await fetch(`${whole.web.url}/api/v1${path}`)).json());

test("a subscriber gets only its types, and is warned of a handler that they lack", async () => {
  const { system } = whole;
  const warnings: string[] = [];
  system.onWarning(({ service, warning }) => warnings.push(`${service} ${warning}`));
  await expect
    .poll(() => warnings)
    .toEqual([expect.stringMatching(/^audit moved: This type has a handler, but it is not in/)]);

  await system.subscribers.Audit?.pause();
  const bodies = [buildOrder("O-1"), buildCountedBody("C-1", "visits", 1)].map((one) =>
    JSON.stringify(one),
  );
  await sendMessages(system.clients.sqs, system.messaging.events.url, bodies.map(toMessage));
  const deliveries = (id: string) => async () => (await get(`/events/${id}/deliveries`)).items;
  // The queue with which the local system counts notifications is in neither list.
  await expect.poll(deliveries("O-1")).toEqual([
    { subscriber: "Audit", state: "not_seen", reason: "not_in_types" },
    {
      subscriber: "Mail",
      state: "handled",
      attempts: 1,
      at: expect.any(String),
      used_step: expect.any(String),
    },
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

test("a move of the clock does not make a retrying notification look missed", async () => {
  const { system } = whole;
  const mail = system.subscribers.Mail ?? expect.unreachable();
  const tried: unknown[] = [];
  system.onOutcome(({ service, event_id }) => service === "mail" && tried.push(event_id));
  async function deliver(id: string) {
    tried.length = 0;
    mail.resume();
    const message = toMessage(JSON.stringify(buildOrder(id)));
    await sendMessages(system.clients.sqs, system.messaging.events.url, [message]);
    await expect.poll(() => tried).toEqual(expect.arrayContaining([id, "bounces"]));
    await system.messaging.withShortPolls(mail.pause());
  }
  await system.sweeper.run();
  await deliver("bounces");
  for (const id of ["O-2", "O-3"]) {
    system.moveClock(1_300);
    await deliver(id);
    await system.sweeper.run();
  }
  const waiting = [{}, { name: "Mail", undelivered: 0, check: { state: "queue" } }];
  expect((await get("/subscribers")).items).toMatchObject(waiting);

  // The sandbox runs the sweeper at once, which can be before the next attempt.
  for (const id of ["O-4", "O-5"]) {
    system.moveClock(3_600);
    await system.sweeper.run();
    await deliver(id);
  }
  expect((await get("/subscribers")).items).toMatchObject(waiting);
});
