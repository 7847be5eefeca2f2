import { expect, test } from "vitest";
import { type Groups, isOpen, type Slot, selectIndependent, selectNext, settle } from "./order.ts";
import { createRetry } from "./outcome.ts";
import { createTurnWindow } from "./window.ts";

type Event = Slot & { readonly rowIds: readonly string[]; readonly isLoad?: boolean };

const event = (eventId: string, ...rowIds: string[]): Event => ({
  eventId,
  rowIds,
  prepared: undefined,
  isSqlDone: false,
  outcome: undefined,
});
const rows = { rowIdsOf: ({ rowIds }: Event) => rowIds, hasLoad: (one: Event) => !!one.isLoad };
const many = (count: number, make: (n: number) => Event) =>
  Array.from({ length: count }, (_, n) => make(n));
const singles = (events: readonly Event[]) => events.map((one) => [one]);
const idsOf = (groups: Groups<Event>) => groups.flat().map(({ eventId }) => eventId);

test("a window has the first events of each busy row, and every event with its own row", () => {
  const [a, b] = [many(500, (n) => event(`a${n}`, "a")), many(500, (n) => event(`b${n}`, "b"))];
  const slide = createTurnWindow(singles([...a, ...b, event("own", "own")]), rows);
  expect(slide()).toHaveLength(241);
  settle(a.slice(0, 2), { kind: "recorded" });
  const ids = idsOf(slide());
  expect([ids[0], ids[119], ids[120], ids[240]]).toEqual(["a2", "a121", "b0", "own"]);
});

test("an event outside the window holds back the later ones of its other row, and its copies", () => {
  const busy = many(200, (n) => event(`a${n}`, "a"));
  const later = [event("both", "a", "b"), event("b", "b"), event("both", "c"), event("d", "d")];
  expect(idsOf(createTurnWindow(singles([...busy, ...later]), rows)()).slice(119)).toEqual([
    "a119",
    "d",
  ]);
});

test("with load(), a window has the first events of the batch", () => {
  const events = many(500, (n) => ({ ...event(`e${n}`), isLoad: true }));
  expect(idsOf(createTurnWindow(singles(events), rows)()).at(-1)).toBe("e119");
});

test.each<[string, number, (n: number) => Event, Event]>([
  ["shares nothing", 120, (n) => event(`a${n}`, `a${n}`), event("b", "b")],
  ["shares its one row", 120, (n) => event(`a${n}`, "a"), event("b", "a")],
  ["needs a row that it reserves", 301, (n) => event(`a${n}`, `a${n}`), event("b", "a300")],
  ["has one of its ids", 401, (n) => event(`a${n}`, "a"), event("a400", "b")],
  ["may load any row", 500, (n) => event(`a${n}`, `a${n}`), { ...event("b"), isLoad: true }],
])("if a later group %s, a group has %i events in the window", (_, expected, make, later) => {
  const [first] = createTurnWindow([many(500, make), [later]], rows)();
  expect(first).toHaveLength(expected);
});

test.each([
  ["a standard queue", 1, 3],
  ["FIFO with busy rows", 200, 3],
  ["FIFO with many rows", 200, 20_000],
])("on %s, each turn takes the same events as from the whole batch", (_, groupSize, rowCount) => {
  let seed = 1;
  const random = (below: number) => {
    seed = (seed * 48_271) % 2_147_483_647;
    return seed % below;
  };
  const make = () =>
    event(`e${random(30_000)}`, `r${random(rowCount)}`, `s${random(10 * rowCount)}`);
  const groups = Array.from({ length: 600 / groupSize }, () => many(groupSize, make));
  const slide = createTurnWindow(groups, rows);
  const turnOf = (some: Groups<Event>) =>
    selectIndependent(selectNext(some), rows.rowIdsOf).map((group) => group.slice(0, 5));
  for (let turn = turnOf(groups); turn.length > 0; turn = turnOf(groups)) {
    expect(idsOf(turnOf(slide()))).toEqual(idsOf(turn));
    for (const one of turn.flat())
      settle([one], random(500) === 0 ? createRetry("unavailable") : { kind: "recorded" });
  }
  expect(groups.flat().filter(isOpen).length).toBeLessThan(400);
});
