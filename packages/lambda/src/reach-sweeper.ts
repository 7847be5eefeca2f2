import type { Need, Reach } from "@todoke/core/telemetry/probe";
import {
  probeTimerDelete,
  probeTimerQuery,
  probeTimerRead,
} from "@todoke/core/telemetry/timer-probes";
import {
  probeDelete,
  probeReceive,
  type QueueProbe,
} from "@todoke/sweeper/tasks/paused-queue/permissions";
import { operations } from "./operations.ts";
import { reach } from "./reach.ts";
import { reachAsOperator } from "./reach-component.ts";
import { publishing } from "./wiring.ts";

// For `todoke check`: tests what the sweeper needs, including each call that sends timers. This is
// not in reach-component.ts, because the consumer loads that file and must not load ElectroDB.

const inbox = `the table ${publishing.tables.ProcessedEvents}`;

const NOTHING_IS_SENT = "Without this call, it sends no timer and no pending notification.";

const reachInbox = async (
  resource: string,
  probe: typeof probeTimerRead,
  need: Need,
): Promise<Reach> => ({
  ...(await reach(resource, (options) => probe(publishing, options))),
  need,
});

async function reachEventQueue(probe: QueueProbe, action: string): Promise<Reach> {
  const { sqs, queues } = operations;
  const resource = `the queue ${queues.events.split("/").at(-1)}`;
  const effect = "Without this call, SQS deletes the events of a long pause.";
  const reached = await reach(resource, (options) => probe(sqs, queues.events, options));
  return { ...reached, need: { action, effect } };
}

export async function reachAsSweeper(): Promise<Reach[]> {
  const [resources, ...calls] = await Promise.all([
    reachAsOperator({ action: "sqs:SendMessage", effect: "Without this call, it sends no timer." }),
    reachInbox(`the index pending of ${inbox}`, probeTimerQuery, {
      action: "dynamodb:Query",
      effect: NOTHING_IS_SENT,
    }),
    reachInbox(inbox, probeTimerRead, { action: "dynamodb:BatchGetItem", effect: NOTHING_IS_SENT }),
    reachInbox(inbox, probeTimerDelete, {
      action: "dynamodb:BatchWriteItem",
      effect:
        "Without this call, it cannot delete a timer. It sends the same timers again in every run, and may never send later ones.",
    }),
    reachEventQueue(probeReceive, "sqs:ReceiveMessage"),
    reachEventQueue(probeDelete, "sqs:DeleteMessage"),
  ]);
  // If the table is missing or DynamoDB does not answer, every call has the same error, and one
  // report of it is enough. A denial names its action, so each one stays.
  const inboxError = resources.find(({ resource }) => resource === inbox)?.error;
  return [
    ...resources,
    ...calls.filter(({ error }) => error === undefined || error !== inboxError),
  ];
}
