import { randomUUID } from "node:crypto";
import { isJsonObject } from "@todoke/core/base/json";

// Reads the requests and writes the responses of AWS's protocols, for the gateway and its
// listeners.

/** The services behind the gateway. */
export type Service = "dynamodb" | "sqs" | "sns";

interface CallFacts {
  /** The same in both phases of one call; counts up from 1. */
  readonly id: number;
  /** From the address the client was given by `endpointFor`; otherwise "direct". */
  readonly caller: string;
  readonly service: Service;
  /** AWS's own name, e.g. `TransactWriteItems`. */
  readonly operation: string;
  /** The request body. Earlier listeners may have changed it. */
  readonly body: Buffer;
  /** The body as an object: JSON, or the form fields for SNS. */
  readonly parsed: Record<string, unknown>;
}

export interface RequestCall extends CallFacts {
  readonly phase: "request";
}

export interface ResponseCall extends CallFacts {
  readonly phase: "response";
  readonly status: number;
  /** The engine's response, before a fault changes it. */
  readonly responseBody: Buffer;
}

/** One call of one client, seen on its way to the engine or on its way back. */
export type Call = RequestCall | ResponseCall;

export interface AwsResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Buffer;
}

export function recogniseCall(
  target: string | undefined,
  contentType: string | undefined,
  body: Buffer,
): { readonly service: Service; readonly operation: string } | undefined {
  const [prefix, operation] = (target ?? "").split(".");
  if (operation && prefix?.startsWith("DynamoDB_")) return { service: "dynamodb", operation };
  if (operation && prefix === "AmazonSQS") return { service: "sqs", operation };
  if (!contentType?.startsWith("application/x-www-form-urlencoded")) return undefined;
  const action = /(?:^|&)Action=([A-Za-z]+)/.exec(body.toString("latin1"))?.[1];
  return action === undefined ? undefined : { service: "sns", operation: action };
}

/** @returns an empty object if the body does not parse */
export function parseBody(service: Service, body: Buffer): Record<string, unknown> {
  const text = body.toString("utf8");
  if (service === "sns") return Object.fromEntries(new URLSearchParams(text));
  try {
    const value: unknown = JSON.parse(text);
    return isJsonObject(value) ? value : {};
  } catch {
    return {};
  }
}

/** The JSON of a DynamoDB request or response, or a part of it. A value has its type: `{ S: "a" }`. */
export type Params = Readonly<Record<string, unknown>>;

export const asRecords = (value: unknown): readonly Record<string, unknown>[] =>
  Array.isArray(value) ? value.filter(isJsonObject) : [];

/** One item of a TransactWriteItems request. */
export interface TransactItem {
  readonly index: number;
  readonly action: "Put" | "Update" | "Delete" | "ConditionCheck";
  readonly table: string;
  /** The whole item of a Put, the key of the others; in DynamoDB's JSON, e.g. `{ id: { S: "1" } }`. */
  readonly values: Readonly<Record<string, unknown>>;
}

/** The items of a TransactWriteItems call, in its order; none for any other call. */
export function parseTransactItems(
  call: Pick<Call, "operation" | "parsed">,
): readonly TransactItem[] {
  if (call.operation !== "TransactWriteItems") return [];
  return asRecords(call.parsed.TransactItems).flatMap((item, index) => {
    for (const action of ["Put", "Update", "Delete", "ConditionCheck"] as const) {
      const actionInput = item[action];
      if (!isJsonObject(actionInput)) continue;
      const values = action === "Put" ? actionInput.Item : actionInput.Key;
      return {
        index,
        action,
        table: String(actionInput.TableName),
        values: isJsonObject(values) ? values : {},
      };
    }
    return [];
  });
}

/** One entry of a batch for SNS or SQS. A change of visibility has no message. */
export interface BatchEntry {
  readonly id: string;
  readonly message: string;
  /** String values only, by name; binary ones are their base64. */
  readonly attributes: Readonly<Record<string, string>>;
}

/** The fields of one entry of a PublishBatch, e.g. `MessageAttributes.entry.1.Name`. */
export type EntryFields = ReadonlyMap<string, string>;

export const ENTRY_FIELD = /^PublishBatchRequestEntries\.member\.(\d+)\.(.+)$/;
const ATTRIBUTE_NAME = /^(MessageAttributes\.entry\.\d+)\.Name$/;

/** SNS's form numbers its entries, from 1. */
export function parseEntryFields({ parsed }: Pick<Call, "parsed">): readonly EntryFields[] {
  const byNumber = new Map<number, Map<string, string>>();
  for (const [name, value] of Object.entries(parsed)) {
    const [, number, field] = ENTRY_FIELD.exec(name) ?? [];
    if (number === undefined || field === undefined) continue;
    const fields = byNumber.get(Number(number)) ?? new Map<string, string>();
    byNumber.set(Number(number), fields.set(field, String(value)));
  }
  return [...byNumber].toSorted(([a], [b]) => a - b).map(([, fields]) => fields);
}

