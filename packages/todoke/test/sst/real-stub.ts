import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { chmodSync, copyFileSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { createServer as createTlsServer } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { promisify } from "node:util";
import { killOwn, spawnOwn } from "@todoke/local/base/own-process";
import { region } from "@todoke/testing/iam/resource";
import { repository } from "./deploy.ts";

const platform = join(repository, ".sst/platform");

/** What the stub posted to Lambda's runtime API. */
export interface StubResult {
  /** `response` is a success, and `error` a failure. */
  readonly kind: string;
  readonly body: string;
}

/**
 * Invokes SST's own stub while `sst dev` is not running: AppSync accepts its messages, and no
 * laptop answers. It takes about 20 seconds, without using the CPU.
 */
export async function askRealStub(): Promise<StubResult> {
  // The stub is built for Lambda only. Elsewhere, take the text from its source.
  if (process.platform !== "linux" || process.arch !== "x64") {
    const source = readFileSync(join(platform, "functions/bridge/bridge.go"), "utf8");
    const [, statusCode, body] = /"statusCode": "(\d+)",\s+"body": +"([^"]+)"/.exec(source) ?? [];
    return { kind: "response", body: JSON.stringify({ statusCode, body }) };
  }
  await using cleanup = new AsyncDisposableStack();
  const folder = mkdtempSync(join(tmpdir(), "todoke-stub-"));
  cleanup.defer(() => rmSync(folder, { recursive: true, force: true }));
  const appSync = await startAppSync(folder, cleanup);

  const result = Promise.withResolvers<StubResult>();
  let isInvoked = false;
  const runtime = createServer(async (request, response) => {
    if (request.method === "POST") {
      result.resolve({ kind: request.url?.split("/").at(-1) ?? "", body: await text(request) });
    } else if (!isInvoked) {
      isInvoked = true;
      response.writeHead(200, { "lambda-runtime-aws-request-id": "1" }).end('{"Records":[]}');
    }
  });
  await once(cleanup.use(runtime.listen(0, "127.0.0.1")), "listening");
  // SST makes the file executable only in the function's archive.
  const bootstrap = join(folder, "bootstrap");
  copyFileSync(join(platform, "dist/bridge/bootstrap"), bootstrap);
  chmodSync(bootstrap, 0o755);
  const stub = spawnOwn(bootstrap, [], {
    stdio: "ignore",
    env: {
      AWS_LAMBDA_RUNTIME_API: `127.0.0.1:${Object(runtime.address()).port}`,
      AWS_LAMBDA_LOG_STREAM_NAME: "0".repeat(32),
      AWS_ACCESS_KEY_ID: "test",
      AWS_SECRET_ACCESS_KEY: "test",
      AWS_EC2_METADATA_DISABLED: "true",
      SST_REGION: region,
      SST_APPSYNC_HTTP: appSync.host,
      SST_APPSYNC_REALTIME: appSync.host,
      SSL_CERT_FILE: appSync.certificate,
    },
  });
  cleanup.defer(() => killOwn(stub));
  stub.once("close", () => result.reject(new Error("SST's stub ended without an answer")));
  return await result.promise;
}

/** The stub connects only with TLS. It needs one message on its WebSocket, and no other. */
async function startAppSync(folder: string, cleanup: AsyncDisposableStack) {
  const [key, certificate] = [join(folder, "key.pem"), join(folder, "certificate.pem")];
  await promisify(execFile)("openssl", [
    ...["req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=test"],
    ...["-addext", "subjectAltName=IP:127.0.0.1", "-keyout", key, "-out", certificate],
  ]);
  const tls = { key: readFileSync(key), cert: readFileSync(certificate) };
  const server = createTlsServer(tls, (request, response) => request.resume() && response.end());
  server.on("upgrade", ({ headers }, socket) => {
    // https://www.rfc-editor.org/rfc/rfc6455#section-4.2.2
    const accept = createHash("sha1")
      .update(`${headers["sec-websocket-key"]}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`)
      .digest("base64");
    const message = JSON.stringify({ type: "connection_ack", connectionTimeoutMs: 300_000 });
    socket.resume().on("end", () => socket.destroy());
    // The stub is killed at the end.
    socket.on("error", () => {});
    socket.write(
      `HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: ${accept}\r\n\r\n`,
    );
    socket.write(Buffer.concat([Buffer.from([0x81, message.length]), Buffer.from(message)]));
  });
  await once(cleanup.use(server.listen(0, "127.0.0.1")), "listening");
  return { host: `127.0.0.1:${Object(server.address()).port}`, certificate };
}
