import { findPackageJSON } from "node:module";
import { dirname, join } from "node:path";
import type { DatabaseSync } from "node:sqlite";
import { pathToFileURL } from "node:url";
import type { BuildAppOptions } from "fauxqs";

// Corrects fauxqs where it differs from SQS and Todoke relies on SQS's behaviour. fauxqs takes its
// stores as an option but does not export their classes. Its version is therefore pinned, and
// messaging.test.ts tests each correction.

type Stores = NonNullable<BuildAppOptions["stores"]>;
type SqsStore = Stores["sqsStore"];
type SqsQueue = ReturnType<SqsStore["createQueue"]>;
type PersistenceManager = NonNullable<SqsStore["persistence"]>;
/** Without its private members. */
type Persistence = Pick<PersistenceManager, keyof PersistenceManager>;

const home = dirname(findPackageJSON("fauxqs", import.meta.url) ?? "");
const load = (file: string) => import(pathToFileURL(join(home, "dist", file)).href);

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
  acceptAllOfUnicode(types.INVALID_MESSAGE_BODY_CHAR);
  class WholeGroupsStore extends sqs.SqsStore {
    override createQueue(...definition: Parameters<SqsStore["createQueue"]>): SqsQueue {
      const queue = super.createQueue(...definition);
      if (queue.isFifo()) handOutWholeGroups(queue);
      return queue;
    }
  }
  const sqsStore = new WholeGroupsStore();
  const stores = { sqsStore, snsStore: new SnsStore(), s3Store: new S3Store() };
  if (directory === undefined) return { ...stores, close: () => {} };
  const persistence = await openFiles(directory);
  persistence.loadSqsAndSns(sqsStore, stores.snsStore);
  for (const one of [sqsStore, stores.snsStore, ...sqsStore.allQueues()]) {
    Object.assign(one, { persistence });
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
  const free = "UPDATE sqs_messages SET receipt_handle = NULL, visibility_deadline = NULL";
  // Messages that a killed run had received become visible at once.
  db.exec(free);
  // The original also clears the receive count, which fails because that column is NOT NULL.
  const freeOne = db.prepare(`${free} WHERE message_id = ?`);
  persistence.updateMessageReady = (messageId) => {
    freeOne.run(messageId);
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
 * Returns several messages of one message group in one receive, as SQS does. fauxqs returns one, so
 * no batch would hold two events whose order matters. It also reverses the order of messages that
 * become visible again.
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
  // Dequeues repeatedly, ignoring the group locks that this same receive has taken.
  queue.dequeue = (max, ...others) => {
    queue.processTimers();
    const before = queue.fifoLockedGroups;
    const locks = new Map(before);
    const taken: ReturnType<typeof dequeue> = [];
    // No timers during a receive: with a visibility timeout of 0 it would take a message twice.
    queue.processTimers = () => {};
    while (taken.length < max) {
      queue.fifoLockedGroups = new Map(before);
      const more = dequeue(max - taken.length, ...others);
      for (const [group, count] of queue.fifoLockedGroups) {
        const added = count - (before.get(group) ?? 0);
        locks.set(group, (locks.get(group) ?? 0) + added);
      }
      if (more.length === 0) break;
      taken.push(...more);
    }
    queue.processTimers = processAndSort;
    queue.fifoLockedGroups = locks;
    return taken;
  };
}
