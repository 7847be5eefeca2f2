// Notices the calls to DynamoDB that an app's code makes with its own client, so that Todoke can
// warn about them. It cannot stop them.
import { AsyncLocalStorage } from "node:async_hooks";
import { subscribe } from "node:diagnostics_channel";
import type { ClientRequest } from "node:http";

let operations: AsyncLocalStorage<Set<string>> | undefined;

/** Adds to `seen` the operation of each call that `run` starts, such as `PutItem`. */
export function watchDynamoDbCalls<Result>(seen: Set<string>, run: () => Result): Result {
  operations ??= listen();
  return operations.run(seen, run);
}

function listen(): AsyncLocalStorage<Set<string>> {
  const storage = new AsyncLocalStorage<Set<string>>();
  subscribe("http.client.request.created", (message) => {
    const seen = storage.getStore();
    // Node documents the message of this channel.
    const target =
      seen && (message as { request: ClientRequest }).request.getHeader("x-amz-target");
    const [, operation] = /^DynamoDB_\d+\.(\w+)$/.exec(String(target)) ?? [];
    if (operation) seen?.add(operation);
  });
  return storage;
}
