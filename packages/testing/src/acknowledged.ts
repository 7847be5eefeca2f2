import { pass } from "@todoke/local/faults/gateway";
import { type BatchEntry, type Call, parsePublishEntries } from "@todoke/local/faults/wire";

/** One entry that SNS has acknowledged, with everything that was given to it. */
export interface AcknowledgedEntry extends BatchEntry {
  readonly eventId: string;
  readonly messageId: string;
  readonly subject: string | undefined;
}

/** Collects the entries that SNS accepted, in order, even if its response was lost. */
export function watchAcknowledged() {
  const entries: AcknowledgedEntry[] = [];
  return {
    all: entries,
    get ids() {
      return entries.map(({ eventId }) => eventId);
    },
    /** How often each event was published. */
    counts: () => {
      const counts: Record<string, number> = {};
      for (const { eventId } of entries) counts[eventId] = (counts[eventId] ?? 0) + 1;
      return counts;
    },
    clear: () => {
      entries.length = 0;
    },
    listener: (call: Call) => {
      entries.push(...parseAcknowledged(call));
      return pass;
    },
  };
}

function parseAcknowledged(call: Call): AcknowledgedEntry[] {
  if (call.operation !== "PublishBatch" || call.phase !== "response") return [];
  const responseXml = call.responseBody.toString("utf8");
  const pattern = /<Id>([^<]*)<\/Id><MessageId>([^<]*)<\/MessageId>/g;
  const messageIds = new Map(
    [...responseXml.matchAll(pattern)].map(([, id, message]) => [id, message]),
  );
  return parsePublishEntries(call).flatMap((entry, index) => {
    const messageId = messageIds.get(entry.id);
    if (messageId === undefined) return [];
    const subject = call.parsed[`PublishBatchRequestEntries.member.${index + 1}.Subject`];
    const eventId = entry.attributes.event_id ?? "";
    return { ...entry, eventId, messageId, subject: subject ? String(subject) : undefined };
  });
}
