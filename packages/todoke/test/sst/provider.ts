// Replaces Pulumi's providers. It creates nothing, and answers with invented values.
import { account, type Resource } from "@todoke/testing/iam/resource";

const { SST_TEST_DATABASE_PORT = "0", SST_TEST_ORIGIN } = process.env;

/** The outputs that a provider would return for a new resource. */
export function outputsOf(
  { type, name, inputs }: Pick<Resource, "type" | "name" | "inputs">,
  region: string,
): Resource["outputs"] {
  const [, service = ""] = type.split(/[:/]/);
  const id = String(inputs.name ?? inputs.bucket ?? name);
  const kind = type.endsWith(":EventSourceMapping")
    ? "event-source-mapping:"
    : ({ dynamodb: "table/", lambda: "function:", iam: "role/" }[service] ?? "");
  const arn = `arn:aws:${service}:${service === "iam" ? "" : region}:${account}:${kind}${id}`;
  return {
    id,
    name: id,
    arn,
    ...(inputs.publish === true && { version: "1", qualifiedArn: `${arn}:1` }),
    url: `https://sqs.${region}.amazonaws.com/${account}/${id}`,
    functionUrl: `https://${name.toLowerCase()}.lambda-url.${region}.on.aws/`,
    // For commands that call these addresses, a test's own server stands in for both.
    ...(SST_TEST_ORIGIN && {
      url: `${SST_TEST_ORIGIN}/${account}/${id}`,
      functionUrl: `${SST_TEST_ORIGIN}/${name}/`,
    }),
    domainName: `${name.toLowerCase()}.cloudfront.net`,
    hostedZoneId: "Z",
    // A test's own server stands in for RDS.
    ...(service === "rds" && {
      endpoint: `127.0.0.1:${SST_TEST_DATABASE_PORT}`,
      port: Number(SST_TEST_DATABASE_PORT),
    }),
    ...(service === "index" && { result: "password" }),
    bucket: id,
    base64: Buffer.alloc(32, 7).toString("base64"),
    ...(type.startsWith("aws:") && { region }),
    // In a preview, an output that the provider does not name is unknown.
    ...(["sqs", "sns"].includes(service) && { kmsMasterKeyId: "" }),
    ...inputs,
  };
}

/** Answers the provider functions that SST and the component call. */
export function lookUp(token: string, inputs: Resource["inputs"], region: string): object {
  switch (token) {
    case "aws:index/getPartition:getPartition":
      return { partition: "aws" };
    case "aws:index/getRegion:getRegion":
      return { region, name: region };
    case "aws:index/getCallerIdentity:getCallerIdentity":
      return { accountId: account };
    case "aws:iam/getPolicyDocument:getPolicyDocument":
      return { ...inputs, json: JSON.stringify(inputs.statements) };
    case "aws:index/getAvailabilityZones:getAvailabilityZones":
      return { names: [`${region}a`, `${region}c`] };
    case "aws:ec2/getAmi:getAmi":
      return { id: "ami-0" };
    default:
      throw new Error(`The engine of the tests has no answer to ${token}`);
  }
}
