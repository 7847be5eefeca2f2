import { InvokeCommand, LambdaClient } from "@aws-sdk/client-lambda";
import { createApi } from "@todoke/api/app";
import { isoTime } from "@todoke/core/base/time";
import { transact } from "@todoke/core/dynamodb/transaction";
import { toTimerItem } from "@todoke/core/inbox/timer";
import { saveAlerts } from "@todoke/core/ops/alerts";
import { requestConsumerPause } from "@todoke/core/ops/consumer-pause";
import { sendUpdate } from "@todoke/core/ops/entities";
import { JobEntity } from "@todoke/core/ops/jobs";
import { buildOrder, buildProbeBody } from "@todoke/testing/domain";
import { startErasingWorld } from "@todoke/testing/erasing-world";
import {
  buildFailure,
  buildRetry,
  buildSentRow,
  buildUndelivered,
  putCounters,
  putFailures,
  putRetries,
  putRows,
} from "@todoke/testing/fill";

// Each secret is `hush` and the place where it is planted. They have no digits, because the error
// of a group of dead letters leaves out words with digits.

/** A system with a secret in each place that viewers must not see. */
export async function startWorldWithSecrets() {
  const { reset: _, ...world } = await startErasingWorld();
  const { direct, owner, clock } = world;

  // Dead letters, and a job in which they fail again.
  await world.process(
    buildOrder("hushownid", { currency: "yen" }),
    { type: "hushtype", data: { customer_id: "hushguess" } },
    buildProbeBody({ id: "event-thrown", breaks: "notify", note: "hushbody" }),
  );
  const { id: jobId } = await world.job("dead_letters.redrive", {});
  const failedJob = { state: "failed", error: "AccessDenied: hushjob" };
  await sendUpdate(JobEntity.patch({ id: jobId }).set(failedJob), owner);
  const messageAttributes = { hushname: { dataType: "String", stringValue: "hushattribute" } };
  await putFailures(direct, [
    {
      ...buildFailure("event-sent"),
      message: { body: "hushbody", messageAttributes },
      reason: "definition_failed",
      detail: "write() failed: TypeError: hushapp",
    },
    {
      ...buildFailure("event-late"),
      reason: "not_yet",
      detail: "hushwait find() failed (at a.ts:1)",
    },
    { ...buildUndelivered("event-sent", "hushbody"), detail: "hushhandler has no mailbox" },
  ]);

  // Recorded events. SNS refuses the last one.
  const sent = buildSentRow("event-sent", "hushbody");
  const source = { ...sent.source, group_id: "hushgroup" };
  const wrote = [{ table: "Orders", key: { order_id: "hushkey" } }];
  const due = {
    eventId: "event-due",
    eventType: "order.placed",
    dueAt: "2100-01-01T00:00:00.000Z",
  };
  const timers = [{ event_id: due.eventId, event_type: due.eventType, due_at: due.dueAt }];
  await putRows(direct, "ProcessedEvents", [
    { ...sent, source, wrote, timers },
    toTimerItem({ ...due, body: "hushtimer", group: due.eventId }, sent),
  ]);
  await putCounters(direct, clock(), ["order.placed"]);
  await world.process(buildOrder("event-queued", { customerId: "hushbody" }));
  world.faults.add({
    operation: "PublishBatch",
    fault: { kind: "fail-entries", entries: () => true, code: "KMSDisabled", message: "hushsns" },
  });
  await world.process(buildOrder("event-pending", { shipTo: { city: "hushrow", country: "JP" } }));
  world.time.ahead += 61_000;
  await world.post("/sweeper/run", {});

  // Retrying events. Two attempts that are far apart make a failure urgent.
  const mailer = { queueArn: world.messaging.events.arn.replace(/[^:]+$/, "mailer") };
  const waits = { error: "hushwait", waits_for: "hushwait", message_group_id: "hushgroup" };
  const load = { error: "load() failed: TypeError: hushload" };
  const handler = { reason: "handler_failed", error: "hushhandler has no mailbox" } as const;
  const postgres = { reason: "unavailable", dependency: "postgres", error: "hushsql" } as const;
  for (let count = 0; count < 3; count++) await world.put(world.messaging.events.url, "hushbody");
  await world.receive(world.messaging.events.url, 3_600);
  for (const at of [clock() - 3_600_000, clock()]) {
    await putRetries(direct, [
      buildRetry("event-sent", { message_id: "m-1", reason: "not_yet", ...waits }, { at }),
      buildRetry("event-sent", { message_id: "m-2", ...load }, { at }),
      buildRetry("event-sent", { message_id: "m-3", ...postgres }, { at }),
      buildRetry("event-sent", { message_id: "m-4", ...handler }, { at, reader: mailer }),
    ]);
  }

  // Lambda has refused a pause, Slack has refused an alert, and the consumer cannot start.
  const pause = { audit_id: "a", paused: true, by: "hanako", at: isoTime(clock()), reason: "test" };
  const refused = { ...pause, applied: false, error: "AccessDeniedException: hushlambda" };
  await transact(direct, [requestConsumerPause({ Ops: "Ops" }, refused)], () => 10_000);
  const alerts = { version: 1, problems: "{}", busy_until: 0, error: "Error: hushslack" };
  await saveAlerts(alerts, owner);
  const crash = JSON.stringify({ errorType: "hushstart", errorMessage: "hushstart" });
  const lambda = Object.assign(new LambdaClient(), {
    send: async (command: unknown) =>
      command instanceof InvokeCommand
        ? { FunctionError: "Unhandled", Payload: { transformToString: () => crash } }
        : {},
  });
  const context = {
    ...world.context,
    consumer: { lambda, name: "consumer", mapping: "mapping" },
    settings: { ...world.context.settings, logs: { region: "ap-northeast-1", group: "hushlog" } },
  };

  const deadLetters = [...(await world.list()), ...(await world.list("kind=undelivered"))];
  /** The values for each parameter of a path. */
  const ids: Readonly<Record<string, readonly string[]>> = {
    "{event_id}": ["event-sent", "event-pending"],
    "{message_id}": deadLetters.map(({ message_id }) => message_id),
    "{job_id}": [jobId],
  };
  return { ...world, context, app: createApi(context), ids };
}
