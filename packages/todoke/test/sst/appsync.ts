// The part of AppSync Events that joins `sst dev` and its stub: both subscribe on a WebSocket, and
// publish over HTTP. https://docs.aws.amazon.com/appsync/latest/eventapi/event-api-websocket-protocol.html
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { createServer } from "node:https";
import type { Duplex } from "node:stream";
import { text } from "node:stream/consumers";
import { listen } from "@todoke/local/base/server";
import { createCertificate } from "@todoke/testing/tls-front";

interface Subscription {
  readonly socket: Duplex;
  readonly id: string;
  readonly channel: string;
}

/**
 * It runs until this process ends.
 *
 * @param folder for its certificate, because SST connects only with TLS
 * @returns the variables with which SST's programs find it and trust it
 */
export async function startAppSync(folder: string) {
  const { keyFile, certificateFile } = await createCertificate(folder);
  const subscriptions = new Set<Subscription>();
  const tls = { key: readFileSync(keyFile), cert: readFileSync(certificateFile) };
  const server = createServer(tls, async (request, response) => {
    // A stub can be killed in the middle of a request.
    const body = await text(request).catch(() => "");
    if (request.url?.startsWith("/v2/apis")) {
      const { host } = request.headers;
      const api = { name: "sst", apiId: "sst", dns: { HTTP: host, REALTIME: host } };
      response.end(JSON.stringify({ api, apis: [api] }));
      return;
    }
    const published = JSON.parse(body || "{}");
    for (const { socket, id, channel } of subscriptions) {
      if (channel !== published.channel) continue;
      for (const event of published.events) send(socket, { type: "data", id, event });
    }
    response.end("{}");
  });

  server.on("upgrade", ({ headers }, socket) => {
    accept(socket, String(headers["sec-websocket-key"]));
    onMessage(socket, (message) => {
      const { type, id, channel } = JSON.parse(message);
      if (type === "connection_init") {
        // SST reconnects after this time without a keep-alive message.
        send(socket, { type: "connection_ack", connectionTimeoutMs: 3_600_000 });
      } else if (type === "subscribe") {
        const subscription = { socket, id, channel };
        subscriptions.add(subscription);
        socket.once("close", () => subscriptions.delete(subscription));
        send(socket, { type: "subscribe_success", id });
      }
    });
  });
  const port = await listen(server);
  return { AWS_ENDPOINT_URL_APPSYNC: `https://127.0.0.1:${port}`, SSL_CERT_FILE: certificateFile };
}

// As much of WebSocket as SST uses: https://www.rfc-editor.org/rfc/rfc6455#section-5.2

/** The first byte of a frame that holds a whole text. */
const WHOLE_TEXT = 0x81;
/** In place of a length: it follows in two bytes, or in eight. */
const LENGTH_IN_2_BYTES = 126;
const LENGTH_IN_8_BYTES = 127;

function accept(socket: Duplex, key: string): void {
  const hash = createHash("sha1").update(`${key}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`);
  socket.on("end", () => socket.destroy()).on("error", () => {});
  socket.write(
    `HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: ${hash.digest("base64")}\r\n\r\n`,
  );
}

function send(socket: Duplex, message: object): void {
  const payload = Buffer.from(JSON.stringify(message));
  // The RFC asks for the shortest form of the length, but SST reads this one for any length.
  const header = Buffer.from([WHOLE_TEXT, LENGTH_IN_8_BYTES, ...Buffer.alloc(8)]);
  header.writeBigUInt64BE(BigInt(payload.length), 2);
  socket.write(Buffer.concat([header, payload]));
}

/** A client's messages are short. Each is one frame, with a mask of four bytes before its payload. */
function onMessage(socket: Duplex, handle: (message: string) => void): void {
  let unread = Buffer.alloc(0);
  socket.on("data", (chunk: Buffer) => {
    unread = Buffer.concat([unread, chunk]);
    while (unread.length >= 6) {
      const shortLength = unread.readUInt8(1) & 0x7f;
      const isLong = shortLength === LENGTH_IN_2_BYTES;
      const start = isLong ? 8 : 6;
      const end = start + (isLong ? unread.readUInt16BE(2) : shortLength);
      if (unread.length < end) return;
      const mask = unread.subarray(start - 4, start);
      const payload = unread.subarray(start, end).map((byte, at) => byte ^ mask.readUInt8(at % 4));
      if (unread[0] === WHOLE_TEXT) handle(Buffer.from(payload).toString());
      unread = unread.subarray(end);
    }
  });
}
