import { createHmac } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { findFreePort } from "@todoke/testing/free-port";
import { demoWebhook } from "@todoke/tools/domain";
import { describe, expect, test } from "vitest";
import { type Command, npm, start, stateDirectory } from "./command.ts";

const isUp = (command: Command) => expect.poll(command.output).toContain("Ctrl-C");

describe("npm start leaves no process and no port behind", () => {
  test.each<[string, "at once" | "when it is up", (command: Command) => void]>([
    ["Ctrl-C", "at once", ({ interrupt }) => interrupt()],
    ["Ctrl-C", "when it is up", ({ interrupt }) => interrupt()],
    ["kill", "when it is up", ({ kill }) => kill("SIGTERM")],
    ["a closed pipe", "when it is up", ({ closePipe }) => closePipe()],
  ])("after %s, %s", async (cause, when, end) => {
    const state = await stateDirectory();
    const [port, page] = [await findFreePort(), await findFreePort()];
    const flags = `--port ${port} --dashboard-port ${page}`;
    // Signals pass through npm. The pipe does not.
    const command = cause === "a closed pipe" ? start(flags, state) : npm(`start ${flags}`, state);
    if (when === "at once") await new Promise((later) => setTimeout(later, 1_000));
    else await isUp(command);
    end(command);
    await command.ended();
    expect(command.output()).not.toMatch(/^ +at /m);
    for (const one of [port, page]) {
      await expect(fetch(`http://127.0.0.1:${one}`)).rejects.toThrow("fetch failed");
    }
  });
});

test("npm start runs the example's API, and shows the events of its webhook", async () => {
  const [port, page] = [await findFreePort(), await findFreePort()];
  const command = npm(`start --port ${port} --dashboard-port ${page}`, await stateDirectory());
  await isUp(command);
  const [, url = "", secret = ""] = /Webhook +(\S+) .* whsec_(\S+)/.exec(command.output()) ?? [];
  const post = async (key: string) => {
    const [id, seconds, body] = ["msg_1", Math.floor(Date.now() / 1_000), '{"type":"unknown"}'];
    const hmac = createHmac("sha256", Buffer.from(key, "base64")).update(
      `${id}.${seconds}.${body}`,
    );
    const headers = {
      "webhook-id": id,
      "webhook-timestamp": String(seconds),
      "webhook-signature": `v1,${hmac.digest("base64")}`,
    };
    return (await fetch(url, { method: "POST", headers, body })).status;
  };
  expect([await post("b3RoZXI="), await post(secret)]).toEqual([401, 200]);
  await expect.poll(command.output).toMatch(/Dead letter.*shop\.unknown/);
  await expect.poll(command.output).toMatch(/skipped duplicates \d+ +dead letters [1-9]/);
  if (demoWebhook) {
    const events = async () => (await fetch(`http://localhost:${page}/api/v1/events`)).text();
    await expect.poll(events).toContain('"event_id":"shop/');
  }
  command.interrupt();
  await command.ended();
  await expect.poll(() => fetch(url).catch(() => "closed")).toBe("closed");
});

