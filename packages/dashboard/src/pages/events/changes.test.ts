import type { Event } from "@todoke/operations/contract";
import { expect, test } from "vitest";
import { createChangeReader } from "./changes.ts";

/** A table with one event for each of these seconds. A page has four. */
function createList(...seconds: number[]) {
  const rows = new Map<number, Event["state"]>(seconds.map((second) => [second, "sent"]));
  let now = 0;
  const reader = createChangeReader(() => now * 1_000);
  async function pollAt(second: number, cursor?: string) {
    now = second;
    let read = 0;
    const { items } = await reader.read(cursor ? { cursor } : {}, async ({ from = "" }) => {
      const all = [...rows]
        .toSorted(([a], [b]) => b - a)
        .map(([at, state]) => ({
          event_id: String(at),
          state,
          attempts: 0,
          keep: false,
          recorded_at: new Date(at * 1_000).toISOString(),
        }))
        .filter(({ recorded_at }) => recorded_at >= from);
      read += Math.min(4, all.length);
      return {
        read_at: new Date(now * 1_000).toISOString(),
        items: all.slice(0, 4),
        next_cursor: all.length > 4 ? "next" : undefined,
      };
    });
    const shown = items.map(({ event_id, state }) => event_id + (state === "sent" ? "" : "?"));
    return `${shown.join(" ")}, read ${read}`;
  }
  return { rows, pollAt, forget: reader.forget };
}

test("a poll reads new and unfinished events, also one of a slow batch", async () => {
  const { rows, pollAt } = createList(1, 2);
  rows.set(3, "pending");
  expect(await pollAt(100)).toBe("3? 2 1, read 3");
  rows.set(3, "sent");
  expect(await pollAt(105)).toBe("3 2 1, read 1");
  expect(await pollAt(110)).toBe("3 2 1, read 0");
  rows.set(81, "sent");
  expect(await pollAt(115)).toBe("81 3 2 1, read 1");
});

test.each([undefined, "later"])(
  "finished events are read again after a minute, or on request: %s",
  async (cursor) => {
    const { rows, pollAt, forget } = createList(1, 2);
    await pollAt(100, cursor);
    rows.delete(1);
    expect(await pollAt(155, cursor)).toBe("2 1, read 0");
    expect(await pollAt(160, cursor)).toBe("2, read 1");
    rows.set(2, "pending");
    forget();
    expect(await pollAt(161, cursor)).toBe("2?, read 1");
    rows.set(2, "sent");
    expect(await pollAt(162, cursor)).toBe("2, read 1");
  },
);

test("more than a page of new events leaves no gap", async () => {
  const { rows, pollAt } = createList(1);
  await pollAt(100);
  for (const second of [101, 102, 103, 104, 105]) rows.set(second, "sent");
  expect(await pollAt(105)).toBe("105 104 103 102, read 8");
});
