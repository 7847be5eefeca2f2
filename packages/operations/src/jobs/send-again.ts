// The four actions that send a notification again. Each is a selection and a target. A job sends
// each page of the selection to the target, and its preview asks the target what would happen.
//
// | action               | selection                 | target                                        |
// | -------------------- | ------------------------- | --------------------------------------------- |
// | `event.republish`    | events                    | the topic: republish.ts                       |
// | `subscriber.replay`  | events, in recorded order | one subscriber's queue: replay.ts             |
// | `subscriber.rerun`   | events, in recorded order | the same, after its receipts are reopened     |
// | `undelivered.resend` | undelivered notifications | the queue of each one's subscriber: resend.ts |
import type { OperationsContext } from "../base/context.ts";
import type { Subscription } from "../base/subscriptions.ts";
import type * as c from "../contract.ts";
import { workOnDeadLetters } from "./dead-letters.ts";
import type { PageForecast } from "./forecast.ts";
import { forecastReplay, startReplay } from "./replay.ts";
import { findReplayTarget } from "./replay-target.ts";
import { forecastRepublish, startRepublish } from "./republish.ts";
import { forecastResend, startResend } from "./resend.ts";
import { selectDeadLetters } from "./select-dead-letters.ts";
import { selectEvents, selectEventsInOrder } from "./select-events.ts";
import { findSelectionTime, type Page, type Selection, workThrough } from "./selection.ts";
import type { Worker } from "./worker.ts";

export type SendRequest = Extract<c.JobBody, { action: c.JobPreviewBody["action"] }>;

/** @returns `running` if a later worker must continue the job */
export async function sendAgain(
  request: SendRequest,
  worker: Worker,
): Promise<"running" | "watching" | "done"> {
  const { job, context } = worker;
  const at = findSelectionTime(request, job.created_at);
  switch (request.action) {
    case "event.republish": {
      const selection = selectEvents(request.events, at, context);
      return workThrough(selection, await startRepublish(request, worker), worker);
    }
    case "subscriber.replay":
    case "subscriber.rerun": {
      const target = await findReplayTarget(request.subscriber, context);
      const selection = await selectEventsInOrder(request.events, at, context);
      return workThrough(selection, await startReplay(request, at, target, worker), worker);
    }
    case "undelivered.resend":
      return workOnDeadLetters(request, await startResend(worker), worker);
  }
}

/**
 * What {@link sendAgain} would do, for one page at a time. It only reads.
 *
 * @throws ApiProblem if the job would be refused for its subscriber
 */
export async function forecastSending(
  request: c.JobPreviewBody,
  at: string,
  subscriptions: readonly Subscription[],
  context: OperationsContext,
): Promise<(cursor: string | undefined) => Promise<PageForecast & Pick<Page<never>, "next">>> {
  function forecastPages<Row>(
    readPage: Selection<Page<Row>>,
    forecast: (rows: readonly Row[]) => Promise<PageForecast>,
  ) {
    const ifMissing = request.action === "undelivered.resend" ? "closed" : "not_found";
    return async (cursor: string | undefined) => {
      const { rows, missing, next } = await readPage(cursor);
      const { forecasts, former } = await forecast(rows);
      const unsent = Array.from(
        { length: missing },
        () => ({ event_type: "", job: ifMissing, deliveries: [] }) as const,
      );
      return { forecasts: [...forecasts, ...unsent], former, next };
    };
  }
  switch (request.action) {
    case "event.republish":
      return forecastPages(selectEvents(request.events, at, context), (rows) =>
        forecastRepublish(rows, request.force, subscriptions, context),
      );
    case "subscriber.replay":
    case "subscriber.rerun": {
      const target = await findReplayTarget(request.subscriber, context);
      // Counts need no order.
      return forecastPages(selectEvents(request.events, at, context), (rows) =>
        forecastReplay(rows, request.action, at, target, subscriptions, context),
      );
    }
    case "undelivered.resend":
      return forecastPages(await selectDeadLetters(request, at, context), (rows) =>
        forecastResend(rows, subscriptions, context),
      );
  }
}
