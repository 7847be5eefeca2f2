import { runSimulation } from "@cloud-copilot/iam-simulate";
import { asObject } from "@todoke/core/base/object";
import { type CallListener, pass } from "@todoke/local/faults/gateway";
import { errorAnswer, type Service } from "@todoke/local/faults/wire";
import { keyActionsOf, type Need, neededBy } from "./needs.ts";
import { account, type Resource, region } from "./resource.ts";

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
  /** For a test that expects denials. @returns them, and forgets them */
  takeRefused(): string[];
  assertNoDenials(): void;
}

export type Described = Pick<Resource, "type" | "name" | "inputs" | "outputs">;

/** The function of an event source mapping, which has its name, its ARN or that of a version. */
export const functionOf = <One extends Described>(resources: readonly One[], mapping: Described) =>
  resources.find(
    ({ type, outputs: { id, arn, qualifiedArn } }) =>
      type === "aws:lambda/function:Function" &&
      [id, arn, qualifiedArn].includes(mapping.inputs.functionName),
  );

/** As a caller, it delivers notifications. */
const SNS = "sns.amazonaws.com";

/**
 * Also decides at once what AWS does without a call from a function: the event source mappings read
 * their queues, and SNS delivers to the subscribers' queues and their dead-letter queues.
 */
export async function createIam(resources: readonly Described[]): Promise<Iam> {
  const asked = new Set<string>();
  const refused = new Set<string>();
  const ofType = (type: string) => resources.filter((one) => one.type === `aws:${type}`);
  const ofArn = (arn: string) =>
    resources.find(({ outputs }) => outputs.arn === arn.replace(/\/index\/.*/, ""));

  function principalOf(caller: string): Pick<Question, "principal" | "policies"> {
    if (caller === SNS) return { principal: SNS, policies: [] };
    const given = ofType("lambda/function:Function").find(
      ({ name }) => name === `${caller}Function`,
    );
    const role = ofType("iam/role:Role").find(({ name, outputs }) =>
      given ? outputs.arn === given.inputs.role : name === `${caller}Role`,
    );
    if (role === undefined) throw new Error(`The deploy has made no role for ${caller}`);
    const policies: readonly Resource["inputs"][] = [
      ...(role.inputs.inlinePolicies ?? []),
      ...ofType("iam/rolePolicy:RolePolicy")
        .map(({ inputs }) => inputs)
        .filter((inputs) => inputs.role === role.outputs.id),
    ];
    return { principal: String(role.outputs.arn), policies: policies.map(({ policy }) => policy) };
  }

  function policyOf({ outputs }: Described): string | undefined {
    return [
      ...ofType("sqs/queuePolicy:QueuePolicy").filter(
        ({ inputs }) => inputs.queueUrl === outputs.url,
      ),
      ...ofType("dynamodb/resourcePolicy:ResourcePolicy").filter(
        ({ inputs }) => inputs.resourceArn === outputs.arn,
      ),
    ].at(-1)?.inputs.policy;
  }

  /** A message that SQS has moved to a dead-letter queue keeps the key of its first queue. */
  function keysOf(target: Described, action: string): readonly string[] {
    const sources = ofType("sqs/queue:Queue").filter(
      ({ inputs }) =>
        action === "sqs:ReceiveMessage" &&
        JSON.parse(inputs.redrivePolicy ?? "{}").deadLetterTargetArn === target.outputs.arn,
    );
    return [target, ...sources].flatMap(
      ({ inputs }) => inputs.kmsMasterKeyId ?? inputs.serverSideEncryption?.kmsKeyArn ?? [],
    );
  }

  /** @returns what is denied, if anything */
  async function denial(caller: string, need: Need, source: Context = {}) {
    const { action, resource, items = [] } = need;
    const target = ofArn(resource);
    const who = principalOf(caller);
    const context = { ...source, ...(target && contextOf(target, items)) };
    const questions: Question[] = [
      { ...who, action, resource, context, resourcePolicy: target && policyOf(target) },
    ];
    const via = { "kms:ViaService": `${action.replace(/:.*/, "")}.${region}.amazonaws.com` };
    for (const key of target ? keysOf(target, action) : []) {
      for (const action of keyActionsOf(need.action)) {
        questions.push({ ...who, action, context: via, ...keyOf(key) });
      }
    }
    for (const question of questions) {
      const words = `${caller}: ${question.action} on ${question.resource}`;
      asked.add(words);
      if (await decide(question)) continue;
      refused.add(words);
      return question;
    }
    return undefined;
  }

  for (const mapping of ofType("lambda/eventSourceMapping:EventSourceMapping")) {
    const { inputs } = mapping;
    const caller =
      functionOf(resources, mapping)?.name.replace(/Function$/, "") ?? inputs.functionName;
    // https://docs.aws.amazon.com/lambda/latest/dg/services-sqs-configure.html
    for (const action of ["sqs:ReceiveMessage", "sqs:DeleteMessage", "sqs:GetQueueAttributes"]) {
      await denial(caller, { action, resource: inputs.eventSourceArn });
    }
  }
  for (const { inputs } of ofType("sns/topicSubscription:TopicSubscription")) {
    const { deadLetterTargetArn = [] } = JSON.parse(inputs.redrivePolicy ?? "{}");
    const source = { "aws:SourceArn": inputs.topic, "aws:SourceAccount": account };
    const queues = [inputs.protocol === "sqs" ? inputs.endpoint : [], deadLetterTargetArn].flat();
    for (const resource of queues)
      await denial(SNS, { action: "sqs:SendMessage", resource }, source);
  }

  return {
    asked,
    refused,
    allows: async (caller, action, resource) => !(await denial(caller, { action, resource })),
    async onCall(call) {
      if (call.phase !== "request" || call.caller === "test") return pass;
      for (const need of neededBy(call)) {
        const denied = await denial(call.caller, need);
        if (denied) return { kind: "answer", answer: accessDenied(call.service, denied) };
      }
      return pass;
    },
    takeRefused() {
      const all = [...refused];
      refused.clear();
      return all;
    },
    assertNoDenials() {
      if (refused.size > 0) throw new Error(`IAM denied these calls:\n${[...refused].join("\n")}`);
    },
  };
}

