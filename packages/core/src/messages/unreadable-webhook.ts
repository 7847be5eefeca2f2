import { isJsonObject } from "../base/json.ts";
import { printable } from "../base/text.ts";
import type { Reading } from "./message.ts";

/**
 * The type of the message that a webhook sends when it has verified a request, but cannot read it
 * as an event. The app's route may only send to the event queue, so the consumer makes the dead
 * letter.
 */
export const UNREADABLE_WEBHOOK = "todoke.unreadable_webhook";

/** @returns the detail of the dead letter, or undefined for any other message */
export function describeUnreadableWebhook({ message, payload }: Reading): string | undefined {
  if (message.type !== UNREADABLE_WEBHOOK) return undefined;
  const why = isJsonObject(payload) ? payload.why : undefined;
  return typeof why === "string" ? printable(why, 1_000) : "A webhook's request is unreadable";
}
