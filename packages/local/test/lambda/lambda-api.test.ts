import { randomUUID } from "node:crypto";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { consumerLink, startLambdaApi } from "../../src/lambda/lambda-api.ts";

test("after a reset has moved the clock back, no change lies in the future", async () => {
  let now = Date.parse("2026-06-20T00:00:00Z");
  const api = await startLambdaApi({
    eventSource: new Promise(() => undefined),
    functions: () => [
      {
        name: "consumer",
        timeoutSeconds: 30,
        pool: { size: 2, invoke: () => expect.unreachable() },
      },
    ],
    pausedFile: join(tmpdir(), randomUUID()),
    clock: () => now,
  });
  onTestFinished(api.stop);
  api.deployed(import.meta.filename);
  now = Date.parse("2026-05-20T00:00:00Z");
  api.reset();
  const read = async (path: string) => (await fetch(`${api.url}/2015-03-31/${path}`)).json();
  expect(await read("functions/consumer/configuration")).toMatchObject({
    LastModified: "2026-05-20T00:00:00.000+0000",
  });
  expect(await read(`event-source-mappings/${consumerLink.mapping}`)).toMatchObject({
    LastModified: now / 1_000,
  });
});
