// What the tests and `freeze.ts` do with this release's app.

import { createClub as createEarlierClub } from "../0.7/producers.ts";
import { type App, expectStatus } from "../harness/app.ts";
import type { useCarrier } from "../harness/carrier.ts";
import { pick, readComponent } from "../harness/read.ts";
import { event, type System } from "../harness/system.ts";

export const reason = "a test of version 0.8";

export function createClub(app: App, carrier: ReturnType<typeof useCarrier>) {
  const club = createEarlierClub(app, carrier);
  /** Runs code with the app's links, as the recipe does. `timers` is the copied module. */
  async function withTimers(code: string) {
    const script = `import("./src/timers.ts").then((timers) => ${code})`;
    const command = ["exec", "--state", app.path(club.state), "--", "node", "-e", script];
    expectStatus(0, await app.todoke(command));
  }
  return {
    ...club,
    runCron: () => withTimers("timers.handler()"),
    sendDueTimers: (now: string) => withTimers(`timers.sendDueTimers(new Date("${now}"))`),
    readTimers: async () =>
      (await club.dynamodb("Scan", { TableName: "Timers", ConsistentRead: true })).Items,
    /** Sets, moves or cancels a reminder, and waits until that is recorded. */
    async setReminder(bookingId: string, revision: number, remindAt: string | null) {
      await club.send(event("reminder.set", { bookingId, revision, remindAt }));
      await club.reaches(`set/${bookingId}/${revision}`, "no_notification");
    },
    countMails: (eventId: string) => carrier.requestsTo(`mail/${eventId}`).length,
  };
}

/** Times for reminders, in their order. */
export const APRIL = "2050-04-01T09:00:00+09:00";
export const MAY = "2050-05-01T09:00:00+09:00";

/** Version 0.7 read this number as a string. */
export const DECIMAL = 2.0853042602539062;
export const reading = (id: string) => event("sensor.read", { id, value: DECIMAL });

export const seats = (id: string, ...names: string[]) =>
  event("seats.booked", { id, seats: names });

/** What the API shows of the stored data. */
export async function readClub(club: System) {
  const { events, ...others } = await readComponent(club);
  // A job publishes this one again after the start.
  const { "job-waits": _, ...unchanged } = events;
  const { consumer, sweeper } = await club.get("/overview");
  const [lostWork] = await club.causesOf("lost_work");
  return {
    ...others,
    events: unchanged,
    pauses: { consumer: consumer.pause, sweeper: sweeper.pause },
    lostWork: pick(lostWork, "count event_ids deadline shown_until"),
  };
}
