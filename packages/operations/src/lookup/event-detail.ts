import { GetItemCommand } from "@aws-sdk/client-dynamodb";
import { rawJSON } from "@todoke/core/base/json";
import { messageAttributes } from "@todoke/core/definition/notification";
import { type Item, toItem, toUnrounded } from "@todoke/core/dynamodb/attribute-value";
import { type InboxRow, readRow, type WrittenRow } from "@todoke/core/inbox/row";
import { type ActionOnEvent, findActionsOnEvent } from "@todoke/core/ops/by-event";
import { isNumberValue } from "@todoke/core/values/plain-data";
import pMap from "p-map";
import { countResponseBytes } from "../base/answer-size.ts";
import type { HealthContext } from "../base/context.ts";
import { ApiProblem } from "../base/problem.ts";
import { type Caller, hasRole } from "../contract/caller.ts";
import type * as c from "../contract.ts";
import { readDeadLettersOfEvent } from "../dead-letters/search.ts";
import { indentJson, readReceipts, readStoredRow } from "../events/events.ts";
import { readTimersOfEvent } from "../events/timers.ts";
import { toEvent } from "../events/view.ts";

/**
 * Reads one event with its timeline, and for operators its payload.
 *
 * @throws ApiProblem `not_found` if it has no inbox row, receipt or audit row
 */
export async function viewEvent(
  eventId: string,
  { include }: { readonly include?: "receipt" | undefined },
  caller: Caller,
  context: HealthContext,
): Promise<c.EventDetail> {
  const [item, entries, dead_letters] = await Promise.all([
    readStoredRow(eventId, context),
    findActionsOnEvent(eventId, context),
    readDeadLettersOfEvent(eventId, caller, context),
  ]);
  const common = { event_id: eventId, dead_letters, log_url: buildLogUrl(context, eventId) };
  // Only on request: existing scripts expect 404 for an expired event, not a response without
  // `event`.
  const [receipt] = item || include !== "receipt" ? [] : await readReceipts([eventId], context);
  // The event may have been recorded between the two reads. It has not expired then.
  const current = receipt ? await readStoredRow(eventId, context) : item;
  if (current === undefined) {
    if (receipt === undefined && entries.length === 0) throw new ApiProblem("not_found");
    // A `marked` receipt is from `todoke mark-applied`, so its event was never recorded here.
    const recorded: c.Step[] =
      receipt && !receipt.marked ? [{ kind: "recorded", at: receipt.recorded_at }] : [];
    return {
      ...common,
      receipt,
      timeline: insertRecording(recorded, buildOtherSteps(undefined, entries)),
    };
  }
  const row = readRow(current);
  return {
    ...common,
    event: toEvent(row, context.clock()),
    timeline: insertRecording(toRecordingSteps(row), buildOtherSteps(row, entries)),
    timers: await readTimersOfEvent(row, context),
    source: { message_id: row.source.message_id, trace_id: row.source.trace_id },
    // Saves the reads of business rows that a viewer would not get.
    payload: hasRole(caller, "operator") ? await readPayload(row, current, context) : undefined,
  };
}

/** An event can name 99 business rows of 400 KB, and Lambda answers at most 6 MB. */
const PAYLOAD_BYTES = 5_000_000;
/** Indenting can multiply the size of nested JSON. Above this length it is not indented. */
const MAX_INDENTED_LENGTH = 500_000;

async function readPayload(
  row: InboxRow,
  item: Item,
  context: HealthContext,
): Promise<c.EventPayload> {
  const { event_id: eventId, event_type: eventType = "", notification } = row;
  const indented = indentJson(notification?.body ?? "");
  const payload = {
    notification: notification && {
      subject: notification.subject,
      body: indented.length > MAX_INDENTED_LENGTH ? notification.body : indented,
      attributes: messageAttributes({ eventId, eventType }, notification),
    },
    group_id: row.source.group_id,
    raw: formatItem(item),
  };
  let bytesLeft = PAYLOAD_BYTES - countResponseBytes(payload);
  const readIfItFits = async (written: WrittenRow): Promise<c.BusinessRow> => {
    const omitted = { ...toRowName(written), omitted: true };
    if (bytesLeft < 0) return omitted;
    const businessRow = await readBusinessRow(written, context);
    bytesLeft -= countResponseBytes(businessRow);
    return bytesLeft < 0 ? omitted : businessRow;
  };
  return { ...payload, rows: await pMap(row.wrote, readIfItFits, { concurrency: 10 }) };
}

/** Reads one business row that {@link viewEvent} omitted. `index` counts from 0. */
export async function viewBusinessRow(
  eventId: string,
  index: number,
  context: HealthContext,
): Promise<c.BusinessRow> {
  const item = await readStoredRow(eventId, context);
  const written = item && readRow(item).wrote[index];
  if (written === undefined) throw new ApiProblem("not_found");
  return readBusinessRow(written, context);
}

const toRowName = (row: WrittenRow): c.BusinessRow => ({
  table: row.table,
  key: formatBusinessKey(row),
});

/** A key as the page shows it, and as search finds it. */
export function formatBusinessKey({ key }: WrittenRow): string {
  // DynamoDB returns the attributes of a key in any order.
  const names = Object.keys(key).toSorted();
  return names.map((name) => String(key[name])).join(" / ");
}

