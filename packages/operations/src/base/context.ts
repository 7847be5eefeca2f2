import type { LambdaClient } from "@aws-sdk/client-lambda";
import type { SQSClient } from "@aws-sdk/client-sqs";
import type { Sweeping } from "@todoke/core/wiring/publishing";
import type * as c from "../contract.ts";

/** The consumer as Lambda knows it. */
export interface ConsumerFunction {
  readonly lambda: LambdaClient;
  readonly name: string;
  /** The UUID of the event source mapping that reads the event queue. */
  readonly mapping: string;
  /** The consumer runs under `sst dev`, on a developer's machine. */
  readonly live?: boolean | undefined;
}

/** The dependencies of manual actions and jobs, in the API and in the sweeper function. */
export interface OperationsContext extends Sweeping {
  readonly sqs: SQSClient;
  /** Undefined where the consumer is not a Lambda function, as in the lab. */
  readonly consumer?: ConsumerFunction | undefined;
  /** Logs a failure that only makes a response cost more, or leaves out a part of it. */
  readonly logFallback?: (message: string, error: unknown) => undefined;
  /** URLs. */
  readonly queues: {
    readonly events: string;
    readonly deadLetters: string;
    /** The app passed its own dead-letter queue, which other code may use too. */
    readonly deadLettersSupplied?: boolean | undefined;
    /** Where SNS and SQS put undelivered notifications. */
    readonly undelivered?: string | undefined;
  };
}

/** The dependencies of the check whether the sweeper is on schedule. */
export interface ScheduleContext extends OperationsContext {
  readonly settings: { readonly sweepIntervalSeconds: number };
}

/** The oldest message of a queue, as CloudWatch measured it last. SQS has no such call. */
export interface OldestMessage {
  /** When it was sent, in epoch milliseconds. */
  readonly at: number;
  /** Its age at that measurement, which can be minutes ago. */
  readonly ageSeconds: number;
}

/** The dependencies of the overview, in the API and in the sweeper function. */
export interface HealthContext extends OperationsContext {
  readonly settings: ScheduleContext["settings"] & {
    /** The consumer's log group, for links to AWS's console. */
    readonly logs?: { readonly region: string; readonly group: string } | undefined;
  };
  readonly oldestMessage?: ((queueUrl: string) => Promise<OldestMessage | undefined>) | undefined;
}

/** For an operation that must know whether it runs in the local system, and how far its clock was moved. */
export interface SandboxContext {
  readonly sandbox?: { read(): c.Sandbox } | undefined;
}
