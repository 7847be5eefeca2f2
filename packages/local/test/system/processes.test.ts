import { once } from "node:events";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { findProcess, killOwn, spawnOwn } from "../../src/base/own-process.ts";
import { openState, readEnvironment } from "../../src/base/state.ts";
import { stateDirectory } from "./command.ts";

const source = (file: string) => JSON.stringify(new URL(`../../src/base/${file}`, import.meta.url));

/** Runs a program that prints one line and then waits. */
async function start(program: string) {
  const args = ["--input-type=module", "-e", `${program}; setTimeout(() => {}, 120_000)`];
  const child = spawnOwn(process.execPath, args, { stdio: ["ignore", "pipe", "inherit"] });
  onTestFinished(() => killOwn(child));
  const [line] = await once(child.stdout ?? child, "data");
  return { child, line: String(line).trim() };
}

test.each(["SIGKILL", "SIGINT", "SIGTERM"] as const)(
  "a child and its own child end when their parent dies of %s",
  async (signal) => {
    const { child, line } = await start(`
      import { spawnOwn } from ${source("own-process.ts")};
      const shell = spawnOwn("sh", ["-c", "sleep 60 & echo $$ $!; wait"], {});
      shell.stdout.pipe(process.stdout)`);
    const running = () => line.split(" ").filter((pid) => findProcess(Number(pid)));
    expect(running()).toHaveLength(2);
    child.kill(signal);
    await expect.poll(running).toEqual([]);
  },
);

describe("the lock of a state folder", () => {
  test("holds while its process runs, and is replaced after a SIGKILL", async () => {
    const folder = await stateDirectory();
    const { child } = await start(`
      import { openState } from ${source("state.ts")};
      await openState(${JSON.stringify(folder)}, false);
      console.log("locked")`);
    await expect(openState(folder, true)).rejects.toThrow(`is in use by process ${child.pid}.`);
    child.kill("SIGKILL");
    await once(child, "exit");
    await expect(openState(folder, true)).resolves.toMatchObject({ directory: folder });
  });

  test.each([
    ["another", "\n1"],
    ["no", ""],
  ])(
    "with %s start time is replaced if another program has its id, which keeps running",
    async (_, started) => {
      const folder = await stateDirectory();
      const { child } = await start(`console.log(${JSON.stringify(folder)})`);
      mkdirSync(folder);
      writeFileSync(join(folder, "lock"), `${child.pid}${started}`);
      writeFileSync(join(folder, "engine"), `${child.pid}`);
      writeFileSync(join(folder, "environment.json"), "{}");
      expect(readEnvironment(folder)).toBeUndefined();
      await openState(folder, false);
      expect(readFileSync(join(folder, "lock"), "utf8")).toContain(`${process.pid}\n`);
      expect(findProcess(child.pid)).toBeDefined();
    },
  );
});
