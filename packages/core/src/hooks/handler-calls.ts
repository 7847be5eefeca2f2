import { channel } from "node:diagnostics_channel";

const handlerCalls = channel("todoke:handler-called");

/**
 * Tells the local system's runtime that this invocation has reached a handler of Todoke. If the
 * invocation then ends without `batchItemFailures`, the app's wrapper has dropped them. Call it before
 * the first `await`, because such a wrapper may not wait for the handler. On Lambda nothing listens.
 */
export const announceHandlerCall = (): void => handlerCalls.publish({});
