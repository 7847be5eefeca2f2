// Lambda's API as `todoke check` calls it, with the user's credentials. `sst/lambda.ts` is for functions.
import { createServer, type IncomingMessage, type Server } from "node:http";
import { json } from "node:stream/consumers";
import type { Resource } from "@todoke/testing/iam/resource";
import { type Deployed, ofType } from "./deployed.ts";

interface Running {
  readonly resources: readonly Resource[];
  readonly deployed: Deployed;
}
type InputsOf = (resource: Resource) => Resource["inputs"];

/**
 * Answers from the deployed resources.
 *
 * @param inputsOf for settings that were changed after the deploy
 */
export const createUsersLambda = (
  current: () => Running,
  inputsOf: InputsOf = ({ inputs }) => inputs,
): Server =>
  createServer(async (request, response) => {
    const { status = 200, headers, body } = await answerAsLambda(request, current(), inputsOf);
    response.writeHead(status, { "content-type": "application/json", ...headers });
    response.end(JSON.stringify(body));
  });

async function answerAsLambda(
  request: IncomingMessage,
  { resources, deployed }: Running,
  inputsOf: InputsOf,
): Promise<{ status?: number; headers?: object; body: unknown }> {
  const { pathname, searchParams } = new URL(request.url ?? "", "http://127.0.0.1");
  const [, , kind, id = "", action] = pathname.split("/").map(decodeURIComponent);
  if (kind === "event-source-mappings") {
    // A list can have several pages, so this one has its mappings on the second.
    if (!searchParams.has("Marker")) return { body: { EventSourceMappings: [], NextMarker: "2" } };
    const EventSourceMappings = ofType(resources, "lambda/eventSourceMapping:EventSourceMapping")
      .map(inputsOf)
      .filter(({ eventSourceArn }) => eventSourceArn === searchParams.get("EventSourceArn"))
      .map(({ functionName, functionResponseTypes, filters, scalingConfig }) => ({
        State: "Enabled",
        FunctionArn: functionName,
        FilterCriteria: { Filters: filters },
        FunctionResponseTypes: functionResponseTypes,
        ScalingConfig: { MaximumConcurrency: scalingConfig?.maximumConcurrency },
      }));
    return { body: { EventSourceMappings } };
  }
  const refuse = (status: number, type: string) => ({
    status,
    headers: { "x-amzn-errortype": type },
    body: { message: "Refused" },
  });
  const found = ofType(resources, "lambda/function:Function").find(
    (one) => one.id === id || one.outputs.arn === id,
  );
  if (found === undefined) return refuse(404, "ResourceNotFoundException");
  const { timeout, environment, reservedConcurrentExecutions, lastModified, refusal } =
    inputsOf(found);
  if (action === "concurrency") {
    return { body: { ReservedConcurrentExecutions: reservedConcurrentExecutions } };
  }
  if (action === "configuration") {
    const LastModified = lastModified ?? new Date().toISOString().replace("Z", "+0000");
    const Environment = { Variables: environment.variables };
    return { body: { FunctionName: found.id, Timeout: timeout, Environment, LastModified } };
  }
  if (refusal) return refuse(403, refusal);
  // sst-dev.test.ts has this answer from SST's own stub.
  if (environment.variables.SST_FUNCTION_ID) {
    return { body: { statusCode: "500", body: "sst dev is not running" } };
  }
  return { body: await deployed.invoke(found.name.replace(/Function$/, ""), await json(request)) };
}
