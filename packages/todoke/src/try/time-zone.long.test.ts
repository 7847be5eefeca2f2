// A time zone belongs to a process, so each case starts one. jest and Bun are in the rehearsals.
import { spawnSync } from "node:child_process";
import { mkdtempSync, realpathSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { block, writeInto } from "@todoke/testing/manual";
import { root } from "@todoke/testing/root";
import { expect, onTestFinished, test } from "vitest";

/** Reads a time without an offset while it loads, and again in `notify`. */
const EVENTS = `
import { defineEvent } from "todoke";
import * as z from "zod";
const readTime = () => new Date("2030-07-01T09:00:00").toISOString();
const onLoad = readTime();
export const booked = defineEvent({
  type: "booked",
  schema: z.object({}),
  eventId: () => "1",
  notify: () => ({ subject: onLoad + " " + readTime() }),
});`;

const createTest = (runner: string) => `
import { tryEvent } from "todoke/test";
import { test } from "${runner}";
import { booked } from "./events.ts";
test("without a trial", () => {});
test("with a trial", async () => console.log((await tryEvent(booked, {})).notification.subject));`;

/** @returns all that the runner has printed */
function runTests(machineZone: string, pool: string, files: Record<string, string> = {}): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "todoke-zone-")));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  symlinkSync(join(root, "node_modules"), join(folder, "node_modules"));
  const isNode = pool === "node:test";
  const appFiles = {
    "package.json": '{"type":"module"}',
    "events.ts": EVENTS,
    "events.test.ts": createTest(isNode ? "node:test" : "vitest"),
    ...files,
  };
  for (const [name, text] of Object.entries(appFiles)) writeInto(folder, name, text);
  const vitest = ["node_modules/vitest/vitest.mjs", "run", "--no-cache", "--pool", pool];
  const { stdout, stderr } = spawnSync(process.execPath, isNode ? ["--test"] : vitest, {
    cwd: folder,
    env: {
      PATH: process.env.PATH,
      NO_COLOR: "1",
      AWS_EC2_METADATA_DISABLED: "true",
      TZ: machineZone,
    },
    encoding: "utf8",
    timeout: 60_000,
  });
  return stdout + stderr;
}

const IN_UTC = "2030-07-01T09:00:00.000Z 2030-07-01T09:00:00.000Z";

test.each(["node:test", "forks"])("a machine in Tokyo runs the app in UTC with %s", (pool) => {
  expect(runTests("Asia/Tokyo", pool, { ".env": "TZ=Asia/Tokyo" })).toContain(IN_UTC);
});

test("TZ in .env.test wins over the shell", () => {
  expect(runTests("Asia/Tokyo", "node:test", { ".env.test": "TZ=America/New_York" })).toContain(
    "2030-07-01T13:00:00.000Z 2030-07-01T13:00:00.000Z",
  );
});

test("TZ in .env.test can have the POSIX form", () => {
  expect(runTests("UTC", "node:test", { ".env.test": "TZ=JST-9" })).toContain(
    "2030-07-01T00:00:00.000Z 2030-07-01T00:00:00.000Z",
  );
});

test.each(["Asia/Tokio", "+09:00"])("TZ=%s, which Node takes for UTC, is refused", (zone) => {
  expect(runTests("UTC", "node:test", { ".env.test": `TZ=${zone}` })).toContain(
    `TZ in .env.test is "${zone}", which is not the name of a time zone`,
  );
});

test("a worker thread in another zone fails only the trial, and the manual's line fixes that", () => {
  // In winter, London has the offset of UTC.
  const output = runTests("Europe/London", "threads");
  expect(output).toContain('Add the line process.env.TZ = "UTC";');
  expect(output).toContain("1 failed | 1 passed");

  const config = `${block("recipes/test-tools.md", "process.env.TZ")}\nexport default {};`;
  expect(runTests("Europe/London", "threads", { "vitest.config.ts": config })).toContain(IN_UTC);
});

test("a worker thread in a zone with the times of UTC is accepted", () => {
  expect(runTests("Atlantic/Reykjavik", "threads")).toContain(IN_UTC);
});
