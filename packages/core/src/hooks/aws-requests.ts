// Notices the requests that an AWS client signs in a test with `todoke/test`, and can stop them.
import { subscribe } from "node:diagnostics_channel";
import type { ClientRequest } from "node:http";

/** @returns the error with which the request fails, or undefined to let it through */
type OnRequest = (host: string, authorization: string) => Error | undefined;

/** From now on, calls `onRequest` before each HTTP/1 request with this access key is sent. */
export function watchAwsRequests(accessKeyId: string, onRequest: OnRequest): void {
  subscribe("http.client.request.created", (message) => {
    // Node documents the message of this channel.
    const { request } = message as { request: ClientRequest };
    const authorization = String(request.getHeader("authorization"));
    if (!authorization.includes(`Credential=${accessKeyId}/`)) return;
    const error = onRequest(request.host, authorization);
    if (error) request.destroy(error);
  });
}
