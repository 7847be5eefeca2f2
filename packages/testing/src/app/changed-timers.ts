// A consumer whose next deploy is in a file, for tests of the timers that a deploy breaks.
import { readFileSync } from "node:fs";
import { defineEvent, type EventType } from "@todoke/core";
import { type ConsumerHandler, createConsumer } from "@todoke/lambda/create-consumer";
import * as z from "zod";
import { reminderEvents } from "../reminders.ts";

const others = reminderEvents.filter(({ type }) => type !== "reminder.due");

function forbid(): never {
  process.stdout.write(`${JSON.stringify({ service: "app", warning: "an effect has run" })}\n`);
  throw new Error("Only a due event may run this");
}

const define = (schema: z.ZodType<{ id: string }>, type = "reminder.due") =>
  defineEvent({ type, aliases: ["reminder.due"], schema, eventId: ({ id }) => id, write: forbid });
const withDue = (due: EventType) => createConsumer({ events: [...others, due] });
const Id = z.object({ id: z.string() });
const needsNote = () => withDue(define(Id.extend({ note: z.string() })));

const versions = {
  first: () => createConsumer({ events: reminderEvents }),
  needsNote,
  renamed: () => withDue(define(Id, "reminder.renamed")),
  loads: () =>
    withDue(
      defineEvent({ type: "reminder.due", schema: Id, eventId: ({ id }) => id, load: forbid }),
    ),
  removed: () => createConsumer({ events: others }),
  named: () => createConsumer({ events: others, ignore: ["reminder.due"] }),
  wildcard: () => createConsumer({ events: others, ignore: ["reminder.*"] }),
  byFunction: () =>
    createConsumer({ events: reminderEvents, ignore: (_, { attributes }) => !attributes.tenant }),
  ignoresDue: () =>
    createConsumer({ events: reminderEvents, ignore: (_, { type }) => type === "reminder.due" }),
  crashes: () => () => Promise.reject(new TypeError("No database")),
  skipsEmpty: (): ConsumerHandler => (event, context) =>
    event.Records.length === 0 ? undefined : needsNote()(event, context),
  dropsResult: (): ConsumerHandler => async (event, context) =>
    void (await needsNote()(event, context)),
  /** One probe makes three calls, whose errors differ as those of a wrapper that rejects it. */
  failsAtFirst(): ConsumerHandler {
    const errors = ["socket hang up", "socket hang up", "connect ETIMEDOUT"];
    return (event, context) => {
      const error = errors.shift();
      return error ? Promise.reject(new Error(error)) : needsNote()(event, context);
    };
  },
  passesRecords:
    (): ConsumerHandler =>
    ({ Records }, context) => {
      if (Records.length === 0) throw new RangeError("The batch is empty");
      return needsNote()({ Records }, context);
    },
} satisfies Record<string, () => ConsumerHandler>;

export type Version = keyof typeof versions;

// The test writes only these names.
const version = readFileSync(process.env.VERSION_FILE ?? "", "utf8") as Version;
export const handler: ConsumerHandler = versions[version]();
