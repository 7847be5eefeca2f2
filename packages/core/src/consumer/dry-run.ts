import { printable } from "../base/text.ts";
import type { Clock, TimeLeft } from "../base/time.ts";
import { createBatchedRowReader, type RowReading } from "../dynamodb/read-row.ts";
import { type QueueMessage, withLabel } from "../messages/attributes.ts";
import type { Recorder } from "../recording/record.ts";
import { type Preparing, prepare } from "./prepare.ts";

/** The API invokes the consumer with this to check a corrected dead letter. */
export interface DryRunRequest {
  readonly todokeDryRun: QueueMessage;
}

/** The sweeper invokes the consumer with this to learn which dead letters are recorded by now. */
export interface AreRecordedRequest {
  readonly todokeAreRecorded: readonly QueueMessage[];
}

export const isDryRun = (event: unknown): event is DryRunRequest | AreRecordedRequest =>
  typeof event === "object" &&
  event !== null &&
  ("todokeDryRun" in event || "todokeAreRecorded" in event);

type Consumer = Preparing & RowReading & { readonly clock: Clock; readonly recorder: Recorder };

/** Answers a request of the API or the sweeper about messages. It writes and publishes nothing. */
export async function dryRun(
  request: DryRunRequest | AreRecordedRequest,
  timeLeft: TimeLeft,
  consumer: Consumer,
) {
  return "todokeDryRun" in request
    ? { events: await checkMessage(request.todokeDryRun, timeLeft, consumer) }
    : { recorded: await areRecorded(request.todokeAreRecorded, timeLeft, consumer) };
}

function prepareEvents(message: QueueMessage, consumer: Consumer) {
  const attributes = { ApproximateReceiveCount: "1" };
  // Both requests are about dead letters, so the message is labelled as a redrive. Otherwise it
  // could be refused for a chain that is too long, although a redrive starts that count again.
  const redrive = withLabel(message, { source_message_id: "dry-run" });
  const record = { ...redrive, messageId: "dry-run", eventSourceARN: "", attributes };
  return prepare(record, consumer.clock(), consumer).map(({ content }) => content);
}

/** The timeout of `load()`. It is short, because an operator waits for the response. */
const LOAD_MILLISECONDS = 3_000;

/**
 * Runs the schema and the definition on a message, including `load()`. It writes
 * nothing, so it cannot see what depends on a transaction, such as `row_missing`. An event that would
 * be retried counts as valid.
 */
function checkMessage(message: QueueMessage, timeLeft: TimeLeft, consumer: Consumer) {
  const readRow = createBatchedRowReader(consumer, timeLeft);
  const events = prepareEvents(message, consumer).map(async (content) => {
    if (content.kind === "ignored") return { result: "ignored" };
    const { eventId, eventType } = "event" in content ? content.event : content;
    const names = { event_id: eventId, event_type: eventType };
    const final =
      content.kind === "unloaded"
        ? (await content.load(readRow, LOAD_MILLISECONDS)).result
        : (content.kind === "prepared" && (await content.startedWork)) || content;
    if (final.kind !== "refused") return { result: "valid", ...names };
    const detail = printable(final.detail, 1_000);
    return { result: "refused", ...names, reason: final.reason, detail };
  });
  return Promise.all(events);
}

/** @returns for each message, whether all its events are recorded with this very content */
async function areRecorded(
  messages: readonly QueueMessage[],
  timeLeft: TimeLeft,
  consumer: Consumer,
): Promise<boolean[]> {
  const byMessage = messages.map((message) =>
    prepareEvents(message, consumer)
      .filter(({ kind }) => kind !== "ignored")
      .map((content) => ("event" in content ? content.event : undefined)),
  );
  const valid = byMessage.flat().filter((event) => event !== undefined);
  const outcomes = await consumer.recorder.findDuplicates(valid, timeLeft);
  const kinds = new Map(valid.map((event, index) => [event, outcomes[index]?.kind]));
  const isRecorded = (event: (typeof valid)[number] | undefined) => {
    const kind = event && kinds.get(event);
    return kind === "duplicate" || kind === "already-applied" || kind === "superseded";
  };
  return byMessage.map((events) => events.length > 0 && events.every(isRecorded));
}
