import { randomUUID } from "node:crypto";
import { isJsonObject } from "@todoke/core/base/json";
import { type CallerFilter, type GatewayVerdict, includesCaller, pass } from "./gateway.ts";
import {
  type AwsResponse,
  asRecords,
  type BatchEntry,
  type Call,
  type CancellationCode,
  createCancelledResponse,
  createJsonResponse,
  createThrottledResponse,
  createUnavailableResponse,
  createXmlResponse,
  ENTRY_FIELD,
  type EntryFields,
  escapeXml,
  parseBody,
  parseEntryFields,
  parseTransactItems,
  type RequestCall,
  type Service,
  SNS_NAMESPACE,
  type TransactItem,
  toPublishEntry,
} from "./wire.ts";

type ItemChoice = (item: TransactItem) => boolean;

/**
 * What can go wrong with a call.
 *
 * - `refuse`: the connection breaks before the call reaches the engine.
 * - `unavailable`: 503, which the SDK retries; the call does not reach the engine.
 * - `delay`: the call reaches the engine later.
 * - `drop-response`: the engine acts, and the client's connection breaks before the answer.
 * - `throttle`: the service's own refusal. A transaction is cancelled with it as the reason at
 *   the chosen items, by default the first one.
 * - `transaction-conflict`: TransactWriteItems is cancelled, with TransactionConflict at the
 *   chosen items, by default the first one.
 * - `fail-entries`: chosen entries of PublishBatch, SendMessageBatch or
 *   ChangeMessageVisibilityBatch fail; the others are done.
 * - `fail-statements`: the same for BatchExecuteStatement.
 */
export type Fault =
  | { readonly kind: "refuse" }
  | { readonly kind: "unavailable" }
  | { readonly kind: "delay"; readonly milliseconds: number }
  | { readonly kind: "drop-response" }
  | { readonly kind: "throttle"; readonly items?: ItemChoice }
  | { readonly kind: "transaction-conflict"; readonly items?: ItemChoice }
  | ({
      readonly kind: "fail-entries";
      readonly entries: (entry: BatchEntry) => boolean;
    } & Partial<EntryFailure>)
  | {
      readonly kind: "fail-statements";
      readonly statements: (statement: BatchStatement) => boolean;
    };

interface EntryFailure {
  readonly code: string;
  readonly message: string;
  readonly senderFault: boolean;
}

/** One statement of BatchExecuteStatement; parameters in DynamoDB's JSON. */
export interface BatchStatement {
  readonly index: number;
  readonly statement: string;
  readonly parameters: readonly unknown[];
}

/** A fault, for the calls that match every given condition. */
export interface Rule {
  readonly service?: Service;
  readonly operation?: string;
  readonly caller?: CallerFilter;
  readonly match?: (call: Call) => boolean;
  /** @default Infinity */
  readonly times?: number;
  /** For each matching call. @default 1 */
  readonly probability?: number;
  readonly fault: Fault;
  /** Called on each hit, before the client gets its answer. */
  readonly onHit?: (call: Call) => void;
}

export type Faults = ReturnType<typeof createFaults>;

/**
 * Injects faults into the calls that pass the gateway.
 *
 * @param random numbers in [0, 1) for rules with a probability: seeded, so that a run can be
 * repeated. It is called only for calls that match such a rule.
 */
export function createFaults({ random }: { readonly random: () => number }) {
  const active = new Set<{ readonly rule: Rule; hits: number }>();
  return {
    /** To be given to `gateway.onCall`, after the observers that should see refused calls too. */
    listener: (call: Call): GatewayVerdict => {
      for (const entry of active) {
        const { rule } = entry;
        if (entry.hits >= (rule.times ?? Infinity) || !matchesRule(rule, call)) continue;
        const verdict = toVerdict(rule.fault, call);
        // Checked last, so that a fault that cannot happen to this call uses no random number.
        if (verdict === undefined) continue;
        if (rule.probability !== undefined && random() >= rule.probability) continue;
        entry.hits += 1;
        rule.onHit?.(call);
        return verdict;
      }
      return pass;
    },
    /** Rules are tried in the order in which they were added; the first that applies decides. */
    add: (rule: Rule) => {
      const entry = { rule, hits: 0 };
      active.add(entry);
      return {
        get hits() {
          return entry.hits;
        },
        remove: () => {
          active.delete(entry);
        },
      };
    },
    clear: () => active.clear(),
  };
}

