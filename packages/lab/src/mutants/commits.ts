import type { TransactionState } from "@todoke/core/consumer/result";
import { deriveStampKey } from "../domain.ts";
import { createStampOrigin } from "../explore/postgres.ts";
import type { Decorators } from "../wiring.ts";
import { type Bug, defineBug } from "./bug.ts";

const GUARANTEE = "sent with the commit";

/** Changes what the consumer learns about a transaction that is still open. */
const treatOpenAs = (wrong: TransactionState): Decorators => ({
  database: (real) => ({
    async readStates(stamps, milliseconds) {
      const states = await real.readStates(stamps, milliseconds);
      if ("error" in states) return states;
      return new Map(
        [...states].map(([stamp, state]) => [stamp, state === "open" ? wrong : state]),
      );
    },
  }),
});

/** Planted bugs in `send` with `tx`. */
export const commitBugs: readonly Bug[] = [
  defineBug("does not check the producer's commit", GUARANTEE, "rolled back", {
    database: () => ({
      readStates: async (stamps) => new Map(stamps.map(({ key }) => [key, "committed"])),
    }),
  }),
  defineBug(
    "takes a missing stamp for a rollback",
    GUARANTEE,
    "committed",
    treatOpenAs("rolled_back"),
  ),
  defineBug(
    "takes an open transaction for a commit",
    GUARANTEE,
    "rolled back",
    treatOpenAs("committed"),
  ),
  defineBug(
    "ignores the table that a stamp names",
    "nothing is dropped on a guess",
    "another table",
    {
      database: (real) => ({
        readStates: (stamps, milliseconds) =>
          real.readStates(
            stamps.map(({ key }) => ({ key })),
            milliseconds,
          ),
      }),
    },
  ),
  defineBug("keeps the stamp that the consumer has inserted", GUARANTEE, "rolled back", {
    database: (real) => ({
      async readStates(stamps, milliseconds) {
        const states = await real.readStates(stamps, milliseconds);
        for (const [stamp, state] of "error" in states ? [] : states) {
          if (state !== "rolled_back") continue;
          const tx = real.begin("shared");
          await tx.insertStamp(stamp, "").catch(() => undefined);
          await tx.end("commit");
        }
        return states;
      },
    }),
  }),
  defineBug("sends before it inserts the stamp", GUARANTEE, "committed", {
    producer: (real) => ({
      send: (tx, stamp, toEvents, send) =>
        real.send(
          { ...tx, insertStamp: async () => createStampOrigin("shared") },
          stamp,
          toEvents,
          async (events) => {
            await send(events);
            await tx.insertStamp(stamp, "");
          },
        ),
    }),
  }),
  defineBug(
    "does not abort the transaction after a failed send",
    GUARANTEE,
    "transaction without SQS",
    {
      producer: (real) => ({
        send: (tx, ...rest) => real.send({ ...tx, abort: async () => undefined }, ...rest),
      }),
    },
  ),
  defineBug("makes the stamp from the event's id", GUARANTEE, "second attempt", {
    producer: (real) => ({
      send: (tx, _, toEvents, send) =>
        real.send(tx, deriveStampKey(toEvents()[0]?.eventId ?? ""), toEvents, send),
    }),
  }),
];
