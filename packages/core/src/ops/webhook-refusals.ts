// The requests that webhooks have refused, as the sweeper has read them from CloudWatch.

import type { CallOptions } from "../dynamodb/requests.ts";
import type { WebhooksColumns } from "./columns.ts";
import { flags } from "./kinds.ts";
import { getOpsRow, putFlag } from "./store.ts";
import type { GetOptions, OpsTable } from "./table.ts";

export const readWebhookRefusals = (
  table: OpsTable,
  options?: GetOptions,
): Promise<WebhooksColumns | undefined> => getOpsRow(flags.webhooks, table, options);

export const saveWebhookRefusals = (
  refusals: WebhooksColumns,
  table: OpsTable,
  options?: CallOptions,
): Promise<void> => putFlag(flags.webhooks, refusals, table, options);
