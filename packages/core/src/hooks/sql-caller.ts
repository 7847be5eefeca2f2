// Lets @todoke/postgres find out which transaction a query or a socket belongs to. An app without
// Postgres does not import this file.
import { AsyncLocalStorage } from "node:async_hooks";
import { subscribe } from "node:diagnostics_channel";
import type { Socket } from "node:net";

export interface SqlCallers<Caller> {
  /** Runs code, and all work that it starts, as this caller. */
  readonly runAs: <Result>(caller: Caller, run: () => Result) => Result;
  /** Undefined outside a transaction. */
  readonly currentCaller: () => Caller | undefined;
}

/** Tells pools and sockets which transaction uses them, through the layers of any client. */
export function trackSqlCallers<Caller>(): SqlCallers<Caller> {
  const storage = new AsyncLocalStorage<Caller>();
  return {
    runAs: (caller, run) => storage.run(caller, run),
    currentCaller: () => storage.getStore(),
  };
}

/** Calls `listener` for each socket that any code of this process opens, before it connects. */
export function onNewSocket(listener: (socket: Socket) => void): void {
  // Node documents the message of this channel.
  subscribe("net.client.socket", (message) => listener((message as { socket: Socket }).socket));
}
