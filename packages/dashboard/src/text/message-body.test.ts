import { expect, test } from "vitest";
import { toEditableBody, toReadableBody } from "./message-body.ts";

const envelope = (message: string) =>
  `{"Type":"Notification", "Subject":"Message","X":{"Message":"no"},"Message" : ${message},"TopicArn":"t","N":1.10}`;
const SNS = envelope(String.raw`"{\"id\":9007199254740993,\"city\":\"\\u672d\"}"`);

test("an SNS payload is edited as JSON, and its numbers, escapes and envelope stay as they are", () => {
  const { text, toBody } = toEditableBody(SNS, "payload");
  expect(text).toBe('{\n  "id": 9007199254740993,\n  "city": "\\u672d"\n}');
  expect(toBody('{"id":9007199254740995}')).toBe(envelope(String.raw`"{\"id\":9007199254740995}"`));
  expect(toReadableBody(SNS)).toContain('"Message": {\n    "id": 9007199254740993,\n');
});

test.each([SNS, '{"a":1.0}', "a,b\r\nc\n", "null", '{"Message":"{}"}'])(
  "a body that was not edited is sent byte for byte: %s",
  (body) => {
    for (const part of ["payload", "whole"] as const) {
      const { text, toBody } = toEditableBody(body, part);
      expect(toBody(text)).toBe(body);
    }
  },
);

test("an edit keeps the line breaks of a body that is not JSON", () => {
  expect(toEditableBody("a,1\r\nb,2", "payload").toBody("a,1\nb,3")).toBe("a,1\r\nb,3");
});
