import { AsyncLocalStorage } from "node:async_hooks";
import { findPackageJSON } from "node:module";
import { dirname, join } from "node:path";
import type { DatabaseSync } from "node:sqlite";
import { pathToFileURL } from "node:url";
import type {
  ReceiveMessageRequest,
  ReceiveMessageResult,
  SendMessageRequest,
} from "@aws-sdk/client-sqs";
import { isJsonObject, parseJson } from "@todoke/core/base/json";
import { asObject } from "@todoke/core/base/object";
import type { BuildAppOptions } from "fauxqs";

// Corrects fauxqs, the local engine for SQS and SNS, where it differs from SQS and Todoke relies on
// SQS's behaviour. fauxqs takes its stores as an option but does not export their classes. Its
// version is therefore pinned, and messaging.test.ts tests each correction.

type Stores = NonNullable<BuildAppOptions["stores"]>;
type SqsStore = Stores["sqsStore"];
export type SqsQueue = ReturnType<SqsStore["createQueue"]>;
type PersistenceManager = NonNullable<SqsStore["persistence"]>;
/** Without its private members. */
type Persistence = Pick<PersistenceManager, keyof PersistenceManager>;
type Md5OfAttributes = (attributes: object) => string;

const fauxqsFolder = dirname(findPackageJSON("fauxqs", import.meta.url) ?? "");
const load = (file: string) => import(pathToFileURL(join(fauxqsFolder, "dist", file)).href);

/**
 * @param directory where messages are kept over restarts; without it, in memory
 * @returns what `buildApp` takes, and how to close the files behind it
 */
export async function openStores(
  directory: string | undefined,
): Promise<Stores & { close(): void }> {
  const sqs: { SqsStore: new () => SqsStore } = await load("sqs/sqsStore.js");
  const { SnsStore }: { SnsStore: new () => Stores["snsStore"] } = await load("sns/snsStore.js");
  const { S3Store }: { S3Store: new () => Stores["s3Store"] } = await load("s3/s3Store.js");
  const types: { INVALID_MESSAGE_BODY_CHAR: RegExp } = await load("sqs/sqsTypes.js");
  const { md5OfMessageAttributes }: { md5OfMessageAttributes: Md5OfAttributes } =
    await load("common/md5.js");
  acceptAllOfUnicode(types.INVALID_MESSAGE_BODY_CHAR);
  class CorrectedStore extends sqs.SqsStore {
    override createQueue(...definition: Parameters<SqsStore["createQueue"]>): SqsQueue {
      const queue = super.createQueue(...definition);
      if (queue.isFifo()) handOutWholeGroups(queue);
      else keepGroups(queue);
      correctArrivals(queue, md5OfMessageAttributes);
      keepTraceHeaders(queue);
      countExpiredAsVisible(queue);
      rememberChangedVisibility(queue);
      return queue;
    }
  }
  const sqsStore = new CorrectedStore();
  const stores = { sqsStore, snsStore: unescapeFilters(new SnsStore()), s3Store: new S3Store() };
  if (directory === undefined) return { ...stores, close: () => {} };
  const persistence = await openFiles(directory);
  persistence.loadSqsAndSns(sqsStore, stores.snsStore);
  for (const store of [sqsStore, stores.snsStore, ...sqsStore.allQueues()]) {
    Object.assign(store, { persistence });
  }
  return { ...stores, close: () => persistence.close() };
}

async function openFiles(directory: string): Promise<Persistence> {
  type Open = new (directory: string) => Persistence & { readonly db: DatabaseSync };
  const { PersistenceManager }: { PersistenceManager: Open } = await load("persistence.js");
  const persistence = new PersistenceManager(directory);
  const { db } = persistence;
  // Waiting for the disk after every message doubles the time of a run. A killed process still
  // loses nothing; a power failure may lose the last writes.
  // https://www.sqlite.org/pragma.html#pragma_synchronous
  db.exec("PRAGMA synchronous = NORMAL");
  const releaseAllSql = "UPDATE sqs_messages SET receipt_handle = NULL, visibility_deadline = NULL";
  // Messages that a killed run had received become visible at once.
  db.exec(releaseAllSql);
  // The original also clears the receive count, which fails because that column is NOT NULL.
  const releaseMessage = db.prepare(`${releaseAllSql} WHERE message_id = ?`);
  persistence.updateMessageReady = (messageId) => {
    releaseMessage.run(messageId);
  };
  // To store tags, the original replaces the queue's row, and SQLite then deletes its stored messages.
  // They would stay in memory, and be missing after the next restart.
  const insertQueue = persistence.insertQueue.bind(persistence);
  const setTags = db.prepare("UPDATE sqs_queues SET tags = ? WHERE name = ?");
  persistence.insertQueue = (queue) => {
    const { changes } = setTags.run(JSON.stringify(Object.fromEntries(queue.tags)), queue.name);
    if (changes === 0) insertQueue(queue);
  };
  return persistence;
}