export function toPublishEntry(fields: EntryFields): BatchEntry {
  const attributes: Record<string, string> = {};
  for (const [field, name] of fields) {
    const entry = ATTRIBUTE_NAME.exec(field)?.[1];
    const value = (type: string) => fields.get(`${entry}.Value.${type}Value`);
    if (entry !== undefined) attributes[name] = value("String") ?? value("Binary") ?? "";
  }
  return { id: fields.get("Id") ?? "", message: fields.get("Message") ?? "", attributes };
}

/** The entries of a PublishBatch call, in its order; none for any other call. */
export const parsePublishEntries = (
  call: Pick<Call, "operation" | "parsed">,
): readonly BatchEntry[] =>
  call.operation === "PublishBatch" ? parseEntryFields(call).map(toPublishEntry) : [];

// Error responses in each service's format, so that the SDK throws and retries as it does with AWS.

interface ServiceError {
  readonly status: number;
  readonly code: string;
  readonly message: string;
}

/** 503, which the SDK retries. */
export const createUnavailableResponse = (service: Service): AwsResponse =>
  createErrorResponse(service, {
    status: 503,
    code: "ServiceUnavailable",
    message: "The service is temporarily unable to handle the request.",
  });

/** The service's throttling error, which the SDK retries with longer pauses. */
export const createThrottledResponse = (service: Service): AwsResponse =>
  createErrorResponse(service, throttling[service]);

const throttling: Readonly<Record<Service, ServiceError>> = {
  dynamodb: {
    status: 400,
    code: "ProvisionedThroughputExceededException",
    message: "The level of configured provisioned throughput for the table was exceeded.",
  },
  // https://docs.aws.amazon.com/sns/latest/api/API_PublishBatch.html: ThrottledException is 429.
  sns: { status: 429, code: "Throttled", message: "Rate exceeded" },
  sqs: {
    status: 400,
    code: "RequestThrottled",
    message: "The request was denied due to throttling.",
  },
};

export function createErrorResponse(
  service: Service,
  { status, code, message }: ServiceError,
): AwsResponse {
  const fault = status < 500 ? "Sender" : "Receiver";
  switch (service) {
    case "dynamodb":
      return createJsonResponse(status, {
        __type: `com.amazonaws.dynamodb.v20120810#${code}`,
        message,
      });
    case "sqs":
      // The SDK takes the error's name from this header of SQS's older protocol.
      return createJsonResponse(
        status,
        { __type: `com.amazonaws.sqs#${code}`, message },
        { "x-amzn-query-error": `${code};${fault}` },
      );
    case "sns":
      return createXmlResponse(
        status,
        `<ErrorResponse xmlns="${SNS_NAMESPACE}"><Error><Type>${fault}</Type><Code>${code}</Code>` +
          `<Message>${escapeXml(message)}</Message></Error>` +
          `<RequestId>${randomUUID()}</RequestId></ErrorResponse>`,
      );
  }
}

export type CancellationCode = "TransactionConflict" | "ThrottlingError";

// Word for word from the API reference; the throttling one is one of several variants.
const cancellations: Readonly<Record<CancellationCode, string>> = {
  TransactionConflict: "Transaction is ongoing for the item.",
  ThrottlingError:
    "Throughput exceeds the current capacity of your table or index. DynamoDB is automatically scaling your table or index so please try again shortly.",
};

/**
 * The response to a transaction that DynamoDB cancelled because of some of its items.
 *
 * @param blamed one for every item, in their order
 * @see https://docs.aws.amazon.com/amazondynamodb/latest/APIReference/API_TransactWriteItems.html
 */
export const createCancelledResponse = (
  blamed: readonly boolean[],
  code: CancellationCode,
): AwsResponse =>
  createResponseWithReasons(
    blamed.map((isBlamed) => (isBlamed ? { Code: code, Message: cancellations[code] } : undefined)),
  );

/** @param reasons one for every item of the cancelled transaction; undefined if it is not at fault */
export const createResponseWithReasons = (reasons: readonly (Params | undefined)[]): AwsResponse =>
  createJsonResponse(400, {
    __type: "com.amazonaws.dynamodb.v20120810#TransactionCanceledException",
    // With a capital M, unlike DynamoDB's other errors.
    Message: `Transaction cancelled, please refer cancellation reasons for specific reasons [${reasons.map((reason) => reason?.Code ?? "None").join(", ")}]`,
    CancellationReasons: reasons.map((reason) => reason ?? { Code: "None" }),
  });

export const createJsonResponse = (
  status: number,
  body: unknown,
  headers: Readonly<Record<string, string>> = {},
): AwsResponse => ({
  status,
  headers: {
    "content-type": "application/x-amz-json-1.0",
    "x-amzn-requestid": randomUUID(),
    ...headers,
  },
  body: Buffer.from(JSON.stringify(body)),
});

export const SNS_NAMESPACE = "http://sns.amazonaws.com/doc/2010-03-31/";

export const createXmlResponse = (status: number, body: string): AwsResponse => ({
  status,
  headers: { "content-type": "text/xml" },
  body: Buffer.from(body),
});

export const escapeXml = (text: string): string =>
  text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");
