import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "@todoke/testing/root";
import { expect, test } from "vitest";

const HOOK =
  /new AsyncLocalStorage|node:(async_hooks|diagnostics_channel|domain|inspector|v8)\b|\bsubscribe\("[a-z]+\.[\w.]+"|Atomics\.wait|globalThis\.\w+ =(?= )|process\.(emit\b|on\b|once\b|(add|prepend\w*)Listener|setUncaught)/g;

/** The other packages are programs with their own process, such as the local system and the lab. */
const IN_AN_APPS_PROCESS =
  "{api,core,functions,i18n,lambda,operations,postgres,sweeper,todoke}/src/**/*.ts";

// A hook acts on the app's whole process. If you must add one, add it to docs/adr/0022-hooks-into-node.md.
test("only the files of core's hooks folder hook into Node", () => {
  const cwd = join(root, "packages");
  const found = globSync(IN_AN_APPS_PROCESS, { cwd, exclude: ["**/*.test.ts"] }).flatMap((file) => {
    const hooks = readFileSync(join(cwd, file), "utf8").match(HOOK);
    return hooks ? [[file.replaceAll("\\", "/"), [...new Set(hooks)]]] : [];
  });
  const storage = ["node:async_hooks", "new AsyncLocalStorage"];
  expect(Object.fromEntries(found)).toEqual({
    "core/src/hooks/aws-requests.ts": [
      "node:diagnostics_channel",
      'subscribe("http.client.request.created"',
    ],
    "core/src/hooks/background-errors.ts": [...storage, "process.emit"],
    "core/src/hooks/current-handler.ts": storage,
    "core/src/hooks/current-trial.ts": storage,
    "core/src/hooks/dynamodb-writes.ts": [
      "node:async_hooks",
      "node:diagnostics_channel",
      "new AsyncLocalStorage",
      'subscribe("http.client.request.created"',
    ],
    "core/src/hooks/earlier-clock.ts": ["globalThis.Date ="],
    "core/src/hooks/handler-calls.ts": ["node:diagnostics_channel"],
    "core/src/hooks/inside-step.ts": storage,
    "core/src/hooks/promises.ts": ["node:v8"],
    "core/src/hooks/sql-caller.ts": [
      "node:async_hooks",
      "node:diagnostics_channel",
      "new AsyncLocalStorage",
      'subscribe("net.client.socket"',
    ],
    "core/src/hooks/unused-transactions.ts": storage,
    // It runs only in the process of a deploy.
    "todoke/src/sst/loss-gate.ts": ["process.once"],
  });
});
