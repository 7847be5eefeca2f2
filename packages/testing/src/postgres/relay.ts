import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import { asObject } from "@todoke/core/base/object";

type Fault =
  /** The connection closes before the server gets the statement. */
  | "disconnect"
  /** The server runs the statement, and the connection closes before the answer. */
  | "lose-answer"
  /** The connection stays open and passes nothing more. */
  | "hang"
  /** Like "hang", but the server gets the statement shortly after the client has given up. */
  | "late";

/**
 * Starts a TCP proxy between a client and the test's database. Tests use it to inject network
 * faults.
 */
export async function startRelay(target: string) {
  const sockets = new Set<Socket>();
  let planned: { readonly at: RegExp; readonly fault: Fault } | undefined;
  // Even a timer of 0 takes a millisecond, which is longer than most statements.
  const afterDelay = (send: () => void): unknown =>
    relay.delayMilliseconds > 0 ? setTimeout(send, relay.delayMilliseconds) : send();
  const server = createServer({ noDelay: true }, (client) => {
    if (relay.isDown) return client.destroy();
    const upstream = connect({
      host: "127.0.0.1",
      port: Number(new URL(target).port),
      noDelay: true,
    });
    let fault: Fault | undefined;
    let lateChunk: Buffer | undefined;
    sockets.add(client);
    for (const socket of [client, upstream]) socket.on("error", () => undefined);
    client.on("data", (chunk: Buffer) => {
      if (fault) return;
      relay.sent.push(String(chunk));
      if (planned?.at.test(String(chunk))) [fault, planned] = [planned.fault, undefined];
      if (fault === "disconnect") client.destroy();
      else if (fault === "late") lateChunk = chunk;
      else if (fault !== "hang") afterDelay(() => upstream.write(chunk));
    });
    client.on("close", () => {
      sockets.delete(client);
      setTimeout(() => upstream.end(lateChunk ?? ""), lateChunk ? 200 : relay.delayMilliseconds);
    });
    upstream.on("data", (chunk) => {
      if (fault === "lose-answer") client.destroy();
      else if (!fault) client.write(chunk);
    });
    return upstream.on("close", () => fault ?? client.end());
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const sent: string[] = [];
  const relay = {
    url: Object.assign(new URL(target), { port: asObject(server.address()).port }).href,
    /** Refuses new connections. */
    isDown: false,
    /** Added to each round trip. */
    delayMilliseconds: 0,
    /** What clients have sent, one entry per round trip. */
    sent,
    /** Applies a fault once, to the next statement that matches. */
    plan(at: RegExp, fault: Fault) {
      planned = { at, fault };
    },
    hasUnusedFault: () => planned !== undefined,
    disconnectAll() {
      for (const socket of sockets) socket.destroy();
    },
    stop() {
      server.close();
      relay.disconnectAll();
    },
  };
  return relay;
}
