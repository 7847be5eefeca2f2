import { appendFileSync, existsSync } from "node:fs";
import { join } from "node:path";
import { defineEvent, GiveUp, type OnError } from "@todoke/core";
import { createConsumer } from "@todoke/lambda/create-consumer";
import { createSubscriber } from "@todoke/lambda/create-subscriber";
import * as z from "zod";

// A consumer and a subscriber for tests of `GiveUp` and `onError`. An event's id says which
// function fails on it and how, until the file `fixed` exists in `FOLDER`.

const folder = process.env.FOLDER ?? "";
const attempts = new Map<string, number>();
const isFixed = () => existsSync(join(folder, "fixed"));

function failAsIdSays(name: string, eventId: string): void {
  const attempt = (attempts.get(eventId) ?? 0) + 1;
  attempts.set(eventId, attempt);
  if (isFixed()) return;
  if (eventId.startsWith(`${name} gives up`)) throw new GiveUp("400 for Yamada");
  if (eventId === `${name} fails`) throw new RangeError("503 for Yamada");
  if (eventId === `${name} fails once` && attempt === 1) throw new RangeError("503 for Yamada");
}

/** Writes a line to the file `errors`, and then fails in each way that a hook can. */
const onError: OnError = (error, { eventId, eventType, willRetry }) => {
  appendFileSync(join(folder, "errors"), `${eventId}, ${eventType}, ${error}, ${willRetry}\n`);
  void Promise.reject(error);
  throw error;
};

export const consumer = createConsumer({
  typeOf: () => "asked",
  onError,
  events: [
    defineEvent({
      type: "asked",
      schema: z.object({ id: z.string(), name: z.string() }),
      eventId: ({ id }) => id,
      load: async ({ id }) => failAsIdSays("load", id),
      notify({ id, name }) {
        failAsIdSays("notify", id);
        return { body: { name } };
      },
    }),
  ],
});

export const mailer = createSubscriber({
  name: "mailer",
  inbox: "MailerInbox",
  onError,
  on: async ({ eventId }, { once, remember }) => {
    if (eventId.endsWith("after a paid call")) await remember(() => "label");
    failAsIdSays("mailer", eventId);
    const Key = { order_id: eventId };
    const count = { UpdateExpression: "ADD mails :one", ExpressionAttributeValues: { ":one": 1 } };
    await once([{ Update: { TableName: "Orders", Key, ...count } }]);
    if (eventId === "mailer calls once twice")
      await once([{ Update: { TableName: "Orders", Key, ...count } }]);
    if (eventId === "mailer exits after once" && !isFixed()) process.exit(1);
    if (eventId === "mailer stops after once" && !isFixed()) throw new GiveUp("400 for Yamada");
  },
});
