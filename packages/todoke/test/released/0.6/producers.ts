// The components of this release's app, and their events.

import { findFreePort } from "@todoke/testing/free-port";
import { expect } from "vitest";
import type { App } from "../harness/app.ts";
import type { Json } from "../harness/frozen.ts";
import { createProcess } from "../harness/process.ts";
import { connect, event, type System, WITH_DATABASE } from "../harness/system.ts";
import { until } from "../harness/until.ts";

/** The component Club, with `ledger` and `seats`. One process runs all three. */
export function createShop(app: App) {
  const running = createProcess(app, "state");
  let routePort = 0;
  const component = (name: string) =>
    connect(running, () => {
      const [address] =
        new RegExp(`http://localhost:\\d+(?=.*\\b${name}\\b)`).exec(running.printed()) ?? [];
      if (address === undefined) throw new Error(`The start prints no dashboard for ${name}`);
      return address;
    });
  return {
    ...component("Club"),
    ledger: component("Ledger"),
    seats: component("Seats"),
    route: () => `http://127.0.0.1:${routePort}/`,
    /** @param removed the types whose handlers Mail has lost */
    async startAll(removed: readonly string[]) {
      app.setSecret("Removed", removed.join(","));
      routePort = await findFreePort();
      await running.start(...WITH_DATABASE, "--route-port", `${routePort}`);
    },
  };
}

export const named = (type: string, ...ids: string[]) => ids.map((id) => event(type, { id }));

/** They add up to 102.5 yen. */
export const sales = Array.from({ length: 40 }, (_, n) =>
  event("sale.made", { id: `sale-${n}`, yen: (n + 1) / 8 }),
);

export const sns = {
  subject: "notice.received",
  topicArn: "arn:aws:sns:eu-central-1:123456789012:notices",
  messageId: "M-1",
  time: "2026-01-01T00:00:00.000Z",
};
/** One envelope with two events. */
export const notices = {
  Type: "Notification",
  MessageId: sns.messageId,
  TopicArn: sns.topicArn,
  Subject: sns.subject,
  Timestamp: sns.time,
  Message: JSON.stringify([{ id: "accepted" }, { id: "refused" }]),
};

/** Sends through the route Hooks. @param paths such as `Ledger/E-1` */
export async function sendByRoute({ route }: { route(): string }, ...paths: string[]) {
  for (const path of paths)
    expect(await fetch(route() + path, { method: "POST" }), path).toMatchObject({ status: 202 });
}

/** Waits until the event is listed as retrying. */
export const retryOf = ({ get }: System, id: string) =>
  until(`${id} is retrying`, async () =>
    (await get("/retrying")).items.find((one: Json) => one.event_id === id),
  );

/** Waits for an undelivered notification with this reason, which only the sweeper stores. */
export const undeliveredOf = ({ afterSweeps, letters }: System, id: string, reason: string) =>
  afterSweeps(`${id} is undelivered with ${reason}`, async () =>
    (await letters({ kind: "undelivered", reason })).find((one: Json) => one.event_id === id),
  );
