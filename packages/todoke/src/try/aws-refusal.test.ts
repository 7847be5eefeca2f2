// The formats of services whose clients are not installed. test-account.long.test.ts has the others.
import { expect, test } from "vitest";
import { createRefusal } from "./aws-refusal.ts";

const signFor = (service: string) => ({
  authorization: `AWS4-HMAC-SHA256 Credential=a/20300101/eu-west-1/${service}/aws4_request`,
});

test("EC2 and Route 53 each get their own XML", () => {
  const form = { "content-type": "application/x-www-form-urlencoded" };
  expect(createRefusal({ ...signFor("ec2"), ...form }).body).toMatch(
    /^<Response><Errors><Error><Code>AwsCallInTest<\/Code><Message>todoke/,
  );
  expect(createRefusal(signFor("route53")).body).toMatch(
    /^<ErrorResponse><Error><Code>AwsCallInTest<\/Code><Message>todoke/,
  );
});

test("a request in CBOR gets a map of two texts", () => {
  const { body } = createRefusal({ "smithy-protocol": "rpc-v2-cbor" });
  const message =
    "todoke/test has refused a call to AWS, so that this test cannot use a real account. Mock the client, or put the address of your emulator into .env.test as AWS_ENDPOINT_URL.";
  expect(Buffer.from(body).toString("latin1")).toBe(
    `\xa2y\0\x06__typey\0\x0dAwsCallInTesty\0\x07messagey\0${String.fromCharCode(message.length)}${message}`,
  );
});
