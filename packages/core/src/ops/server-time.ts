import { GetItemCommand } from "@aws-sdk/client-dynamodb";
import { asObject } from "../base/object.ts";
import { toInput } from "../dynamodb/requests.ts";
import { SweeperStateEntity } from "./sweeper-state.ts";
import type { OpsTable } from "./table.ts";

/**
 * Reads the time at AWS: the `Date` header of DynamoDB's response to one read.
 *
 * @returns epoch milliseconds, or NaN without that header
 */
export async function readServerTime({ dynamodb, tables }: OpsTable): Promise<number> {
  const get = new GetItemCommand(toInput(SweeperStateEntity.get({}), tables.Ops));
  let sentAt = Number.NaN;
  get.middlewareStack.add(
    (next) => async (args) => {
      const result = await next(args);
      // The SDK types it as unknown; over HTTP it is an HttpResponse, with lower-case names.
      const { date } = asObject(asObject(result.response).headers);
      sentAt = Date.parse(String(date ?? ""));
      return result;
    },
    { step: "deserialize" },
  );
  await dynamodb.send(get);
  return sentAt;
}
