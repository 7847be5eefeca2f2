// A trial has no gateway, so its client applies the rules that DynamoDB has and the engine lacks.
import { Readable } from "node:stream";
import { json } from "node:stream/consumers";
import type { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { asObject } from "@todoke/core/base/object";
import { findRefusal } from "@todoke/local/faults/refusals";
import { type Params, parseBody } from "@todoke/local/faults/wire";

/**
 * Wraps the client's request handler, through which the app's own clients send too. The handler
 * gets a request as DynamoDB would: each value has its type, and an undefined one is left out.
 */
export function addDynamoDbRules({ config }: DynamoDBClient): void {
  const engine = config.requestHandler;
  config.requestHandler = {
    destroy: () => engine.destroy?.(),
    async handle(request, options) {
      const refusal = await findRefusal(parseRequest(request), async (operation, input) => {
        const body = JSON.stringify(input);
        const headers = {
          ...request.headers,
          "x-amz-target": request.headers["x-amz-target"].replace(/\w+$/, operation),
          "content-length": String(Buffer.byteLength(body)),
        };
        const { response } = await engine.handle({ ...request, headers, body }, options);
        return asObject(await json(response.body));
      });
      return refusal
        ? createResponse(refusal.status, parseBody("dynamodb", refusal.body))
        : engine.handle(request, options);
    },
  };
}

/** Older versions of the SDK have a text as the body. */
export const parseRequest = ({ body }: { readonly body: string | Uint8Array }): Params =>
  JSON.parse(typeof body === "string" ? body : new TextDecoder().decode(body));

export const createResponse = (statusCode: number, body: object) => ({
  response: { statusCode, headers: {}, body: Readable.from([Buffer.from(JSON.stringify(body))]) },
});
