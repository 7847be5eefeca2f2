// The `get` that an app's `load()` receives. Each row that it reads becomes a guard: a condition of
// the event's transaction that the row is unchanged.
import { unmarshall } from "@aws-sdk/util-dynamodb";
import type { StandardSchemaV1 } from "@standard-schema/spec";
import type { Entity, ResponseItem, Schema, TransactWriteEntity } from "electrodb";
import { assertKnownOptions, DefinitionFault, errorName, errorText } from "../base/errors.ts";
import type { AllowUndefined, InCall } from "../base/in-call.ts";
import type { Json } from "../base/json.ts";
import { isJsonObject } from "../base/json.ts";
import { markAsOwnError } from "../base/quoting.ts";
import type { KnownNames } from "../base/unknown-names.ts";
import { describeIssues } from "../diagnostics/redact.ts";
import type { Warn } from "../diagnostics/warnings.ts";
import {
  type Item,
  isRounded,
  numbersIn,
  toItem,
  toNumber,
  toPlain,
} from "../dynamodb/attribute-value.ts";
import type { ReadRow } from "../dynamodb/read-row.ts";
import { computeRowId } from "../dynamodb/row-id.ts";
import { type TableKeys, tableWithKey } from "../dynamodb/tables.ts";
import { TABLE_NAME_ADVICE } from "../dynamodb/transaction.ts";
import type { Guard } from "./guard.ts";
import { watchRow } from "./schema-names.ts";
import { describeNonStandardSchema, isStandardSchema } from "./standard-schema.ts";

/**
 * Reads a row, strongly consistent. The event commits only if the row is still the same, or still
 * does not exist. Otherwise `load` runs again.
 *
 * An integer beyond 2^53 is a bigint. A decimal with more digits than a double has is rounded, with a
 * warning. If the event writes it back unchanged, the row keeps its digits. That holds for a put and for
 * `SET path = :value`, but not for another attribute, another row or a condition.
 *
 * If DynamoDB does not answer, or the schema refuses the row, the event is retried even if you catch
 * the error. A definition that uses `get` cannot write with a Postgres `transaction()`.
 *
 * @returns null if there is no row, or if the row belongs to another ElectroDB entity
 */
export interface Get {
  /**
   * @example
   * load: ({ customerId }, { get }) => get(Balance, { customerId }),
   */
  <A extends string, F extends string, C extends string, S extends Schema<A, F, C>>(
    entity: Entity<A, F, C, S>,
    key: Parameters<TransactWriteEntity<A, F, C, S>["check"]>[0],
  ): Promise<ResponseItem<A, F, C, S> | null>;
  /**
   * Without ElectroDB. The schema gives the row its type, and names the attributes that are guarded
   * although the row does not have them. Todoke cannot find the names of a schema that your own
   * function calls on a copy of the row.
   *
   * @example
   * load: ({ customerId }, { get }) =>
   *   get(Resource.Billing.name, { pk: customerId }, z.object({ yen: z.number() })),
   */
  <RowSchema extends StandardSchemaV1, Use extends string = "call">(
    table: string,
    key: Readonly<Record<string, string | number | bigint | Uint8Array>>,
    schema: RowSchema,
    options?: AllowUndefined<GetOptions, InCall<NoInfer<Use>, undefined>>,
  ): Promise<StandardSchemaV1.InferOutput<RowSchema> | null>;
}

export interface GetOptions {
  /**
   * The schema gets every number as the AWS SDK's `NumberValue`, which has all digits. You can also
   * write a `NumberValue`. Do that to replace a stored 4.999999999999999999 by 5: Todoke takes a plain 5
   * for the rounded number that it gave you, and keeps the stored digits.
   *
   * For an entity's row, take `TableName` and `Key` from the `params()` of ElectroDB's own `get`.
   *
   * @default false
   */
  readonly wrapNumbers?: boolean;
}

const OPTIONS = { wrapNumbers: true } satisfies KnownNames<GetOptions>;

/** DynamoDB did not answer a `get`. That is not the event's fault. */
export class RowUnread extends Error {}

/** The schema of a `get` refuses the stored row. A retry can succeed after the row or the code is fixed. */
export class RowInvalid extends Error {
  override readonly name = "RowInvalid";
}

