import type { TopicUse } from "@todoke/core/telemetry/probe";
import type { Subscription } from "@todoke/operations/base/subscriptions";
import { expect, test } from "vitest";
import { type Answers, compareWithPublished } from "./handlers.ts";

const component = (type: string, topicUse?: TopicUse, more?: Partial<Answers>): Answers => ({
  topic: "Topic",
  consumer: { definitions: [{ type, aliases: [], has_notification: true }], topicUse },
  subscribers: [],
  otherQueues: [],
  ...more,
});
const mail = (allHandlers: string[] | undefined) => ({
  subscribers: [{ subscription: { name: "Mail" } as Subscription, answer: { allHandlers } }],
});
const wantsPayed = mail(["invoice.payed"]);

test.each<[string, Answers[], string[]]>([
  ["one component", [component("invoice.paid", undefined, wantsPayed)], ["warning"]],
  ["a type that is not published", [component("order.placed", undefined, wantsPayed)], ["note"]],
  ["a function as `on`", [component("invoice.paid", undefined, mail(undefined))], []],
  [
    "a second component that publishes it",
    [component("invoice.paid", "shared", wantsPayed), component("invoice.payed", "supplied")],
    ["ok"],
  ],
  [
    "a second component that does not answer",
    [
      component("invoice.paid", "shared", wantsPayed),
      component("invoice.payed", "supplied", { consumer: undefined }),
    ],
    [],
  ],
  ["a second component that does not run", [component("invoice.paid", "shared", wantsPayed)], []],
  ["a topic of the app", [component("invoice.paid", "supplied", wantsPayed)], []],
  [
    "a subscriber of another stage's component",
    [component("invoice.paid", undefined, { ...wantsPayed, otherQueues: ["arn"] })],
    [],
  ],
])("with %s, the result is %j", async (_, all, results) => {
  const checks = await compareWithPublished(all[0] ?? expect.unreachable(), all);
  expect(checks.map(({ result }) => result)).toEqual(results);
});
