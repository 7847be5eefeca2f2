import { buildMessage, buildOrder, buildProbeBody } from "@todoke/testing/domain";
import { useWorld } from "@todoke/testing/use-world";
import { startWorld, toOutcomeKinds } from "@todoke/testing/world";
import { describe, expect, test } from "vitest";

const world = useWorld(startWorld);

describe("an id that is taken", () => {
  test("by other content recorded before: payload_mismatch", async () => {
    await world.process([buildMessage(buildOrder("taken-1"))]);
    const result = await world.process([
      buildMessage(buildOrder("taken-1", { freight: 0 })),
      buildMessage(buildOrder("taken-1-neighbour")),
    ]);
    expect(toOutcomeKinds(result)).toEqual({
      "taken-1": "dead-lettered",
      "taken-1-neighbour": "sent",
    });
    expect(await world.deadLetters()).toMatchObject([
      { reason: "payload_mismatch", detail: expect.stringContaining("differs in its payload") },
    ]);
    expect(await world.rows.order("taken-1")).toMatchObject({ freight: 550 });
  });

  test("by other content in the same batch: payload_mismatch for the later one", async () => {
    const later = buildOrder("taken-2", { freight: 0 });
    const result = await world.process([buildMessage(buildOrder("taken-2")), buildMessage(later)]);
    expect(result.events.map(({ outcome }) => outcome.kind)).toEqual(["sent", "dead-lettered"]);
    expect(await world.deadLetters()).toMatchObject([
      {
        body: JSON.stringify(later),
        reason: "payload_mismatch",
        detail: expect.stringContaining("differs in its payload"),
      },
    ]);
    expect(await world.rows.order("taken-2")).toMatchObject({ freight: 550 });
    expect(await world.published()).toHaveLength(1);
  });

  test("by the same content under another type: payload_mismatch, not a silent duplicate", async () => {
    const data = { id: "two-types" };
    const result = await world.process([
      buildMessage({ type: "probe", data }),
      buildMessage({ type: "probe.again", data }),
    ]);
    expect(result.events.map(({ outcome }) => outcome.kind)).toEqual(["sent", "dead-lettered"]);
    expect(await world.deadLetters()).toMatchObject([{ reason: "payload_mismatch" }]);
  });

  test("by other content, for an invalid event: its own reason", async () => {
    await world.process([buildMessage(buildProbeBody({ id: "taken-3" }))]);
    await world.process([buildMessage(buildProbeBody({ id: "taken-3", breaks: "write" }))]);
    expect(await world.deadLetters()).toMatchObject([{ reason: "definition_failed" }]);
  });

  test("by another event's order: business_conflict, and nothing of it is written", async () => {
    const result = await world.process([
      buildMessage(buildProbeBody({ id: "owner", orderId: "shared" })),
      buildMessage(buildOrder("shared-neighbour")),
    ]);
    expect(result.failedMessageIds).toEqual([]);
    await world.published();
    const second = await world.process([
      buildMessage(buildProbeBody({ id: "second", orderId: "shared" })),
      buildMessage(buildOrder("shared-neighbour-2")),
    ]);
    expect(toOutcomeKinds(second)).toEqual({
      second: "dead-lettered",
      "shared-neighbour-2": "sent",
    });
    expect(await world.deadLetters()).toMatchObject([{ reason: "business_conflict" }]);
    expect(await world.rows.inbox("second")).toBeUndefined();
    expect((await world.published()).map(({ eventId }) => eventId)).toEqual(["shared-neighbour-2"]);
  });
});

test("all copies of an invalid event become dead letters at once", async () => {
  await world.process([buildMessage(buildProbeBody({ id: "owner-2", orderId: "shared-2" }))]);
  const second = () => buildMessage(buildProbeBody({ id: "second-2", orderId: "shared-2" }));
  const result = await world.process([
    second(),
    second(),
    buildMessage(buildOrder("valid")),
    second(),
  ]);
  expect(result.failedMessageIds).toEqual([]);
  const reasons = (await world.deadLetters()).map(({ reason }) => reason);
  expect(reasons).toEqual(["business_conflict", "business_conflict", "business_conflict"]);
});

test("an event with the id of a dead letter in its batch, but other content, is decided at once", async () => {
  await world.process([buildMessage(buildOrder("retried"))]);
  const wrong = buildMessage(buildOrder("retried", { freight: 0 }), { messageId: "wrong" });
  const right = buildMessage(buildOrder("retried"), { messageId: "right" });
  const { events } = await world.process([wrong, right]);
  expect(events.map(({ outcome }) => outcome.kind)).toEqual(["dead-lettered", "skipped"]);
});
