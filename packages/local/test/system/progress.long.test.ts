import { SendMessageCommand } from "@aws-sdk/client-sqs";
import type { Overview } from "@todoke/operations/contract";
import { countQueuedMessages, useFaultyApp } from "@todoke/testing/app/faulty-app";
import { startWhole } from "@todoke/testing/app/whole";
import { expect, onTestFinished, test, vi } from "vitest";
import { createSeededRandom } from "../../../lab/src/explore/random.ts";

// Real processes exit, hang and fail to start. The clock skips the time for which they would do so.

const { app, setFault, sendOrders } = useFaultyApp();

const FAULTS = [
  ...["exits", "loops", "throws at its start", "disabled"].flatMap((fault) => [
    ["consumer", fault] as const,
    ["mailer", fault] as const,
  ]),
  ["mailer", "throws"],
  ["publishing", "refused"],
] as const;
type Part = (typeof FAULTS)[number][0];
const PARTS = ["consumer", "publishing", "mailer"] as const;

const SEED = 1;

test("after each random fault and recovery, the overview says what really happens", {
  timeout: 600_000,
}, async () => {
  const { system, web, stop } = await startWhole({
    app,
    sweepIntervalSeconds: 600,
    onProblem() {},
  });
  onTestFinished(stop);
  const get = async (path: string) =>
    Object(await (await fetch(`${web.url}/api/v1${path}`)).json());
  const faults = new Map<Part, string>();

  async function change(part: Part, fault: string): Promise<void> {
    if (fault) faults.set(part, fault);
    else faults.delete(part);
    if (part === "publishing") {
      if (!fault) return system.faults.clear();
      const refusal = { kind: "fail-entries", entries: () => true } as const;
      return void system.faults.add({ operation: "PublishBatch", fault: refusal });
    }
    // Lambda's API is not told, so the API cannot know of it.
    const trigger = part === "consumer" ? system.consumer : system.subscribers.Mailer;
    if (fault === "disabled") return trigger?.pause();
    await setFault(system, part, fault);
    trigger?.resume();
  }

  const waitingIn = async (part: Part): Promise<number> =>
    part === "publishing"
      ? (await get("/event-count?state=pending")).count
      : countQueuedMessages(system, part);

  /** Waits until each part that works has done its work. */
  async function settle(): Promise<void> {
    for (const part of PARTS.filter((one) => !faults.has(one))) {
      if (part === "publishing" && (await waitingIn(part)) > 0) {
        system.clock.advance(61_000);
        await system.sweeper.run();
      }
      await vi.waitFor(async () => expect(await waitingIn(part)).toBe(0), {
        timeout: 60_000,
        interval: 200,
      });
    }
  }

  /** The endless loops can take so much CPU that a read times out. The overview then lacks a part, and says so. */
  async function readWholeOverview(triesLeft = 2): Promise<Overview> {
    const overview: Overview = await get("/overview");
    const isWhole = overview.unanswered.every((service) => service === "Lambda");
    return isWhole || triesLeft === 0 ? overview : readWholeOverview(triesLeft - 1);
  }

  async function compare(step: string): Promise<void> {
    await settle();
    await get("/overview");
    await sendOrders(system, 12);
    await settle();
    await get("/overview");
    system.clock.advance(95_000);
    const { pipeline, subscribers = [], causes } = await readWholeOverview();
    const mailer = subscribers.find(({ name }) => name === "Mailer")?.progress;
    const codes = {
      consumer: "not_recording",
      publishing: "not_announcing",
      mailer: "subscriber_stalled",
    };
    for (const part of PARTS) {
      const isStalled = faults.has(part) && (await waitingIn(part)) > 0;
      const { state } = { ...pipeline, mailer }[part] ?? {};
      const where = `${part} after ${step}, with ${JSON.stringify([...faults])}`;
      expect(state, where).toMatch(isStalled ? /^stalled$/ : /^(idle|flowing)$/);
      if (isStalled)
        expect(
          causes.map(({ code }) => code),
          where,
        ).toContain(codes[part]);
      if (isStalled) stalled.add(`${part} ${faults.get(part)}`);
    }
    // Crashes leave dead letters, and the sweeper runs only when this test needs it.
    const others = causes.filter(({ code }) => !/^(dead_letters|sweeper_)/.test(code));
    if (faults.size === 0) expect(others, step).toEqual([]);
  }

  const stalled = new Set<string>();
  const random = createSeededRandom(SEED);
  const shuffled = FAULTS.map((fault) => ({ fault, at: random() })).toSorted((a, b) => a.at - b.at);
  await compare("the start");
  for (const [part, fault] of shuffled.map((one) => one.fault)) {
    // Events must reach the new fault. Faults after it in the pipeline may stay.
    for (const broken of [...faults.keys()]) {
      if (PARTS.indexOf(broken) > PARTS.indexOf(part) && random() < 0.7) continue;
      await change(broken, "");
      await compare(`the recovery of ${broken}`);
    }
    await change(part, fault);
    await compare(`${part} ${fault}`);
  }
  for (const broken of [...faults.keys()]) await change(broken, "");
  await compare("the last recovery");
  expect(stalled.size).toBe(FAULTS.length);
});

test("a subscriber has its own timeout, and a delayed message is no work yet", async () => {
  const subscribers = { Mailer: { ...app.subscribers.Mailer, timeoutSeconds: 240 } };
  const { system, web, stop } = await startWhole({ app: { ...app, subscribers }, onProblem() {} });
  onTestFinished(stop);
  const drained = (part: "consumer" | "mailer") =>
    expect.poll(() => countQueuedMessages(system, part)).toBe(0);
  await sendOrders(system, 1);
  await drained("consumer");
  await drained("mailer");
  await setFault(system, "mailer", "loops");
  await sendOrders(system, 1);
  await drained("consumer");
  const delayed = { QueueUrl: system.messaging.events.url, MessageBody: "{}", DelaySeconds: 900 };
  await system.clients.sqs.send(new SendMessageCommand(delayed));

  const stalledAfter = async (seconds: number) => {
    system.clock.advance(seconds * 1_000);
    const { causes }: Overview = Object(await (await fetch(`${web.url}/api/v1/overview`)).json());
    return causes.map(({ code }) => code).filter((code) => !code.startsWith("sweeper"));
  };
  expect(await stalledAfter(0)).toEqual([]);
  expect(await stalledAfter(0)).toEqual([]);
  expect(await stalledAfter(180)).toEqual([]);
  // Its timeout, and the minute that the counts can be late.
  expect(await stalledAfter(130)).toEqual(["subscriber_stalled"]);
  await setFault(system, "mailer", "");
});
