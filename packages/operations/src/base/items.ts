import { isoTime } from "@todoke/core/base/time";
import type { TableClient } from "@todoke/core/dynamodb/handle";
import type { OperationsContext } from "./context.ts";

/**
 * A URL-safe id that sorts by time: the time and ten random characters. Two ids of the same
 * millisecond collide once in 10^15.
 */
export const createSortableId = ({
  clock,
  random,
}: Pick<OperationsContext, "clock" | "random">): string =>
  `${isoTime(clock())}-${Array.from({ length: 10 }, () => Math.floor(random() * 36).toString(36)).join("")}`;

/** @param tableName a subscriber's inbox */
export const toInboxClient = (context: OperationsContext, tableName: string): TableClient => ({
  ...context,
  tableName,
});
