import { createQueueRecord } from "@todoke/testing/queue-record";
import * as z from "zod";
import { type Preparing, prepare } from "../src/consumer/prepare.ts";
import {
  createRegistry,
  defineEvent,
  type EventDefinition,
  type RegistryOptions,
} from "../src/definition/event.ts";
import type { Warnings } from "../src/diagnostics/warnings.ts";
import { planWrites } from "../src/recording/plan.ts";

export type App = Partial<EventDefinition<z.ZodType>> & RegistryOptions & { warn?: Warnings };

const recorder: Preparing["recorder"] = {
  plan: (row, writes, keep) => planWrites(row, writes, keep, { tableName: "Inbox" }),
};

/** By default the app has one type `t`, whose notification is its payload. */
export function receive(app: App, body: string | object, attributes: Record<string, string> = {}) {
  const { warn, typeOf, overrideType, split, decode, ignore, ...own } = app;
  const definition = defineEvent({
    type: "t",
    schema: z.looseObject({}),
    eventId: () => "e-1",
    notify: (payload) => ({ body: JSON.stringify(payload) }),
    ...own,
  });
  return prepare(createQueueRecord(body, { attributes }), 0, {
    registry: createRegistry([definition], app),
    recorder,
    ...(warn && { warn }),
  });
}

export function eventOf(...message: Parameters<typeof receive>) {
  const content = receive(...message)[0]?.content;
  if (content?.kind !== "prepared") throw new Error(JSON.stringify(content));
  return content.event;
}

/** For each event its notification's body, `reason: detail`, or `ignored`. */
export const resultsOf = (...message: Parameters<typeof receive>) =>
  receive(...message).map(({ content }) => {
    if (content.kind === "prepared") return content.event.notification?.body;
    return content.kind === "refused" ? `${content.reason}: ${content.detail}` : content.kind;
  });
