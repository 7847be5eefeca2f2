// Deploys that would lose work, and those that would not, on a stage with SST's default `removal`.
// This file has one of each kind. losses.rehearsals.test.ts has the rarer ones.
import { describe, expect, test } from "vitest";
import { component, mail, nameOf, useLossStage } from "./loss-stage.ts";

const stage = useLossStage(component() + mail());

describe("a deploy is refused before any resource changes", () => {
  test("for a removed subscriber, also in sst diff, but not in sst refresh", async () => {
    const queue = nameOf(stage.resources(), "MailQueueQueue");
    const said = await stage.expectRefusal(component(), [queue]);
    expect(said).not.toMatch(/^ +at /m);
    expect(said).toContain(
      `The queue ${queue} would be removed, because the configuration no longer declares MailQueue.`,
    );
    expect((await stage.aws().diff("--stage", "production")).said).toContain(
      `remove: ["${queue}"]`,
    );
    const refreshed = await stage.aws().refresh("--stage", "production");
    expect(refreshed.succeeded, refreshed.said).toBe(true);
  });

  test("for a changed fifo, also if remove lists only some of its queues", async () => {
    const queues = stage.namesOf(/Queue$/);
    const args = `fifo: true, remove: ["${queues[0]}"]`;
    const said = await stage.expectRefusal(component(args) + mail(), queues);
    expect(said).toContain("would be replaced, because its fifo changes");
  });

  test("for a renamed component", async () => {
    // A URN has only the types of the parents, so the subscriber keeps its queue.
    const lost = stage.namesOf(/^Invoices.*(Queue|(Inbox|DeadLetterRows)Table)$/);
    await stage.expectRefusal(component("", "", "Billing") + mail(), lost);
  });

  test("for a transform that replaces an inbox", async () => {
    const renamed = mail('transform: { inbox: { name: "mail" } }');
    const said = await stage.expectRefusal(
      component() + renamed,
      stage.namesOf(/^MailInboxTable$/),
    );
    expect(said).toContain("Mail would get an empty inbox");
  });
});

test("a subscriber may follow a slow await, and a leftover statement is harmless", async () => {
  const wait = "await new Promise((done) => setTimeout(done, 2000));";
  const { removed } = await stage.expectDeploy(component('remove: ["gone"]') + wait + mail());
  expect(removed).toEqual([]);
});

test("a restore needs no statement, and its rollback does", async () => {
  stage.aws().addExisting({ name: "restored" });
  await stage.expectDeploy(component('inbox: sst.aws.Dynamo.get("Restored", "restored")') + mail());
  // With outputs, the configuration is still running when it is refused.
  const outputs = "return { queue: invoices.queue.url };";
  await stage.expectRefusal(component() + mail() + outputs, ["restored"]);
});

test("the statement allows what it names", async () => {
  const queue = nameOf(stage.resources(), "MailQueueQueue");
  const { removed } = await stage.expectDeploy(component(`remove: ["restored", "${queue}"]`));
  expect(removed.map(({ id }) => id)).toContain(queue);
});
