// The code of docs/recipes/shopify.md and docs/recipes/schedules.md, from a message to its rows.
import { runInNewContext } from "node:vm";
import { ScanCommand } from "@aws-sdk/client-dynamodb";
import { processBatch } from "@todoke/core/consumer/process";
import { createRegistry, type EventType } from "@todoke/core/definition/event";
import { buildMessage } from "@todoke/testing/domain";
import { block } from "@todoke/testing/manual";
import { importEventsFile } from "@todoke/testing/page-code";
import { startWorld, type World } from "@todoke/testing/world";
import { beforeEach, describe, expect, test } from "vitest";

const Billing = { fields: { pk: "string" }, primaryIndex: { hashKey: "pk" } } as const;

// Each test counts all rows, so it needs empty tables.
let world: World;
beforeEach(async () => {
  world = await startWorld({ tables: { Billing } });
  return () => world.stop();
});

/** @returns the definitions of this code, which continues `src/events.ts` of "Getting started" */
async function loadDefinitions(code: string): Promise<readonly EventType[]> {
  const start = block("getting-started.md", "// src/events.ts");
  return (await importEventsFile(`${start} const isTestStage = false; ${code}`)).events;
}

/** @returns the event's outcome, or its dead letter's reason */
async function deliver(definitions: readonly EventType[], body: string) {
  const { events } = await processBatch([buildMessage(body)], () => 60_000, {
    ...world.processor,
    registry: createRegistry(definitions),
  });
  const outcome = events[0]?.outcome;
  return outcome?.kind === "dead-lettered" ? outcome.reason : outcome?.kind;
}

describe("Shopify", () => {
  const recipe = block("recipes/shopify.md", "const paidOrder");

  const paid = (totals: { total_price: string; current_total_price?: string }, id = "W-1") =>
    JSON.stringify({
      id: `shopify/${id}`,
      type: "shopify.orders/paid",
      data: {
        admin_graphql_api_id: "O-1",
        test: false,
        customer: { admin_graphql_api_id: "C-1" },
        currency: "JPY",
        ...totals,
      },
    });
  const unedited = paid({ total_price: "5000", current_total_price: "5000" });
  const itemRemoved = paid({ total_price: "8000", current_total_price: "5000" });

  async function balances() {
    const { Items = [] } = await world.direct.send(new ScanCommand({ TableName: "Billing" }));
    return Items.map(({ yen }) => Number(yen?.N));
  }

  test("an item that was removed before the payment is not booked", async () => {
    const events = await loadDefinitions(recipe);
    expect(await deliver(events, itemRemoved)).toBe("recorded");
    expect(await deliver(events, itemRemoved)).toBe("skipped");
    expect(await balances()).toEqual([5_000]);
  });

  test("a second payment is not skipped if a refund has left the current total unchanged", async () => {
    const events = await loadDefinitions(recipe);
    await deliver(events, unedited);
    const again = paid({ total_price: "6000", current_total_price: "5000" }, "W-2");
    expect(await deliver(events, again)).toBe("payload_mismatch");
  });

  test("an order without the current total is a dead letter", async () => {
    const events = await loadDefinitions(recipe);
    expect(await deliver(events, paid({ total_price: "8000" }))).toBe("schema_failed");
    expect(await balances()).toEqual([]);
  });

  describe("in an app that has booked total_price", () => {
    /** The recipe of version 0.8. */
    const earlier = `const paidOrder = z.object({
        admin_graphql_api_id: z.string().min(1),
        test: z.boolean(),
        customer: z.object({ admin_graphql_api_id: z.string().min(1) }),
        currency: z.literal("JPY"),
        total_price: z.string(),
      });
      export const shopifyOrderPaid = defineEvent({
        type: "shopify.orders/paid",
        schema: paidOrder,
        eventId: (order) => "shopify.orders/paid/" + order.admin_graphql_api_id,
        identity: (payload) => paidOrder.parse(payload),
        write: ({ customer, total_price }) => [Balance.update({ customerId: customer.admin_graphql_api_id }).add({ yen: Number(total_price) })],
      });`;
    const storedBody = async () => (await world.deadLetters())[0]?.body ?? "";

    test.each([
      ["an unedited order", unedited, 5_000],
      ["an edited order", itemRemoved, 8_000],
    ])(
      "a redelivery of %s is skipped, and another copy is a dead letter",
      async (_, order, yen) => {
        expect(await deliver(await loadDefinitions(earlier), order)).toBe("recorded");
        const events = await loadDefinitions(recipe);
        expect(await deliver(events, order)).toBe("skipped");
        expect(await deliver(events, order.replace("W-1", "W-2"))).toBe("payload_mismatch");
        expect(await balances()).toEqual([yen]);
      },
    );

    test("the stored dead letter of an order that was never booked books its current total", async () => {
      const refusing = await loadDefinitions(earlier.replace("JPY", "USD"));
      expect(await deliver(refusing, itemRemoved)).toBe("schema_failed");
      expect(await deliver(await loadDefinitions(recipe), await storedBody())).toBe("recorded");
      expect(await balances()).toEqual([5_000]);
    });

    test.each([
      ["current_total_price", 6_000],
      ["total_price", 11_000],
    ])("correcting %s in a stored second payment gives %i yen", async (field, yen) => {
      const before = await loadDefinitions(earlier);
      await deliver(before, unedited);
      await deliver(before, paid({ total_price: "6000", current_total_price: "6000" }, "W-2"));
      const body = await storedBody();
      expect(await deliver(await loadDefinitions(recipe), body)).toBe("payload_mismatch");

      const withOwnId = await loadDefinitions(
        recipe.replace(
          "eventId: (order) => ",
          'eventId: (order, { id }) => id === "shopify/W-2" ? id : ',
        ),
      );
      const corrected = body.replace(`"${field}":"6000"`, `"${field}":"1000"`);
      expect(await deliver(withOwnId, corrected)).toBe("recorded");
      expect(await balances()).toEqual([yen]);
    });
  });
});

