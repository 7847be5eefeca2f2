// A follow-up is an event that a subscriber's handler sends. It names its cause and its depth, and
// continues the trace. These are attributes, so they do not decide what is a duplicate.
import { limits } from "../base/limits.ts";
import type { Warn } from "../diagnostics/warnings.ts";
import { trackHandlers } from "../hooks/current-handler.ts";
import { MAX_ATTRIBUTES, messageBytes, type QueueMessage } from "../messages/attributes.ts";
import { CAUSED_BY_ATTRIBUTE, type CausedBy, formatCausedBy } from "../messages/caused-by.ts";
import { type Depth, nextDepth } from "../messages/depth.ts";
import { buildTraceAttributes, type Trace } from "../messages/trace.ts";

export interface FollowUp {
  readonly event_id: string;
  readonly event_type: string;
  /**
   * SQS's id of the message. With it, a dead letter is found even if the consumer could not read
   * its event id.
   */
  readonly message_id: string;
  /** Only if it went to another component than the subscriber's. Stored follow-ups can lack it. */
  readonly component?: string;
}

/** An event that a handler wants to send. */
export interface SentEvent {
  readonly eventId: string;
  readonly eventType: string;
  /** It is sent with `tx`. */
  readonly isStamped?: boolean | undefined;
}

/** One run of a handler. */
export interface HandlerRun {
  readonly causedBy: CausedBy;
  /** The subscriber's `name`. */
  readonly sender: string;
  /** The depth of the event whose notification is handled. */
  readonly depth: Depth;
  readonly trace: Trace | undefined;
  readonly warn: Warn;
  /** Calls `deliver`, unless the events are refused. In a retry, it may do that after it has resolved. */
  send(events: readonly SentEvent[], deliver: () => Promise<void>): Promise<void>;
  /** SQS has accepted this event. @param isStamped it was sent with `tx`, and may be rolled back */
  onSent(followUp: FollowUp, isStamped: boolean): void;
  /**
   * Whether the run has ended. A timer that the handler has started can fire during a later
   * notification.
   */
  isOver(): boolean;
}

const { runIn, current } = trackHandlers<HandlerRun>();

export { runIn as runInHandler };

export function getCurrentHandlerRun(): HandlerRun | undefined {
  const run = current();
  return run?.isOver() ? undefined : run;
}

/**
 * The app's own attributes come first, then the cause, then the trace.
 *
 * @returns undefined if the message has no room for them
 */
export function buildFollowUpAttributes(
  { body, messageAttributes: appAttributes }: QueueMessage,
  { causedBy, sender, depth, trace }: HandlerRun,
): QueueMessage["messageAttributes"] | undefined {
  const room = MAX_ATTRIBUTES - Object.keys(appAttributes).length;
  const added = Object.entries({
    [CAUSED_BY_ATTRIBUTE]: formatCausedBy(causedBy, nextDepth(depth), sender),
    ...buildTraceAttributes(trace, appAttributes, room - 1),
  }).map(([name, stringValue]) => [name, { dataType: "String", stringValue }] as const);
  const messageAttributes = { ...appAttributes, ...Object.fromEntries(added) };
  const fits = room > 0 && messageBytes({ body, messageAttributes }) <= limits.queueMessageBytes;
  return fits ? messageAttributes : undefined;
}
