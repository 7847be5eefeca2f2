// A run of the local system can leave out a subscriber, which then gets none of that run's
// notifications. That is intended, so the sweeper's check for missed notifications must not report
// them in a later run.
import { ListQueueTagsCommand } from "@aws-sdk/client-sqs";
import type { Clock } from "@todoke/core/base/time";
import { saveMissedCheck } from "@todoke/core/ops/missed-checks";
import { listSubscriberInboxes } from "@todoke/core/ops/subscribers";
import { toOpsTable } from "@todoke/core/ops/table";
import { NAME_TAG } from "@todoke/operations/base/subscriptions";
import { createMissedCheck } from "@todoke/operations/missed/rule";
import { type LocalNames, toSubscriberQueueName } from "../base/names.ts";
import type { LocalAws } from "../engines/aws.ts";
import { toInboxLinkName } from "../lambda/environment.ts";

/**
 * Starts a new check for each subscriber that the last run did not have. Deleting the old one is not
 * enough: the sweeper would look back to its previous run, and `--once` can end without a run of
 * the sweeper.
 *
 * Call it before this run's inboxes are registered.
 */
export async function restartMissedChecks(
  { clients, messaging }: LocalAws,
  { tables }: LocalNames,
  clock: Clock,
): Promise<void> {
  const table = toOpsTable(clients.dynamodb, tables.Ops);
  const earlierInboxes = await listSubscriberInboxes(table);
  for (const [name, queue] of Object.entries(messaging.subscriberQueues)) {
    const inbox = toInboxLinkName(name);
    const wasRunning = earlierInboxes.includes(inbox);
    // After a change of `--fifo`, notifications can wait in a queue that the sweeper does not see.
    const otherQueue = { name: toSubscriberQueueName(name, !queue.name.endsWith(".fifo")) };
    if (wasRunning && messaging.oldestIn(otherQueue) === undefined) continue;
    const { Tags } = await clients.sqs.send(new ListQueueTagsCommand({ QueueUrl: queue.url }));
    await saveMissedCheck(Tags?.[NAME_TAG] ?? name, createMissedCheck(inbox, clock()), table);
  }
}