describe("a second schedule", () => {
  const code = (start: string) => block("recipes/schedules.md", start);
  const loadBoth = () =>
    loadDefinitions(code("export const nightly") + code("export const reportDue"));
  const ARN = "arn:aws:scheduler:ap-northeast-1:000000000000:schedule/default/Weekly";

  /** The input that the page's configuration gives to EventBridge Scheduler. */
  function readInput(): string {
    const Schedule = class {
      constructor(_name: string, args: object) {
        Object.assign(this, args);
      }
    };
    const context = { aws: { scheduler: { Schedule } }, invoices: { queue: {} }, role: {} };
    return runInNewContext(code('new aws.scheduler.Schedule("Weekly"'), context).target.input;
  }

  /** Replaces the placeholders, as Scheduler does. */
  const runAt = (time: string, input = readInput()) =>
    input
      .replaceAll("<aws.scheduler.schedule-arn>", ARN)
      .replaceAll("<aws.scheduler.scheduled-time>", time);

  test("records each run once, and does not close the books", async () => {
    const events = await loadBoth();
    expect(await deliver(events, runAt("2026-02-02T00:00:00Z"))).toBe("sent");
    expect(await deliver(events, runAt("2026-02-02T00:00:00Z"))).toBe("skipped");
    expect(await deliver(events, runAt("2026-02-09T00:00:00Z"))).toBe("sent");
    const notifications = (await world.published()).map(({ body }) => JSON.parse(body));
    expect(notifications.sort((a, b) => a.at.localeCompare(b.at))).toMatchObject([
      { event_type: "report.due", at: "2026-02-02T00:00:00Z" },
      { event_type: "report.due", at: "2026-02-09T00:00:00Z" },
    ]);
  });

  test("is a dead letter if Terraform's jsonencode has escaped the placeholders", async () => {
    const escaped = readInput().replaceAll("<", "\\u003c").replaceAll(">", "\\u003e");
    const run = runAt("2026-02-02T00:00:00Z", escaped);
    expect(await deliver(await loadBoth(), run)).toBe("schema_failed");
  });
});
