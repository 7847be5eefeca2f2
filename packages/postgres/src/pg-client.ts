import { asObject } from "@todoke/core/base/object";
import type { Gate } from "./gate.ts";

interface Queryable {
  query(...args: unknown[]): Promise<unknown>;
}

/** A copy of a client of `pg`, or of a transaction of PGlite, whose queries pass the gate. */
export function gateClient<Client extends object>(client: Client, gate: Gate): Client {
  const query = (...args: unknown[]): unknown => {
    const config = asObject(args[0]);
    const text = String(config.text ?? args[0]);
    const values = [args[1], config.values].find(Array.isArray);
    // Both drivers have this method.
    const start = (queryArgs: readonly unknown[] = args) =>
      (client as Queryable).query(...queryArgs);
    // A cursor or a stream has no promise. The client finishes it before it sends COMMIT.
    if ("submit" in config) {
      gate.admit(text, values);
      return start();
    }
    const callback = args.at(-1);
    if (typeof callback !== "function") return gate.send(text, values, start);
    void gate
      .send(text, values, () => start(args.slice(0, -1)))
      .then(
        (result) => callback(null, result),
        (error: unknown) => callback(error),
      );
    return undefined;
  };
  return Object.create(client, { query: { value: query, writable: true } });
}
