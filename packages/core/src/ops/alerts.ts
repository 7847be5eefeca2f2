// The problems for which the sweeper has sent an alert.
import { Entity, type EntityItem } from "electrodb";
import { isWritten } from "../dynamodb/conditions.ts";
import type { CallOptions } from "../dynamodb/requests.ts";
import { keyOfFlag, type Row, sendPut, toKey, withoutUndefined } from "./entities.ts";
import { getRowByKey } from "./store.ts";
import type { OpsTable } from "./table.ts";

export const AlertsEntity = new Entity({
  model: { service: "todoke", entity: "alerts", version: "1" },
  attributes: {
    /** Each write adds one. */
    version: { type: "number", required: true },
    /** The reported problems, as JSON. */
    problems: { type: "string", required: true },
    /** A run of the sweeper is sending alerts until this time, in epoch milliseconds. */
    busy_until: { type: "number", required: true },
    /** Why an alert is still waiting. */
    error: { type: "string" },
  },
  indexes: { byId: keyOfFlag("alerts") },
});

export type Alerts = Row<EntityItem<typeof AlertsEntity>>;

export const readAlerts = (table: OpsTable, options?: CallOptions): Promise<Alerts | undefined> =>
  getRowByKey(toKey(AlertsEntity.get({})), table, options);

/**
 * Saves `alerts` if the stored row has the previous `version`, or does not exist.
 *
 * @returns false if another run has written meanwhile
 */
export function saveAlerts(
  alerts: Alerts,
  table: OpsTable,
  options?: CallOptions,
): Promise<boolean> {
  const put = AlertsEntity.put(withoutUndefined(alerts)).where(
    ({ version }, { eq, notExists }) =>
      `${notExists(version)} OR ${eq(version, alerts.version - 1)}`,
  );
  return isWritten(sendPut(put, table, options));
}