type Context = Readonly<Record<string, string | string[]>>;

interface Question {
  readonly principal: string;
  readonly policies: readonly string[];
  readonly action: string;
  readonly resource: string;
  readonly resourcePolicy: string | undefined;
  readonly context: Context;
}

/** @see https://docs.aws.amazon.com/AWSSimpleQueueService/latest/SQSDeveloperGuide/sqs-abac.html */
const IGNORES_TAGS = /^arn:aws:sqs:(ap-south-2|ap-southeast-4|eu-south-2|eu-central-2):/;

function contextOf({ inputs, outputs }: Described, items: readonly unknown[]): Context {
  const known = IGNORES_TAGS.test(String(outputs.arn)) ? undefined : inputs.tags;
  const tags = Object.entries(known ?? {}).map(([key, value]) => [`aws:ResourceTag/${key}`, value]);
  const keys = items.flatMap((item) => Object.values(asObject(item)[inputs.hashKey] ?? {}));
  return { ...Object.fromEntries(tags), ...(keys.length > 0 && { "dynamodb:LeadingKeys": keys }) };
}

/**
 * A customer's key has the default policy, which leaves the decision to the roles, and allows SNS as
 * the manual asks. An AWS-managed key allows the account's roles, and no service.
 */
function keyOf(key: string): Pick<Question, "resource" | "resourcePolicy"> {
  const arn = key.startsWith("arn:") ? key : `arn:aws:kms:${region}:${account}:key/${key}`;
  const Principal = key.includes("alias/aws/")
    ? { AWS: "*" }
    : { AWS: `arn:aws:iam::${account}:root`, Service: SNS };
  const Condition = { StringNotEquals: { "aws:PrincipalServiceName": SNS } };
  const Statement = { Effect: "Allow", Principal, Action: "kms:*", Resource: "*" };
  return {
    // IAM sees the key behind an alias.
    resource: arn.replace(/(key\/)?alias\/(aws\/)?/, "key/behind-"),
    resourcePolicy: JSON.stringify({
      Version: "2012-10-17",
      Statement: [Principal.Service ? Statement : { ...Statement, Condition }],
    }),
  };
}

