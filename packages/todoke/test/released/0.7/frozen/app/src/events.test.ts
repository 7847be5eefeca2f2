import assert from "node:assert/strict";
import { signedRequest, type TableInput, type TokenRequestOptions, trySubscriber } from "todoke/test";
import { WriteRefused } from "todoke/subscriber";
import { shapeOf } from "./shapes.ts";

// Requests with a token.

const token = "a-token-only-for-tests";
const options: TokenRequestOptions = { token, id: "G-1", body: { object_kind: "push" }, url: undefined };
const { headers } = signedRequest("gitlab", options);
assert.deepEqual([headers.get("x-gitlab-token"), headers.get("idempotency-key")], [token, "G-1"]);
assert.equal(signedRequest("payjp", { token, body: {} }).headers.get("x-payjp-webhook-token"), token);

// The reason of a refusal.

assert.equal(new WriteRefused("Too many", { reason: "over_limit" }).reason, "over_limit");

// A handler that throws its stored refusal again gets another try of the rows.

const Rows: TableInput = { fields: { pk: "string" }, primaryIndex: { hashKey: "pk", rangeKey: undefined } };
const reasons: unknown[] = [];
const { outcome, rows } = await trySubscriber(
  {
    async on(_, { once, send, attempt }) {
      const ConditionExpression = attempt === 1 ? "attribute_exists(pk)" : "attribute_not_exists(pk)";
      const Update = { TableName: "Rows", Key: { pk: "stock" }, UpdateExpression: "ADD taken :one", ConditionExpression, ExpressionAttributeValues: { ":one": 1 } };
      await once([{ Update }]).catch(async (error: unknown) => {
        reasons.push(error instanceof WriteRefused && error.reason);
        await send(shapeOf("quote.asked"), { id: "reorder" });
        throw error;
      });
    },
  },
  { eventId: "O-1", eventType: "order.placed", body: {} },
  { tables: { Rows }, deliveries: 2, rows: undefined },
);
assert.deepEqual([outcome, reasons, rows], ["done", ["row_missing"], [{ pk: "stock", taken: 1 }]]);
