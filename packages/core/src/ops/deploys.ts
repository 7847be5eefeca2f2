// When the consumer's code or configuration has changed.

import type { CallOptions } from "../dynamodb/requests.ts";
import type { DeployColumns } from "./columns.ts";
import { kinds } from "./kinds.ts";
import { putOpsItem, queryOpsRows, toOpsItem } from "./store.ts";
import type { OpsTable } from "./table.ts";

/** The last 200, newest first. */
export async function listDeploys(table: OpsTable): Promise<DeployColumns[]> {
  const { rows } = await queryOpsRows(kinds.deploy, table, { limit: 200, isDescending: true });
  return rows.map(({ at, code_sha256 }) => ({ at, code_sha256 }));
}

/** @param now epoch milliseconds */
export async function saveDeploy(
  deploy: DeployColumns,
  now: number,
  table: OpsTable,
  options?: CallOptions,
): Promise<void> {
  await putOpsItem(toOpsItem(kinds.deploy.row(deploy.at), deploy, now), table, options);
}
