// One address for a deployment's queue URLs and function URLs, so that no command leaves this machine.
import { createServer, request as forward, type Server } from "node:http";
import { buffer } from "node:stream/consumers";
import { listen } from "@todoke/local/base/server";
import { toFunctionUrlEvent, toUrlResponse } from "@todoke/local/lambda/function-url";
import type { Deployed } from "../deployed.ts";

/** Starts both servers. @returns the variables that send a command's calls to them */
export async function listenForCommands(front: Server, lambda: Server) {
  const origin = `http://127.0.0.1:${await listen(front)}`;
  return {
    AWS_EC2_METADATA_DISABLED: "true",
    npm_config_update_notifier: "false",
    SST_TEST_ORIGIN: origin,
    AWS_ENDPOINT_URL_DYNAMODB: origin,
    AWS_ENDPOINT_URL_SQS: origin,
    AWS_ENDPOINT_URL_SNS: origin,
    AWS_ENDPOINT_URL_LAMBDA: `http://127.0.0.1:${await listen(lambda)}`,
  };
}

/**
 * For `SST_TEST_ORIGIN`. It also serves DynamoDB, SQS and SNS.
 *
 * @param running is called for each request, so the deployment may start with the first
 */
export const createFront = (running: () => Deployed | Promise<Deployed>): Server =>
  createServer(async (request, response) => {
    const { method, headers, rawHeaders } = request;
    const deployed = await running();
    if (headers.authorization?.startsWith("AWS4-")) {
      const call = forward(deployed.endpoint, { method, headers }, (answer) =>
        answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers)),
      );
      request.pipe(call.on("error", () => response.destroy()));
      return;
    }
    // The first part of the path stands for the host of a function URL.
    const [, name = "", url] = /^\/(\w+)Url(.*)$/.exec(request.url ?? "") ?? [];
    const event = toFunctionUrlEvent(
      { method, url, headers, rawHeaders },
      await buffer(request),
      Date.now(),
    );
    const failure = { status: 502, headers: {}, body: "Internal Server Error" };
    const answer = await deployed.invoke(name, event).then(toUrlResponse, () => failure);
    response.writeHead(answer.status, answer.headers).end(answer.body);
  });
