import type { Json } from "@todoke/core/base/json";
import { limits } from "@todoke/core/base/limits";
import type { Message } from "@todoke/core/messages/message";
import * as z from "zod";
import { mapDefinitions, mapParsed } from "../decorators.ts";
import type { Decorators } from "../wiring.ts";
import { type Bug, bug } from "./bug.ts";

const ACCEPTED = "valid events are accepted";
const NOT_SILENT = "nothing changes silently";

/** Changes the payload that a schema gets. */
const mapPayloads = (change: (payload: Json, message: Message) => Json): Decorators =>
  mapDefinitions((real) => ({
    read: (payload, message) => real.read(change(payload, message), message),
  }));

/** Changes the body that the consumer parses. */
const mapBodies = (change: (body: string) => string): Decorators => ({
  handler: (real) => ({
    process: (records) =>
      real.process(records.map((record) => ({ ...record, body: change(record.body) }))),
  }),
});

/** Dead-letters the messages whose body matches. */
const refusesBodies = (pattern: RegExp): Decorators => ({
  handler: (real, system) => ({
    async process(records) {
      const refused = records.filter(({ body }) => pattern.test(body));
      const failure = {
        reason: "not_an_object",
        detail: "",
        eventId: undefined,
        eventType: undefined,
      } as const;
      await system().deadLetters.send(
        refused.map((record) => ({ record, body: record.body, ...failure })),
        system().timeLeft,
      );
      return real.process(records.filter((record) => !refused.includes(record)));
    },
  }),
});

/** Replaces the detail of the dead letters whose body contains `text`. */
const explains = (text: string, detail: string): Decorators => ({
  deadLetters: (real) => ({
    send: (all, timeLeft) =>
      real.send(
        all.map((one) => (one.body.includes(text) ? { ...one, detail } : one)),
        timeLeft,
      ),
  }),
});

const assumesDefaultLimit = (choose: (...limits: number[]) => number): Decorators => ({
  topic: (real) => ({
    sizeLimit: async (timeLeft) => ({
      maxBytes: choose((await real.sizeLimit(timeLeft)).maxBytes, limits.notificationBytes),
    }),
  }),
});

const strictTime = z.object({ addedAt: z.iso.datetime({ offset: true }).optional() });

export const messageBugs: readonly Bug[] = [
  bug(
    "rounds numbers",
    NOT_SILENT,
    "random",
    mapBodies((body) => body.replace(/\d{16,}/g, (digits) => String(Number(digits)))),
  ),
  bug(
    "compares only the payload, not the other fields that the definition reads",
    "no loss",
    "different outside the payload",
    mapParsed((real, _, message) => ({
      notify: (context) => real.notify({ ...context, message }),
    })),
  ),
  bug(
    "compares fields that the definition never reads",
    ACCEPTED,
    "retry with a new timestamp",
    mapParsed((_real, _payload, { body }) => ({ identity: () => body })),
  ),
  bug(
    "ignores identity",
    ACCEPTED,
    "retry counter in the payload",
    mapParsed((_, payload) => ({ identity: () => payload })),
  ),
  bug(
    "does not name identity in a payload mismatch",
    NOT_SILENT,
    "different content",
    explains("e1", "The content differs"),
  ),
  bug(
    "leaves EventBridge Scheduler's detail a text",
    ACCEPTED,
    "envelopes",
    mapPayloads((payload, { body }) => body.detail ?? payload),
  ),
  bug(
    "takes EventBridge's id as event id",
    NOT_SILENT,
    "EventBridge",
    mapParsed((_real, _payload, { id }) => ({ eventId: id })),
  ),
  bug(
    "does not decode data_base64",
    ACCEPTED,
    "envelopes",
    mapPayloads((payload, { body }) => body.data_base64 ?? payload),
  ),
  bug("takes a payload's own field type for the event type", ACCEPTED, "envelopes", {
    registry: () => ({ overrideType: undefined }),
  }),
  bug(
    "does not name overrideType for an unknown type",
    NOT_SILENT,
    "unwanted types",
    explains("counter.lowered", "The type is not registered"),
  ),
  bug("asks typeOf for an unregistered type", NOT_SILENT, "unwanted types", {
    registry: ({ typeOf }) => ({
      overrideType: (payload, message) =>
        message.type === "ping" ? undefined : typeOf?.(payload, message),
    }),
  }),
  bug(
    "says that typeOf returned no type when it returned an unregistered one",
    NOT_SILENT,
    "unwanted types",
    explains("installation", "typeOf() returned none"),
  ),
  bug("refuses an array of events", ACCEPTED, "several events", refusesBodies(/^\[/)),
  bug("ignores split", ACCEPTED, "several events", { registry: () => ({ split: undefined }) }),
  bug("records one event for all of a message", "no loss", "several events", {
    registry: () => ({
      split: (_, { body }) => (Array.isArray(body.events) ? body.events.slice(0, 1) : undefined),
    }),
  }),
  bug("dead-letters an ignored type", ACCEPTED, "unwanted types", {
    registry: () => ({ ignore: undefined }),
  }),
  bug("dead-letters SES's test message", ACCEPTED, "unwanted types", refusesBodies(/Amazon SES/)),
  bug(
    "hides the link of a SubscriptionConfirmation",
    NOT_SILENT,
    "unwanted types",
    explains("SubscribeURL", "Send it again"),
  ),
  bug(
    "refuses a time with +0000",
    ACCEPTED,
    "envelopes",
    mapPayloads((payload) => (strictTime.safeParse(payload).success ? payload : null)),
  ),
  bug(
    "refuses a subject over 100 characters",
    ACCEPTED,
    "envelopes",
    refusesBodies(/"subject":"[^"]{101}/),
  ),
  bug("drops the message group of a standard queue", NOT_SILENT, "envelopes", {
    topic: (real) => ({
      publish: (entries, timeLeft) =>
        real.publish(
          entries.map((entry) => ({ ...entry, groupId: undefined })),
          timeLeft,
        ),
    }),
  }),
  bug(
    "ignores a topic's limit below 256 KiB",
    NOT_SILENT,
    "small topic",
    assumesDefaultLimit(Math.max),
  ),
  bug(
    "ignores a topic's limit above 256 KiB",
    ACCEPTED,
    "large topic",
    assumesDefaultLimit(Math.min),
  ),
  bug("reports superseded messages instead of events", NOT_SILENT, "one name", {
    handler: (real) => ({
      async process(records) {
        const result = await real.process(records);
        return {
          ...result,
          events: result.events.map((event) => ({ ...event, eventId: undefined })),
        };
      },
    }),
  }),
];
