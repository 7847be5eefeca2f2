// Programs that follow the manual of version 0.9. README.md lists what is frozen.

import { globSync, writeFileSync } from "node:fs";
import { shell } from "@todoke/testing/shell";
import { beforeAll, describe, expect, test } from "vitest";
import { findTypeErrors } from "../../snippets/tsc.ts";
import { expectStatus, summaryOf, useApp } from "../harness/app.ts";
import { useCarrier } from "../harness/carrier.ts";
import { frozenJson, frozenPath } from "../harness/frozen.ts";
import { useStage } from "../harness/stage.ts";
import { configTypeErrors, typeErrors } from "../harness/types.ts";
import { hold, MARCH_5 } from "./club.ts";

const app = useApp("0.9");
useCarrier(app);

test("the app's own tests pass with todoke/test", async () => {
  expectStatus(0, await app.node(["src/events.test.ts"]));
});

test("--once sends the timers that are due, and reports the others", async () => {
  writeFileSync(
    app.path("hold.jsonl"),
    JSON.stringify(hold("H-1", ["2020-01-01T00:00:00Z", MARCH_5])),
  );
  const ended = await app.todoke(["start", "--once", "--json", "--input", "hold.jsonl"]);
  expect(summaryOf(expectStatus(0, ended))).toMatchObject({
    recorded: 2,
    sentByTimers: 1,
    timersWaiting: 1,
    nextTimerAt: "2050-03-05T00:00:00.000Z",
  });
});

describe("with SST", () => {
  const stage = useStage(app);
  beforeAll(stage.deploy);

  test("no resource that holds data or an address is replaced", () => {
    expect(stage.lasting()).toHaveFields(frozenJson(app.release, "deployed.json"));
  });

  test("the app and its sst.config.ts compile", async () => {
    expect([...(await typeErrors(app)), ...(await configTypeErrors(app))]).toEqual([]);
  });

  test("all code of the manual compiles", async () => {
    await shell(app.folder, `tar xzf "${frozenPath(app.release, "manual.tar.gz")}"`);
    const paths = globSync("**/*.{ts,js}", { cwd: app.path("manual") });
    expect(paths).toContain("docs/timers.md/src/holds.ts");
    const files = new Map(paths.map((path) => [path, app.read("manual", path)]));
    expect(findTypeErrors(files, app.path("node_modules/todoke"))).toEqual([]);
  });
});
