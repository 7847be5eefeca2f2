// The new types. This file is only compiled.
import { type AllowUndefined, type InCall, type Json, type JsonObject, NotYet, type OrInCall } from "todoke";
import { type SendOptions, send, webhook } from "todoke/send";
import { type JsonCopy, type NotificationEvent, notificationEvent } from "todoke/subscriber";
import type { AcceptedEvent, TriedEvent, TriedNotification, TriedRefusal } from "todoke/test";
import { shapeOf } from "./shapes.ts";

export type { SenderDatabase as OfDrizzle } from "todoke/drizzle";
export type { SenderDatabase as OfKysely } from "todoke/kysely";
export type { SenderDatabase as OfPg } from "todoke/pg";
export type { SenderDatabase as OfPostgres } from "todoke/postgres";
export type { SenderDatabase as OfPrisma } from "todoke/prisma";
export type { AllowUndefined as SendAllowUndefined, InCall as SendInCall, OrInCall as SendOrInCall } from "todoke/send";
export type { AllowUndefined as SubscriberAllowUndefined, InCall as SubscriberInCall, OrInCall as SubscriberOrInCall } from "todoke/subscriber";
export type { AllowUndefined as TestAllowUndefined, InCall as TestInCall, OrInCall as TestOrInCall } from "todoke/test";

export const json: Json = { list: [1, "a", null] } satisfies JsonObject;
export const copied: JsonCopy<{ at: Date }> = { at: "2026-01-01T00:00:00.000Z" };
export const delivered: NotificationEvent = notificationEvent({ eventId: "O-1", eventType: "order.placed", body: {} });
export const narrowed = (tried: TriedEvent): AcceptedEvent<TriedNotification> | TriedRefusal | undefined => (tried.outcome === "ignored" ? undefined : tried);
export const inCall: [InCall<"call", number>, OrInCall<"call", { a: 1 }, { b: 1 }>] = [1, { b: 1 }];

// A call accepts `undefined` for an option. A wrapper still sees the options of a signed webhook.
export const options: AllowUndefined<SendOptions> = { delaySeconds: undefined };
export const sent = () => send(shapeOf("order.placed"), { id: "O-1" }, { delaySeconds: undefined });
export const waiting = new NotYet("No invoice", { waitSeconds: undefined });
export const wrapped: typeof webhook = (name, { secret }) => webhook(name, { secret });