async function readBusinessRow(
  written: WrittenRow,
  { dynamodb }: HealthContext,
): Promise<c.BusinessRow> {
  const { table, key } = written;
  try {
    const { Item } = await dynamodb.send(
      new GetItemCommand({ TableName: table, Key: toItem(key, table) }),
    );
    return { ...toRowName(written), item: Item && formatItem(Item) };
  } catch {
    // An unavailable or deleted table must not hide the rest of the event.
    return { ...toRowName(written), unreadable: true };
  }
}

function formatItem(item: Item): string {
  const toJson = (_: string, value: unknown) => {
    if (typeof value === "bigint" || isNumberValue(value)) return rawJSON(String(value));
    if (value instanceof Uint8Array) return Buffer.from(value).toString("base64");
    return value instanceof Set ? [...value] : value;
  };
  const indented = JSON.stringify(toUnrounded(item), toJson, 2);
  return indented.length > MAX_INDENTED_LENGTH
    ? JSON.stringify(toUnrounded(item), toJson)
    : indented;
}

/**
 * The consumer's log in AWS's console, or only the lines of one event.
 *
 * @see https://docs.aws.amazon.com/AmazonCloudWatch/latest/logs/FilterAndPatternSyntax.html
 */
export function buildLogUrl(context: HealthContext, eventId?: string): string | undefined {
  if (context.settings.logs === undefined) return undefined;
  const { region, group } = context.settings.logs;
  // The console encodes its fragment twice, with `$` for `%`.
  const encode = (text: string) =>
    encodeURIComponent(encodeURIComponent(text)).replaceAll("%", "$");
  const page = `https://${region}.console.aws.amazon.com/cloudwatch/home?region=${region}`;
  const url = `${page}#logsV2:log-groups/log-group/${encode(group)}`;
  if (eventId === undefined) return url;
  const filter = encode(`?filterPattern=${encodeURIComponent(JSON.stringify(eventId))}`);
  return `${url}/log-events${filter}`;
}

/**
 * Builds all steps but the recording, oldest first. If a manual action overwrote a state of the
 * inbox row, its audit row holds that state as `before`.
 */
function buildOtherSteps(row: InboxRow | undefined, entries: readonly ActionOnEvent[]): c.Step[] {
  // A job also has a row for an event that it skipped. That row has overwritten nothing.
  const applied = entries.filter(({ action, before }) => action !== "event.republish" || before);
  const past = applied.flatMap((entry) => [
    ...(entry.before ? toPublishingSteps(entry.before) : []),
    toActionStep(entry),
  ]);
  // An event that was erased while pending has `no_notification`, but was not recorded that way.
  const wasErasedWhilePending = applied.some(
    ({ action, before }) => action === "event.erase" && before,
  );
  const present = row && !wasErasedWhilePending ? toPublishingSteps(row) : [];
  // "~" sorts after every time, so a step without a time comes last.
  return [...past, ...present].toSorted((a, b) => ((a.at ?? "~") < (b.at ?? "~") ? -1 : 1));
}

function toActionStep(entry: ActionOnEvent): c.Step {
  const { at, action, actor, reason, job_id, subscriber, message_id, outcome } = entry;
  const publishing_failed = entry.publishing_failed ?? (outcome === "still_pending" || undefined);
  return {
    kind: "action",
    at,
    action,
    actor,
    reason,
    job_id,
    subscriber,
    message_id,
    publishing_failed,
  };
}

function toRecordingSteps(row: InboxRow): c.Step[] {
  const { envelope, receive_count, received_at: at } = row.source;
  return [
    ...(envelope ? [{ kind: "received" as const, at, envelope, receive_count }] : []),
    { kind: "recorded", at: row.recorded_at },
  ];
}

/**
 * Only an action on a dead letter can come before the recording, such as the redrive that has
 * caused it. All other steps follow it, even if the clocks of two functions disagree.
 */
function insertRecording(recording: readonly c.Step[], steps: readonly c.Step[]): c.Step[] {
  const recordedAt = recording.at(-1)?.at ?? "";
  const isEarlier = (step: c.Step) =>
    step.kind === "action" &&
    step.action.startsWith("dead_letters.") &&
    (step.at ?? "~") <= recordedAt;
  return [...steps.filter(isEarlier), ...recording, ...steps.filter((step) => !isEarlier(step))];
}

/** The steps for a row's publishing state. */
function toPublishingSteps(row: Partial<InboxRow>): c.Step[] {
  const { attempts, due_at, parked_at, sent_at, sent_by, message_id, ttl } = row;
  const facts = { attempts, last_error: row.last_error };
  if (row.status === "sent") {
    const final: c.Step = row.no_notification
      ? { kind: "no_notification", at: row.recorded_at }
      : { kind: "sent", at: sent_at, ...facts, sent_by, message_id };
    const expiry = new Date((ttl ?? Number.NaN) * 1_000);
    const isDate = !Number.isNaN(expiry.getTime());
    return isDate ? [final, { kind: "expires", at: expiry.toISOString() }] : [final];
  }
  if (parked_at !== undefined) return [{ kind: "parked", at: parked_at, ...facts }];
  return due_at === undefined ? [] : [{ kind: "due", at: due_at, ...facts }];
}
