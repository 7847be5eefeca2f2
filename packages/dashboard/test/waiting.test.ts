import { startWeb } from "@todoke/local/web/web";
import { expect, onTestFinished, test } from "vitest";
import { headingsOf, leadsTo, look, startShop, work, workOneBatch } from "./shop.ts";
import { system } from "./system.ts";
import { useBrowser } from "./visit.ts";

// An event that waits on purpose is no problem, and hides none: not on the page, and not in alerts.

useBrowser();

const WAITS = "Events of type payment.received wait for something that has not arrived";

test("a consumer that crashes on each order stays stalled while payments wait for them", async () => {
  const { send, sendNumbers, setFault, minutes } = await startShop();
  setFault("orders exit");
  const unpaid: number[] = [];
  const order = async () => {
    unpaid.push(...(await send("order.placed", 3)));
    await work("consumer");
  };
  const alerts = await minutes(4, order);
  expect(headingsOf(alerts)).toEqual(["Action needed. The consumer is stalled."]);

  const pay = async () => {
    // A payment in one batch with an order would crash too.
    await work("consumer");
    await sendNumbers("payment.received", unpaid.splice(0, 3));
    await work("consumer");
  };
  expect(await minutes(4, pay)).toEqual([]);
  const seen = await look();
  expect(seen.heading).toMatch(/^Action needed\. The consumer is stalled\./);
  expect(seen.cards).toContain(WAITS);
  // A crash leaves no row. The list must not pass the payments off as all that is stuck.
  await leadsTo(
    alerts[0]?.path,
    "Consumer is stalled. An attempt that crashes or times out may not be listed.",
  );

  setFault("none");
  expect(headingsOf(await minutes(6))).toEqual(["This problem is over: The consumer is stalled."]);
});

test("while an event waits, each outage of DynamoDB has its alert and its end", async () => {
  const { send, minutes } = await startShop();
  await send("payment.received", 1);
  expect(await minutes(8)).toEqual([]);

  for (const _ of ["first", "second"]) {
    const before = system.clock.now();
    const outage = system.faults.add({
      service: "dynamodb",
      match: ({ operation }) => !/Get|Query/.test(operation),
      fault: { kind: "refuse" },
    });
    const alerts = await minutes(4);
    const title = /^Action needed\. DynamoDB has refused writes since/;
    expect(headingsOf(alerts)).toEqual([expect.stringMatching(title)]);
    // The outage begins in the first of these minutes, and its first sample may be in the second.
    const starts = [1, 2].map((n) => new Date(before + n * 60_000).toISOString().slice(11, 16));
    expect(alerts[0]?.text).toMatch(new RegExp(`Began at [^·]*\\b(${starts.join("|")})`));
    expect((await look()).heading).toMatch(title);
    // No row can be written, and the list says so.
    await leadsTo(alerts[0]?.path, /First attempt.*DynamoDB refuses/);

    outage.remove();
    expect(headingsOf(await minutes(6))).toEqual([
      expect.stringMatching(/^This problem is over: DynamoDB has refused writes/),
    ]);
    expect((await look()).heading).toBe(`No action needed yet. ${WAITS}.`);
  }
});

test("while an event waits, a short failure of load needs no action, and a long one links to its events", async () => {
  const { send, sell, setFault, minutes } = await startShop();
  await send("payment.received", 1);
  expect(await minutes(8)).toEqual([]);

  setFault("the price API fails");
  await send("price.changed", 3);
  await work("consumer");
  const seen = await look();
  expect(seen.heading).toMatch(/^No action needed yet\. /);
  expect(seen.cards).toContain("load() of price.changed");
  expect(await minutes(1, () => sell())).toEqual([]);
  setFault("none");
  expect(await minutes(3)).toEqual([]);
  expect((await look()).heading).toBe(`No action needed yet. ${WAITS}.`);

  setFault("the price API fails");
  const [number] = await send("price.changed", 1);
  const alerts = await minutes(12);
  expect(headingsOf(alerts)).toEqual([
    expect.stringMatching(/^Action needed\. load\(\) of price\.changed /),
  ]);
  await leadsTo(alerts[0]?.path, new RegExp(` 1 event Clear filters.*price-${number} `));
  expect((await look()).links[0]).toBe(alerts[0]?.path);
});

test("a FIFO group behind a wait is named with its event, but only to operators", async () => {
  const { send, minutes } = await startShop({ fifo: true });
  const [number] = await send("payment.received", 1, "K-0815");
  await work("consumer");
  const traffic = async () => {
    await send("order.placed", 5, "K-0815");
    await send("price.changed", 1);
    // The queue never gets empty. The payment and its group can fill the first batch.
    await workOneBatch("consumer");
    await workOneBatch("consumer");
  };
  expect(await minutes(10, traffic)).toEqual([]);

  const seen = await look();
  expect(seen.heading).toBe(`No action needed yet. ${WAITS}.`);
  expect(seen.cards).toMatch(/The order of Yamada 1 event waits\. First deadline: .*\(in \d+m\)/);
  expect(seen.cards).toContain(`Event payment-${number} holds back the message group K-0815.`);
  expect(seen.text).not.toContain("concurrency");
  await leadsTo(seen.links[0], new RegExp(`payment-${number} .*The order of Yamada.*K-0815`));

  // Alerts are made from the overview of a viewer.
  const page = new Promise<string>(() => {});
  const web = await startWeb({ system, demo: undefined, auth: "token", ports: [0], page });
  onTestFinished(web.stop);
  const headers = { authorization: `Bearer ${web.tokens.viewer}` };
  const answer = await (await fetch(`${web.url}/api/v1/overview`, { headers })).text();
  expect(JSON.parse(answer).causes).toMatchObject([
    { code: "not_yet", event_id: `payment-${number}` },
  ]);
  expect(answer).not.toMatch(/K-0815|Yamada/);
});
