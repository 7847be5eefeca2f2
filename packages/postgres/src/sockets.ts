// Tracks the sockets of the app's database client, so that Todoke can close a connection that
// hangs.
//
// After a failover, a connection can stay open without ever responding. In a pool of one it would
// block the function instance for minutes. Most clients cannot close a single connection, but all
// of them reconnect when its socket closes. Node reports each new socket on a diagnostics channel.

import type { Socket } from "node:net";
import { onNewSocket } from "@todoke/core/hooks/sql-caller";
import { currentCaller } from "./attempt.ts";

/**
 * Sockets that the client has not opened for a transaction of Todoke, for example those of a query
 * at start-up.
 */
const otherSockets = new Set<Socket>();

onNewSocket((socket) => {
  const caller = currentCaller();
  addSocket(caller && !caller.inApp ? caller.attempt.sockets : otherSockets, socket);
});

/**
 * Adds a socket, and removes the closed ones from the set. A `close` listener could not do that:
 * postgres.js removes all listeners for TLS.
 */
export function addSocket(sockets: Set<Socket>, socket: Socket): void {
  for (const old of sockets) if (old.destroyed) sockets.delete(old);
  sockets.add(socket);
}

/**
 * @returns a function that lists `ownSockets`, and the other sockets to the port that were used
 * after this call
 */
export function watchSockets(ownSockets: ReadonlySet<Socket>, port = 5432): () => Socket[] {
  const before = [...otherSockets]
    .filter((socket) => socket.remotePort === port)
    .map((socket) => ({ socket, bytes: socket.bytesWritten }));
  return () => [
    ...ownSockets,
    ...before.flatMap(({ socket, bytes }) => (socket.bytesWritten > bytes ? [socket] : [])),
  ];
}

/** @returns a function that counts the sockets to the port that were used after this call */
export function countUsedSockets(ownSockets: ReadonlySet<Socket>, port: number): () => number {
  const list = () =>
    [...new Set([...ownSockets, ...otherSockets])].filter((socket) => socket.remotePort === port);
  const before = new Map(list().map((socket) => [socket, socket.bytesWritten]));
  return () => list().filter((socket) => socket.bytesWritten > (before.get(socket) ?? 0)).length;
}

/** Resolves when the client has seen the sockets close, so that it does not use them again. */
export async function closeSockets(sockets: readonly Socket[], reason: string): Promise<void> {
  const open = sockets.filter((socket) => !socket.destroyed);
  // With an error, because a client that is still connecting listens only for that.
  const error = Object.assign(new Error(`Todoke closed the connection. ${reason}`), {
    code: "ECONNABORTED",
  });
  await Promise.all(
    open.map(
      (socket) =>
        new Promise((resolve) => {
          // In case the client removes the listener.
          setTimeout(resolve, 100);
          socket
            .on("error", () => undefined)
            .once("close", resolve)
            .destroy(error);
        }),
    ),
  );
}
