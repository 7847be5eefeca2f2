import { on, once } from "node:events";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { dirname, join } from "node:path";
import { text } from "node:stream/consumers";
import { spawnOwn } from "@todoke/local/base/own-process";
import type { Context } from "aws-lambda";

/**
 * Plays the stub that `sst dev` deploys, without its connection through AppSync. It starts SST's own
 * Node runtime with the function's variables, and serves it Lambda's runtime API.
 *
 * @param answerFile while it exists, the stub returns its content and forwards nothing
 * @returns a handler that forwards each invocation
 * @see https://github.com/sst/sst/blob/dev/pkg/runtime/node/node.go
 */
export async function startStub(runtime: string, handler: string, answerFile: string) {
  const server = createServer().listen(0, "127.0.0.1");
  const requests = on(server, "request");
  await once(server, "listening");
  const AWS_LAMBDA_RUNTIME_API = `127.0.0.1:${Object(server.address()).port}`;
  spawnOwn(process.execPath, ["--enable-source-maps", "--no-warnings", runtime, handler, "1"], {
    cwd: dirname(handler),
    env: { ...process.env, SST_LIVE: "true", SST_DEV: "true", AWS_LAMBDA_RUNTIME_API },
    stdio: "inherit",
  });

  /** The runtime alternates between asking for an invocation and posting its result. */
  const nextRequest = async () => {
    const [request, response] = (await requests.next()).value ?? [];
    const body = await text(request);
    if (request.method === "POST") response.writeHead(202).end();
    if (request.url?.endsWith("/error")) throw new Error(body);
    return { body, response };
  };
  return async (event: unknown, context: Context): Promise<unknown> => {
    if (existsSync(answerFile)) {
      writeFileSync(join(dirname(answerFile), `${process.env.SST_FUNCTION_ID}.answered`), "");
      return JSON.parse(readFileSync(answerFile, "utf8"));
    }
    const { response } = await nextRequest();
    response.writeHead(200, {
      "lambda-runtime-aws-request-id": context.awsRequestId,
      "lambda-runtime-invoked-function-arn": context.invokedFunctionArn,
      "lambda-runtime-deadline-ms": Date.now() + context.getRemainingTimeInMillis(),
    });
    response.end(JSON.stringify(event));
    return JSON.parse((await nextRequest()).body || "null");
  };
}
