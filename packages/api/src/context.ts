import type { HealthContext } from "@todoke/operations/base/context";
import type * as c from "@todoke/operations/contract";
import type { Caller } from "@todoke/operations/contract/caller";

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
  moveClock(body: c.ClockBody): Promise<c.ClockMoved>;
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
