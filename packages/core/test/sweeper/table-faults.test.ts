import type { Fault } from "@todoke/local/faults/faults";
import { useWorld } from "@todoke/testing/use-world";
import { describe, expect, test } from "vitest";
import { pendingRow, pendingRows } from "./rows.ts";
import { startSweepWorld } from "./sweep-world.ts";

const world = useWorld(startSweepWorld);

const fail = (operation: string, fault: Fault, times = Number.POSITIVE_INFINITY) =>
  world.faults.add({ operation, fault, times });

const statuses = async () => (await world.tables.runs()).map(({ status }) => status);

describe("a table that", () => {
  test.each<[string, string, Fault, RegExp]>([
    ["throttles the index", "Query", { kind: "throttle" }, /^ProvisionedThroughputExceeded/],
    ["cannot be reached", "Query", { kind: "refuse" }, /socket hang up|ECONNRESET/],
    ["throttles the rows", "BatchGetItem", { kind: "throttle" }, /^ProvisionedThroughputExceeded/],
    ["is unavailable", "BatchGetItem", { kind: "unavailable" }, /^ServiceUnavailable|503/],
  ])(
    "%s: the run throws, saves its error, and changes no row",
    async (_, operation, fault, says) => {
      await world.tables.put(pendingRows(12, "kept-"));
      const handle = fail(operation, fault);
      await expect(world.run()).rejects.toThrow();
      expect(await world.tables.runs()).toMatchObject([
        { status: "failed", claimed: 0, sent: 0, error: expect.stringMatching(says) },
      ]);
      expect(world.published.all).toEqual([]);
      for (const row of await world.tables.events())
        expect(row).toEqual(pendingRow(String(row.event_id)));
      handle.remove();
      world.now += 60_000;
      expect((await world.run()).run).toMatchObject({ status: "done", sent: 12 });
      expect(await statuses()).toEqual(["failed", "done"]);
    },
  );

  test("refuses claims: nothing is published, and no row is changed", async () => {
    await world.tables.put(pendingRows(12, "unclaimed-"));
    const handle = fail("BatchExecuteStatement", { kind: "throttle" });
    expect((await world.run()).run).toMatchObject({
      claimed: 0,
      failed: 12,
      remaining: 12,
      error: expect.stringMatching(/^ProvisionedThroughputExceeded/),
    });
    expect(world.published.all).toEqual([]);
    handle.remove();
    expect((await world.run()).run).toMatchObject({ sent: 12 });
  });

  test("fails in the middle: what was sent is marked, and no other row is touched", async () => {
    await world.tables.put(pendingRows(400, "middle-"));
    let reads = 0;
    world.faults.add({
      operation: "BatchGetItem",
      match: ({ phase }) => phase === "request" && ++reads === 3,
      fault: { kind: "refuse" },
    });
    await expect(world.run()).rejects.toThrow();
    const pending = (await world.tables.events()).filter((row) => row.status === "pending");
    for (const row of pending) expect(row).toEqual(pendingRow(String(row.event_id)));
    // Ten to try the topic, and a hundred of the next two hundred had been read.
    expect(await world.tables.runs()).toMatchObject([{ status: "failed", sent: 10 }]);
    expect((await world.run()).run).toMatchObject({ status: "done", sent: 390 });
    expect(new Set(Object.values(world.published.counts()))).toEqual(new Set([1]));
  });
});

describe("when the ops table", () => {
  test("cannot be reached, the run throws before it has touched a row", async () => {
    await world.tables.put(pendingRows(3, "kept-"));
    fail("GetItem", { kind: "refuse" });
    await expect(world.run()).rejects.toThrow();
    expect(world.gateway.counts()).toEqual({ GetItem: 1 });
    expect(await world.tables.row("kept-1")).toEqual(pendingRow("kept-1"));
  });

  test("refuses the progress, the run continues", async () => {
    await world.tables.put(pendingRows(3, "sent-"));
    fail("PutItem", { kind: "throttle" }, 1);
    expect((await world.run()).run).toMatchObject({ status: "done", sent: 3 });
    expect(await statuses()).toEqual(["done"]);
  });

  test("refuses the final save, the run throws after everything is sent", async () => {
    await world.tables.put(pendingRows(3, "sent-"));
    fail("PutItem", { kind: "refuse" });
    await expect(world.run()).rejects.toThrow();
    expect(world.published.ids).toHaveLength(3);
    expect((await world.tables.events()).map(({ status }) => status)).toEqual([
      "sent",
      "sent",
      "sent",
    ]);
  });

  test("refuses the flag, no row is stopped, and the other rows are sent", async () => {
    await world.tables.put([...pendingRows(3, "sent-"), pendingRow("tired", { attempts: 10 })]);
    const handle = fail("UpdateItem", { kind: "unavailable" });
    expect((await world.run()).run).toMatchObject({ sent: 3, parked: 0, failed: 1, remaining: 1 });
    expect(await world.tables.row("tired")).toEqual(pendingRow("tired", { attempts: 10 }));
    handle.remove();
    expect(await world.run()).toMatchObject({ run: { parked: 1 }, stoppedNow: 1 });
  });
});
