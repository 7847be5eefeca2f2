// What `todoke/postgres` and Drizzle on postgres.js have in common: the gate for their queries, the
// watch for a query that bypasses it, and a fix for a lost connection.
import { readFileSync } from "node:fs";
import { setImmediate as nextTurn } from "node:timers/promises";
import { asObject } from "@todoke/core/base/object";
import { onSubclassPromise } from "@todoke/core/hooks/promises";
import { type Attempt, currentCaller, type OutsideQueries } from "./attempt.ts";
import { type Gate, intercept, type UnsentWrite } from "./gate.ts";
import { isWrite } from "./sql-text.ts";

/**
 * Wraps the body of a transaction or a savepoint. If the body throws, postgres.js 3 sends ROLLBACK,
 * even if the connection has closed. That ROLLBACK would end the process, or reach the next
 * transaction after a reconnect. So after a disconnect, the wrapped body never settles.
 */
export function stopAfterDisconnect<Tx, Result>(
  body: (tx: Tx) => Promise<Result>,
): (tx: Tx) => Promise<Result> {
  const attempt = currentCaller()?.attempt;
  return (tx) =>
    body(tx).catch(async (error: unknown) => {
      // A socket reports its error first, and closes in a later turn of the event loop.
      await nextTurn();
      await nextTurn();
      // If postgres.js's begin() has ended while the body still ran, the connection is lost.
      if (attempt?.hasReturned) await new Promise(() => undefined);
      throw error;
    });
}

/** A query of postgres.js 3 and 4. When it is awaited, it passes itself to its `handler`. */
interface Query extends Promise<unknown> {
  readonly strings: readonly string[];
  readonly args: readonly unknown[];
  readonly tagged: boolean;
  readonly executed: boolean;
  /** Null until the query has a connection. */
  readonly state: object | null;
  /** The queries of a `batch`. */
  readonly parts?: readonly Query[];
  readonly cursorRows?: number;
  handler(query: Query): void;
  reject(error: unknown): void;
  cancel(): void;
}

/** For `sql` and the body of a savepoint, which the types of postgres.js require to be functions. */
const callWith = (target: unknown, args: readonly unknown[]): unknown =>
  (target as (...args: unknown[]) => unknown)(...args);

const isQuery = (value: unknown): value is Query => value instanceof Promise && "handler" in value;

/** The queries and fragments that were built with a gated `sql`. A write maps to its note in the gate. */
const gatedQueries = new WeakMap<Query, UnsentWrite | undefined>();

const isWholeWrite = ({ strings }: Query): boolean => isWrite(strings.join("$1"));

/**
 * postgres.js has no pool to guard. But each of its queries is a promise, so those that the app's
 * function builds with `db` instead of `tx` can be collected.
 */
export function watchOutsideQueries(attempt: Attempt): OutsideQueries {
  const built = new Set<unknown>();
  const stop = onSubclassPromise((promise) => {
    const caller = currentCaller();
    if (caller?.inApp && caller.attempt === attempt) built.add(promise);
  });
  const listStarted = () =>
    [...built].filter(isQuery).filter((query) => query.executed && !gatedQueries.has(query));
  return {
    cancelWaiting() {
      for (const query of listStarted().filter(({ state }) => !state)) {
        built.delete(query);
        query.cancel();
      }
    },
    end() {
      stop();
      return listStarted().map((query) => buildQueryText(query, []));
    },
  };
}

/**
 * A copy of a transaction's `sql` whose queries pass the gate.
 *
 * @param isLazy a query is sent only when it is awaited, so the gate is told of each write that is
 * built, and can notice one that is never sent. False below Drizzle, which builds a query only to
 * send it.
 */
export function gateSql<Sql extends object>(sql: Sql, gate: Gate, { isLazy = true } = {}): Sql {
  const gateIfQuery = (query: unknown, file?: string): unknown => {
    if (!isQuery(query)) return query;
    gatedQueries.set(query, isLazy && isWholeWrite(query) ? gate.expectWrite() : undefined);
    return gateQuery(query, gate, file);
  };
  const gated = Object.assign((...args: unknown[]) => gateIfQuery(callWith(sql, args)), sql);
  for (const name of ["unsafe", "batch"])
    intercept(gated, name, (build, args) => gateIfQuery(build(...args)));
  // sql.file() takes the path first.
  intercept(gated, "file", (build, args) => gateIfQuery(build(...args), args[0] as string));
  // These send at once.
  for (const name of ["notify", "rollback"])
    intercept(gated, name, (call, args) => gate.send(name, [], async () => call(...args)));
  // sql.prepare() would end the transaction. `gate.admit` throws for this statement.
  intercept(gated, "prepare", () => gate.admit("prepare transaction ''"));
  for (const name of ["savepoint", "begin"]) {
    intercept(gated, name, (nest, args) => {
      // The app passes either a tagged template, or a function after any options. Both get a gated
      // `sql` too.
      const isTemplate = Array.isArray(args[0]);
      const body = stopAfterDisconnect(async (inner: object) => {
        const tx = gateSql(inner, gate, { isLazy });
        const result = isTemplate ? callWith(tx, args) : callWith(args.at(-1), [tx]);
        return Array.isArray(result) ? Promise.all(result) : result;
      });
      const options = isTemplate ? [] : args.slice(0, -1);
      return gate.send("savepoint", [], async () => nest(...options, body));
    });
  }
  return gated;
}

/**
 * When the query starts, the gate checks its text. A refused query is rejected. For any other,
 * except a cursor, the gate keeps the transaction open until the response.
 */
function gateQuery(query: Query, gate: Gate, file?: string): Query {
  query.handler = new Proxy(query.handler, {
    apply(send, _, [started]: [Query]) {
      try {
        for (const part of started.parts ?? [started]) {
          const values: unknown[] = [];
          gate.admit(file ? readFileSync(file, "utf8") : buildQueryText(part, values), values);
        }
      } catch (error) {
        return started.reject(error);
      }
      // The promise of a cursor in `for await` never settles.
      if (!started.cursorRows) gate.track(started);
      return send(started);
    },
  });
  return query;
}

/** Joins a query that is being sent with its fragments, and adds its parameters to `values`. */
function buildQueryText(query: Query, values: unknown[]): string {
  const { strings, args, tagged } = query;
  gatedQueries.get(query)?.use();
  if (!tagged) for (const value of args) values.push(value);
  const inline = (value: unknown): string => {
    if (isQuery(value)) return buildQueryText(value, values);
    if (Array.isArray(value) && isQuery(value[0])) return value.map(inline).join(" ");
    // postgres.js does not export the class of identifiers. Unlike a parameter, they have no type.
    const identifier = asObject(value).value;
    const isIdentifier = value instanceof Object && "then" in value && !("type" in value);
    return isIdentifier && typeof identifier === "string" ? identifier : `$${values.push(value)}`;
  };
  return strings
    .map((text, index) => (index === 0 ? text : inline(args[index - 1]) + text))
    .join("");
}
