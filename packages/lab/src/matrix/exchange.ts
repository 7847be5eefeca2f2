/** One direction of an AWS call or an SQL statement, as the crash matrix's proxies see it. */
export interface Exchange {
  /** The name of the process. */
  readonly caller: string;
  /** `request`: the server has not received it yet. `response`: the caller has no answer yet. */
  readonly phase: "request" | "response";
  /** The name of the AWS operation, or `SQL` and the first word of the statement. */
  readonly operation: string;
  readonly request: string;
  /** The response is an error. */
  readonly isRefused?: boolean;
}

/**
 * Decides what happens to an exchange: `drop` closes the connection. The exchange waits until the
 * promise resolves.
 */
export type OnExchange = (exchange: Exchange) => Promise<"pass" | "drop">;