const decisions = new Map<string, Promise<boolean>>();

/** Each call of a test asks a question, so a policy's long text is not read again for each. */
const knownPolicies = new Map<string, { readonly id: number; readonly lowerCase: string }>();

function lookUpPolicy(text: string) {
  const known = knownPolicies.get(text) ?? {
    id: knownPolicies.size,
    lowerCase: text.toLowerCase(),
  };
  knownPolicies.set(text, known);
  return known;
}

function decide(question: Question): Promise<boolean> {
  const { policies, resourcePolicy = "", context, ...request } = question;
  const known = [...policies, resourcePolicy].map(lookUpPolicy);
  // Without this, each event id would be a new question.
  const read = Object.entries(context).filter(([key]) =>
    known.some(({ lowerCase }) => lowerCase.includes(key.toLowerCase())),
  );
  const key = JSON.stringify([request, known.map(({ id }) => id), read]);
  const decision = decisions.get(key) ?? simulate(question);
  decisions.set(key, decision);
  return decision;
}

/** @throws Error if a policy is not valid, or the action does not exist for such a resource */
async function simulate(question: Question): Promise<boolean> {
  const { principal, policies, action, resource, resourcePolicy, context } = question;
  const service = principal === SNS && { "aws:PrincipalServiceName": SNS };
  const result = await runSimulation(
    {
      request: {
        principal,
        action,
        resource: { resource, accountId: account },
        contextVariables: { ...context, ...service },
      },
      identityPolicies: policies.map((text, name) => ({
        name: `${name}`,
        policy: toDocument(text),
      })),
      resourcePolicy: resourcePolicy && toDocument(resourcePolicy),
      serviceControlPolicies: [],
      resourceControlPolicies: [],
    },
    {},
  );
  if (result.resultType === "error") {
    throw new Error(`${action} on ${resource}: ${JSON.stringify(result.errors)}`);
  }
  return result.overallResult === "Allowed";
}

/** A statement, as `aws.iam.getPolicyDocument` takes it. */
interface StatementArgs {
  readonly effect?: string;
  readonly actions: readonly string[];
  readonly resources: readonly string[];
  readonly principals?: readonly { type: string; identifiers: readonly string[] }[];
  readonly conditions?: readonly { test: string; variable: string; values: readonly string[] }[];
}

/** The engine answers `getPolicyDocument` with its statements. This does the provider's work. */
export function toDocument(text: string): object {
  const parsed: readonly StatementArgs[] | object = JSON.parse(text);
  if (!Array.isArray(parsed)) return parsed;
  const Statement = parsed.map((statement: StatementArgs) => {
    const { effect = "Allow", actions, resources, principals, conditions, ...rest } = statement;
    if (Object.keys(rest).length > 0) throw new Error(`Unknown fields in ${JSON.stringify(rest)}`);
    const Condition: Record<string, object> = {};
    for (const { test, variable, values } of conditions ?? []) {
      Condition[test] = { ...Condition[test], [variable]: values };
    }
    const byType = principals?.map(({ type, identifiers }) => [type, identifiers]);
    return {
      Effect: effect,
      Action: actions,
      Resource: resources,
      ...(byType && { Principal: Object.fromEntries(byType) }),
      ...(conditions?.length && { Condition }),
    };
  });
  return { Version: "2012-10-17", Statement };
}

/** The status and code of each service, for its own action and for one of KMS. */
const DENIALS = {
  dynamodb: { own: [400, "AccessDeniedException"], kms: [400, "AccessDeniedException"] },
  sqs: { own: [403, "AccessDenied"], kms: [400, "KMS.AccessDeniedException"] },
  sns: { own: [403, "AuthorizationError"], kms: [400, "KMSAccessDenied"] },
} as const;

function accessDenied(service: Service, { principal, action, resource }: Question) {
  const [status, code] = DENIALS[service][action.startsWith("kms:") ? "kms" : "own"];
  const message = `User: ${principal} is not authorized to perform: ${action} on resource: ${resource}`;
  return errorAnswer(service, { status, code, message });
}
