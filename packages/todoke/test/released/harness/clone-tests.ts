// The tests of a clone: of each release's state folder, and of the last release's files.

import { createHmac } from "node:crypto";
import { writeFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { App } from "./app.ts";
import { countReservedTea, teaOrder } from "./example.ts";
import { frozenJson, type Json } from "./frozen.ts";
import { readEvent } from "./read.ts";
import { useStage } from "./stage.ts";
import { unpackState } from "./stored.ts";
import { createSystem } from "./system.ts";
import { configTypeErrors } from "./types.ts";
import { until } from "./until.ts";

/**
 * Opens the state folder that a release's clone has left.
 *
 * @param repository whose `npm start` opens it
 */
export function testCloneState(clone: App, repository: string): void {
  const { release } = clone;
  const reason = `a test of version ${release}`;

  describe(`npm start, with the state folder of ${release}`, () => {
    const shop = createSystem(clone);
    const { get, post, send, reaches, resultOf } = shop;
    const { events } = frozenJson(release, "clone-expected.json");
    const republish = (id: string) =>
      post("/jobs", {
        action: "event.republish",
        events: { event_ids: [id] },
        force: true,
        reason,
      });

    beforeAll(async () => {
      await unpackState(clone, "clone-");
      await shop.startExample(repository);
      await shop.change({ demo_events: false });
    });
    afterAll(shop.stop);

    test("it has its events, its pause and its subscriber's name", async () => {
      for (const [id, event] of Object.entries<Json>(events))
        expect(await readEvent(shop, id), id).toHaveFields(event);
      expect(await get("/consumer")).toMatchObject({ state: "paused" });
      expect(await get("/subscribers")).toMatchObject({ items: [{ name: "Stock" }] });
      // The API can have that name from the stored queue, so the start must print it too.
      expect(shop.printed()).toMatch(/\bStock\b/);
    });

    test("it finishes the queued and the pending order, and repeats no other", async () => {
      await post("/consumer/resume", { reason });
      await send(teaOrder("handled", 1));
      expect(await resultOf("consumer", "handled")).toMatchObject({ outcome: "skipped" });
      await republish("handled");
      expect(await resultOf("subscriber", "handled")).toMatchObject({ outcome: "skipped" });
      await shop.afterSweeps(
        "the sweeper sends it",
        async () => (await shop.eventOf("pending")).event.state === "sent",
      );
      for (const id of ["pending", "queued"]) await resultOf("subscriber", id);
      expect(await countReservedTea(shop)).toBe(111);
    });

    test("the sweeper counts the stopped event, and an operator can publish it", async () => {
      const { last_run } = await until(
        "a run has ended",
        () => get("/sweeper"),
        (sweeper) => sweeper.last_run?.status === "done",
      );
      expect(last_run).toMatchObject({ parked_now: 1 });
      await republish("stopped");
      await resultOf("subscriber", "stopped");
      expect(await countReservedTea(shop)).toBe(1_111);
    });

    test("it has demo events, and its webhook accepts the printed secret", async () => {
      expect(await post("/sandbox/events", { count: 1 })).toMatchObject({ messages: 1 });
      const [url = ""] = /http:\S+\/webhooks\/shop/.exec(shop.printed()) ?? [];
      const [, secret = ""] = /whsec_([\w+/=]+)/.exec(shop.printed()) ?? [];
      const body = JSON.stringify({ type: "order.paid", data: { orderId: "handled", yen: 500 } });
      const seconds = Math.floor(Date.now() / 1_000);
      const signature = createHmac("sha256", Buffer.from(secret, "base64"))
        .update(`paid.${seconds}.${body}`)
        .digest("base64");
      const headers = {
        "webhook-id": "paid",
        "webhook-timestamp": `${seconds}`,
        "webhook-signature": `v1,${signature}`,
      };
      expect(await fetch(url, { method: "POST", headers, body })).toMatchObject({ ok: true });
      expect(await reaches("shop/paid", "sent")).toMatchObject({ body: { yen: 500 } });
    });
  });
}

/** @param clone from `useClone` */
export function testClone(clone: App): void {
  const { release } = clone;
  testCloneState(clone, clone.folder);

  describe("sst deploy", () => {
    const stage = useStage(clone);

    test("no resource but the code is removed or replaced", async () => {
      await stage.deploy();
      expect(stage.allLasting()).toHaveFields(frozenJson(release, "clone-deployed.json"));
    });

    test("sst.config.ts and infra compile", async () => {
      expect(await configTypeErrors(clone, "infra")).toEqual([]);
    });
  });

  test("the domain and the handlers compile", async () => {
    const include = ["packages/orders/src", "packages/functions/src/*.ts", "sst-env.d.ts"];
    writeFileSync(
      clone.path("tsconfig.own.json"),
      JSON.stringify({ extends: "./tsconfig.json", include }),
    );
    expect(await configTypeErrors(clone, "tsconfig.own.json")).toEqual([]);
  });
}
