import { expect, test } from "vitest";
import { headingsOf, leadsTo, look, startShop, work } from "./shop.ts";
import { act, system } from "./system.ts";
import { useBrowser } from "./visit.ts";

// Events that no longer come, or are no longer handled, on the page and in alerts.

useBrowser();

const SENDING = "Events are being recorded and sent.";
const noTraffic = async () => {};

test("six hours without an event are said, and are no alert", async () => {
  const { minutes } = await startShop();
  expect((await look()).text).toContain(SENDING);
  system.moveClock(6 * 3_600);
  expect(await minutes(2, noTraffic)).toEqual([]);
  const { text } = await look();
  expect(text).toContain("No event for 6 hours");
  expect(text).not.toContain(SENDING);
});

test("a deploy that ignores every event is an alert", async () => {
  const { sell, deploy, minutes } = await startShop({ deploys: true });
  await deploy("ignoresAll");
  const title = "Action needed. All events are ignored.";
  expect(headingsOf(await minutes(5, () => sell(10)))).toEqual([title]);
  const seen = await look();
  expect(seen.heading).toBe(title);
  expect(seen.text).not.toContain(SENDING);

  await deploy("good");
  expect(headingsOf(await minutes(3))).toEqual(["This problem is over: All events are ignored."]);
});

test("a deploy that removes a type is named with that type", async () => {
  const { deploy, minutes } = await startShop({ deploys: true });
  await deploy("withoutOrders");
  const alerts = await minutes(3);
  const title = /^Action needed\. \d+ order\.placed events failed\.$/;
  expect(headingsOf(alerts)).toEqual([expect.stringMatching(title)]);
  expect(alerts[0]?.text).toContain("Began after the deploy of");
  const seen = await look();
  expect(seen.heading).toMatch(title);
  expect(seen.cards).toContain("Began after the deploy of");
  await leadsTo(alerts[0]?.path, /"order\.placed" is not registered/);
});

test("the error of a discarded notification does not return with healthy ones", async () => {
  const { send, sell, setFault, minutes } = await startShop({ mailer: { maxAttempts: 2 } });
  setFault("the mailer fails");
  await sell(1);
  // Its second attempt fails too, and the receive after that makes it undelivered.
  expect(headingsOf(await minutes(10, () => work("Mailer")))).toEqual([
    "Action needed. Mailer has not handled 1 order.placed notification.",
  ]);
  expect((await look()).cards).toContain("RangeError");

  setFault("none");
  const letters = { kind: "undelivered", subscriber: "Mailer" };
  await act("POST", "/jobs", {
    action: "dead_letters.discard",
    letters,
    reason: "No such address",
  });
  expect(headingsOf(await minutes(3, noTraffic))).toEqual([
    "This problem is over: Mailer has not handled 1 order.placed notification.",
  ]);

  // The page and the sweeper both see a healthy notification in the queue.
  const alerts = await minutes(2, async () => {
    await work("Mailer");
    await send("order.placed", 1);
    await work("consumer");
  });
  expect(alerts).toEqual([]);
  const seen = await look();
  expect(seen.heading).toBe("No problems.");
  expect(seen.text).not.toContain("RangeError");
});
