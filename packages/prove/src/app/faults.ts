// In the app that `npm run prove` deploys: causes the fault that an event names. Todoke has no hook
// for this, so Node's `diagnostics_channel` reports each HTTP call.
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import type { ClientRequest, IncomingMessage } from "node:http";
import type { Fault, Payload } from "./payload.ts";
import { hasNote, writeNote } from "./tables.ts";

const toFaultKey = (eventId: string): string => `fault/${eventId}`;

/** The command counts a fault as tried only if it has this note. */
export const noteFault = (eventId: string, fault: Fault): Promise<void> =>
  writeNote(toFaultKey(eventId), { kind: "fault", eventId, fault, at: Date.now() });

/** Whether the event names this fault, and has not had it yet. */
export const isDue = async ({ id, fault }: Payload, wanted: Fault): Promise<boolean> =>
  fault === wanted && !(await hasNote(toFaultKey(id)));

export async function die(eventId: string, fault: Fault): Promise<void> {
  // Kill the process even if the note cannot be written, because the caller must not go on.
  await noteFault(eventId, fault).finally(() => process.kill(process.pid, "SIGKILL"));
}

type Call = "commit" | "sns";

function classifyCall(request: ClientRequest): Call | undefined {
  if (String(request.getHeader("x-amz-target")).endsWith(".TransactWriteItems")) return "commit";
  return String(request.getHeader("authorization")).includes("/sns/aws4_request")
    ? "sns"
    : undefined;
}

/** A fault that is ready to happen in this invocation. */
export interface Trap {
  end(): Promise<void>;
}

function listen<Message>(channel: string, listener: (message: Message) => void): () => void {
  // Node documents the message of each channel.
  const onMessage = (message: unknown) => listener(message as Message);
  subscribe(channel, onMessage);
  return () => unsubscribe(channel, onMessage);
}

/** Kills the process when AWS has done the call. The code that made it never gets the answer. */
export function dieAfter(call: Call, eventId: string, fault: Fault): Trap {
  let hasCommitted = false;
  const stop = listen<{ request: ClientRequest; response: IncomingMessage }>(
    "http.client.response.finish",
    ({ request, response }) => {
      const answered = response.statusCode === 200 ? classifyCall(request) : undefined;
      // Before its commit, the consumer may ask SNS for the topic's settings.
      hasCommitted ||= answered === "commit";
      if (answered !== call || !hasCommitted) return;
      request.removeAllListeners("response");
      void die(eventId, fault);
    },
  );
  return { end: async () => stop() };
}

/** Breaks the connection of each call of this kind, before anything is sent. */
export function cutOff(call: Call, eventId: string, fault: Fault): Trap {
  let hasHappened = false;
  const stop = listen<{ request: ClientRequest }>("http.client.request.created", ({ request }) => {
    if (classifyCall(request) !== call) return;
    hasHappened = true;
    request.destroy(
      Object.assign(new Error("The proof has cut this call"), { code: "ECONNRESET" }),
    );
  });
  return {
    async end() {
      stop();
      if (hasHappened) await noteFault(eventId, fault);
    },
  };
}
