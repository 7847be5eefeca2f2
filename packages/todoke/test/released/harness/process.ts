// Starts and stops the process of a local system.
import { existsSync } from "node:fs";
import { findFreePort } from "@todoke/testing/free-port";
import { copyEmptyPglite } from "@todoke/testing/postgres/empty-pglite";
import { root } from "@todoke/testing/root";
import type { App } from "./app.ts";
import { until } from "./until.ts";

export type SystemProcess = ReturnType<typeof createProcess>;

/** @param state the state folder, inside the app */
export function createProcess(app: App, state: string) {
  let running: ReturnType<App["spawn"]> | undefined;
  let port = 0;
  let dashboardPort = 0;
  const printed = () => running?.printed() ?? "";
  const address = () => `http://localhost:${dashboardPort}`;
  const tokenOf = (role: string) => new RegExp(`${role}:? +(\\S{20,})`).exec(printed())?.[1] ?? "";
  const hasEnded = () => running?.child.exitCode !== null || running.child.signalCode !== null;

  async function launch(file: string, args: readonly string[], roles: readonly string[]) {
    [port, dashboardPort] = [await findFreePort(), await findFreePort()];
    running = app.spawn(file, [
      ...args,
      "--state",
      app.path(state),
      "--port",
      `${port}`,
      "--dashboard-port",
      `${dashboardPort}`,
    ]);
    await until("it prints its addresses and tokens, and is ready", async () => {
      if (hasEnded()) throw new Error(`It has ended: ${JSON.stringify(await running?.ended)}`);
      // Until it prints an address, another process could answer there.
      const addresses = [address(), `http://127.0.0.1:${port}`];
      if (!addresses.every((one) => printed().includes(one)) || !roles.every(tokenOf)) return false;
      return (await fetch(`${address()}/api/v1/readyz`).catch(() => undefined))?.ok;
    });
  }

  return {
    app,
    state,
    printed,
    tokenOf,
    /** Of the first dashboard. */
    address,
    /** Of the AWS endpoint. */
    port: () => port,
    /** Runs `todoke start`, with a token for each role. */
    async start(...args: string[]) {
      const database = app.path(state, "pglite");
      if (args.includes("--migrate") && !existsSync(database)) await copyEmptyPglite(database);
      await launch(app.bin, ["start", ...args, "--auth", "token"], ["viewer", "operator", "admin"]);
    },
    /** Runs `npm start` of this repository, or of a clone. */
    startExample: (repository = root) => launch("npm", ["--prefix", repository, "start", "--"], []),
    /** As Ctrl-C does. @returns the exit status */
    async stop() {
      if (running?.child.pid !== undefined && !hasEnded())
        process.kill(-running.child.pid, "SIGINT");
      return (await running?.ended)?.status;
    },
  };
}
