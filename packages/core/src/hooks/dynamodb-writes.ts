// Notices the writes to DynamoDB that an app's code makes with its own client, and can stop them.
import { AsyncLocalStorage } from "node:async_hooks";
import { subscribe } from "node:diagnostics_channel";
import type { ClientRequest } from "node:http";

/** @returns the error with which the write fails, or undefined to let it through */
type OnWrite = () => Error | undefined;

let listeners: AsyncLocalStorage<OnWrite> | undefined;

/** Calls `onWrite` before each write that `run` starts is sent, also after `run` has returned. */
export function watchDynamoDbWrites<Result>(onWrite: OnWrite, run: () => Result): Result {
  listeners ??= listen();
  return listeners.run(onWrite, run);
}

const WRITE = /^DynamoDB_\d+\.((Put|Update|Delete|BatchWrite)Item|TransactWriteItems)$/;

function listen(): AsyncLocalStorage<OnWrite> {
  const storage = new AsyncLocalStorage<OnWrite>();
  subscribe("http.client.request.created", (message) => {
    const onWrite = storage.getStore();
    // Node documents the message of this channel.
    const { request } = message as { request: ClientRequest };
    if (onWrite === undefined || !WRITE.test(String(request.getHeader("x-amz-target")))) return;
    const error = onWrite();
    if (error) request.destroy(error);
  });
  return storage;
}
