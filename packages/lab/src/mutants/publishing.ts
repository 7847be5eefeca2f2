import type { InboxRow } from "@todoke/core/inbox/row";
import { type BacklogOptions, createBacklog, type Mark } from "@todoke/core/publishing/backlog";
import type { EntryOutcome } from "@todoke/core/publishing/topic";
import { deletesMessagesIf, mapOutcomes, onPublish, onStatements } from "../decorators.ts";
import type { Decorators } from "../wiring.ts";
import { type Bug, bug } from "./bug.ts";

const ACKNOWLEDGED = "sent means acknowledged";
const OUTAGES = "outages are not the event's fault";

/** Changes what Todoke concludes from SNS's answer. */
const mapEntries = (
  change: (outcome: EntryOutcome, index: number, all: readonly EntryOutcome[]) => EntryOutcome,
): Decorators => ({
  topic: (real) => ({ publish: async (...given) => (await real.publish(...given)).map(change) }),
});

const acknowledges = (kind: EntryOutcome["kind"]) =>
  mapEntries((outcome) =>
    outcome.kind === kind ? { kind: "acknowledged", messageId: kind } : outcome,
  );

const refusesPermanently = (code: string) =>
  mapEntries((outcome) =>
    outcome.kind === "refused" && outcome.error.includes(code)
      ? { ...outcome, permanent: true }
      : outcome,
  );

const marksWith = (options: Pick<BacklogOptions, "retentionDays">): Decorators => ({
  backlog: (_, system) => ({
    markSent: (...given) =>
      createBacklog({ ...system(), tableName: "ProcessedEvents", ...options }).markSent(...given),
  }),
});

const ignoresKeep = (sender: Mark["sentBy"]): Decorators => ({
  backlog: (real) => ({
    markSent: (marks, timeLeft) =>
      real.markSent(
        marks.map((mark) => ({ ...mark, keep: mark.keep && mark.sentBy !== sender })),
        timeLeft,
      ),
  }),
});

const misreadsDuplicates = (columns: Partial<InboxRow>) =>
  mapOutcomes((outcome) =>
    outcome.kind === "duplicate"
      ? { ...outcome, stored: { ...outcome.stored, ...columns } }
      : outcome,
  );

export const publishingBugs: readonly Bug[] = [
  bug("marks before it publishes", ACKNOWLEDGED, "created", {
    publisher: (real, system) => ({
      async publish(groups, timeLeft) {
        await system().backlog.markSent(
          groups.flat().map((one) => ({ ...one, messageId: "none" })),
          timeLeft,
        );
        return real.publish(groups, timeLeft);
      },
    }),
  }),
  bug(
    "marks without a condition",
    "one direction",
    "created",
    onStatements(({ Statements }, send) =>
      send({
        Statements: Statements?.map((one) => ({
          ...one,
          Statement: one.Statement?.replace(/ AND [^?]*$/, ""),
        })),
      }),
    ),
  ),
  bug(
    "sets the ttl in milliseconds",
    "payloads expire",
    "created",
    marksWith({ retentionDays: 30_000 }),
  ),
  bug(
    "lets an inbox row expire after a week",
    "payloads expire",
    "created",
    marksWith({ retentionDays: 7 }),
  ),
  bug(
    "ignores keepForever in the consumer",
    "payloads expire",
    "documents",
    ignoresKeep("consumer"),
  ),
  bug("ignores keepForever in the sweeper", "payloads expire", "random", ignoresKeep("sweeper")),
  bug(
    "reads no statement's answer",
    "few duplicates",
    "two sweepers",
    onStatements(async (input, send) => ({
      Responses: (await send(input)).Responses?.map(() => ({})),
    })),
  ),
  bug("takes a refused entry for acknowledged", ACKNOWLEDGED, "created", acknowledges("refused")),
  bug(
    "takes a lost answer for an acknowledgement",
    ACKNOWLEDGED,
    "created",
    acknowledges("unknown"),
  ),
  bug(
    "reads PublishBatch's results by position",
    ACKNOWLEDGED,
    "created",
    onPublish(async (input, send) => {
      const { Successful, Failed } = await send(input);
      return {
        Failed,
        Successful: Successful?.map((one, index) => ({
          ...one,
          Id: input.PublishBatchRequestEntries?.[index]?.Id,
        })),
      };
    }),
  ),
  bug(
    "blames the topic for an entry that SNS refuses",
    "isolation",
    "refused by SNS",
    onPublish((input, send) =>
      send(input).catch(() => Promise.reject(new Error("The topic is down"))),
    ),
  ),
  bug(
    "forgets half of a request that SNS refuses",
    "isolation",
    "refused by SNS",
    mapEntries((outcome, index, all) =>
      all[0]?.kind === "refused" && index >= all.length / 2 ? { kind: "not-started" } : outcome,
    ),
  ),
  bug(
    "stops an event after a transient refusal",
    OUTAGES,
    "two sweepers",
    refusesPermanently("InternalError"),
  ),
  bug(
    "counts SenderFault for KMS throttling against the event",
    OUTAGES,
    "throttled by SNS",
    refusesPermanently("KMS"),
  ),
  bug(
    "publishes a sent event again",
    "few duplicates",
    "created",
    misreadsDuplicates({ status: "pending" }),
  ),
  bug(
    "ignores the stored notification",
    "identical notifications",
    "created",
    misreadsDuplicates({ notification: undefined }),
  ),
  bug("publishes a FIFO batch all at once", "isolation", "throttled in a group", {
    publisher: (real) => ({
      publish: (groups, timeLeft) =>
        real.publish(
          groups.flat().map((one) => [one]),
          timeLeft,
        ),
    }),
  }),
  bug(
    "leaves a FIFO event to the sweeper and continues its group",
    "isolation",
    "fifo",
    deletesMessagesIf(({ outcome }) => outcome.kind === "given-back" && outcome.recorded),
  ),
];
