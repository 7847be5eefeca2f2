import { isJsonObject } from "@todoke/core/base/json";
import { localRegion } from "../base/clients.ts";
import type { ReadEngine } from "./index-keys.ts";
import { findRefusal } from "./refusals.ts";
import {
  type AwsResponse,
  asRecords,
  type Call,
  createCancelledResponse,
  createErrorResponse,
  parseBody,
  parsePublishEntries,
  parseTransactItems,
  type TransactItem,
} from "./wire.ts";

// Makes the local engines behave like AWS where the difference would matter.

/** One request as it goes to an engine. */
export interface Request extends Pick<Call, "service" | "operation" | "parsed" | "body"> {
  readonly headers: Readonly<Record<string, string>>;
}

export type SendRequest = (request: Request) => Promise<AwsResponse>;

/** See {@link toCommaClauses}. */
export type PartiqlDialect = "documented" | "commas";

/** @param hasRegions whether a call to a queue's URL is refused if it is signed for another region */
export function withAwsStrictness(
  sendRequest: SendRequest,
  partiql: PartiqlDialect,
  hasRegions = false,
): SendRequest {
  const transact = withTransactionConflicts(sendRequest);
  return async (original) => {
    if (hasRegions && isForOtherRegion(original)) return noSuchQueue;
    const request = withLocalRegion(original);
    const { operation, service, parsed } = request;
    if (service === "dynamodb") {
      const refusal = await findRefusal(parsed, createEngineReader(request, sendRequest));
      if (refusal) return refusal;
    }
    if (operation === "TransactWriteItems") return transact(request);
    const refused = parsePublishEntries(request).find(hasWideAttribute);
    if (refused) return wideAttribute;
    if (service !== "dynamodb" || partiql === "documented" || !("Statements" in parsed)) {
      return sendRequest(request);
    }
    const Statements = asRecords(parsed.Statements).map((statement) => ({
      ...statement,
      Statement: toCommaClauses(String(statement.Statement)),
    }));
    return sendRequest({
      ...request,
      body: Buffer.from(JSON.stringify({ ...parsed, Statements })),
    });
  };
}

/** Reads from DynamoDB with the headers of a client's request. Listeners do not see these calls. */
const createEngineReader =
  ({ headers }: Request, sendRequest: SendRequest): ReadEngine =>
  async (operation, parsed) => {
    const target = headers["x-amz-target"] ?? "";
    const response = await sendRequest({
      service: "dynamodb",
      operation,
      parsed,
      body: Buffer.from(JSON.stringify(parsed)),
      headers: { ...headers, "x-amz-target": target.replace(/\w+$/, operation) },
    });
    return parseBody("dynamodb", response.body);
  };

const SIGNED_REGION = /(?<=\/\d{8}\/)[^/]+(?=\/\w+\/aws4_request)/;

/**
 * SQS looks for a queue in the region that gets the request, whatever the queue's URL says.
 *
 * @see https://docs.aws.amazon.com/general/latest/gr/sqs-service.html
 */
function isForOtherRegion({ parsed, headers }: Request): boolean {
  const region = /^https:\/\/sqs\.([^.]+)\.amazonaws\./.exec(String(parsed.QueueUrl))?.[1];
  const signed = SIGNED_REGION.exec(headers.authorization ?? "")?.[0];
  return region !== undefined && signed !== undefined && signed !== region;
}

const noSuchQueue = createErrorResponse("sqs", {
  status: 400,
  code: "QueueDoesNotExist",
  message: "The specified queue does not exist.",
});

/**
 * The engines keep separate resources for each region that a signature names. The local system is
 * one place: clients of every region reach it, and its state survives a change of the app's region.
 * No engine verifies the signature.
 */
function withLocalRegion(request: Request): Request {
  const authorization = request.headers.authorization?.replace(SIGNED_REGION, localRegion);
  return authorization ? { ...request, headers: { ...request.headers, authorization } } : request;
}

/**
 * SNS accepts emoji and 𠮷 in a body, but refuses the whole request if an attribute has one.
 *
 * @see https://docs.aws.amazon.com/sns/latest/dg/sns-message-attributes.html
 */
const hasWideAttribute = ({
  attributes,
}: ReturnType<typeof parsePublishEntries>[number]): boolean =>
  Object.values(attributes).some((value) => /[\u{10000}-\u{10ffff}]/u.test(value));

const wideAttribute = createErrorResponse("sns", {
  status: 400,
  code: "InvalidParameter",
  message: "Invalid parameter: Message Attributes Reason: a value holds an invalid character",
});

/**
 * Cancels a transaction if another one in progress shares an item, as DynamoDB does. The engines
 * would make it wait, which hides the conflicts that happen under load.
 *
 * @see https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/transaction-apis.html#transaction-conflict-handling
 */
function withTransactionConflicts(sendRequest: SendRequest): SendRequest {
  /** The transaction's token by item. The SDK's retry of a request is not a conflict. */
  const inProgress = new Map<string, unknown>();
  const keyNames = new Map<string, Promise<readonly string[]>>();

  /** A Put has the whole item, so the key attributes must come from the table. */
  const fetchKeyNames = async (request: Request, TableName: string) => {
    const { Table } = await createEngineReader(request, sendRequest)("DescribeTable", {
      TableName,
    });
    const keys = asRecords(isJsonObject(Table) ? Table.KeySchema : []);
    // The table may be created later.
    if (keys.length === 0) keyNames.delete(TableName);
    return keys.map(({ AttributeName }) => String(AttributeName));
  };
  const identifyItem = async (request: Request, { action, table, values }: TransactItem) => {
    if (action !== "Put") return `${table} ${JSON.stringify(Object.entries(values).sort())}`;
    const names = keyNames.get(table) ?? fetchKeyNames(request, table);
    keyNames.set(table, names);
    const key = (await names).map((name) => [name, values[name]]);
    return `${table} ${JSON.stringify(key.sort())}`;
  };

  return async (request) => {
    const token = request.parsed.ClientRequestToken ?? request;
    const items = await Promise.all(
      parseTransactItems(request).map((item) => identifyItem(request, item)),
    );
    const conflicts = items.map((item) => (inProgress.get(item) ?? token) !== token);
    if (conflicts.includes(true)) return createCancelledResponse(conflicts, "TransactionConflict");
    for (const item of items) inProgress.set(item, token);
    try {
      return await sendRequest(request);
    } finally {
      for (const item of items) inProgress.delete(item);
    }
  };
}

/**
 * AWS documents one path a clause, and dynoxide wants one SET and one REMOVE with commas:
 *
 *     UPDATE "t" SET a=? SET b=? REMOVE c REMOVE d WHERE k=?
 *     UPDATE "t" SET a=?, b=? REMOVE c, d WHERE k=?
 *
 * @see https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/ql-reference.update.html
 */
export function toCommaClauses(statement: string): string {
  const seen = new Set<string>();
  // Quoted text is skipped, because a value may contain any word.
  return statement.replace(
    /'(?:[^']|'')*'|"(?:[^"]|"")*"|\s+(SET|REMOVE)\b/gi,
    (text, clause?: string) => {
      const word = clause?.toUpperCase();
      if (word === undefined) return text;
      if (seen.has(word)) return ",";
      seen.add(word);
      return text;
    },
  );
}
