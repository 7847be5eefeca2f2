// Generates the tables of docs/permissions.md. test/permissions.test.ts compares them with a deploy.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { createIam } from "@todoke/testing/iam/iam";
import { account } from "@todoke/testing/iam/resource";
import { root } from "@todoke/testing/root";
import { expect, test } from "vitest";
import {
  buildApiStatements,
  buildConsumerStatements,
  buildProducerStatements,
  buildReaderStatements,
  buildSubscriberStatements,
  buildSweeperStatements,
  type Statement,
  subscriberInboxActions,
} from "./statements.ts";

const PAGE = join(root, "docs/permissions.md");

// Each resource has the page's name for it in place of its ARN.
const own = {
  inbox: { arn: "inbox" },
  // A condition has the table's name, which is the end of its ARN.
  ops: { arn: "ops/OPS_TABLE_NAME" },
  deadLetters: { arn: "deadLetters" },
  // The ARN of all queues is derived from it.
  queue: { arn: "arn:aws:sqs:REGION:ACCOUNT:queue" },
  deadLetterQueue: { arn: "deadLetterQueue" },
  undelivered: { arn: "undelivered" },
  topic: { arn: "topic" },
};
const tables = [{ arn: "TABLES" }];
const operated = {
  consumer: { arn: "consumer" },
  mapping: { arn: "MAPPING" },
  subscribers: [],
};
const onSubscriberInbox = (actions: string[]) => ({ actions, resources: ["SUBSCRIBER_INBOX"] });

const sweeper = [
  ...buildSweeperStatements(own, operated, [{ arn: "alerts.topic" }]),
  onSubscriberInbox(subscriberInboxActions.sweeper),
];
const api = [
  ...buildApiStatements(own, operated, tables),
  onSubscriberInbox(subscriberInboxActions.api),
];

function rowOf({ actions, resources, conditions = [] }: Statement): string {
  const code = (names: readonly string[]) => names.map((name) => `\`${name}\``).join(", ");
  const ifs = conditions.map(
    ({ test, variable, values }) => `, if \`${variable}\` \`${test}\` ${code(values)}`,
  );
  const names = resources.map((arn) =>
    arn.replace(own.ops.arn, "ops").replace(own.queue.arn, "queue"),
  );
  return `| ${code(actions)} | ${code(names)}${ifs.join("")} |\n`;
}

const [sweeperRows, apiRows] = [new Set(sweeper.map(rowOf)), new Set(api.map(rowOf))];
const rows: Record<string, Iterable<string>> = {
  producer: buildProducerStatements(own.queue).map(rowOf),
  consumer: [...buildReaderStatements(own.queue, tables), ...buildConsumerStatements(own)].map(
    rowOf,
  ),
  subscriber: [
    ...buildReaderStatements({ arn: "SUBSCRIBER_QUEUE" }, tables),
    ...buildSubscriberStatements({ ...own, inbox: { arn: "SUBSCRIBER_INBOX" } }),
  ].map(rowOf),
  both: sweeperRows.intersection(apiRows),
  sweeper: sweeperRows.difference(apiRows),
  api: apiRows.difference(sweeperRows),
};

test("docs/permissions.md has the statements of each function", async () => {
  const marks: string[] = [];
  const generated = readFileSync(PAGE, "utf8").replace(
    /^(<!-- generated: (\w+) -->\n\n)(?:\|.*\n)*/gm,
    (_, mark, name) => {
      marks.push(name);
      return `${mark}| actions | on |\n| --- | --- |\n${[...(rows[name] ?? [])].join("")}`;
    },
  );
  expect(marks).toEqual(Object.keys(rows));
  await expect(generated).toMatchFileSnapshot(PAGE);
});

test.each(["ap-northeast-1", "ap-south-2", "ap-southeast-4", "eu-south-2", "eu-central-2"])(
  "in %s, the sweeper and the API may send to their own subscribers, and to no other",
  async (region) => {
    const named = (name: string) => ({ arn: `arn:aws:sqs:${region}:${account}:${name}` });
    const [mail, theirs, other] = [named("mail"), named("theirs"), named("other")];
    const resources = {
      inbox: other,
      ops: { arn: `arn:aws:dynamodb:${region}:${account}:table/Ops` },
      deadLetters: other,
      queue: other,
      deadLetterQueue: other,
      undelivered: other,
      topic: other,
    };
    const used = { consumer: other, mapping: other, subscribers: [{ queue: mail, inbox: other }] };
    const role = (name: string, statements: Statement[]) => ({
      type: "aws:iam/role:Role",
      name: `${name}Role`,
      inputs: { inlinePolicies: [{ policy: JSON.stringify(statements) }] },
      outputs: { arn: `arn:aws:iam::${account}:role/${name}` },
    });
    const queue = (outputs: { arn: string }, ops: string) => ({
      type: "aws:sqs/queue:Queue",
      name: outputs.arn,
      inputs: { tags: { "todoke:ops": ops } },
      outputs,
    });
    const iam = await createIam([
      role("sweeper", buildSweeperStatements(resources, used)),
      role("api", buildApiStatements(resources, used, [])),
      queue(mail, "Ops"),
      queue(theirs, "TheirOps"),
    ]);
    for (const caller of ["sweeper", "api"]) {
      expect(await iam.allows(caller, "sqs:SendMessage", mail.arn)).toBe(true);
      expect(await iam.allows(caller, "sqs:SendMessage", theirs.arn)).toBe(false);
    }
  },
);
