// How the functions of the app of `npm run prove` use its two tables: `Rows` has the business rows,
// and `Notes` records invocations and faults.
import { AsyncLocalStorage } from "node:async_hooks";
import { DynamoDB } from "@aws-sdk/client-dynamodb";
import { marshall } from "@aws-sdk/util-dynamodb";
import { Resource } from "sst";
import type { Note } from "./note.ts";
import { keys, type Payload } from "./payload.ts";

export const dynamodb = new DynamoDB();

/**
 * The code cannot write `Resource.Notes`, because the types of `Resource` are those of the
 * repository's own app.
 */
export const getLink = (name: string): { name: string; value: string } =>
  Reflect.get(Resource, name);

/**
 * Runs a write as another program would. Todoke stops each write that belongs to a call of `load`,
 * and the proof causes its faults from there.
 */
export const asAnotherProgram = AsyncLocalStorage.snapshot();

export async function writeNote(pk: string, note: Note): Promise<void> {
  const Item = marshall({ pk, ...note }, { removeUndefinedValues: true });
  await asAnotherProgram(() => dynamodb.putItem({ TableName: getLink("Notes").name, Item }));
}

export async function hasNote(pk: string): Promise<boolean> {
  const get = { TableName: getLink("Notes").name, Key: marshall({ pk }), ConsistentRead: true };
  return (await dynamodb.getItem(get)).Item !== undefined;
}

export const buildUpdate = (
  pk: string,
  UpdateExpression: string,
  values: Record<string, unknown>,
) => ({
  Update: {
    TableName: getLink("Rows").name,
    Key: { pk },
    UpdateExpression,
    ExpressionAttributeValues: values,
  },
});

/** The rows of one event. They use `ADD` and `list_append`, so a second write always shows. */
export function buildCountingWrites(writer: string, { id, group, text, big }: Payload) {
  const values = { ":one": 1, ":words": text, ":big": big };
  const count = buildUpdate(
    keys.event(writer, id),
    "SET words = :words, big = :big ADD n :one",
    values,
  );
  if (group === undefined) return [count];
  const append = "SET ids = list_append(if_not_exists(ids, :none), :id)";
  return [count, buildUpdate(keys.order(writer, group), append, { ":none": [], ":id": [id] })];
}
