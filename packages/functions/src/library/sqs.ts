import { SQSClient } from "@aws-sdk/client-sqs";

/** Behind a proxy, the host in a queue's URL is not the endpoint. */
export const sqs = new SQSClient({ useQueueUrlAsEndpoint: false });
