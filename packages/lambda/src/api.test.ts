import { createToken } from "@todoke/api/access";
import type { LambdaEvent } from "hono/aws-lambda";
import { Resource } from "sst";
import { expect, onTestFinished, test, vi } from "vitest";

const { token, hashed } = createToken({ name: "hanako", role: "viewer" });

// Not through variables: an earlier test file may have made SST read them.
Object.assign(Resource, {
  OpsTokens: { value: JSON.stringify([hashed]) },
  ApiSettings: {
    settings: JSON.stringify({ authentication: "token", component: "Orders", readOnly: true }),
  },
});
// Hono warns that the sources have no built page beside them.
const warnings = vi.spyOn(console, "error").mockReturnValue();
const { handler } = await import("./api.ts");
warnings.mockRestore();

/** https://docs.aws.amazon.com/lambda/latest/dg/urls-invocation.html#urls-payloads */
async function ask(path: string, headers: Record<string, string> = {}) {
  const event = {
    version: "2.0",
    rawPath: path,
    rawQueryString: "",
    headers: { host: "abc.lambda-url.us-east-1.on.aws", ...headers },
    requestContext: { domainName: "abc", http: { method: "GET", path } },
    body: null,
    isBase64Encoded: false,
  };
  const context = { awsRequestId: "lambda-1", getRemainingTimeInMillis: () => 10_000 };
  // Only those members of Lambda's event and context are read.
  const answer = await handler(event as unknown as LambdaEvent, context as never);
  return { ...answer, json: JSON.parse(Object(answer).body) };
}

test("reads the token from X-Ops-Token, and answers with Lambda's request id", async () => {
  const log = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  onTestFinished(() => log.mockRestore());
  const authorization = "AWS4-HMAC-SHA256 Credential=x";
  expect(await ask("/api/v1/me", { authorization })).toMatchObject({
    statusCode: 401,
    headers: { "x-request-id": "lambda-1" },
    json: { code: "not_authenticated", request_id: "lambda-1" },
  });
  expect(await ask("/api/v1/me", { authorization, "x-ops-token": token })).toMatchObject({
    statusCode: 200,
    json: {
      name: "hanako",
      role: "viewer",
      stage: "test",
      component: "Orders",
      read_only: true,
      sandbox: false,
    },
  });
});

test("an error while the page is served is logged with Lambda's request id", async () => {
  const log = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  const header = vi.spyOn(Headers.prototype, "set").mockImplementationOnce(() => {
    throw new RangeError("no header");
  });
  onTestFinished(() => {
    log.mockRestore();
    header.mockRestore();
  });
  // Without headers of its own, the request reaches the page before any is set.
  const event = {
    version: "2.0",
    rawPath: "/events",
    requestContext: { domainName: "abc", http: { method: "GET" } },
  };
  // Only those members of Lambda's event and context are read.
  const answer = await handler(event as LambdaEvent, { awsRequestId: "lambda-2" } as never);
  expect(answer).toMatchObject({ statusCode: 500, headers: { "x-request-id": "lambda-2" } });
  expect(log.mock.calls.map(([line]) => JSON.parse(String(line)))).toMatchObject([
    { level: "ERROR", request_id: "lambda-2", status: 500, error: "RangeError: no header" },
  ]);
});
