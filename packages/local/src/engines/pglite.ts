// PGlite is Postgres with a single session. This server lets several processes share it over TCP:
// a connection has the session until its transaction ends. The package pglite-socket does a similar
// job, but it would install seven extensions into every app.
import { createServer, type Socket } from "node:net";
import type { PGlite } from "@electric-sql/pglite";
import { listen } from "../base/server.ts";

export interface EmbeddedPostgres {
  readonly url: string;
  stop(): Promise<void>;
}

/**
 * @param directory where the data is kept. Without it, the data is in memory
 * @param port used if it is free
 */
export async function startPglite(directory?: string, port = 0): Promise<EmbeddedPostgres> {
  const { PGlite } = await import("@electric-sql/pglite");
  const pglite = await PGlite.create(directory === undefined ? {} : { dataDir: directory });
  return servePglite(pglite, port);
}

/** `stop` also closes the database. */
export async function servePglite(pglite: PGlite, port = 0): Promise<EmbeddedPostgres> {
  let lastTurn = Promise.resolve();
  const takeTurn = async () => {
    const before = lastTurn;
    const { promise, resolve } = Promise.withResolvers<void>();
    lastTurn = promise;
    await before;
    return resolve;
  };

  const connections = new Map<Socket, Promise<unknown>>();
  let connectionCount = 0;
  const server = createServer({ noDelay: true }, (socket) => {
    connectionCount += 1;
    const serving = serve(socket, `${connectionCount}_`, pglite, takeTurn)
      // A killed client resets its connection.
      .catch(() => undefined)
      .finally(() => connections.delete(socket.destroy()));
    connections.set(socket, serving);
  });
  const actualPort = await listen(server, [port, 0]);
  return {
    url: `postgres://postgres:postgres@127.0.0.1:${actualPort}/postgres`,
    async stop() {
      server.close();
      for (const socket of connections.keys()) socket.destroy();
      await Promise.all(connections.values());
      await pglite.close();
    },
  };
}

// https://www.postgresql.org/docs/current/protocol-message-formats.html
const PROTOCOL_VERSION = 3;
const CANCEL_REQUEST = 80_877_102;
/** The message ReadyForQuery with the status "idle": no transaction is open. */
const READY_AND_IDLE = Buffer.from("Z\0\0\0\x05I");

/**
 * Passes one connection's messages to PGlite, and rolls back if the connection ends inside a
 * transaction.
 *
 * @param prefix for the names of this connection's prepared statements
 * @param takeTurn waits for the session, and returns the function that frees it
 */
async function serve(
  socket: Socket,
  prefix: string,
  pglite: PGlite,
  takeTurn: () => Promise<() => void>,
): Promise<void> {
  let endTurn: (() => void) | undefined;
  try {
    for await (const message of readMessages(socket)) {
      // Terminate would end the session for all connections.
      if (typeOf(message) === "X") return;
      endTurn ??= await takeTurn();
      const response = Buffer.from(await pglite.execProtocolRaw(withPrefix(message, prefix)));
      socket.write(response);
      if (response.subarray(-READY_AND_IDLE.length).equals(READY_AND_IDLE)) {
        endTurn();
        endTurn = undefined;
      }
    }
  } finally {
    if (endTurn) {
      // Sync, and then a Query.
      const rollback = Buffer.concat([encode("S", ""), encode("Q", "rollback\0")]);
      await pglite.execProtocolRaw(rollback).finally(endTurn);
    }
  }
}

/**
 * Splits the stream into messages, and declines encryption.
 *
 * A message is a type byte, a length of four bytes, and a body. A connection's first messages have
 * no type byte, and their body starts with a code. It marks a request for encryption, a request to
 * cancel a query, or the start-up message, which has the protocol's version there.
 */
async function* readMessages(socket: Socket): AsyncGenerator<Buffer> {
  let unread = Buffer.alloc(0);
  // 0 until the start-up message has arrived, and then 1.
  let typeByteCount = 0;
  for await (const chunk of socket) {
    unread = Buffer.concat([unread, chunk]);
    while (unread.length >= typeByteCount + 4) {
      const length = typeByteCount + unread.readUInt32BE(typeByteCount);
      // The length is impossible, or too large for a first message. Returning ends the connection.
      if (length < 5 || (typeByteCount === 0 && length > 10_000)) return;
      if (unread.length < length) break;
      const message = unread.subarray(0, length);
      unread = unread.subarray(length);
      if (typeByteCount === 1 || message.readUInt16BE(4) === PROTOCOL_VERSION) {
        typeByteCount = 1;
        yield message;
      } else if (message.readUInt32BE(4) === CANCEL_REQUEST) return;
      // It asks for encryption, and "N" declines.
      else socket.write("N");
    }
  }
}

const typeOf = (message: Buffer): string => message.toString("latin1", 0, 1);

function encode(type: string, body: string): Buffer {
  const message = Buffer.from(`${type}\0\0\0\0${body}`, "latin1");
  message.writeUInt32BE(message.length - 1, 1);
  return message;
}

/**
 * Matches what precedes the name of a prepared statement in the body of Parse, Bind, Describe and
 * Close. A name ends with a zero byte, so `(?!\0)` leaves out the unnamed statement.
 */
const BEFORE_NAME: Readonly<Record<string, RegExp>> = {
  P: /^(?!\0)/,
  B: /^[^\0]*\0(?!\0)/,
  D: /^S(?!\0)/,
  C: /^S(?!\0)/,
};

/** Gives each connection its own names for prepared statements, as separate sessions have. */
function withPrefix(message: Buffer, prefix: string): Buffer {
  const pattern = BEFORE_NAME[typeOf(message)];
  if (pattern === undefined) return message;
  const body = message.toString("latin1", 5).replace(pattern, (before) => before + prefix);
  return encode(typeOf(message), body);
}
