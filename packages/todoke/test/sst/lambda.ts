import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";

/**
 * Lambda's API for deployed functions.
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
    const answer = async (action: string, body: unknown) => {
      await allows(caller, `lambda:${action}`, id);
      response.writeHead(200, { "content-type": "application/json" }).end(JSON.stringify(body));
    };
    if (request.method === "POST") {
      // Lambda answers 200 also if the function fails.
      const result = await invoke(id, await json(request)).catch((error: unknown) => {
        response.setHeader("x-amz-function-error", "Unhandled");
        return { errorType: "Error", errorMessage: String(error) };
      });
      await answer("InvokeFunction", result);
    } else if (request.method === "PUT") {
      await mappings.setEnabled(id, Object(await json(request)).Enabled);
      await answer("UpdateEventSourceMapping", stateOf(id));
    } else if (kind === "functions") {
      await answer("GetFunctionConfiguration", {
        CodeSha256: "a",
        LastModified: "2026-01-01T00:00:00.000+0000",
      });
    } else await answer("GetEventSourceMapping", stateOf(id));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  // It listens on TCP.
  const { port } = server.address() as AddressInfo;
  return {
    /** The variables that send a function's calls here. */
    endpointsFor: (caller: string) => ({
      AWS_ENDPOINT_URL_LAMBDA: `http://127.0.0.1:${port}/${caller}`,
    }),
    stop: () => server.close(),
  };
}
