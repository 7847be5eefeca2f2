// A server on the loopback address that answers every call of an AWS client with an error.
import {
  createServer as createHttp1Server,
  type IncomingMessage,
  type ServerResponse,
} from "node:http";
import {
  createServer as createHttp2Server,
  type Http2ServerRequest,
  type Http2ServerResponse,
} from "node:http2";
import net from "node:net";
import { asObject } from "@todoke/core/base/object";
import { createRefusal, describeRefusal } from "./aws-refusal.ts";

const HOST = "127.0.0.1";
/** Tells this endpoint from a user's emulator. */
const PATH = "/todoke-test";
/** Until the port is known, a call must fail, and not go to AWS. */
const CLOSED_PORT = 1;

export const isRefusingEndpoint = (url: string | undefined): boolean =>
  url?.endsWith(PATH) ?? false;

export interface RefusingEndpoint {
  getUrl(): string;
  /** Before Node 26.4, the port is known only in the next tick. The listener is called then. */
  onLatePort(listener: () => void): void;
}

/**
 * Is not async, because the app's modules load right after `todoke/test`, and may call AWS while
 * they load. The server is never closed, and does not keep the process alive.
 */
export function startRefusingEndpoint(): RefusingEndpoint {
  const http1 = createHttp1Server(refuse);
  // The clients of Bedrock and Kinesis speak only HTTP/2, whose first bytes are always the same.
  const http2 = createHttp2Server(refuse);
  const server = net.createServer((socket) => {
    socket.unref();
    // A client may break its connection. It then has its own error.
    socket.on("error", () => socket.destroy());
    socket.once("readable", () => {
      const start: Buffer | null = socket.read();
      if (start === null) return;
      socket.unshift(start);
      (start.toString("latin1", 0, 3) === "PRI" ? http2 : http1).emit("connection", socket);
    });
  });
  const address = { host: HOST, port: 0 };
  // Bun has no BoundSocket, but its `listen` binds at once.
  server.listen(net.BoundSocket ? new net.BoundSocket(address) : address).unref();
  return {
    getUrl: () => `http://${HOST}:${asObject(server.address()).port ?? CLOSED_PORT}${PATH}`,
    onLatePort(listener) {
      if (!server.listening) server.once("listening", listener);
    },
  };
}

function refuse(
  request: IncomingMessage | Http2ServerRequest,
  response: ServerResponse | Http2ServerResponse,
): void {
  // A response to HEAD has no body, so the error of S3's HeadObject cannot have the message.
  if (request.method === "HEAD")
    process.stderr.write(`${describeRefusal(request.headers.authorization)}\n`);
  const { headers, body } = createRefusal(request.headers);
  request.resume();
  // The SDK does not retry a 400. A 403 or a 404 could look like a missing object to the app.
  response.statusCode = 400;
  for (const [name, value] of Object.entries(headers)) response.setHeader(name, value);
  response.end(body);
}
