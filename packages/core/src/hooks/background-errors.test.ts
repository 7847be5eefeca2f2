import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";

/** Runs code in a process that exits on an unhandled error, as Lambda's runtime does. */
function run(code: string) {
  const script = `
    import { resultsOf } from ${JSON.stringify(new URL("../../test/receive.ts", import.meta.url))};
    import { formatWarning } from ${JSON.stringify(new URL("../diagnostics/warnings.ts", import.meta.url))};
    for (const name of ["unhandledRejection", "uncaughtException"]) process.on(name, () => process.exit(128));
    const fail = () => { throw new Error("too late"); };
    const deliver = (app) => resultsOf({ typeOf: () => "t", ...app, warn: (warning) => console.log(formatWarning(warning)) }, {});
    ${code}`;
  return spawnSync(process.execPath, ["--input-type=module", "-e", script], {
    encoding: "utf8",
    timeout: 50_000,
  });
}

test("no error of a definition ends the process", { timeout: 60_000 }, () => {
  const { status, stdout } = run(`
    for (const name of ["split", "ignore", "overrideType", "typeOf", "identity", "notify", "write"]) {
      deliver({ [name]: async () => fail() });
    }
    deliver({ write: () => void setTimeout(fail, 1) });`);
  expect(status).toBe(0);
  expect(stdout.match(/definition failed: Error: too late/g)).toHaveLength(8);
});

test("an unhandled error of other code still ends it", { timeout: 60_000 }, () => {
  expect(run("deliver({}); Promise.resolve().then(fail);").status).toBe(128);
});

test("an app's listeners miss the errors of a definition, except for the monitor", {
  timeout: 60_000,
}, () => {
  const { status, stdout } = run(`
    process.on("uncaughtExceptionMonitor", (error) => console.log("monitor: " + error.message));
    for (const name of ["unhandledRejection", "uncaughtException"]) process.prependListener(name, () => console.log("tracker"));
    deliver({ write() { Promise.reject(new Error("rejected")); setTimeout(fail); return []; } });`);
  expect(status).toBe(0);
  expect(stdout).toMatch(/definition failed: Error: rejected/);
  expect(stdout.match(/^(monitor|tracker).*/gm)).toEqual(["monitor: too late"]);
});

test("after a handler's receipt, a rejection has an alert, and an exception has none", {
  timeout: 60_000,
}, () => {
  const { stdout } = run(`
    const folder = ${JSON.stringify(new URL("../subscriber/", import.meta.url))};
    const { Attempt } = await import(folder + "attempt.ts");
    const { runHandler } = await import(folder + "handler.ts");
    const attempt = new Attempt({ sentBefore: { sent: [], sent_count: 0 } }, ({ isOnlyLogged }) => console.log(isOnlyLogged ? "log" : "alert"));
    await runHandler(() => void [setTimeout(async () => fail(), 1), setTimeout(fail, 2)], attempt, String);
    attempt.end(true);`);
  expect(stdout).toBe("alert\nlog\n");
});
