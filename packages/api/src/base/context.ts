import type { LambdaClient } from "@aws-sdk/client-lambda";
import type { SQSClient } from "@aws-sdk/client-sqs";
import type { Sweeping } from "@todoke/core/wiring/publishing";
import type { Caller } from "../contract/caller.ts";
import type * as c from "../contract.ts";

/** The consumer as Lambda knows it. */
export interface ConsumerFunction {
  readonly lambda: LambdaClient;
  readonly name: string;
  /** The UUID of the event source mapping that reads the event queue. */
  readonly mapping: string;
  /** It runs under `sst dev`, on a developer's machine. */
  readonly live?: boolean | undefined;
}

/** The dependencies of manual actions and jobs, in the API and in the sweeper function. */
export interface OperationsContext extends Sweeping {
  readonly sqs: SQSClient;
  /** Undefined where the consumer is not a Lambda function, as in the lab. */
  readonly consumer?: ConsumerFunction | undefined;
  /** Logs a failure that only makes an answer cost more, or leaves out a part of it. */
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

/** What it takes to tell whether the sweeper is on schedule. */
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

/** The dependencies of the API. Lambda and the local system each pass their own. */
export interface ApiContext extends HealthContext {
  readonly access: Access;
  readonly settings: HealthContext["settings"] & {
    readonly stage: string;
    /** The name in `new Todoke(name)`. */
    readonly component?: string | undefined;
    /** Every write is answered with 405. */
    readonly readOnly: boolean;
  };
  /** Only in the local system. */
  readonly sandbox?: Sandbox | undefined;
  /** Only in the local system. On AWS, a component's deploy would have to wait for the others' URLs. */
  readonly otherDashboards?: (() => NonNullable<c.Me["other_dashboards"]>) | undefined;
  readonly log: (line: LogLine) => void;
}

/** Authenticates requests. */
export interface Access {
  readonly mode: c.Me["authentication"];
  /** @throws ApiProblem if the caller is refused, or the issuer's keys are unavailable */
  authenticate(headers: Headers): Promise<Caller>;
}

/** Fault injection and demo events of the local system. */
export interface Sandbox {
  read(): c.Sandbox;
  change(change: c.SandboxChange): Promise<c.Sandbox>;
  /** Needs a demo: see `has_demo`. */
  send(body: c.SendBody): Promise<c.SentEvents>;
  sendMessages(bodies: readonly string[]): Promise<void>;
  moveClock(seconds: number): Promise<c.ClockMoved>;
  /** Stops a demo event, as the sweeper would. @returns its id */
  stopEvent(caller: string): Promise<string>;
  /** Makes SNS refuse one notification, so that its event is pending. No fault remains. */
  refuse(caller: string): Promise<c.RecoveryStep>;
  /** Moves the clock until this event is due, and runs the sweeper. */
  recover(eventId: string): Promise<c.RecoveryStep>;
  /** Deletes all events, messages and actions, and removes all faults. */
  reset(): Promise<c.Sandbox>;
}

/** One line per request. It has the route's pattern, and no path, query or payload. */
export interface LogLine {
  readonly level: "info" | "warn" | "error";
  readonly request_id: string;
  readonly method: string;
  readonly route: string;
  readonly status: number;
  readonly duration_ms: number;
  readonly name?: string | undefined;
  readonly code?: string | undefined;
  /** Only for unexpected errors. */
  readonly error?: string | undefined;
}
