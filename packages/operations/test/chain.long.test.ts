import { toAttributes } from "@todoke/core/sending/outgoing-event";
import { sendMessages } from "@todoke/local/system/producer";
import type { Chain } from "@todoke/operations/contract";
import { storyApp } from "@todoke/testing/app/app";
import { awsPauses, startWhole } from "@todoke/testing/app/whole";
import { createDirectRows } from "@todoke/testing/world";
import { beforeAll, describe, expect, test } from "vitest";

const PATIENT = { timeout: 60_000, interval: 200 };
const TRACEPARENT = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";

describe.each([false, true])("FIFO: %s", (fifo) => {
  let whole: Awaited<ReturnType<typeof startWhole>>;
  beforeAll(async () => {
    whole = await startWhole({ ...awsPauses, app: storyApp, fifo, onProblem() {} });
    return whole.stop;
  });

  async function ask(path: string, body?: object) {
    const post = { method: "POST", headers: { "content-type": "application/json" } };
    const init = body && { ...post, body: JSON.stringify(body) };
    return Object(await (await fetch(`${whole.web.url}/api/v1${path}`, init)).json());
  }
  const send = (type: string, data: object, attributes = {}) =>
    sendMessages(whole.system.clients.sqs, whole.system.messaging.events.url, [
      {
        body: JSON.stringify({ type, data }),
        group: JSON.stringify(data),
        messageAttributes: toAttributes(attributes),
      },
    ]);
  const place = (orderId: string, more = {}, attributes = {}) =>
    send("order.placed", { customerId: "C-7", orderId, ...more }, attributes);
  const rows = () => createDirectRows(whole.system.clients.dynamodb);
  /** One line for each event. `>` marks the requested one. */
  const treeOf = async (path: string) => {
    const { items }: Chain = await ask(`${path}/chain`);
    return items.map((one) =>
      [
        `${"  ".repeat(one.depth)}${one.is_requested ? ">" : "-"}`,
        ...[one.event_id, one.state, one.subscriber, one.unlisted && `+${one.unlisted}`],
        ...one.unfinished_subscribers.map((name) => `[${name}]`),
      ]
        .filter(Boolean)
        .join(" "),
    );
  };
  const story = (marked: string) =>
    [
      "- placed-O-1 sent",
      "  - R1-1 no_notification Fulfilment",
      "  - payment-O-1 sent Fulfilment",
      "    - invoice-O-1 retrying Fulfilment",
      "    - points-O-1 dead_letter Fulfilment",
      "    - coupon-O-1 dead_letter Fulfilment",
    ].map((line) => line.replace(`- ${marked} `, `> ${marked} `));

  test("each event of an order leads to the whole chain, also a retrying one and a dead letter", async () => {
    await place("O-1", {}, { traceparent: TRACEPARENT });
    await expect.poll(() => treeOf("/events/placed-O-1"), PATIENT).toEqual(story("placed-O-1"));
    for (const id of ["R1-1", "payment-O-1", "invoice-O-1", "points-O-1"])
      expect(await treeOf(`/events/${id}`)).toEqual(story(id));
    const { items }: Chain = await ask("/events/placed-O-1/chain");
    for (const { event_id = "", dead_letter_id } of items.slice(-2))
      expect(await treeOf(`/dead-letters/${dead_letter_id}`)).toEqual(story(event_id));
  });

  test("the trace has reached the last notification and the last message", async () => {
    const { payload } = await ask("/events/payment-O-1");
    expect(payload.notification.attributes.traceparent).toBe(TRACEPARENT);
    const { items }: Chain = await ask("/events/placed-O-1/chain");
    const { attributes } = await ask(`/dead-letters/${items.at(-1)?.dead_letter_id}`);
    expect(attributes.traceparent).toBe(TRACEPARENT);
  });

  test("search finds events by their whole trace id, and not by digits in it", async () => {
    const found = async (text: string) =>
      (await ask(`/search/events?text=${text}`)).items.map(
        ({ event_id }: { event_id: string }) => event_id,
      );
    expect((await found("0af7651916cd43dd8448eb211c80319c")).toSorted()).toEqual([
      "payment-O-1",
      "placed-O-1",
    ]);
    expect(await found("7651916")).toEqual([]);
  });

  test("a subscriber that has not finished is named, and a large fan-out is counted", async () => {
    await place("O-2", { customerId: "C-bounces", lines: 30 });
    const reservations = Array.from(
      { length: 20 },
      (_, at) => `  - R2-${at + 1} no_notification Fulfilment`,
    );
    await expect
      .poll(() => treeOf("/events/placed-O-2"), PATIENT)
      .toEqual(["> placed-O-2 sent +11 [Mail]", ...reservations]);
    // The receipt does not list this one. It is found by its own cause.
    await expect
      .poll(async () => (await treeOf("/events/payment-O-2")).toSpliced(1, 20), PATIENT)
      .toEqual([
        "- placed-O-2 sent +10 [Mail]",
        "  > payment-O-2 sent",
        "    - invoice-O-2 retrying Fulfilment",
        "    - points-O-2 dead_letter Fulfilment",
        "    - coupon-O-2 dead_letter Fulfilment",
      ]);
  });

  test("a cause with the id of another type, a circle and an invalid cause mislead no one", async () => {
    const reserve = (line: number, todoke_caused_by: string) =>
      send("stock.reserved", { orderId: "O-3", line }, { todoke_caused_by });
    const cause = (event_id: string, event_type: string) =>
      JSON.stringify({ event_id, event_type });
    await reserve(1, cause("placed-O-1", "of.another.component"));
    await reserve(2, cause("R3-3", "stock.reserved"));
    await reserve(3, cause("R3-2", "stock.reserved"));
    await reserve(4, cause("receipt\tplaced-O-1", "order.placed"));
    const trees = () => Promise.all([1, 2, 4, 5].map((line) => treeOf(`/events/R3-${line}`)));
    await expect
      .poll(trees, PATIENT)
      .toEqual([
        ["- placed-O-1 unknown", "  > R3-1 no_notification"],
        ["- R3-3 no_notification", "  > R3-2 no_notification"],
        ["> R3-4 no_notification"],
        ["> R3-5 unknown"],
      ]);
  });

  test("the chain outlives the first inbox row", async () => {
    await rows().expire("placed-O-1");
    expect(await treeOf("/events/R1-1")).toEqual(story("R1-1").with(0, "- placed-O-1 expired"));
  });

  test("without SNS, the causes are still shown", async () => {
    whole.system.faults.add({
      operation: "ListSubscriptionsByTopic",
      fault: { kind: "drop-response" },
    });
    const { subscribers_unknown } = await ask("/events/points-O-1/chain");
    const tree = await treeOf("/events/points-O-1");
    whole.system.faults.clear();
    expect([subscribers_unknown, tree]).toEqual([
      true,
      ["- placed-O-1 expired", "  - payment-O-1 sent", "    > points-O-1 dead_letter"],
    ]);
  });

  test("erasing finds and removes the cause and the trace", async () => {
    // Otherwise its next attempt would store the cause again.
    await whole.system.messaging.withShortPolls(whole.system.consumer.pause());
    async function erase(value: string) {
      const hits = [];
      for (let cursor: string | undefined, isFirst = true; isFirst || cursor; isFirst = false) {
        const page = await ask("/erase/search", { value, cursor });
        hits.push(...page.items);
        cursor = page.next_cursor;
      }
      const items = hits.map(({ kind, id, revision }) => ({ kind, id, revision, force: true }));
      await ask("/erase", { items, value, reason: "Request 1042" });
    }
    const stored = async () => {
      const { items } = await ask("/dead-letters/list");
      const details = items.map(({ message_id }: { message_id: string }) =>
        ask(`/dead-letters/${message_id}`),
      );
      const tables = ["ProcessedEvents", "Ops"].map((table) => rows().all(table));
      return JSON.stringify(await Promise.all([...tables, ...details]));
    };
    const causes =
      /event_id\\":\\"(placed|payment)-O-1\\",\\"event_type\\":\\"[a-z.]+\\"(,\\"depth\\":\d,\\"sender\\":\\"\w+\\")?}/g;
    // Three inbox rows, a retrying event and two dead letters.
    expect((await stored()).match(causes)).toHaveLength(6);
    await erase(TRACEPARENT);
    expect(await stored()).not.toContain(TRACEPARENT);
    await erase("placed-O-1");
    await erase("payment-O-1");
    expect(await stored()).not.toMatch(causes);
  });
});
