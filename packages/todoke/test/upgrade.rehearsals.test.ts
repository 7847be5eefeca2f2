// Follows docs/upgrading.md from version 0.9 to today's, and docs/rollback.md back again.
import type { Resource } from "@todoke/testing/iam/resource";
import { block, writeInto } from "@todoke/testing/manual";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { ofType } from "./deployed.ts";
import { addRelease, hasRelease } from "./release.ts";
import type { Deployment } from "./sst/deploy.ts";
import { configuration, invoice, openStage, type Stage } from "./stage.ts";

const holdsOrMovesData = ({ type }: Resource) =>
  /^aws:.*:(Table|Queue|Topic|TopicSubscription|EventSourceMapping)$/.test(type);

describe.runIf(process.env.CI || hasRelease("0.9"))("a stage of version 0.9", () => {
  let stage: Stage;
  let install: Awaited<ReturnType<typeof addRelease>>;
  beforeAll(async () => {
    stage = await openStage();
    install = await addRelease(stage.app, "0.9");
  });
  afterAll(() => stage?.close());

  /** What a deploy removed or replaced, of the resources that hold data, move it or have a URL. */
  const lostIn = ({ removed }: Deployment) =>
    removed
      .filter(
        (one) => holdsOrMovesData(one) || /:(Function|FunctionUrl|Distribution)$/.test(one.type),
      )
      .map(({ name }) => name);
  const version = async () => (await stage.api("/system/checks")).version;
  const redrive = () => stage.api("/jobs", { action: "dead_letters.redrive", letters: {} });

  test("keeps its resources and data in an upgrade, and in a rollback", {
    timeout: 600_000,
  }, async () => {
    const events = block("getting-started.md", "// src/events.ts");
    const limitYen = (most: number) =>
      writeInto(stage.app, "src/events.ts", events.replace("z.int()", `z.int().max(${most})`));
    const sent = invoice("I-1", "C-1", 1);
    const pending = invoice("I-2", "C-1", 10);
    const refused = invoice("I-3", "C-1", 100);
    const waiting = invoice("I-4", "C-1", 1_000);
    const alarms = '$& onCall: ["oncall@example.com"],';
    writeInto(stage.app, "sst.config.ts", configuration.replace("tables: [billing],", alarms));

    install("0.9");
    limitYen(10);
    const { resources } = await stage.deploy();
    // Five tables, four queues, two topics, two subscriptions and two mappings.
    expect(resources.filter(holdsOrMovesData)).toHaveLength(15);
    expect(await version()).toBe("0.9.0");
    await stage.listen();
    await stage.deliver([sent, refused]);
    await stage.leavePending(pending);
    await stage.api("/consumer/pause", {});
    await stage.deployed.send(waiting);
    expect([await stage.balance("C-1"), await stage.counted()]).toEqual([11, 1]);

    install("today");
    limitYen(10_000);
    expect(lostIn(await stage.deploy())).toEqual([]);
    expect(await version()).not.toBe("0.9.0");
    expect(await stage.api("/overview")).toMatchObject({ consumer: { state: "paused" } });
    await stage.api("/consumer/resume", {});
    await stage.sweep();
    await redrive();
    await stage.api("/events/I-1/republish", { force: true });
    await stage.deliver([sent, pending, refused, waiting]);
    expect([await stage.balance("C-1"), await stage.counted()]).toEqual([1_111, 4]);
    expect(await stage.notifications("I-1", "I-2", "I-3", "I-4")).toEqual([2, 1, 1, 1]);

    const pendingToday = invoice("I-5", "C-1", 10_000);
    const refusedToday = invoice("I-6", "C-1", 100_000);
    await stage.leavePending(pendingToday);
    await stage.deliver([refusedToday]);
    install("0.9");
    limitYen(100_000);
    expect(lostIn(await stage.deploy())).toEqual([]);
    await stage.sweep();
    await redrive();
    await stage.api("/events/I-4/republish", { force: true });
    await stage.deliver([sent, waiting, pendingToday]);
    expect([await stage.balance("C-1"), await stage.counted()]).toEqual([111_111, 6]);
    expect(await stage.notifications("I-4", "I-5", "I-6")).toEqual([2, 1, 1]);
    expect(await stage.api("/dead-letters/list")).toMatchObject({ items: [] });
  });

  test("of sst dev keeps its resources, also the mappings", { timeout: 600_000 }, async () => {
    const deploy = async (version: "0.9" | "today") => {
      install(version);
      const deployment = await stage.aws.deploy("--stage", "hanako", "--dev");
      expect(deployment.succeeded, deployment.said).toBe(true);
      return deployment;
    };
    const { resources } = await deploy("0.9");
    expect(ofType(resources, "lambda/eventSourceMapping:EventSourceMapping")).toHaveLength(2);
    expect(lostIn(await deploy("today"))).toEqual([]);
  });
});
