// Calls to DynamoDB that an app's code makes with its own client. Todoke can see them, but not stop them.
import { AsyncLocalStorage } from "node:async_hooks";
import { subscribe } from "node:diagnostics_channel";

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
    const target = seen && Object(message).request.getHeader("x-amz-target");
    const [, operation] = /^DynamoDB_\d+\.(\w+)$/.exec(String(target)) ?? [];
    if (operation) seen?.add(operation);
  });
  return storage;
}
