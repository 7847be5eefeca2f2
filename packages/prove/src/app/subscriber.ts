// The subscriber of the app that `npm run prove` deploys. It counts how often it has handled each
// event, causes the faults that an event names, and sends follow-up events.
import { hash } from "node:crypto";
import { parseJson } from "@todoke/core/base/json";
import { asObject } from "@todoke/core/base/object";
import { createSubscriber, GiveUp, RetryAfter } from "todoke/subscriber";
import { label, loop } from "./events.ts";
import { dieAfter, isDue, noteFault } from "./faults.ts";
import { FIXED } from "./note.ts";
import { formatSeriesId, Payload, RETRY_AFTER_SECONDS, types } from "./payload.ts";
import { buildCountingWrites, getLink, hasNote } from "./tables.ts";
import { watchHandler } from "./watch.ts";

const name = process.env.SUBSCRIBER ?? "";

/** The loop must end even if Todoke does not end it, because it costs money. */
const LAST_OF_LOOP = 40;

const subscriber = createSubscriber({
  name,
  inbox: getLink(`${name}Inbox`).name,
  async on({ body, eventType }, { once, send }) {
    const payload = Payload.parse(body);
    if (await isDue(payload, "subscriber-throws")) {
      await noteFault(payload.id, "subscriber-throws");
      throw new Error("The proof has asked for this error");
    }
    if (await isDue(payload, "subscriber-retry-after")) {
      await noteFault(payload.id, "subscriber-retry-after");
      throw new RetryAfter(RETRY_AFTER_SECONDS);
    }
    if (payload.fault === "subscriber-gives-up" && !(await hasNote(FIXED))) {
      await noteFault(payload.id, payload.fault);
      throw new GiveUp("The proof has asked for this undelivered notification");
    }
    const { number = 0 } = payload;
    if (eventType === types.order)
      await send(label, { ...payload, id: formatSeriesId("label", number) });
    if (eventType === types.loop && number < LAST_OF_LOOP)
      await send(loop, { ...payload, id: formatSeriesId("loop", number + 1), number: number + 1 });
    await once(buildCountingWrites(name, payload));
  },
});

export const handler = watchHandler(subscriber, {
  reader: name,
  read({ body }) {
    const { MessageId, Message, MessageAttributes } = asObject(parseJson(body));
    const payload = Payload.safeParse(parseJson(String(Message))).data;
    const content = JSON.stringify([Message, asObject(asObject(MessageAttributes).event_id).Value]);
    return payload && { payload, copy: { id: String(MessageId), hash: hash("sha256", content) } };
  },
  async trapOf(payload) {
    const fault = "subscriber-dies-after-commit";
    return (await isDue(payload, fault)) ? dieAfter("commit", payload.id, fault) : undefined;
  },
});
