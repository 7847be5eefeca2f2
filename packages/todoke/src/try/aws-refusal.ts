// The error that the app's own AWS client gets in a test, in each of AWS's protocols. The SDK shows
// a message only if the response has the format that the service itself uses.
// https://smithy.io/2.0/aws/protocols/index.html
import type { IncomingHttpHeaders } from "node:http";

export const REFUSAL_NAME = "AwsCallInTest";

/** The service's name in a signature, such as `dynamodb` or `s3`. */
const parseService = (authorization = ""): string | undefined =>
  /\/([\w-]+)\/aws4_request/.exec(authorization)?.[1];

/** The text has no character that XML would have to escape. */
export function describeRefusal(authorization: string | undefined): string {
  const service = parseService(authorization);
  const advice =
    service === "dynamodb"
      ? "Pass the client in the option clients of tryEvent, tryConsumer, trySubscriber or tryApp, so that it uses the in-memory tables during that call. Or mock the client"
      : "Mock the client";
  return `todoke/test has refused a call to AWS${service ? ` (${service})` : ""}, so that this test cannot use a real account. ${advice}, or put the address of your emulator into .env.test as AWS_ENDPOINT_URL.`;
}

interface Refusal {
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string | Uint8Array;
}

/** The services with the protocol restXml. A GET of theirs looks like one of restJson. */
const REST_XML = ["s3", "route53", "cloudfront"];

export function createRefusal(request: IncomingHttpHeaders): Refusal {
  const message = describeRefusal(request.authorization);
  const service = parseService(request.authorization) ?? "";
  if (request["smithy-protocol"] === "rpc-v2-cbor") {
    return {
      headers: { "content-type": "application/cbor", "smithy-protocol": "rpc-v2-cbor" },
      body: encodeCbor({ __type: REFUSAL_NAME, message }),
    };
  }
  const isQuery = request["content-type"]?.startsWith("application/x-www-form-urlencoded");
  if (isQuery || REST_XML.includes(service))
    return { headers: { "content-type": "text/xml" }, body: encodeXml(service, message) };
  return {
    headers: { "content-type": "application/json", "x-amzn-errortype": REFUSAL_NAME },
    body: JSON.stringify({ __type: REFUSAL_NAME, message }),
  };
}

function encodeXml(service: string, message: string): string {
  const error = `<Error><Code>${REFUSAL_NAME}</Code><Message>${message}</Message></Error>`;
  if (service === "s3") return error;
  if (service === "ec2") return `<Response><Errors>${error}</Errors></Response>`;
  return `<ErrorResponse>${error}</ErrorResponse>`;
}

/** A small map of texts, as RFC 8949 encodes it. Each text has a length of two bytes. */
function encodeCbor(fields: Readonly<Record<string, string>>): Uint8Array {
  const entries = Object.entries(fields);
  const texts = entries.flat().flatMap((text) => {
    const bytes = Buffer.from(text);
    return [0x79, bytes.length >> 8, bytes.length & 0xff, ...bytes];
  });
  return Buffer.from([0xa0 + entries.length, ...texts]);
}
