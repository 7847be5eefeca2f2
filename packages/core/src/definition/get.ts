import type { StandardSchemaV1 } from "@standard-schema/spec";
import type { Entity, ResponseItem, Schema, TransactWriteEntity } from "electrodb";
import { DefinitionFault, errorName, errorText } from "../base/errors.ts";
import { isJsonObject } from "../base/json.ts";
import { describeIssues } from "../diagnostics/redact.ts";
import { type Item, toItem, toPlain } from "../dynamodb/attribute-value.ts";
import type { ReadRow } from "../dynamodb/read-row.ts";
import { rowIdOf } from "../dynamodb/row-id.ts";
import type { Guard } from "./guard.ts";

/**
 * Reads a row, strongly consistent. The event commits only if the row is still the same, or still
 * does not exist. Otherwise `load` runs again.
 *
 * @returns null if there is no row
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
   * although the row does not have them.
   *
   * @example
   * load: ({ customerId }, { get }) =>
   *   get(Resource.Billing.name, { pk: customerId }, z.object({ yen: z.number() })),
   */
  <RowSchema extends StandardSchemaV1>(
    table: string,
    key: Readonly<Record<string, string | number | bigint | Uint8Array>>,
    schema: RowSchema,
  ): Promise<StandardSchemaV1.InferOutput<RowSchema> | null>;
}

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
  /** False if a `get` still runs, or if nothing has waited for one. A promise is always truthy. */
  readonly isAwaited: () => boolean;
  /**
   * Waits for the reads that have started, and refuses later ones.
   *
   * @throws the first error of a `get`, even if `load()` has caught it. The row would look missing.
   */
  close(): Promise<void>;
}

/** What `get` uses of an ElectroDB entity. */
interface ReadableEntity {
  readonly schema: { readonly attributes: Record<string, { readonly field?: string }> };
  get(key: unknown): { params(): { TableName: string; Key?: Record<string, unknown> } };
  parse(output: { Item: object }): { data: unknown };
}

interface Request {
  readonly table: string;
  readonly key: Item;
  /** Converts the row, and adds the names of its type's attributes to `declared`. */
  readonly convert: (row: Record<string, unknown>, declared: Set<string>) => unknown;
}

/** `await` calls `then` only on a subclass. */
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

export function createGetter(readRow: ReadRow): Getter {
  const reads = new Map<string, Promise<Guard & { declared: Set<string> }>>();
  const guards: Guard[] = [];
  const faults: unknown[] = [];
  const calls: WatchedPromise<unknown>[] = [];
  let running = 0;
  let isClosed = false;

  async function read({ table, key }: Request, rowId: string) {
    running += 1;
    try {
      const guard = {
        table,
        key,
        rowId,
        stored: await readRow(table, key),
        declared: new Set<string>(),
      };
      guards.push(guard);
      return guard;
    } catch (error) {
      faults.push(readFault(error, table));
      throw faults.at(-1);
    } finally {
      running -= 1;
    }
  }

  async function get(source: string | ReadableEntity, key: unknown, schema?: StandardSchemaV1) {
    if (isClosed)
      throw new DefinitionFault("get() was called after load() had ended. Await it in load()");
    let request: Request;
    try {
      request = typeof source === "string" ? ofTable(source, key, schema) : ofEntity(source, key);
    } catch (error) {
      faults.push(error);
      throw error;
    }
    const rowId = rowIdOf(request.table, request.key);
    // A second get() of a row returns the first read, because the row can have only one guard.
    const reading = reads.get(rowId) ?? read(request, rowId);
    reads.set(rowId, reading);
    const { stored, declared } = await reading;
    try {
      return stored ? await request.convert(toPlain(structuredClone(stored)), declared) : null;
    } catch (error) {
      faults.push(error);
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
    isAwaited: () => running === 0 && calls.every(({ isAwaited }) => isAwaited),
    guards: () => guards,
    isReading: () => running > 0,
    async close() {
      isClosed = true;
      await Promise.allSettled(reads.values());
      if (faults.length > 0) throw faults[0];
    },
  };
}

function ofEntity(entity: ReadableEntity, key: unknown): Request {
  if (typeof entity?.parse !== "function") throw new DefinitionFault(USAGE);
  const { TableName: table, Key } = entity.get(key).params();
  if (Key === undefined) throw new DefinitionFault("get() reads one row. Call it for each key");
  return {
    table,
    key: toItem(Key, table),
    convert(Item, declared) {
      for (const [name, { field = name }] of Object.entries(entity.schema.attributes))
        declared.add(field);
      return entity.parse({ Item }).data;
    },
  };
}

function ofTable(table: string, key: unknown, schema: StandardSchemaV1 | undefined): Request {
  if (!isJsonObject(key) || !schema?.["~standard"]) throw new DefinitionFault(USAGE);
  return {
    table,
    key: toItem(key, table),
    async convert(row, declared) {
      const result = await schema["~standard"].validate(watchNames(row, declared));
      if (!result.issues) return result.value;
      // describeIssues only names the types of values.
      const issues = describeIssues(result.issues, Object(row));
      throw new RowInvalid(`A row of ${table} does not match the schema of get(): ${issues}`);
    },
  };
}

const USAGE =
  "get() takes an ElectroDB entity and a key, or a table's name, a key and a schema of the row";

/** A Standard Schema cannot list its attributes. But it asks the row for each of them. */
function watchNames(row: Record<string, unknown>, names: Set<string>): object {
  const note = (name: string | symbol) => {
    if (typeof name === "string" && !(name in Object.prototype)) names.add(name);
  };
  return new Proxy(row, {
    get(_, name) {
      note(name);
      return Reflect.get(row, name);
    },
    has(_, name) {
      note(name);
      return name in row;
    },
    getOwnPropertyDescriptor(_, name) {
      note(name);
      return Reflect.getOwnPropertyDescriptor(row, name);
    },
  });
}

function readFault(error: unknown, table: string): Error {
  const name = errorName(error);
  if (name === "ValidationException")
    return new DefinitionFault(
      `DynamoDB refuses the key of a get() on ${table}. ${errorText(error)}`,
    );
  const isInaccessible = name === "ResourceNotFoundException" || name === "AccessDeniedException";
  const advice = isInaccessible ? `. Check that ${table} exists and is in tables` : "";
  return new RowUnread(errorText(error) + advice);
}
