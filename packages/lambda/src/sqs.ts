import { SQSClient } from "@aws-sdk/client-sqs";
import { withIdleLimit } from "./idle-connections.ts";
import { parseQueueRegion } from "./region.ts";

/** Behind a proxy, the host in a queue's URL is not the endpoint. */
const settings = { useQueueUrlAsEndpoint: false };

/** For the queues of the function's own component. */
export const sqs = withIdleLimit(new SQSClient(settings));

const byRegion = new Map<string, SQSClient>();

/** For the queue of a linked component, which can be in another region. */
export function sqsFor(queueUrl: string): SQSClient {
  const region = parseQueueRegion(queueUrl);
  if (region === undefined || region === process.env.AWS_REGION) return sqs;
  const client = byRegion.get(region) ?? withIdleLimit(new SQSClient({ ...settings, region }));
  byRegion.set(region, client);
  return client;
}
