import { expect, test } from "vitest";
import { headingsOf, leadsTo, look, startShop, work, workOneBatch } from "./shop.ts";
import { system } from "./system.ts";
import { useBrowser } from "./visit.ts";

// Problems of a pipeline that still finishes work, on the page and in alerts.

useBrowser();

test("a hot row makes the queue grow, and is named as the reason", async () => {
  const { send, setFault, minutes } = await startShop();
  let writesLeft = 0;
  system.faults.add({
    operation: "TransactWriteItems",
    match: ({ phase, parsed }) =>
      phase === "request" && JSON.stringify(parsed).includes("bestseller") && --writesLeft < 0,
    fault: {
      kind: "transaction-conflict",
      items: (item) => /bestseller/.test(JSON.stringify(item)),
    },
    onHit: () => setFault("time is up"),
  });
  const alerts = await minutes(7, async () => {
    writesLeft = 9;
    await send("item.sold", 15);
    await work("consumer");
  });
  const title = "Action needed. The consumer is behind, and its queue grows.";
  const why =
    /\d+ new and \d+ done a minute\. \d+ events are retried after a conflict on a row\.\s+Too many events change the same row/;
  expect(headingsOf(alerts)).toEqual([title]);
  expect(alerts[0]?.text).toMatch(why);
  const seen = await look();
  expect(seen.heading).toBe(title);
  expect(seen.cards).toMatch(why);
  await leadsTo(alerts[0]?.path, /sale-\d+ item\.sold .* Consumer · /);
});

test("a stall of a subscriber is not over while its queue still grows", async () => {
  const { send, minutes } = await startShop();
  const order = async () => {
    await send("order.placed", 25);
    await work("consumer");
  };
  expect(headingsOf(await minutes(4, order))).toEqual(["Action needed. Mailer is stalled."]);

  const slowly = () => order().then(() => workOneBatch("Mailer"));
  expect(headingsOf(await minutes(7, slowly))).toEqual([]);
  expect((await look()).heading).toBe("Action needed. Mailer is behind, and its queue grows.");

  expect(headingsOf(await minutes(3))).toEqual([
    expect.stringMatching(/^This problem is over: Mailer /),
  ]);
  expect((await look()).heading).toBe("No problems.");
});

test("DynamoDB that fails for 20 seconds of each minute is one alert", async () => {
  const { sell, minutes } = await startShop();
  const failAtFirst = async () => {
    const outage = system.faults.add({
      service: "dynamodb",
      match: ({ operation }) => !/Get|Query/.test(operation),
      fault: { kind: "refuse" },
    });
    await sell();
    outage.remove();
    system.moveClock(20);
    await sell();
  };
  const alerts = await minutes(9, failAtFirst);
  const title = "Action needed. DynamoDB fails again and again.";
  expect(headingsOf(alerts)).toEqual([title]);
  expect(alerts[0]?.text).toMatch(/Writes failed in \d+ of the last ten minutes/);
  const seen = await look();
  expect(seen.heading).toBe(title);
  expect(seen.cards).toMatch(/Writes failed in \d+ of the last ten minutes/);

  expect(headingsOf(await minutes(7))).toEqual([
    "This problem is over: DynamoDB fails again and again.",
  ]);
});
