// Refuses the requests that DynamoDB refuses and dynoxide accepts, for the gateway and for
// `todoke/test`. Each rule names a source that has seen DynamoDB's answer. If a case is in doubt,
// the request passes, because a wrong refusal would fail an app that works on AWS.

import { asObject } from "@todoke/core/base/object";
import { findExpressionFault } from "./expressions.ts";
import { findIndexKeyFault, type IndexKeyFault, type ReadEngine } from "./index-keys.ts";
import { findStartKeyFault } from "./start-keys.ts";
import {
  type AwsResponse,
  asRecords,
  createErrorResponse,
  createResponseWithReasons,
  type Params,
} from "./wire.ts";

/** The message of the ValidationException, if the request is invalid whatever its table is like. */
export const findRequestFault = (request: Params): string | undefined =>
  findExpressionFault(request) ?? findStartKeyFault(request);

/** @returns DynamoDB's response, or undefined if the request can go to the engine */
export async function findRefusal(
  request: Params,
  readEngine: ReadEngine,
): Promise<AwsResponse | undefined> {
  const requestFault = findRequestFault(request);
  if (requestFault) return createValidationResponse(requestFault);
  const keyFaults = await Promise.all(
    listActions(request).map((action) => findIndexKeyFault(action, readEngine)),
  );
  const keyFault = keyFaults.find((fault) => fault !== undefined);
  if (keyFault === undefined) return undefined;
  return request.TransactItems
    ? cancelTransaction(request, keyFaults, readEngine)
    : createValidationResponse(keyFault.message);
}

/**
 * DynamoDB's API reference lists an index key that is too large among the reasons of a cancellation.
 *
 * The other items need their own reasons: a duplicate event shows as the failed condition of its
 * inbox row, and must not become a dead letter. So the engine gets the transaction, with a check
 * that always fails in place of each write at fault.
 *
 * @see https://docs.aws.amazon.com/amazondynamodb/latest/APIReference/API_TransactWriteItems.html
 */
async function cancelTransaction(
  request: Params,
  faults: readonly (IndexKeyFault | undefined)[],
  readEngine: ReadEngine,
): Promise<AwsResponse> {
  const ConditionExpression = "attribute_exists(a) AND attribute_not_exists(a)";
  const TransactItems = asRecords(request.TransactItems).map((item, at) => {
    const row = faults[at]?.row;
    return row ? { ConditionCheck: { ...row, ConditionExpression } } : item;
  });
  const { CancellationReasons } = await readEngine("TransactWriteItems", { TransactItems });
  const reasons = asRecords(CancellationReasons);
  return createResponseWithReasons(
    faults.map((fault, at) =>
      fault ? { Code: "ValidationError", Message: fault.message } : reasons[at],
    ),
  );
}

/** The parameters for each item of a transaction, for each Put of a batch, or of a single call. */
function listActions(request: Params): Params[] {
  const { TransactItems, RequestItems } = request;
  if (TransactItems)
    return asRecords(TransactItems).map(({ Put, Update }) => asObject(Put ?? Update));
  if (!RequestItems) return [request];
  return Object.entries(asObject(RequestItems)).flatMap(([TableName, writes]) =>
    asRecords(writes).map(({ PutRequest }) => ({ TableName, ...asObject(PutRequest) })),
  );
}

const createValidationResponse = (message: string): AwsResponse =>
  createErrorResponse("dynamodb", { status: 400, code: "ValidationException", message });