const matchesRule = (rule: Rule, call: Call): boolean =>
  (rule.service ?? call.service) === call.service &&
  (rule.operation ?? call.operation) === call.operation &&
  includesCaller(rule.caller, call.caller) &&
  (rule.match?.(call) ?? true);

/** @returns undefined when this fault cannot happen to this call, or not in this phase */
function toVerdict(fault: Fault, call: Call): GatewayVerdict | undefined {
  if (call.phase === "response") {
    return fault.kind === "drop-response" ? { kind: "dropConnection" } : undefined;
  }
  switch (fault.kind) {
    case "drop-response":
      return undefined;
    case "refuse":
      return { kind: "dropConnection" };
    case "unavailable":
      return { kind: "answer", answer: createUnavailableResponse(call.service) };
    case "delay":
      return fault;
    case "throttle":
      return call.operation === "TransactWriteItems"
        ? cancelTransaction(call, "ThrottlingError", fault.items)
        : { kind: "answer", answer: createThrottledResponse(call.service) };
    case "transaction-conflict":
      return cancelTransaction(call, "TransactionConflict", fault.items);
    case "fail-entries": {
      // The wording of SNS and SQS is not documented; the code is the usual one for a server's fault.
      const internal = { code: "InternalError", message: "An internal error occurred." };
      const failure = { ...internal, senderFault: false, ...fault };
      return call.operation === "PublishBatch"
        ? failPublishEntries(call, failure)
        : failQueueEntries(call, failure);
    }
    case "fail-statements":
      return failStatements(call, fault);
  }
}

function cancelTransaction(
  call: Call,
  code: CancellationCode,
  choose: ItemChoice = ({ index }) => index === 0,
): GatewayVerdict | undefined {
  const isItemChosen = parseTransactItems(call).map(choose);
  return isItemChosen.includes(true)
    ? { kind: "answer", answer: createCancelledResponse(isItemChosen, code) }
    : undefined;
}

// Some entries of a batch fail, the way AWS does it: with status 200. The others really reach the
// engine, and both results are merged into one answer. If all entries fail, the engine is not
// called, because it would refuse an empty batch.

type FaultOfKind<Kind extends Fault["kind"]> = Extract<Fault, { kind: Kind }>;

function failQueueEntries(
  call: RequestCall,
  fault: FaultOfKind<"fail-entries"> & EntryFailure,
): GatewayVerdict | undefined {
  if (!["SendMessageBatch", "ChangeMessageVisibilityBatch"].includes(call.operation))
    return undefined;
  const entries = asRecords(call.parsed.Entries);
  const failed = entries.filter((entry) => fault.entries(toBatchEntry(entry)));
  const Failed = failed.map(({ Id }) => ({
    Id,
    Code: fault.code,
    Message: fault.message,
    SenderFault: fault.senderFault,
  }));
  const others = entries.filter((entry) => !failed.includes(entry));
  return forwardRemainingEntries(call, "Entries", others, failed.length, (response) => ({
    ...response,
    Successful: asRecords(response.Successful),
    Failed: [...asRecords(response.Failed), ...Failed],
  }));
}

function toBatchEntry({
  Id,
  MessageBody = "",
  MessageAttributes,
}: Readonly<Record<string, unknown>>) {
  const attributeEntries = isJsonObject(MessageAttributes) ? Object.entries(MessageAttributes) : [];
  const attributes = attributeEntries.map(([name, value]) => [
    name,
    isJsonObject(value) ? String(value.StringValue ?? value.BinaryValue ?? "") : "",
  ]);
  return {
    id: String(Id),
    message: String(MessageBody),
    attributes: Object.fromEntries(attributes),
  };
}

