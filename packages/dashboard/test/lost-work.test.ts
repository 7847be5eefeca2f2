import { createChangingApp } from "@todoke/testing/app/changing";
import { afterAll, test } from "vitest";
import { send, useSystem } from "./system.ts";
import { open, says, unfoldProblems, updatesTo, useBrowser } from "./visit.ts";

const changing = createChangingApp({
  events: 'event("paid", { write() {} }), event("created", { aliases: ["joined"] })',
  Mail: 'on: { joined: counts("Mail"), banned: fails }',
});
afterAll(changing.remove);
useSystem({ app: changing.appWith({ Mail: {} }), sweepIntervalSeconds: 2 });
useBrowser();

const sendEvent = (type: string, id: string) => send([JSON.stringify({ type, data: { id } })]);

test("lost work and a missed type each have a card, which leads to the next step", async () => {
  const page = await open("/");
  const problems = page.getByRole("list", { name: "Problems" });
  await sendEvent("joined", "member/1");
  await updatesTo(
    problems,
    /Mail misses created events.*It wants joined, which is now only an alias/,
  );
  await sendEvent("paid", "payment/1");
  await updatesTo(problems, "lost or doubled work");
  await unfoldProblems(page);
  await updatesTo(
    problems,
    /The consumer has lost or doubled work for paid.*write\(\) returned nothing/,
  );

  await problems.getByRole("link", { name: "Show the first event" }).click();
  await says(page.getByRole("main"), /payment\/1.*Recorded/);
  await page.goto("/");
  await problems.getByRole("link", { name: "Open Subscribers" }).click();
  await says(page.getByRole("main"), /It has a handler for banned, which is never published/);
});