test("the banner begins with one instruction, and keeps what scripts read", async () => {
  const [port, page] = [await findFreePort(), await findFreePort()];
  const state = await stateDirectory();
  const command = npm(`start --port ${port} --dashboard-port ${page} --auth token`, state);
  await expect.poll(command.output).toContain("skipped duplicates");
  const [instruction, status = "", rows = ""] = command
    .output()
    .slice(command.output().indexOf("\nOpen ") + 1)
    .split("\n\n");
  expect(instruction).toBe(
    `Open http://localhost:${page} and press "Simulate a stuck notification".`,
  );
  expect(status).toMatch(/^Todoke \S+ is running\. Ctrl-C stops it\.\n.*demo events/);
  expect(rows.split("\n").map((row) => row.trim().split(/ {2,}/).slice(0, 2))).toEqual([
    ["Dashboard", `http://localhost:${page}`],
    ...["viewer", "operator", "admin"].map((role) => [role, expect.stringMatching(/^todoke_/)]),
    ["Route", expect.stringMatching(/^http:\S+\/$/)],
    ["Webhook", expect.stringMatching(/^http:\S+\/webhooks\/shop$/)],
    ["AWS endpoint", `http://127.0.0.1:${port}`],
    ["Event queue", "todoke-events"],
    ["App", expect.stringContaining("stage local")],
    ["Subscribers", expect.any(String)],
    ["State", state],
  ]);
  expect(rows).toMatch(/Route .*, the example app's HTTP API\n/);
  expect(rows).toMatch(/Subscribers .*if you make it call another service, that call is real/);
  command.interrupt();
  await command.ended();
});

test("a second start with its own state folder gets free ports", async () => {
  const commands = [];
  for (let count = 0; count < 2; count++) {
    const command = start("", await stateDirectory());
    await expect.poll(command.output).toMatch(/State |Stop what/);
    commands.push(command);
  }
  const ports = commands.map(({ output }) => /AWS endpoint +\S+:(\d+)/.exec(output())?.[1]);
  expect(ports[1]).not.toBe(ports[0]);
  expect(commands[1]?.output()).toContain(
    `Port 4600 is in use, so the AWS endpoint has port ${ports[1]}. For a fixed one, add --port N`,
  );
  for (const command of commands) {
    command.interrupt();
    await command.ended();
  }
});

test("a problem that needs action is printed as an alert, with its link", async () => {
  const [port, page] = [await findFreePort(), await findFreePort()];
  const command = start(`--port ${port} --dashboard-port ${page}`, await stateDirectory());
  await isUp(command);
  const post = (path: string, body: object) =>
    fetch(`http://localhost:${page}/api/v1${path}`, {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify(body),
    });
  await post("/consumer/pause", { reason: "Wrong totals" });
  // While a batch still runs, the alert would say that the consumer is being paused.
  const readConsumer = async () => (await fetch(`http://localhost:${page}/api/v1/consumer`)).json();
  await expect.poll(readConsumer).toMatchObject({ state: "paused" });
  // Each move of the clock runs the sweeper.
  for (let run = 0; run < 2; run++) await post("/sandbox/clock", { seconds: 60 });
  await expect
    .poll(command.output, { timeout: 90_000 })
    .toMatch(
      /Alert \(not sent\): \[todoke local Events\] Action needed\. .* paused the consumer at .*Reason: Wrong totals.*\n {2}http:\/\/localhost:\d+\/system/s,
    );
  command.interrupt();
  await command.ended();
});

test("an interrupted run says where its state is kept", async () => {
  const state = await stateDirectory();
  const command = start("--once --sns-down 600", state);
  const log = () => readFileSync(`${state}/functions.log`, "utf8");
  await expect.poll(log).toContain("left-pending");
  command.interrupt();
  await command.ended();
  expect(command.output()).toContain("Interrupted. The state is kept in ");
});

describe("a problem that the user can fix gives one line and status 2:", () => {
  const ask = async (command: Command) => {
    expect(await command.status).toBe(2);
    return command.output();
  };

  test("a state folder that is a file, or holds other files", async () => {
    const state = await stateDirectory();
    writeFileSync(state, "");
    expect(await ask(start("", state))).toBe(
      `${state} cannot be the state folder: it is a file. Choose another: --state DIR\n`,
    );
    expect(await ask(start("--fresh", dirname(state)))).toContain(
      "it holds files that are not Todoke's",
    );
  });

  test("a folder or a port that is in use, and wrong flags", async () => {
    const state = await stateDirectory();
    const port = await findFreePort();
    const first = start(`--port ${port} --dashboard-port ${await findFreePort()}`, state);
    await isUp(first);
    expect(await ask(start("", state))).toMatch(/ is in use by process \d+\. Stop it \(Ctrl-C/);
    expect(await ask(start(`--port ${port}`, await stateDirectory()))).toBe(
      `Port ${port} is in use. Stop what uses it, or choose another: --port N\n`,
    );
    expect(await ask(npm("start --deliveries 2", state))).toBe(
      "--deliveries works with --once only; add --once, or leave it out\n",
    );
    const other = await stateDirectory();
    expect(await ask(start(`--port ${await findFreePort()} --dashboard-port ${port}`, other))).toBe(
      `Port ${port} is in use. Stop what uses it, or choose another: --dashboard-port N\n`,
    );
    expect(await ask(npm(`start --port ${await findFreePort()} --route-port ${port}`, other))).toBe(
      `Port ${port} is in use. Stop what uses it, or choose another: --route-port N\n`,
    );
    // `sweep` connects to the running system.
    const sweep = npm("sweep --dry-run", state);
    await expect.poll(sweep.output).toContain("Dry run: nothing was changed.");
  });
});