/** Keeps the order, because responses are matched to statements by position. */
function failStatements(
  call: RequestCall,
  fault: FaultOfKind<"fail-statements">,
): GatewayVerdict | undefined {
  if (call.operation !== "BatchExecuteStatement") return undefined;
  const statements = asRecords(call.parsed.Statements);
  const isStatementChosen = statements.map(({ Statement, Parameters }, index) =>
    fault.statements({
      index,
      statement: String(Statement),
      parameters: Array.isArray(Parameters) ? Parameters : [],
    }),
  );
  const others = statements.filter((_, index) => !isStatementChosen[index]);
  const failedCount = statements.length - others.length;
  return forwardRemainingEntries(call, "Statements", others, failedCount, (response) => {
    const responses = asRecords(response.Responses).values();
    const failed = { Error: { Code: "ThrottlingError", Message: "Rate exceeded" } };
    return {
      ...response,
      Responses: isStatementChosen.map((isChosen) => (isChosen ? failed : responses.next().value)),
    };
  });
}

/**
 * Removes the failing entries from a JSON batch, and sends the others to the engine. `merge` adds
 * the failures to its response.
 */
function forwardRemainingEntries(
  call: RequestCall,
  listField: string,
  others: readonly unknown[],
  failedCount: number,
  merge: (response: Record<string, unknown>) => Record<string, unknown>,
): GatewayVerdict | undefined {
  if (failedCount === 0) return undefined;
  if (others.length === 0) return { kind: "answer", answer: createJsonResponse(200, merge({})) };
  return {
    kind: "change",
    body: Buffer.from(JSON.stringify({ ...call.parsed, [listField]: others })),
    mapAnswer: (response) => {
      // The engine refused the whole request, as AWS would have.
      if (response.status !== 200) return response;
      return createJsonResponse(200, merge(parseBody(call.service, response.body)));
    },
  };
}

/** Like `failQueueEntries`, but for SNS, whose request is a form and whose response is XML. */
function failPublishEntries(
  call: RequestCall,
  { entries: choose, code, message, senderFault }: FaultOfKind<"fail-entries"> & EntryFailure,
): GatewayVerdict | undefined {
  const allEntries = parseEntryFields(call);
  const failed = allEntries.filter((fields) => choose(toPublishEntry(fields)));
  if (failed.length === 0) return undefined;
  const members = failed
    .map(
      (fields) =>
        `<member><Id>${escapeXml(fields.get("Id") ?? "")}</Id><Code>${escapeXml(code)}</Code>` +
        `<Message>${escapeXml(message)}</Message><SenderFault>${senderFault}</SenderFault></member>`,
    )
    .join("");
  const others = allEntries.filter((fields) => !failed.includes(fields));
  if (others.length === 0) {
    const answer = createXmlResponse(
      200,
      `<PublishBatchResponse xmlns="${SNS_NAMESPACE}"><PublishBatchResult><Successful/>` +
        `<Failed>${members}</Failed></PublishBatchResult><ResponseMetadata>` +
        `<RequestId>${randomUUID()}</RequestId></ResponseMetadata></PublishBatchResponse>`,
    );
    return { kind: "answer", answer };
  }
  return {
    kind: "change",
    body: buildFormWithEntries(call, others),
    mapAnswer: (response) => addFailed(response, members),
  };
}

/** The same request with these entries only, renumbered. */
function buildFormWithEntries(call: Call, entries: readonly EntryFields[]): Buffer {
  const form = new URLSearchParams();
  for (const [name, value] of Object.entries(call.parsed)) {
    if (!ENTRY_FIELD.test(name)) form.append(name, String(value));
  }
  for (const [index, fields] of entries.entries()) {
    for (const [field, value] of fields) {
      form.append(`PublishBatchRequestEntries.member.${index + 1}.${field}`, value);
    }
  }
  return Buffer.from(form.toString());
}

/** The engine's list of failures may be there, empty, or left out. */
function addFailed(response: AwsResponse, members: string): AwsResponse {
  if (response.status !== 200) return response;
  const xml = response.body.toString("utf8").replace(/<Failed ?\/>/, "");
  const body = xml.includes("</Failed>")
    ? xml.replace("</Failed>", () => `${members}</Failed>`)
    : xml.replace("</PublishBatchResult>", (end) => `<Failed>${members}</Failed>${end}`);
  return { ...response, body: Buffer.from(body) };
}