/**
 * fauxqs refuses characters above U+FFFF, such as 𠮷 in a customer's name. SQS accepts them.
 *
 * @see https://docs.aws.amazon.com/AWSSimpleQueueService/latest/APIReference/API_SendMessage.html
 */
function acceptAllOfUnicode(rule: RegExp): void {
  const refused = /[^\t\n\r\u{20}-\u{d7ff}\u{e000}-\u{fffd}\u{10000}-\u{10ffff}]/u;
  rule.test = (body) => refused.test(body);
}

/**
 * In a filter on attributes, SNS needs `\` and `"` escaped twice. fauxqs needs only JSON's escape.
 *
 * @see https://docs.aws.amazon.com/sns/latest/dg/subscription-filter-policy-constraints.html
 */
function unescapeFilters(store: Stores["snsStore"]): Stores["snsStore"] {
  const getSubscription = store.getSubscription.bind(store);
  const unescapeText = (_: string, value: unknown) => {
    if (typeof value !== "string") return value;
    // No attribute has the character U+0000, so a text that is escaped once matches nothing.
    return value.replace(/\\([\\"])|[\\"]/g, (_, character = "\0") => character);
  };
  store.getSubscription = (arn) => {
    const subscription = getSubscription(arn);
    const { FilterPolicy = "", FilterPolicyScope } = subscription?.attributes ?? {};
    // fauxqs matches with this cache, and clears it when the filter changes.
    const needsCache = subscription && subscription.parsedFilterPolicy === undefined;
    if (needsCache && FilterPolicyScope !== "MessageBody" && isJsonObject(parseJson(FilterPolicy)))
      subscription.parsedFilterPolicy = JSON.parse(FilterPolicy, unescapeText);
    return subscription;
  };
  return store;
}

/**
 * Two differences in dead-letter queues:
 *
 * - fauxqs adds attributes with an error to a message that SNS could not deliver. AWS adds none, as
 *   the snapshots of `test_redrive_policy_sqs_queue_subscription` in LocalStack show.
 * - A message that is moved to a FIFO queue goes to the end of its group, and its time is reset.
 *
 * @see https://docs.aws.amazon.com/AWSSimpleQueueService/latest/SQSDeveloperGuide/setting-up-dead-letter-queue-retention.html
 */
function correctArrivals(queue: SqsQueue, md5Of: Md5OfAttributes): void {
  const enqueue = queue.enqueue.bind(queue);
  queue.enqueue = (message) => {
    if ("AWS.SNS.TopicARN" in message.messageAttributes) {
      const published = Object.entries(message.messageAttributes).filter(
        ([name]) => !/^(RequestID|ErrorCode|ErrorMessage|AWS\.SNS\..*)$/.test(name),
      );
      message.messageAttributes = Object.fromEntries(published);
      message.md5OfMessageAttributes = md5Of(message.messageAttributes);
    }
    if (queue.isFifo() && message.deadLetterSourceArn !== undefined) {
      message.sequenceNumber = queue.nextSequenceNumber();
      message.sentTimestamp = Date.now();
    }
    enqueue(message);
  };
}

type Sent = Pick<SendMessageRequest, "MessageBody" | "MessageGroupId">;

/** The messages of the running SendMessage or SendMessageBatch that are not in their queue yet. */
const sending = new AsyncLocalStorage<Sent[]>();

/** Handles a request so that {@link keepGroups} finds its messages. */
export function withSentMessages(request: unknown, handle: () => void): void {
  const { Entries } = asObject(request);
  sending.run(Array.isArray(Entries) ? [...Entries] : [asObject(request)], handle);
}

/**
 * fauxqs drops the group of a message on a standard queue. SQS uses it for fair queues, and delivers it.
 *
 * @see https://docs.aws.amazon.com/AWSSimpleQueueService/latest/APIReference/API_SendMessage.html
 */
function keepGroups(queue: SqsQueue): void {
  const enqueue = queue.enqueue.bind(queue);
  queue.enqueue = (message) => {
    const remaining = sending.getStore() ?? [];
    const index = remaining.findIndex(({ MessageBody }) => MessageBody === message.body);
    const [sent] = index === -1 ? [] : remaining.splice(index, 1);
    if (sent?.MessageGroupId) message.messageGroupId = sent.MessageGroupId;
    enqueue(message);
  };
}

/** The header `X-Amzn-Trace-Id` of the running request. */
export const requestTrace = new AsyncLocalStorage<string | undefined>();

/** The trace header of each message. The headers do not survive a restart. */
const traceHeaders = new WeakMap<object, string>();

/**
 * SQS stores the trace header of the request that sent or published a message. Lambda finds loops by it.
 *
 * @see https://docs.aws.amazon.com/lambda/latest/dg/invocation-recursion.html
 */
function keepTraceHeaders(queue: SqsQueue): void {
  const enqueue = queue.enqueue.bind(queue);
  queue.enqueue = (message) => {
    const header = requestTrace.getStore();
    if (header) traceHeaders.set(message, header);
    enqueue(message);
  };
}

/** fauxqs ends visibility timeouts only on a receive, so its counts would stay behind. */
function countExpiredAsVisible(queue: SqsQueue): void {
  const getAllAttributes = queue.getAllAttributes.bind(queue);
  queue.getAllAttributes = (names) => {
    queue.processTimers();
    return getAllAttributes(names);
  };
}

/** By the entry of one receive in `inflightMessages`. */
const changedVisibility = new WeakMap<object, number>();

/** @returns the seconds of the latest ChangeMessageVisibility since this receive */
export const getChangedVisibility = (inflight: object): number | undefined =>
  changedVisibility.get(inflight);

function rememberChangedVisibility(queue: SqsQueue): void {
  const changeVisibility = queue.changeVisibility.bind(queue);
  queue.changeVisibility = (receiptHandle, seconds) => {
    const inflight = queue.inflightMessages.get(receiptHandle);
    if (inflight) changedVisibility.set(inflight, seconds);
    changeVisibility(receiptHandle, seconds);
  };
}

/**
 * Adds two attributes to the messages of a ReceiveMessage response: `AWSTraceHeader`, and
 * `DeadLetterQueueSourceArn`. Only the second shows that SQS has moved a message, and from which
 * queue.
 *
 * @see https://docs.aws.amazon.com/AWSSimpleQueueService/latest/APIReference/API_ReceiveMessage.html
 */
export function addSystemAttributes(
  { sqsStore }: Stores,
  request: ReceiveMessageRequest,
  { Messages = [] }: ReceiveMessageResult,
): void {
  const { QueueUrl = "", AttributeNames = [], MessageSystemAttributeNames = [] } = request;
  const names = [...AttributeNames, ...MessageSystemAttributeNames];
  const isWanted = (name: string) =>
    names.some((requested) => requested === "All" || requested === name);
  for (const message of Messages) {
    const inflight = sqsStore.getQueue(QueueUrl)?.inflightMessages.get(message.ReceiptHandle ?? "");
    const added = Object.entries({
      AWSTraceHeader: inflight && traceHeaders.get(inflight.message),
      DeadLetterQueueSourceArn: inflight?.message.deadLetterSourceArn,
    }).filter(([name, value]) => value && isWanted(name));
    if (added.length > 0)
      message.Attributes = { ...message.Attributes, ...Object.fromEntries(added) };
  }
}

/**
 * Fills a receive from one message group before it takes the next, as SQS does. fauxqs returns one
 * message per group, so no batch would hold two events whose order matters. It also reverses the
 * order of messages that become visible again.
 *
 * @see https://docs.aws.amazon.com/AWSSimpleQueueService/latest/SQSDeveloperGuide/FIFO-queues-understanding-logic.html
 */
function handOutWholeGroups(queue: SqsQueue): void {
  const processTimers = queue.processTimers.bind(queue);
  const changeVisibility = queue.changeVisibility.bind(queue);
  const dequeue = queue.dequeue.bind(queue);
  const sort = () => {
    for (const group of queue.fifoMessages.values()) {
      group.sort((a, b) => Number(a.sequenceNumber) - Number(b.sequenceNumber));
    }
  };
  const processAndSort = () => {
    processTimers();
    sort();
  };
  queue.processTimers = processAndSort;
  queue.changeVisibility = (receiptHandle, seconds) => {
    changeVisibility(receiptHandle, seconds);
    sort();
  };
  // The original `dequeue` locks the group of the message that it returns. So it is called once for
  // each message, each time with the locks from before this receive. The new locks are summed up,
  // and set at the end.
  queue.dequeue = (max, ...others) => {
    queue.processTimers();
    const locksBeforeReceive = queue.fifoLockedGroups;
    const locksAfterReceive = new Map(locksBeforeReceive);
    const taken: ReturnType<typeof dequeue> = [];
    // No timers during a receive: with a visibility timeout of 0 it would take a message twice.
    queue.processTimers = () => {};
    while (taken.length < max) {
      queue.fifoLockedGroups = new Map(locksBeforeReceive);
      const next = dequeue(1, ...others);
      for (const [group, count] of queue.fifoLockedGroups) {
        const added = count - (locksBeforeReceive.get(group) ?? 0);
        locksAfterReceive.set(group, (locksAfterReceive.get(group) ?? 0) + added);
      }
      if (next.length === 0) break;
      taken.push(...next);
    }
    queue.processTimers = processAndSort;
    queue.fifoLockedGroups = locksAfterReceive;
    return taken;
  };
}
