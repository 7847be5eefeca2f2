import { request } from "node:http";
import { startWhole } from "@todoke/testing/app/whole";
import { useWorld } from "@todoke/testing/use-world";
import { describe, expect, test } from "vitest";

const whole = useWorld(startWhole);

/** As a browser would send it, which sets these headers itself and lets no page change them. */
const ask = (url: string, headers: Record<string, string>, body: string): Promise<number> =>
  new Promise((resolve, reject) => {
    const sent = request(url, { method: "POST", headers }, (answer) => {
      answer.resume().on("end", () => resolve(answer.statusCode ?? 0));
    });
    sent.on("error", reject).end(body);
  });

const form = { "content-type": "application/x-www-form-urlencoded" };
const json = { "content-type": "application/json" };
const sqs = {
  "content-type": "application/x-amz-json-1.0",
  "x-amz-target": "AmazonSQS.ListQueues",
};

const deleteTopic = () =>
  `Action=DeleteTopic&TopicArn=${encodeURIComponent(whole.system.messaging.topicArn)}`;

// Requests that a foreign page must not be able to make.
describe.each<[string, () => Parameters<typeof ask>]>([
  [
    "the AWS endpoint",
    () => [`http://127.0.0.1:${whole.system.gateway.port}/`, form, deleteTopic()],
  ],
  ["SNS itself", () => [`${whole.system.messaging.address}/`, form, deleteTopic()]],
  ["SQS itself", () => [`${whole.system.messaging.address}/`, sqs, "{}"]],
  ["the sandbox", () => [`${whole.web.url}/api/v1/sandbox/reset`, json, "{}"]],
  ["the API", () => [`${whole.web.url}/api/v1/sweeper/pause`, json, '{"reason":"because"}']],
  ["the page", () => [whole.web.url, {}, ""]],
])("%s", (_, requestOf) => {
  test.each([
    ["another site's page", { origin: "https://evil.example" }],
    ["a page without an origin, such as a sandboxed frame", { origin: "null" }],
    ["another project's page on this machine", { origin: "http://localhost:5173" }],
    ["a host name from DNS rebinding", { host: "evil.example" }],
  ])("refuses %s", async (_, foreignHeaders) => {
    const [url, headers, body] = requestOf();
    expect(await ask(url, { ...headers, ...foreignHeaders }, body)).toBe(403);
  });
});

test("local programs and the dashboard itself are accepted", async () => {
  const list = "Action=ListTopics";
  expect(await ask(`http://127.0.0.1:${whole.system.gateway.port}/`, form, list)).toBe(200);
  expect(await ask(`${whole.web.url}/api/v1/sandbox/reset`, json, "{}")).toBe(200);
  const own = { ...json, origin: whole.web.url, host: new URL(whole.web.url).host };
  expect(await ask(`${whole.web.url}/api/v1/sandbox/reset`, own, "{}")).toBe(200);
});

// On Linux, a server that listens on every interface also answers at 127.0.0.2.
test.runIf(process.platform === "linux")("the servers listen only on 127.0.0.1", async () => {
  for (const url of [
    whole.web.url,
    whole.system.messaging.address,
    whole.system.gateway.endpointFor("x"),
  ]) {
    const { port } = new URL(url);
    await expect(ask(`http://127.0.0.2:${port}`, {}, "")).rejects.toThrow("ECONNREFUSED");
  }
});

test.runIf(process.platform === "linux")(
  "dynoxide, which accepts any page, listens on a random loopback address",
  () => {
    expect(new URL(whole.system.dynamodb.url).hostname).toMatch(/^127\.(?!0\.0\.1$)/);
  },
);
