// What the tests and `freeze.ts` do with this release's app.

import type { App } from "../harness/app.ts";
import type { Fields, Json } from "../harness/frozen.ts";
import { pick, readComponent } from "../harness/read.ts";
import { createSystem, event, type System } from "../harness/system.ts";
import { until } from "../harness/until.ts";

export const reason = "a test of version 0.9";

/** Times of the waiting timers. The stored data ends on the first of March. */
export const MARCH_5 = "2050-03-05T09:00:00+09:00";
export const MARCH_10 = "2050-03-10T09:00:00+09:00";

export const hold = (id: string, times: string[], eventId = `placed/${id}`) =>
  event("hold.placed", { eventId, id, times });

/** The most that one request can move the clock. */
const LONGEST_MOVE_SECONDS = 400 * 86_400;

export function createClub(app: App) {
  const club = createSystem(app);
  const countOf = async (pk: string) => (await club.rowOf(pk))?.times ?? 0;
  return {
    ...club,
    countOf,
    /** Waits until this many due events of a hold are recorded. Each try runs the sweeper. */
    hasExpired: (id: string, times = 1) =>
      club.afterSweeps(`${id} has expired`, async () => (await countOf(`expired#${id}`)) >= times),
    async moveClockTo(time: string) {
      const { clock_ahead_seconds } = await club.get("/sandbox");
      let left = Math.ceil((Date.parse(time) - Date.now()) / 1_000) - clock_ahead_seconds;
      for (; left > 0; left -= LONGEST_MOVE_SECONDS)
        await club.post("/sandbox/clock", { seconds: Math.min(left, LONGEST_MOVE_SECONDS) });
    },
    /** Waits for the consumer, so that a row which is written twice would show. */
    isIdle: () =>
      until("the event queue is empty", async () => {
        const { event_queue } = await club.get("/overview");
        return event_queue.waiting + event_queue.in_flight === 0;
      }),
  };
}

/** What the API shows of the stored data. */
export async function readClub(club: System): Promise<Fields> {
  const shown = await readComponent(club);
  // The sweeper may send this one again at any time after the start.
  const isStable = ({ event_id }: Json) => !event_id.startsWith("expired/crashed/");
  const timers: Fields = {};
  for (const id of Object.keys(shown.events)) {
    const set: Json[] = (await club.eventOf(id)).timers ?? [];
    timers[id] = set
      .filter(isStable)
      .map((one) => pick(one, "event_id event_type due_at state body"));
  }
  const { items } = await club.get("/sweeper/timers");
  const waiting = items.filter(isStable).map((one) => pick(one, "event_id due_at state set_by"));
  return { ...shown, timers, waiting };
}
