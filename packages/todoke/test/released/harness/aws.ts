// Calls SQS and DynamoDB at the endpoint of a local system.
import { expect } from "vitest";
import type { Json } from "./frozen.ts";

export function createAws(port: () => number) {
  const service =
    (name: string, prefix: string) =>
    async (operation: string, input: object): Promise<Json> => {
      const response = await fetch(`http://127.0.0.1:${port()}/`, {
        method: "POST",
        headers: {
          connection: "close",
          "content-type": "application/x-amz-json-1.0",
          "x-amz-target": `${prefix}.${operation}`,
          "x-amz-date": "20260101T000000Z",
          authorization: `AWS4-HMAC-SHA256 Credential=test/20260101/ap-northeast-1/${name}/aws4_request, SignedHeaders=host, Signature=0`,
        },
        body: JSON.stringify(input),
      });
      const text = await response.text();
      expect(response.ok, `${operation}: ${text.slice(0, 300)}`).toBe(true);
      return JSON.parse(text || "{}");
    };
  const sqs = service("sqs", "AmazonSQS");
  return {
    dynamodb: service("dynamodb", "DynamoDB_20120810"),
    queue: async (QueueName: string, operation: string, input: object) =>
      sqs(operation, { ...(await sqs("GetQueueUrl", { QueueName })), ...input }),
  };
}
