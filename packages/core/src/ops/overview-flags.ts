// The single rows that every overview needs. They are of several kinds, so the batch is built by hand.

import type { Item } from "../dynamodb/attribute-value.ts";
import { type Alerts, AlertsEntity } from "./alerts.ts";
import { type ConsumerPause, ConsumerPauseEntity } from "./consumer-pause.ts";
import { toKey } from "./entities.ts";
import { flags } from "./kinds.ts";
import { findOpsItems, pickOpsRow, toOpsKey, toRow } from "./store.ts";
import { type SweeperState, SweeperStateEntity } from "./sweeper-state.ts";
import type { OpsTable } from "./table.ts";

export type OverviewFlags = Awaited<ReturnType<typeof readOverviewFlags>>;

/**
 * Reads all these rows with one call. The read is strongly consistent, so a pause shows at once. A
 * missing row is undefined.
 */
export async function readOverviewFlags(table: OpsTable) {
  const keys = {
    sweeper: toKey(SweeperStateEntity.get({})),
    consumerPause: toKey(ConsumerPauseEntity.get({})),
    alerts: toKey(AlertsEntity.get({})),
  };
  const { watch, consumerProgress, webhooks, ignoredTypes, rollbacks, definitions } = flags;
  const flagRows = [watch, consumerProgress, webhooks, ignoredTypes, rollbacks, definitions];
  const items = await findOpsItems([...Object.values(keys), ...flagRows.map(toOpsKey)], table);
  const pick = <Columns>(key: Item) => {
    const item = items.find(({ id }) => id?.S === key.id?.S);
    return item && toRow<Columns>(item);
  };
  return {
    sweeper: pick<SweeperState>(keys.sweeper),
    consumerPause: pick<ConsumerPause>(keys.consumerPause),
    alerts: pick<Alerts>(keys.alerts),
    watch: pickOpsRow(watch, items),
    consumerProgress: pickOpsRow(consumerProgress, items),
    webhooks: pickOpsRow(webhooks, items),
    ignoredTypes: pickOpsRow(ignoredTypes, items),
    rollbacks: pickOpsRow(rollbacks, items),
    definitions: pickOpsRow(definitions, items),
  };
}
