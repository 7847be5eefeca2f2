import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import { asObject } from "@todoke/core/base/object";
import type { OnExchange } from "./exchange.ts";

export interface SqlProxy {
  /** A connection string. The proxy reports its statements under the name `caller`. */
  urlFor(caller: string): string;
  stop(): Promise<void>;
}

/**
 * A proxy for Postgres's wire protocol that can hold or drop each statement and each response. The
 * crash matrix interrupts processes with it. The server must be on loopback, without TLS or a
 * password.
 *
 * @see https://www.postgresql.org/docs/current/protocol-message-formats.html
 */
export async function startSqlProxy(target: string, onExchange: OnExchange): Promise<SqlProxy> {
  const server = createServer({ noDelay: true }, (client) => {
    const upstream = connect({
      host: "127.0.0.1",
      port: Number(new URL(target).port),
      noDelay: true,
    });
    const close = () => {
      client.destroy();
      upstream.destroy();
    };
    for (const socket of [client, upstream]) socket.on("error", close).on("close", close);
    relay(client, upstream, onExchange).then(close, close);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = asObject(server.address());
  return {
    urlFor: (caller) =>
      Object.assign(new URL(target), { port, search: `application_name=${caller}` }).href,
    stop: () => server[Symbol.asyncDispose](),
  };
}

/** The client sends one request and waits for its response, so one loop serves both directions. */
async function relay(client: Socket, upstream: Socket, onExchange: OnExchange): Promise<void> {
  const [fromClient, fromServer] = [createReader(client), createReader(upstream)];
  const startup = await fromClient.message(0);
  const caller = /application_name\0([^\0]*)/.exec(startup.toString())?.[1] ?? "";
  upstream.write(startup);
  client.write(await fromServer.until(READY));
  for (;;) {
    const bytes = await fromClient.until(QUERY_OR_SYNC);
    const request = bytes.subarray(5).toString();
    const statement = {
      caller,
      request,
      operation: `SQL ${/[a-z]+/i.exec(request)?.[0].toUpperCase()}`,
    };
    if ((await onExchange({ ...statement, phase: "request" })) === "drop") return;
    upstream.write(bytes);
    const response = await fromServer.until(READY);
    const isRefused = response.includes("SERROR\0");
    if ((await onExchange({ ...statement, phase: "response", isRefused })) === "drop") return;
    client.write(response);
  }
}

/** The message types that end a request, and the one that ends a response. */
const QUERY_OR_SYNC = "QS";
const READY = "Z";

function createReader(socket: Socket) {
  const chunks = socket[Symbol.asyncIterator]();
  let buffered = Buffer.alloc(0);
  /** @param typeBytes 1, except for the client's first message, which has no type */
  async function message(typeBytes: number): Promise<Buffer> {
    const size = () =>
      buffered.length < typeBytes + 4 ? Infinity : typeBytes + buffered.readInt32BE(typeBytes);
    while (buffered.length < size()) {
      const { done, value } = await chunks.next();
      if (done) throw new Error("The connection is closed");
      buffered = Buffer.concat([buffered, value]);
    }
    const first = buffered.subarray(0, size());
    buffered = buffered.subarray(first.length);
    return first;
  }
  /** Reads up to and including the next message of one of these types. */
  async function until(types: string): Promise<Buffer> {
    const first = await message(1);
    return types.includes(first.toString("latin1", 0, 1))
      ? first
      : Buffer.concat([first, await until(types)]);
  }
  return { message, until };
}
