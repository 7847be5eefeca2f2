import { setImmediate as nextTurn } from "node:timers/promises";
import { DefinitionFault } from "@todoke/core/base/errors";
import type { Warn } from "@todoke/core/diagnostics/warnings";
import { ABORTED, findSqlError, type SqlError } from "./failure.ts";
import { Access } from "./isolation.ts";
import { mistakes } from "./messages.ts";
import { readEffects } from "./sql-text.ts";

/** A write that the function has built, and that its client sends only when it is awaited. */
export interface UnsentWrite {
  use(): void;
}

/**
 * Every query that the app's function sends through `tx` passes the gate of its transaction. The
 * gate refuses a query that would end the transaction or that comes too late, notes changes to the
 * session, and waits for queries that the function did not await.
 */
export class Gate {
  /** The settings that the function has changed for the session. */
  readonly settings = new Set<string>();
  readonly temporaryTables = new Set<string>();
  /** Whether Todoke had to undo such a setting or temporary table. */
  hasChangedSession = false;
  hasResetAll = false;
  hasOwnTimeout = false;
  readonly access = new Access();
  /** The errors that savepoints have taken back, and last the one that has aborted the transaction. */
  readonly errors: SqlError[] = [];

  readonly #warn: Warn;
  readonly #running = new Set<Promise<unknown>>();
  /** Errors that fail the event although the function does not throw them. */
  readonly #faults: unknown[] = [];
  /**
   * - `open`: the function runs.
   * - `returned`: it has returned, and the gate waits for the queries that it did not await.
   * - `finished`: those have ended too.
   * - `failed`: the gate was closed before that.
   */
  #state: "open" | "returned" | "finished" | "failed" = "open";
  #hasLateQuery = false;
  #mistake: string | undefined;
  readonly #unsentWrites = new Set<UnsentWrite>();

  constructor(warn: Warn) {
    this.#warn = warn;
  }

  get isClosed(): boolean {
    return this.#state === "finished" || this.#state === "failed";
  }

  /** Whether the function has run, and has returned without an error. */
  get hasFinished(): boolean {
    return this.#state === "finished";
  }

  /** Why the function's rows must not be committed, although it has returned. */
  get mistake(): string | undefined {
    return this.#mistake ?? (this.#unsentWrites.size > 0 ? mistakes.unsent : undefined);
  }

  noteMistake(text: string): void {
    this.#mistake ??= text;
  }

  expectWrite(): UnsentWrite {
    const write: UnsentWrite = { use: () => void this.#unsentWrites.delete(write) };
    if (!this.isClosed) this.#unsentWrites.add(write);
    return write;
  }

  /** After a failure in a savepoint, correct code leaves out the rest of that savepoint's writes. */
  #forgetUnsentWrites(): void {
    this.#unsentWrites.clear();
  }

  /** @throws DefinitionFault if the query must not be sent */
  admit(text: string, values?: readonly unknown[]): void {
    if (this.#state === "returned") this.#warn({ code: "sql_not_awaited" });
    if (this.hasFinished) {
      this.#hasLateQuery = true;
      this.#warn({ code: "sql_late_query" });
    }
    if (this.isClosed) throw new DefinitionFault(mistakes.late);
    const effects = readEffects(text, values);
    if (effects.endsTransaction) {
      this.#faults.push(new DefinitionFault(mistakes.ended));
      throw this.#faults.at(-1);
    }
    this.access.note(effects);
    if (effects.rollsBackToSavepoint) this.#forgetUnsentWrites();
    this.hasResetAll ||= effects.resetsAll;
    this.hasOwnTimeout ||= effects.setsTimeout;
    for (const table of effects.temporaryTables) this.temporaryTables.add(table);
    for (const name of effects.settings) {
      if (name === undefined) this.noteMistake(mistakes.unknownSetting);
      else this.settings.add(name);
    }
  }

  /** Keeps the transaction open until a query has its response. */
  track(query: Promise<unknown>): void {
    // Not `finally`, which would come after a function that returns the query has ended.
    const end = () => this.#running.delete(running);
    const running: Promise<unknown> = query.then(end, (error: unknown) => {
      const sqlError = findSqlError(error);
      // After one error, every statement fails with ABORTED. That must not hide the first error.
      if (sqlError && sqlError.code !== ABORTED) this.errors.push(sqlError);
      this.#forgetUnsentWrites();
      end();
    });
    this.#running.add(running);
  }

  /** Admits, starts and tracks a query. */
  async send<Result>(
    text: string,
    values: readonly unknown[] | undefined,
    start: () => PromiseLike<Result>,
  ): Promise<Result> {
    this.admit(text, values);
    const query = Promise.resolve(start());
    this.track(query);
    return query;
  }

  /** Takes the error of a promise that the function has neither awaited nor caught. */
  noteUnhandled(error: unknown, origin: NodeJS.UncaughtExceptionOrigin): void {
    if (!this.isClosed) return void this.#faults.push(error);
    // After a failure, the next run does the work again. An uncaught exception can be the harmless
    // `error` event of a cached client. And a late query has its own alert.
    const isLost = this.hasFinished && origin === "unhandledRejection" && !this.#hasLateQuery;
    this.#warn({ code: "sql_failed_late", isOnlyLogged: !isLost });
  }

  /**
   * Runs the function, waits for the queries that it did not await, and closes the gate. After that,
   * no query can fail between Todoke's last check and COMMIT, or run after ROLLBACK.
   *
   * @returns what the function returned
   */
  async run(writeRows: () => unknown): Promise<unknown> {
    let returned: unknown;
    try {
      const result = writeRows();
      // postgres.js lets the function return a list of queries that have not started yet.
      returned = await (Array.isArray(result) ? Promise.all(result) : result);
    } catch (error) {
      this.close();
      await Promise.all(this.#running);
      // Code that sends ROLLBACK in `catch` hides its first error. That is the mistake to fix first.
      throw this.#faults.find((fault) => fault instanceof DefinitionFault) ?? error;
    }
    if (!this.isClosed) this.#state = "returned";
    if (this.#running.size > 0) this.#warn({ code: "sql_not_awaited" });
    do {
      await Promise.all(this.#running);
      // A response can start the next query, and Node reports unhandled rejections before this
      // turn.
      await nextTurn();
    } while (this.#running.size > 0);
    if (this.#faults.length > 0) {
      this.close();
      throw this.#faults[0];
    }
    if (!this.isClosed) this.#state = "finished";
    return returned;
  }

  close(): void {
    if (!this.isClosed) this.#state = "failed";
  }

  /** Call it after the commit. */
  warnOfSessionState(): void {
    if (this.hasChangedSession || this.hasResetAll) this.#warn({ code: "sql_session_state" });
  }
}

/** Replaces a method of an object that exists for one transaction. It ignores a missing method. */
export function intercept(
  target: object,
  name: string,
  replacement: (original: (...args: unknown[]) => unknown, args: unknown[]) => unknown,
): void {
  const original: unknown = Reflect.get(target, name);
  if (typeof original !== "function") return;
  Reflect.set(target, name, (...args: unknown[]) => replacement(original.bind(target), args));
}
