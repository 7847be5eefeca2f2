// A TLS server on loopback in front of a local endpoint, so that functions connect as they do on AWS.
import { execFile } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import { createServer, type TLSSocket } from "node:tls";
import { promisify } from "node:util";
import { listen } from "@todoke/local/base/server";

/** The paths of a key and its self-signed certificate. */
export interface Certificate {
  readonly keyFile: string;
  readonly certificateFile: string;
}

/** Creates a certificate for 127.0.0.1 with `openssl`. */
export async function createCertificate(folder: string): Promise<Certificate> {
  const [keyFile, certificateFile] = [join(folder, "key.pem"), join(folder, "certificate.pem")];
  await promisify(execFile)("openssl", [
    ...["req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=test"],
    ...["-addext", "subjectAltName=IP:127.0.0.1", "-keyout", keyFile, "-out", certificateFile],
  ]);
  return { keyFile, certificateFile };
}

/**
 * @param endpoint the `http:` URL on 127.0.0.1 that gets the decrypted bytes
 * @param connectMilliseconds how long the first request of each connection is delayed
 */
export async function startTlsFront(
  endpoint: string,
  { keyFile, certificateFile }: Certificate,
  connectMilliseconds = 0,
) {
  const { port: endpointPort, pathname } = new URL(endpoint);
  const open = new Set<TLSSocket>();
  const counts = { opened: 0, usedAfterPurge: 0 };
  const tls = { key: readFileSync(keyFile), cert: readFileSync(certificateFile), noDelay: true };
  const server = createServer(tls, async (socket) => {
    counts.opened += 1;
    open.add(socket);
    const upstream = connect({ host: "127.0.0.1", port: Number(endpointPort), noDelay: true });
    // A client may break its connection at any time.
    socket.on("error", () => {});
    upstream.on("error", () => socket.destroy());
    socket.on("close", () => {
      open.delete(socket);
      upstream.destroy();
    });
    if (connectMilliseconds > 0) await wait(connectMilliseconds);
    socket.pipe(upstream).pipe(socket);
  });
  const port = await listen(server);
  return {
    /** The variables that send a function's calls through this server. */
    environment: {
      AWS_ENDPOINT_URL: `https://127.0.0.1:${port}${pathname}`,
      NODE_EXTRA_CA_CERTS: certificateFile,
    },
    /** The connections so far, and how many of them got a request after `purge`. */
    counts: () => ({ ...counts }),
    /** Forgets the open connections and tells no client. A request on one of them breaks it. */
    purge() {
      for (const socket of open) {
        socket.unpipe().resume();
        socket.once("data", () => {
          counts.usedAfterPurge += 1;
          socket.destroy();
        });
      }
    },
    /** Closes the open connections, and waits until their clients have noticed. */
    async closeConnections() {
      await Promise.all([...open].map((socket) => once(socket.unpipe().resume().end(), "close")));
    },
    async [Symbol.asyncDispose]() {
      for (const socket of open) socket.destroy();
      await once(server.close(), "close");
    },
  };
}
