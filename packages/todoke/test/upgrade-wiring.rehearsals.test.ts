// An upgrade from version 0.5, which gives the component's options to fewer of its parts.
import { writeInto } from "@todoke/testing/manual";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { find } from "./deployed.ts";
import { addRelease, hasRelease } from "./release.ts";
import type { Deployment } from "./sst/deploy.ts";
import { isCode } from "./sst/replacement.ts";
import { configuration, invoice, namedSubscriber, openStage, type Stage } from "./stage.ts";
import { namesOf, providerOf, writeConfiguration } from "./wiring-app.ts";

describe.runIf(process.env.CI || hasRelease("0.5"))("a stage of version 0.5", () => {
  let stage: Stage;
  let install: Awaited<ReturnType<typeof addRelease>>;
  beforeAll(async () => {
    stage = await openStage(namedSubscriber);
    install = await addRelease(stage.app, "0.5");
  });
  afterAll(() => stage?.close());

  const inboxOf = ({ resources }: Deployment, name: string) =>
    find(resources, "dynamodb/table:Table", `${name}InboxTable`);

  /** Each resource but `gone` is still there, with its provider. Only the archives of new code are replaced. */
  function expectKept(before: Deployment, after: Deployment, gone: string[] = []): void {
    expect(after.succeeded, after.said).toBe(true);
    const replaced = after.removed.filter((one) => !isCode(one) || /^DevBridge/.test(one.name));
    expect(namesOf(replaced)).toEqual(gone);
    const providers = ({ resources }: Deployment) =>
      Object.fromEntries(
        resources
          .filter(({ name }) => !gone.includes(name))
          .map((one) => [one.urn, providerOf(one)]),
      );
    expect(providers(after)).toMatchObject(providers(before));
  }

  test("with alarms, a subscriber, a provider and protect keeps its resources and rows, also in a rollback", async () => {
    const withOptions = configuration.replace(
      /tables: \[billing\],\s*\}\)/,
      `tables: [billing], onCall: ["oncall@example.com"] }, { protect: true, provider: new aws.Provider("Tagged", { region: "ap-northeast-1" }) })`,
    );
    writeInto(stage.app, "sst.config.ts", withOptions);
    const sent = invoice("I-1", "C-1", 1);
    const pending = invoice("I-2", "C-1", 10);
    const rows = async () => [await stage.balance("C-1"), await stage.counted()];

    install("0.5");
    const old = await stage.deploy();
    expect((await stage.api("/system/checks")).version).toBe("0.5.0");
    expect(providerOf(inboxOf(old, "Statistics"))).toBe("default");
    expect(providerOf(find(old.resources, "sqs/queue:Queue", "StatisticsQueueQueue"))).toBe(
      "Tagged",
    );
    await stage.deliver([sent]);
    await stage.leavePending(pending);

    install("today");
    const upgraded = await stage.deploy();
    expectKept(old, upgraded);
    expect(upgraded.said).not.toContain("Warning");
    expect(inboxOf(upgraded, "Statistics").protect).toBe(true);
    await stage.sweep();
    await stage.api("/events/I-1/republish", { force: true });
    await stage.deliver([sent, pending, invoice("I-3", "C-1", 100)]);
    expect(await rows()).toEqual([111, 3]);

    install("0.5");
    const newAlarms = ["ActionNeeded", "LostWork", "TaskFailing"].map(
      (one) => `Invoices${one}Alarm`,
    );
    expectKept(upgraded, await stage.deploy(), newAlarms);
    await stage.api("/events/I-3/republish", { force: true });
    await stage.deliver([sent, invoice("I-4", "C-1", 1_000)]);
    expect(await rows()).toEqual([1_111, 4]);
  });

  test("of sst dev moves an inbox to its provider's region only if the app asks", async () => {
    const deploy = (version: "0.5" | "today", subscribers: string) => {
      install(version);
      writeConfiguration(
        stage.app,
        `const provider = new aws.Provider("Osaka", { region: "ap-northeast-3" });
        const other = new aws.Provider("Other", { region: "ap-northeast-3" });
        $transform(sst.aws.Dynamo, (_, opts, name) => { if (name === "PointsInbox") opts.provider ??= other; });
        const invoices = new Todoke("Invoices", { ...base, onCall: ["oncall@example.com"] }, { provider });
        invoices.topic.subscribe("Audit", handler);
        invoices.alarmTopic.subscribe("Pager", handler);
        invoices.subscribe("Points", { handler });
        ${subscribers}`,
      );
      return stage.aws.deploy("--stage", "hanako", "--dev");
    };
    const mail = 'invoices.subscribe("Mail", { handler });';
    const stock = 'invoices.subscribe("Stock", { handler });';
    const old = await deploy("0.5", mail);
    expect(providerOf(inboxOf(old, "Mail"))).toBe("default");

    const upgraded = await deploy("today", mail + stock);
    expectKept(old, upgraded);
    expect(providerOf(inboxOf(upgraded, "Stock"))).toBe("Osaka");
    expect(upgraded.said.match(/Warning: .*/g)).toEqual([
      expect.stringMatching(
        /Mail runs in ap-northeast-3.* cannot reach its inbox in ap-northeast-1/,
      ),
    ]);

    const advice = /transform: \{.*\}/.exec(upgraded.said)?.[0];
    const asked = await deploy(
      "today",
      `invoices.subscribe("Mail", { handler, ${advice} }); ${stock}`,
    );
    expect(providerOf(inboxOf(asked, "Mail"))).toBe("Osaka");
    expect(asked.said).not.toContain("Warning");

    expectKept(asked, await deploy("today", mail + stock));
  });
});
