import { mergeable } from "@todoke/core/definition/business-write";
import type { Operand } from "@todoke/core/definition/mergeable";
import type { PlannedWrite } from "@todoke/core/recording/plan";
import { isReceipt, mapEvents, onTransaction } from "../decorators.ts";
import { type Bug, defineBug } from "./bug.ts";

function keepLastAmount(write: PlannedWrite): PlannedWrite {
  if (write.mergeable === undefined) return write;
  const operands = write.mergeable.operands.map(
    (operand): Operand => (operand.keep === "sum" ? { ...operand, keep: "last" } : operand),
  );
  return { ...write, mergeable: { ...write.mergeable, operands } };
}

/** Planted bugs in merging the updates of one row. */
export const mergingBugs: readonly Bug[] = [
  defineBug(
    "adds only the last amount of a merged update",
    "atomic",
    "sales",
    mapEvents((event) => ({ ...event, writes: event.writes.map(keepLastAmount) })),
  ),
  defineBug(
    "writes one receipt for a merged transaction",
    "atomic",
    "sales",
    onTransaction(({ TransactItems = [] }, send) => {
      const dropped = TransactItems.filter(isReceipt).slice(1);
      return send({ TransactItems: TransactItems.filter((item) => !dropped.includes(item)) });
    }),
  ),
  defineBug("merges updates that are not marked", "independent of the batch", "one counter", {
    recorder: (real) => ({
      plan: (row, writes, ...rest) =>
        real.plan(
          row,
          writes.map((write) => mergeable(write)),
          ...rest,
        ),
    }),
  }),
];