/** The `get` of one run of `load()`. */
export interface Getter {
  readonly get: Get;
  /** The rows that were read so far. */
  readonly guards: () => readonly Guard[];
  readonly isReading: () => boolean;
  /**
   * False if a `get` still runs, or if nothing has waited for one. Without `await`, `if (get(…))`
   * is true also for a missing row.
   */
  readonly isAwaited: () => boolean;
  /**
   * Waits for the reads that have started, and refuses later ones.
   *
   * @throws the first error of a `get`, even if `load()` has caught it. Otherwise `load()` could
   *   take an outage for a missing row, and no guard would check that.
   */
  close(): Promise<void>;
}

/** What `get` uses of an ElectroDB entity. */
interface ReadableEntity {
  readonly schema: {
    readonly attributes: Record<string, { readonly field?: string; readonly type: unknown }>;
  };
  /** The attribute in which ElectroDB stores a row's entity. */
  readonly identifiers: { readonly entity: string };
  readonly config: { readonly ignoreOwnership?: boolean };
  getName(): string;
  get(key: unknown): { params(): { TableName: string; Key?: Record<string, unknown> } };
  parse(output: { Item: object }): { data: unknown };
}

interface Request {
  readonly table: string;
  readonly key: Item;
  /** Converts a copy of the stored row, and notes in its guard what the app has learned of it. */
  readonly convert: (row: Item, guard: OpenGuard) => unknown;
}

/** A guard that is still being built. Each `get` of the row adds to it. */
interface OpenGuard extends Guard {
  readonly declared: Set<string>;
  readonly rounded: Item;
}

/**
 * Notes whether the app has awaited a `get`. Replacing `then` on a plain promise would not show
 * that: `await` skips it there, and calls it only on a subclass.
 */
class WatchedPromise<Value> extends Promise<Value> {
  isAwaited = false;

  // biome-ignore lint/suspicious/noThenProperty: it is a promise
  override then<Result = Value, Recovered = never>(
    onValue?: ((value: Value) => Result | PromiseLike<Result>) | null,
    onError?: ((error: unknown) => Recovered | PromiseLike<Recovered>) | null,
  ): Promise<Result | Recovered> {
    this.isAwaited = true;
    return super.then(onValue, onError);
  }
}

export function createGetter(readRow: ReadRow, warn: Warn, tableKeys?: TableKeys): Getter {
  const reads = new Map<string, Promise<OpenGuard>>();
  const guards: Guard[] = [];
  const errorsOfGet: unknown[] = [];
  const calls: WatchedPromise<unknown>[] = [];
  let runningReads = 0;
  let isClosed = false;

  async function read({ table, key }: Request, rowId: string) {
    runningReads += 1;
    try {
      const guard = {
        table,
        key,
        rowId,
        stored: await readRow(table, key),
        declared: new Set<string>(),
        rounded: {},
      };
      guards.push(guard);
      return guard;
    } catch (error) {
      errorsOfGet.push(toReadError(error, table, key, tableKeys));
      throw errorsOfGet.at(-1);
    } finally {
      runningReads -= 1;
    }
  }

  async function get(
    source: string | ReadableEntity,
    key: unknown,
    schema?: StandardSchemaV1,
    options?: AllowUndefined<GetOptions>,
  ) {
    if (isClosed)
      throw new DefinitionFault("get() was called after load() had ended. Await it in load()");
    let request: Request;
    try {
      request =
        typeof source === "string"
          ? toTableRequest(source, key, schema, options, warn)
          : toEntityRequest(source, key, warn);
    } catch (error) {
      errorsOfGet.push(error);
      throw error;
    }
    const rowId = computeRowId(request.table, request.key);
    // A second get() of a row returns the first read, because the row can have only one guard.
    const reading = reads.get(rowId) ?? read(request, rowId);
    reads.set(rowId, reading);
    const guard = await reading;
    try {
      return guard.stored ? await request.convert(structuredClone(guard.stored), guard) : null;
    } catch (error) {
      errorsOfGet.push(error);
      throw error;
    }
  }

  const watchedGet = (...args: Parameters<typeof get>): Promise<unknown> => {
    const call = new WatchedPromise((resolve) => resolve(get(...args)));
    calls.push(call);
    return call;
  };

  return {
    // The overloads only add the types of the entity and of the schema.
    get: watchedGet as Get,
    isAwaited: () => runningReads === 0 && calls.every(({ isAwaited }) => isAwaited),
    guards: () => guards,
    isReading: () => runningReads > 0,
    async close() {
      isClosed = true;
      await Promise.allSettled(reads.values());
      if (errorsOfGet.length > 0) throw errorsOfGet[0];
    },
  };
}

