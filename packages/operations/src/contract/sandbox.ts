// The API's schemas for the sandbox: fault injection, demo events and the clock of the local
// system.
import { z } from "@hono/zod-openapi";
import { EventId, Whole } from "./common.ts";
import { Event } from "./events.ts";
import { PublicText } from "./visibility.ts";

export const SandboxSettings = z
  .object({
    sns_refuses: z.boolean(),
    dynamodb_refuses: z.boolean().describe("DynamoDB refuses every transaction."),
    slow_publish_ms: z.number().int().min(0).max(10_000),
    crash_share: z
      .number()
      .min(0)
      .max(1)
      .describe(
        "Share of batches whose process is killed: the consumer after recording, a subscriber at any step.",
      ),
    conflict_share: z
      .number()
      .min(0)
      .max(1)
      .describe("Share of the consumer's transactions that get a conflict."),
    failing_subscriber: PublicText.describe(
      "One of `subscribers`, or empty. Its notifications fail, and are undelivered within a minute.",
    ),
    demo_events: z.boolean().describe("Demo events are sent continuously."),
  })
  .openapi("SandboxSettings");
export type SandboxSettings = z.infer<typeof SandboxSettings>;

export const Sandbox = SandboxSettings.extend({
  subscribers: z.array(PublicText).describe("The subscribers that are running."),
  has_demo: z.boolean().describe("The app can generate demo events."),
  refuse_republishes: z
    .boolean()
    .describe(
      "`POST /sandbox/refuse` republishes a sent event, because the app has no demo events or is FIFO.",
    ),
  clock_ahead_seconds: Whole,
  processes_killed: Whole,
}).openapi("Sandbox");
export type Sandbox = z.infer<typeof Sandbox>;

export const SandboxChange = SandboxSettings.partial().openapi("SandboxChange");
export type SandboxChange = z.infer<typeof SandboxChange>;

export const SendBody = z
  .object({
    count: z.number().int().min(1).max(1_000),
    duplicate_share: z
      .number()
      .min(0)
      .max(1)
      .default(0)
      .describe("Share of events that are sent twice."),
    malformed_share: z.number().min(0).max(1).default(0),
  })
  .openapi("SendBody");
export type SendBody = z.infer<typeof SendBody>;

export const SendMessagesBody = z
  .object({
    messages: z
      .array(z.string().min(1))
      .min(1)
      .max(1_000)
      .describe("Message bodies, sent unchanged."),
  })
  .openapi("SendMessagesBody");
export const SentMessages = z.object({ messages: Whole }).openapi("SentMessages");

export const SentEvents = z
  .object({
    messages: Whole.describe("In the queue, duplicates and malformed ones included."),
    duplicates: Whole,
    malformed: Whole,
  })
  .openapi("SentEvents");
export type SentEvents = z.infer<typeof SentEvents>;

export const ClockBody = z
  .object({
    seconds: z
      .number()
      .int()
      .min(1)
      .max(400 * 86_400),
    mode: z
      .enum(["jump", "pass"])
      .default("jump")
      .describe(
        "`jump`: nothing runs on the way, as in an outage. `pass`: the clock stops at each timer, delayed event and retry, until the functions have finished.",
      ),
  })
  .openapi("ClockBody");
export type ClockBody = z.infer<typeof ClockBody>;
export const ClockMoved = z
  .object({
    clock_ahead_seconds: Whole,
    seconds_left: Whole.optional().describe(
      "With `pass`, a request ends after about 20 seconds. If it has not come to the end, send another with these seconds.",
    ),
    rows_deleted: Whole.describe("Rows whose TTL has passed."),
  })
  .openapi("ClockMoved");
export type ClockMoved = z.infer<typeof ClockMoved>;

export const StoppedEvent = z.object({ event_id: EventId }).openapi("ParkedEvent");

export const RecoverBody = z.object({ event_id: EventId }).openapi("RecoverBody");

export const RecoveryStep = z
  .object({
    event: Event.optional().describe("Its inbox row after this step."),
    obstacle: z
      .enum(["faults", "sweeper_paused", "consumer_paused", "no_event", "not_recorded", "busy"])
      .optional()
      .describe(
        "Why the step was not done. `faults`: the sandbox has a fault switched on. " +
          "`no_event`: there is no sent event to republish. " +
          "`not_recorded`: the consumer recorded no event with a notification within 10 seconds. " +
          "`busy`: a function kept running, so the clock was not moved.",
      ),
  })
  .openapi("RecoveryStep");
export type RecoveryStep = z.infer<typeof RecoveryStep>;
