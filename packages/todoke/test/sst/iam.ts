import { type CallListener, pass } from "@todoke/local/faults/gateway";
import {
  type Call,
  entryFields,
  errorAnswer,
  recordsIn,
  transactItems,
} from "@todoke/local/faults/wire";
import { account, type Resource, region } from "./deploy.ts";

/** Decides the calls of a deployment's functions by its policies. A caller is a function's name. */
export interface Iam {
  /** For the gateway. It answers a denied call as AWS does. The caller `test` may do everything. */
  readonly onCall: CallListener;
  /** For a call that does not go through the gateway. */
  allows(caller: string, action: string, resource: string): Promise<boolean>;
  /** All calls so far, as `CALLER: ACTION on ARN`. */
  readonly asked: ReadonlySet<string>;
  /** The denied ones. */
  readonly refused: ReadonlySet<string>;
  assertNoDenials(): void;
}

export async function createIam(resources: readonly Resource[]): Promise<Iam> {
  const asked = new Set<string>();
  const refused = new Set<string>();
  const allows: Iam["allows"] = async (caller, action, resource) => {
    const words = `${caller}: ${action} on ${resource}`;
    const allowed = mayDo(resources, caller, action, resource);
    asked.add(words);
    if (!allowed) refused.add(words);
    return allowed;
  };
  return {
    asked,
    refused,
    allows,
    async onCall(call) {
      if (call.phase !== "request" || call.caller === "test") return pass;
      for (const { action, resource } of neededBy(call)) {
        if (await allows(call.caller, action, resource)) continue;
        const denial = { status: 400, code: "AccessDeniedException", message: action };
        return { kind: "answer", answer: errorAnswer(call.service, denial) };
      }
      return pass;
    },
    assertNoDenials() {
      if (refused.size > 0) throw new Error(`IAM denied these calls:\n${[...refused].join("\n")}`);
    },
  };
}

interface Need {
  readonly action: string;
  readonly resource: string;
}

/**
 * The permissions that a call needs. A transaction needs one for each item, PartiQL has its own
 * actions, and a batch on SQS or SNS needs the action of the single call.
 *
 * @see https://docs.aws.amazon.com/service-authorization/latest/reference/list_amazondynamodb.html
 */
function neededBy(call: Call): readonly Need[] {
  const { service, operation, parsed } = call;
  const arn = (resource: string) => `arn:aws:${service}:${region}:${account}:${resource}`;
  const onTable = (action: string, table: unknown): Need => ({
    action: `dynamodb:${action}`,
    resource: arn(`table/${table}`),
  });
  if (service === "sns") {
    const entries = entryFields(call).length > 0 ? "Publish" : operation;
    return [{ action: `sns:${entries}`, resource: String(parsed.TopicArn) }];
  }
  if (service === "sqs") {
    const queue = new URL(String(parsed.QueueUrl)).pathname.split("/").at(-1) ?? "";
    return [{ action: `sqs:${operation.replace(/Batch$/, "")}`, resource: arn(queue) }];
  }
  if (operation === "TransactWriteItems") {
    return transactItems(call).map(({ action, table }) =>
      onTable(action === "ConditionCheck" ? "ConditionCheckItem" : `${action}Item`, table),
    );
  }
  if (operation === "BatchExecuteStatement") {
    return recordsIn(parsed.Statements).map(({ Statement }) => {
      const [, verb = "", table] = /^(\w+) "([^"]+)"/.exec(String(Statement)) ?? [];
      return onTable(`PartiQL${verb[0]}${verb.slice(1).toLowerCase()}`, table);
    });
  }
  if (operation === "BatchGetItem" || operation === "BatchWriteItem") {
    return Object.keys(Object(parsed.RequestItems)).map((table) => onTable(operation, table));
  }
  const index = parsed.IndexName ? `/index/${parsed.IndexName}` : "";
  return [onTable(operation, `${parsed.TableName}${index}`)];
}

function mayDo(resources: readonly Resource[], name: string, action: string, on: string): boolean {
  const ofType = (type: string) => resources.filter((one) => one.type === `aws:${type}`);
  const role = ofType("iam/role:Role").find((one) => one.name === `${name}Role`);
  if (role === undefined) throw new Error(`The deploy has made no role for ${name}`);
  const policies = ["sqs/queuePolicy:QueuePolicy", "dynamodb/resourcePolicy:ResourcePolicy"];
  const statements: readonly { actions: string[]; resources: string[] }[] = [
    ...role.inputs.inlinePolicies.flatMap(({ policy }: { policy: string }) => JSON.parse(policy)),
    ...policies
      .flatMap(ofType)
      .flatMap(({ inputs }) => JSON.parse(inputs.policy))
      .filter(({ principals }) => principals[0].identifiers.includes(role.outputs.arn)),
  ];
  return statements.some(
    (statement) =>
      statement.actions.includes(action) &&
      statement.resources.some((arn) =>
        arn.endsWith("*") ? on.startsWith(arn.slice(0, -1)) : on === arn,
      ),
  );
}
