import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";

/**
 * Lambda's API for deployed functions, and a CloudWatch that has no values.
 *
 * @param allows gets the IAM action, and the name of the function or the id of the mapping
 */
export async function startLambda(
  allows: (caller: string, action: string, id?: string) => Promise<boolean>,
  invoke: (id: string, event: unknown) => Promise<unknown>,
  mappings: {
    isEnabled(id: string): boolean;
    setEnabled(id: string, enabled: boolean): Promise<void>;
  },
) {
  const stateOf = (id: string) => ({ State: mappings.isEnabled(id) ? "Enabled" : "Disabled" });
  const server = createServer(async (request, response) => {
    const [, caller = "", , kind, id = ""] = (request.url ?? "").split("/");
    const answer = async (action: string, act: () => unknown) => {
      const isAllowed = await allows(caller, action, id || undefined);
      const body = isAllowed ? await act() : { message: `${caller} may not do ${action}` };
      if (!isAllowed) response.setHeader("x-amzn-errortype", "AccessDeniedException");
      response.writeHead(isAllowed ? 200 : 403, { "content-type": "application/json" });
      response.end(JSON.stringify(body));
    };
    const { method, headers } = request;
    const [, cloudwatch] = String(headers["x-amz-target"]).split(".");
    if (cloudwatch) await answer(`cloudwatch:${cloudwatch}`, () => ({}));
    else if (method === "POST") {
      await answer("lambda:InvokeFunction", async () =>
        // Lambda answers 200 also if the function fails.
        invoke(id, await json(request)).catch((error: unknown) => {
          response.setHeader("x-amz-function-error", "Unhandled");
          return { errorType: "Error", errorMessage: String(error) };
        }),
      );
    } else if (method === "PUT") {
      await answer("lambda:UpdateEventSourceMapping", async () => {
        await mappings.setEnabled(id, Object(await json(request)).Enabled);
        return stateOf(id);
      });
    } else if (kind === "functions") {
      await answer("lambda:GetFunctionConfiguration", () => ({
        CodeSha256: "a",
        LastModified: "2026-01-01T00:00:00.000+0000",
      }));
    } else await answer("lambda:GetEventSourceMapping", () => stateOf(id));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  // It listens on TCP.
  const { port } = server.address() as AddressInfo;
  return {
    /** The variables that send a function's calls here. */
    endpointsFor: (caller: string) => ({
      AWS_ENDPOINT_URL_LAMBDA: `http://127.0.0.1:${port}/${caller}`,
      AWS_ENDPOINT_URL_CLOUDWATCH: `http://127.0.0.1:${port}/${caller}`,
    }),
    stop: () => server.close(),
  };
}
