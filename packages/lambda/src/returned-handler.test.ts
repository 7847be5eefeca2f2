import { afterEach, describe, expect, test, vi } from "vitest";
import { createConsumer } from "./create-consumer.ts";
import { createSubscriber } from "./create-subscriber.ts";

afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

describe.each([
  ["createConsumer", async () => createConsumer({ events: [] })],
  ["createSubscriber", async () => createSubscriber({ name: "mail", inbox: "Inbox", on: {} })],
])("a function that returns the result of %s", (call, create) => {
  test("fails when Lambda serialises its answer, and logs the cause", async () => {
    vi.stubEnv("AWS_LAMBDA_FUNCTION_NAME", "shop");
    const write = vi.spyOn(process.stdout, "write").mockImplementation(() => true);
    const answer = await create();
    expect(() => JSON.stringify(answer)).toThrow(`export const handler = ${call}(…)`);
    expect(write.mock.calls.map(([line]) => JSON.parse(String(line)))).toMatchObject([
      {
        level: "ERROR",
        error: expect.stringMatching(/returned-handler.test.ts:\d+\)$/),
      },
    ]);
  });

  test("is a plain function outside Lambda, and as a field of a logged object", async () => {
    const handler = await create();
    vi.stubEnv("AWS_LAMBDA_FUNCTION_NAME", undefined);
    expect(JSON.stringify(handler)).toBeUndefined();
    vi.stubEnv("AWS_LAMBDA_FUNCTION_NAME", "shop");
    expect(JSON.stringify({ handler, list: [handler] })).toBe('{"list":[null]}');
    expect(Object.keys(handler)).toEqual([]);
  });
});