function toEntityRequest(entity: ReadableEntity, key: unknown, warn: Warn): Request {
  if (typeof entity?.parse !== "function") throw new DefinitionFault(USAGE);
  const { TableName: table, Key } = entity.get(key).params();
  if (Key === undefined) throw new DefinitionFault("get() reads one row. Call it for each key");
  return {
    table,
    key: toItem(Key, table),
    convert(row, guard) {
      // parse() accepts any row with a fitting key, also one that another entity has marked as its own.
      const owner = row[entity.identifiers.entity]?.S;
      const belongsToEntity = owner === undefined || owner === entity.getName();
      if (!belongsToEntity && !entity.config.ignoreOwnership) return null;
      for (const [name, { field = name, type }] of Object.entries(entity.schema.attributes)) {
        guard.declared.add(field);
        noteRounding(field, guard, warn);
        if (type !== "any" && listStoredNumbers(field, guard).some(isBigint)) {
          warn({ code: "get_returns_bigint", table, attribute: field });
        }
      }
      return entity.parse({ Item: toPlain(row) }).data;
    },
  };
}

function toTableRequest(
  table: string,
  key: unknown,
  schema: StandardSchemaV1 | undefined,
  options: AllowUndefined<GetOptions> | undefined,
  warn: Warn,
): Request {
  if (!isJsonObject(key) || !schema) throw new DefinitionFault(USAGE);
  if (!isStandardSchema(schema)) throw new DefinitionFault(describeNonStandardSchema("get()"));
  assertKnownOptions("get", options, OPTIONS);
  const { wrapNumbers = false } = options ?? {};
  return {
    table,
    key: toItem(key, table),
    async convert(item, guard) {
      const row = wrapNumbers ? unmarshall(item, { wrapNumbers }) : toPlain(item);
      const watched = watchRow(row, guard.declared, (name) => {
        if (!wrapNumbers) noteRounding(name, guard, warn);
      });
      const result = await schema["~standard"].validate(watched.row);
      if (!watched.addNamesBehindCopy(schema)) {
        throw new DefinitionFault(
          `The schema of a get() on ${table} names no attribute, so Todoke cannot guard one that the row lacks. Name each attribute that you use in an object schema. To test only that the row exists, use z.object({})`,
        );
      }
      if (result.issues) {
        // This text is logged. describeIssues names the types of the row's values, not the values.
        // So it also takes sets and bytes, which are not JSON.
        const issues = describeIssues(result.issues, row as Json);
        throw markAsOwnError(
          new RowInvalid(`A row of ${table} does not match the schema of get(): ${issues}`),
          issues,
        );
      }
      return result.value;
    },
  };
}

const USAGE =
  "get() takes an ElectroDB entity and a key, or a table's name, a key and a schema of the row";

/**
 * Call it for each attribute that the app gets as doubles. If a number was rounded, the guard keeps
 * the stored value. keep-digits.ts uses it when the app writes the number back.
 */
function noteRounding(name: string, guard: OpenGuard, warn: Warn): void {
  const value = guard.stored?.[name];
  if (value === undefined || !listStoredNumbers(name, guard).some(isRounded)) return;
  guard.rounded[name] = value;
  warn({ code: "get_rounds_number", table: guard.table, attribute: name });
}

function listStoredNumbers(name: string, { stored }: Guard): readonly string[] {
  const value = stored?.[name];
  return value === undefined ? [] : numbersIn(value);
}

const isBigint = (number: string): boolean => typeof toNumber(number) === "bigint";

function toReadError(
  error: unknown,
  table: string,
  key: Item,
  tableKeys: TableKeys | undefined,
): Error {
  const name = errorName(error);
  if (name === "ValidationException") {
    const place = tableWithKey(table, Object.keys(key), tableKeys);
    const message = `DynamoDB refuses the key of a get() on ${place}. ${errorText(error)}`;
    return markAsOwnError(new DefinitionFault(message), errorText(error));
  }
  const isInaccessible = name === "ResourceNotFoundException" || name === "AccessDeniedException";
  const advice = isInaccessible
    ? `. Check that ${table} exists and is in tables. ${TABLE_NAME_ADVICE}`
    : "";
  return new RowUnread(errorText(error) + advice);
}
