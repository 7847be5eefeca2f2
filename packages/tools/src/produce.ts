import { parseArgs } from "node:util";
import { SQSClient } from "@aws-sdk/client-sqs";
import { withLinkVariables } from "@todoke/local/base/links";
import { sendMessages } from "@todoke/local/system/producer";
import { domain } from "./domain.ts";

const usage = `Sends the domain's demo messages to a stage's queue. Use the Producer pane of sst dev, or:

  npx sst shell --stage NAME -- npm run produce -- --count 20

  --count N   how many (default 20)
`;

// What SST links: https://sst.dev/docs/reference/cli/#shell
const { queue: url }: { readonly queue?: string } = JSON.parse(
  withLinkVariables(process.env).SST_RESOURCE_Events ?? "{}",
);
const options = { count: { type: "string", default: "20" } } as const;
const count = Number(parseArgs({ options, strict: false }).values.count);

if (url === undefined || !Number.isInteger(count) || count < 1) {
  process.stderr.write(usage);
  process.exitCode = 2;
} else {
  const now = Date.now();
  const messages = Array.from({ length: count }, (_, number) =>
    domain.demo.message(number, now, Math.random),
  );
  // The queue's region, whatever the AWS profile says.
  const region = new URL(url).hostname.split(".")[1] ?? "";
  const sqs = new SQSClient({ region, useQueueUrlAsEndpoint: false });
  await sendMessages(sqs, url, messages, (sent) => {
    process.stdout.write(`sent ${sent}\n`);
  });
}
