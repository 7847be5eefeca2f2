import { subscriberInbox } from "@todoke/core/dynamodb/tables";
import { useWorld } from "@todoke/testing/use-world";
import { startWorld } from "@todoke/testing/world";
import { expect, test } from "vitest";
import { releaseOrphanedClaims } from "../../src/lambda/claims.ts";

const world = useWorld(() => startWorld({ tables: { MailInbox: subscriberInbox } }));

const put = (event_id: string, columns: object) =>
  world.rows.put("MailInbox", { event_id, claim: "dead", ...columns });
async function read(event_id: string) {
  const {
    event_id: _,
    claim,
    ...columns
  } = (await world.rows.get("MailInbox", { event_id })) ?? {};
  return columns;
}

test("a dead process's lease expires in the column that has it, and its committed rows stay marked", async () => {
  await put("before once", { claimed_until: 5_000 });
  await put("after once", { held_until: 5_000, once_committed: true });
  await put("released", { held_until: 0, sql_call: 1 });
  await put("commits meanwhile", { claimed_until: 5_000 });
  await put("taken over", { held_until: 5_000, sql_call: 1 });

  await releaseOrphanedClaims(world.direct, "MailInbox", async () => {
    await put("commits meanwhile", { held_until: 5_000, once_committed: true });
    await put("taken over", { claim: "alive", held_until: 9_000, sql_call: 1 });
  });

  expect(await read("before once")).toEqual({ claimed_until: 1 });
  expect(await read("after once")).toEqual({ held_until: 1, once_committed: true });
  expect(await read("released")).toEqual({ held_until: 0, sql_call: 1 });
  expect(await read("commits meanwhile")).toEqual({ held_until: 1, once_committed: true });
  expect(await read("taken over")).toEqual({ held_until: 9_000, sql_call: 1 });
});
