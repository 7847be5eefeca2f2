// Connects the app's own DynamoDB clients to the in-memory tables of a trial: one call of
// `tryEvent`, `tryConsumer`, `trySubscriber` or `tryApp`.
//
// This changes each client's `config`, which a document client shares with the client that it
// wraps. A middleware would not do: the SDK looks for a region and credentials before a document
// client converts its values.
import type { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { asObject } from "@todoke/core/base/object";
import { trackTrials } from "@todoke/core/hooks/current-trial";

/** A `DynamoDBClient` or a `DynamoDBDocumentClient`, of version 3 of the AWS SDK. */
export interface AppClient {
  readonly config: { readonly serviceId: string };
}

/** The fields of `config` that a trial replaces. Each is an option of the client's constructor. */
const REPLACED = [
  "region",
  // The default of this option reads the region.
  "useFipsEndpoint",
  "credentials",
  "signer",
  "endpointProvider",
  "requestHandler",
  // A cached middleware would keep the request handler of one trial.
  "cacheMiddleware",
] as const;

export type Connection = Pick<DynamoDBClient["config"], (typeof REPLACED)[number]>;

/** The connection of each client in the current trial, by its `config`. */
const trials = trackTrials<ReadonlyMap<object, Connection>>();
const prepared = new WeakSet<object>();

/**
 * @throws TypeError for anything but a list of DynamoDB clients. A client that is not connected
 * would not see the trial's rows
 */
export function checkClients(clients: unknown): void {
  if (!Array.isArray(clients))
    throw new TypeError("The option clients must be a list of your DynamoDB clients.");
  for (const [index, client] of clients.entries()) {
    if (asObject(asObject(client).config).serviceId === "DynamoDB") continue;
    throw new TypeError(
      `clients[${index}] is not a DynamoDBClient or a DynamoDBDocumentClient. For an ElectroDB entity, pass the client that you gave to it.`,
    );
  }
}

/** The calls that `run` starts with these clients use the connection. All other calls are unchanged. */
export function withConnection<Result>(
  clients: readonly AppClient[],
  connection: Connection,
  run: () => Result,
): Result {
  if (clients.length === 0) return run();
  for (const { config } of clients) redirectConfig(config);
  // In a trial inside another, the outer one keeps its other clients.
  const connections = new Map(trials.getStore());
  for (const { config } of clients) connections.set(config, connection);
  return trials.run(connections, run);
}

/**
 * Makes the config use the current trial's connection, if there is one. This is never undone: a
 * call that a handler has not awaited must fail, and not go to AWS.
 */
function redirectConfig(config: object): void {
  if (prepared.has(config)) return;
  prepared.add(config);
  // Not only the values: the SDK defines `credentials` with a getter and a setter.
  const original = Object.defineProperties({}, Object.getOwnPropertyDescriptors(config));
  for (const name of REPLACED) {
    Object.defineProperty(config, name, {
      configurable: true,
      get: () => Reflect.get(trials.getStore()?.get(config) ?? original, name),
      set: (value) => Reflect.set(original, name, value),
    });
  }
}
