import type { Socket } from "node:net";
import type { Warn } from "@todoke/core/diagnostics/warnings";
import { trackSqlCallers } from "@todoke/core/hooks/sql-caller";
import type { SqlError } from "./failure.ts";
import type { Gate } from "./gate.ts";

/** The state of one SQL transaction. */
export interface Attempt {
  /** The open connections of the app's client. All its attempts share this set. */
  readonly sockets: Set<Socket>;
  readonly gate: Gate;
  readonly warn: Warn;
  /**
   * The client's own transaction function has returned, so Todoke no longer owns the connection.
   */
  hasReturned?: true;
  /** The app's function waited for a second connection, so Todoke has closed this one. */
  isBlocked?: true;
  /**
   * The app's function may have written through another connection. Such a write has committed, so Todoke
   * does not roll back for reasons of its own: the next run would repeat the write.
   */
  mayHaveWrittenOutside?: boolean;
  outsideQueries?: OutsideQueries | undefined;
  /** The `pg` pool of the attempt's connection, if that pool has passed through `guardPool`. */
  pool?: object;
  /**
   * "write" lasts from the start of the app's function to the end of `work`. connect.ts sets
   * "ended", which a timeout can do in any phase.
   */
  phase: "begin" | "write" | "commit" | "ended";
  /** Set only with such a pool: `guardPool` lets Todoke watch the connection. */
  connection?: ObservedConnection;
}

/** The queries that the app's function sends through `db`, with a client that has no pool to guard. */
export interface OutsideQueries {
  /** Cancels those that still wait for a connection. */
  cancelWaiting(): void;
  /** Ends the watch. @returns the texts of the others */
  end(): readonly string[];
}

/** What the server has sent on the transaction's connection. */
export interface ObservedConnection {
  inTransaction: boolean;
  lastCommand?: string;
  /** As {@link Gate.errors}, but with the fields that a client drops. */
  readonly errors: SqlError[];
  /** If set, the pool closes the connection when the client returns it. */
  mustClose?: boolean;
  /** Removes the connection from the pool, unless the client has returned it. */
  readonly release: () => void;
}

/** The code that uses a pool or opens a socket. */
interface Caller {
  readonly attempt: Attempt;
  /** Whether the caller is the app's function, and not the client that begins the transaction. */
  readonly inApp: boolean;
}

export const { runAs, currentCaller } = trackSqlCallers<Caller>();
