import { ChildProcess, execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { createScratchDirectory } from "@todoke/testing/dynamodb-engines";
import { stop } from "esbuild";
import { afterAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { findProcess } from "../../src/base/own-process.ts";
import { bundleHandler } from "../../src/lambda/bundle.ts";
import {
  createPool,
  createWorker,
  InitFailed,
  type WorkerOptions,
} from "../../src/lambda/lambda.ts";
import { startSweeper } from "../../src/lambda/sweeper.ts";

// Handlers in real processes. Each is a module of its own, written here.

const directory = await createScratchDirectory();
afterAll(directory.remove);

let modules = 0;
function fileOf(source: string): string {
  modules += 1;
  const file = join(directory.path, `${modules}.mjs`);
  writeFileSync(file, source);
  return file;
}

function workerOf(source: string, options: Partial<WorkerOptions> = {}) {
  const log: string[] = [];
  const worker = createWorker({
    name: "consumer",
    bundle: fileOf(source),
    environment: { SST_RESOURCE_App: "{}" },
    timeoutMilliseconds: 5_000,
    onLog: (line) => log.push(line),
    ...options,
  });
  onTestFinished(() => worker.stop());
  return { worker, log };
}

const isAlive = (pid: number | undefined): boolean => findProcess(pid) !== undefined;

describe("an execution environment", () => {
  test("has Lambda's variables and the function's own, but not the developer's", async () => {
    vi.stubEnv("AWS_PROFILE", "production");
    onTestFinished(() => void vi.unstubAllEnvs());
    const { worker } = workerOf(`export const handler = async (event, context) => ({
      event, name: context.functionName, left: context.getRemainingTimeInMillis(),
      own: process.env.SST_RESOURCE_App, home: process.env.HOME,
      profile: process.env.AWS_PROFILE ?? "none", channel: typeof process.send,
    })`);
    await worker.start();
    expect(await worker.invoke({ a: 1 })).toMatchObject({
      kind: "returned",
      value: {
        event: { a: 1 },
        name: "consumer",
        own: "{}",
        home: "/home/sbx_user1051",
        profile: "none",
        channel: "undefined",
      },
    });
  });

  test("reports a handler's error and stays usable", async () => {
    const { worker } = workerOf(`export const handler = async ({ bad }) => {
      if (bad) throw new RangeError("too much");
    }`);
    await worker.start();
    expect(await worker.invoke({ bad: true })).toMatchObject({
      kind: "threw",
      error: { errorType: "RangeError", errorMessage: "too much" },
    });
    expect(await worker.invoke({})).toMatchObject({ kind: "returned", value: null });
  });

  test("refuses a handler with three parameters, unless its runtime has callbacks", async () => {
    const source = "export const handler = async (event, context, callback) => 1";
    await expect(workerOf(source).worker.start()).rejects.toThrow(
      /Runtime\.CallbackHandlerDeprecated: handler has 3 parameters.*Remove the callback/,
    );
    await workerOf(source, { runtime: "nodejs22.x" }).worker.start();
    await workerOf("export const handler = async (event, ...rest) => 1").worker.start();
  });

  test("drops the lines below its log level, and takes a line without level or time as INFO", async () => {
    const source = `export const handler = async () => {
      const timestamp = new Date().toISOString();
      const write = (line) => process.stdout.write(JSON.stringify(line) + "\\n");
      write({ message: "no level", timestamp });
      write({ message: "no time", level: "ERROR" });
      write({ message: "own line", level: "warn", timestamp });
      process.stderr.write("text\\n");
      console.log("console.log");
      console.error("console.error");
    }`;
    const { worker, log } = workerOf(source, { environment: { AWS_LAMBDA_LOG_LEVEL: "WARN" } });
    await worker.start();
    await worker.invoke({});
    await expect
      .poll(() => log.map((line) => JSON.parse(line).message))
      .toEqual(["own line", "console.error"]);
  });

  test("is killed at its timeout, which is reported after the process has ended", async () => {
    // It blocks its event loop.
    const source = "export const handler = async () => { for (;;); }";
    const { worker, log } = workerOf(source, { timeoutMilliseconds: 200 });
    await worker.start();
    expect(await worker.invoke({})).toEqual({ kind: "timed-out" });
    expect(isAlive(worker.pid)).toBe(false);
    expect(log).toEqual([expect.stringMatching(/ Task timed out after 0.20 seconds$/)]);
  });

  test("is killed in the middle of its work", async () => {
    const { worker } = workerOf("export const handler = () => new Promise(() => {})");
    await worker.start();
    const invocation = worker.invoke({});
    worker.kill();
    expect(await invocation).toEqual({ kind: "crashed" });
  });

  test("sees the moved clock, and its real remaining time", async () => {
    const source = `const now = Date.now;
      export const handler = async (_, context) =>
        [now(), new Date().getTime(), context.getRemainingTimeInMillis()]`;
    const day = 86_400_000;
    const { worker } = workerOf(source, { aheadMilliseconds: () => day });
    await worker.start();
    const tomorrow = Date.now() + day;
    const { value } = (await worker.invoke({})) as { value: [number, number, number] };
    for (const time of value.slice(0, 2)) {
      expect(time).toBeGreaterThanOrEqual(tomorrow);
      expect(time).toBeLessThan(tomorrow + 60_000);
    }
    expect(value[2]).toBeLessThanOrEqual(5_000);
  });

  test.each([
    ["throws", 'throw new Error("no table")', "Error: no table"],
    ["has no handler", "export const handle = 1", /Runtime.HandlerNotFound.*exports handle$/],
    [
      "rejects a promise while it loads",
      'Promise.reject(new Error("no key")); await new Promise((end) => setTimeout(end, 5_000))',
      "Error: no key",
    ],
    ["exports an object", "export const handler = {}", "handler is not a function"],
    ["ends its process", "process.exit(3)", "its process ended before it was ready"],
  ])("does not start if the module %s", async (_, source, why) => {
    await expect(workerOf(source).worker.start()).rejects.toThrow(why);
  });

  test("reports the error of its start, even if the parent sees its exit first", async () => {
    // The order of the two depends on the machine, so this puts the exit first.
    const { emit } = ChildProcess.prototype;
    const held: unknown[][] = [];
    const spy = vi.spyOn(ChildProcess.prototype, "emit");
    onTestFinished(() => spy.mockRestore());
    spy.mockImplementation(function (this: ChildProcess, ...event: unknown[]) {
      if (event[0] === "message" || event[0] === "disconnect") {
        if (this.exitCode === null) held.push(event);
        else setImmediate(() => Reflect.apply(emit, this, event));
        return true;
      }
      const result = Reflect.apply(emit, this, event);
      if (event[0] === "exit")
        for (const late of held) setImmediate(() => Reflect.apply(emit, this, late));
      return result;
    });
    const { worker } = workerOf('throw new Error("no table")');
    await expect(worker.start()).rejects.toThrow("Error: no table");
  });

  test.each([
    ["Unhandled Promise Rejection", "Promise.reject(error)"],
    ["Uncaught Exception", "setImmediate(() => { throw error; })"],
  ])("%s ends it, with one short line", async (heading, code) => {
    const { worker, log } = workerOf(
      `const long = "${"x".repeat(9_000)}"; const error = new RangeError("late", { cause: new Error("refused") }); export const handler = async () => { ${code}; await new Promise(setImmediate); }`,
    );
    await worker.start();
    expect(await worker.invoke({})).toEqual({ kind: "crashed" });
    await expect
      .poll(() => log)
      .toEqual([
        expect.stringMatching(
          `^${heading}: RangeError: late \\(at .*\\d.mjs:1\\). Its cause: refused$`,
        ),
      ]);
  });

  test("does not outlive its parent", async () => {
    const handler = fileOf("export const handler = async () => {}");
    const parent = fileOf(`
      import { createWorker } from ${JSON.stringify(join(import.meta.dirname, "../../src/lambda/lambda.ts"))};
      const options = { name: "c", environment: {}, timeoutMilliseconds: 1, bundle: ${JSON.stringify(handler)} };
      const worker = createWorker(options);
      await worker.start();
      console.log(worker.pid);
      process.exit();
    `);
    const pid = Number(execFileSync(process.execPath, [parent], { encoding: "utf8" }));
    expect(pid).toBeGreaterThan(0);
    await expect.poll(() => isAlive(pid)).toBe(false);
  });
});

describe("a pool", () => {
  const poolOf = (source: string, size = 2) => {
    const onProblem = vi.fn<(problem: string) => void>();
    const pool = createPool({ size, onProblem, create: () => workerOf(source).worker });
    onTestFinished(() => pool.stop());
    return { pool, onProblem };
  };

  test("replaces an environment that is killed while it starts, and reports no problem", async () => {
    const sources = ["await new Promise((done) => setTimeout(done, 60_000))"];
    const create = () => workerOf(sources.pop() ?? "export const handler = async () => 1").worker;
    const onProblem = vi.fn<(problem: string) => void>();
    const pool = createPool({ size: 1, onProblem, create });
    onTestFinished(() => pool.stop());
    const outcome = pool.invoke({});
    await expect.poll(() => pool.workers).toHaveLength(1);
    pool.workers[0]?.kill();
    expect(await outcome).toMatchObject({ kind: "returned", value: 1 });
    expect(onProblem).not.toHaveBeenCalled();
  });

  test("starts another environment only if none becomes free soon", async () => {
    const { pool } = poolOf("export const handler = async () => {}");
    const first = await pool.acquire();
    const waiting = pool.acquire();
    pool.release(first);
    expect(await waiting).toBe(first);
    const second = await pool.acquire();
    expect(second).not.toBe(first);
    const third = pool.acquire();
    second.kill();
    expect(await third).not.toBe(first);
    expect(pool.workers).toHaveLength(2);
  });

  test("hands out an idle environment at once, also while another is busy", async () => {
    const { pool } = poolOf("export const handler = async () => {}");
    await pool.acquire();
    const idle = await pool.acquire();
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    onTestFinished(() => void vi.useRealTimers());
    pool.release(idle);
    const acquiring = pool.acquire().catch(() => "stopped");
    await vi.advanceTimersByTimeAsync(1);
    expect(await Promise.race([acquiring, "still waiting"])).toBe(idle);
  });

  test("reuses the latest environment, so that the others are stopped", async () => {
    const { pool } = poolOf("export const handler = async () => {}");
    const [one, other] = [await pool.acquire(), await pool.acquire()];
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"], shouldAdvanceTime: true });
    onTestFinished(() => void vi.useRealTimers());
    for (const worker of [other, one]) pool.release(worker);
    while (pool.workers.length === 2) {
      expect(await pool.acquire()).toBe(one);
      pool.release(one);
      await vi.advanceTimersByTimeAsync(500);
    }
    expect(other.hasEnded).toBe(true);
  });

  test("keeps the sweeper's environment from one run to the next", async () => {
    const source = "let runs = 0; export const handler = async () => ++runs";
    const sweeper = startSweeper(600, { create: () => workerOf(source).worker });
    onTestFinished(sweeper.stop);
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"], shouldAdvanceTime: true });
    onTestFinished(() => void vi.useRealTimers());
    await sweeper.run();
    await vi.advanceTimersByTimeAsync(60_000);
    expect(await sweeper.run()).toMatchObject({ kind: "returned", value: 2 });
  });

  test("a check warns of a failed start, but not of one that was interrupted", async () => {
    const broken = poolOf('throw new Error("no key")');
    await broken.pool.checkStart();
    expect(broken.onProblem.mock.calls).toEqual([
      [
        expect.stringMatching(/^Warning: The consumer does not start. Error: no key/),
        expect.any(InitFailed),
      ],
    ]);

    const { pool, onProblem } = poolOf("await new Promise(() => {})");
    for (const interrupt of [() => pool.workers[0]?.kill(), pool.stop]) {
      const checking = pool.checkStart();
      await expect.poll(() => pool.workers.filter(({ hasEnded }) => !hasEnded)).toHaveLength(1);
      await interrupt();
      await checking;
    }
    expect(onProblem).not.toHaveBeenCalled();
  });

  test("a check waits for one whose environment is still loading", async () => {
    const { pool, onProblem } = poolOf('throw new Error("no key")');
    void pool.checkStart();
    await pool.checkStart();
    expect(onProblem).toHaveBeenCalled();
  });

  test("retries a failed start while a caller waits", async () => {
    const file = join(directory.path, "started");
    const { pool, onProblem } = poolOf(`
      import { existsSync, writeFileSync } from "node:fs";
      if (!existsSync(${JSON.stringify(file)})) {
        writeFileSync(${JSON.stringify(file)}, "");
        throw new Error("not yet");
      }
      export const handler = async () => "now";
    `);
    expect(await (await pool.acquire()).invoke({})).toMatchObject({
      kind: "returned",
      value: "now",
    });
    expect(onProblem.mock.calls).toEqual([
      [expect.stringContaining("Error: not yet"), expect.any(InitFailed)],
    ]);
    await pool.stop();
    await expect(pool.acquire()).rejects.toThrow("The pool was stopped");
  });
});

test("a bundle is what SST would upload, with what CommonJS dependencies need", async () => {
  const entry = fileOf(`
    import { readFileSync } from "./read.cjs";
    export const handler = async () => readFileSync();
  `);
  writeFileSync(
    join(directory.path, "read.cjs"),
    'exports.readFileSync = () => [typeof require("node:fs").readFileSync, __dirname];',
  );
  const outDirectory = join(directory.path, "bundled");
  const { file, bytes, inputs } = await bundleHandler({ entry, outDirectory });
  onTestFinished(stop);
  expect(file).toBe(join(outDirectory, "bundle.mjs"));
  expect(bytes).toBeGreaterThan(Object.values(inputs).reduce((sum, size) => sum + size, 0));
  const { worker } = workerOf("", { bundle: file });
  await worker.start();
  expect(await worker.invoke({})).toMatchObject({ value: ["function", `${outDirectory}/`] });
});
