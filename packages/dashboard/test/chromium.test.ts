import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer, type RequestListener } from "node:http";
import { join } from "node:path";
import { promisify } from "node:util";
import { createScratchDirectory } from "@todoke/testing/dynamodb-engines";
import { expect, onTestFinished, test, vi } from "vitest";
import { findChromium, usualPlaces } from "./chromium.ts";

/** A machine whose only browser does not start, and whose download server is `listener`. */
async function machine(listener: RequestListener) {
  const { path, remove } = await createScratchDirectory();
  const server = createServer(listener).listen(0, "127.0.0.1");
  await once(server, "listening");
  const notice = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  onTestFinished(async () => {
    notice.mockRestore();
    server.close().closeAllConnections();
    await remove();
  });
  const stub = join(path, "chromium-browser");
  writeFileSync(stub, "#!/bin/sh\nexit 1\n", { mode: 0o755 });
  const PLAYWRIGHT_DOWNLOAD_HOST = `http://127.0.0.1:${Object(server.address()).port}`;
  const env = { PLAYWRIGHT_DOWNLOAD_HOST, TMPDIR: path };
  return { server, search: { env, places: [stub], cacheDirectory: join(path, "browsers") } };
}

test("Chromium, Chrome and Edge are looked for on PATH and in the usual places", () => {
  expect(usualPlaces({ PATH: "/tools", LOCALAPPDATA: "/local" })).toEqual(
    expect.arrayContaining([
      "/tools/chromium",
      "/tools/microsoft-edge",
      "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome",
      "/local/Google/Chrome/Application/chrome.exe",
    ]),
  );
});

test("a download that hangs is stopped at its time limit, and there is no browser", async () => {
  const requested = Promise.withResolvers<string | undefined>();
  const { server, search } = await machine((request) => requested.resolve(request.url));
  const limit = new AbortController();
  const found = findChromium({ ...search, downloadLimit: () => limit.signal });
  expect(await requested.promise).toMatch(/headless.shell.*\.zip$/);
  limit.abort();
  expect(await found).toBeUndefined();
  await expect.poll(() => promisify(server.getConnections).call(server)).toBe(0);
});

test("in CI, a missing browser is an error that says what to do", async () => {
  const { search } = await machine((_, response) => response.writeHead(404).end());
  const env = { ...search.env, CI: "true" };
  await expect(findChromium({ ...search, env })).rejects.toThrow(
    "Install Chromium, Chrome or Edge",
  );
  await expect(
    findChromium({ ...search, env: { ...env, CHROMIUM_PATH: "/none" } }),
  ).rejects.toThrow("CHROMIUM_PATH (/none) is not a browser that starts");
});
