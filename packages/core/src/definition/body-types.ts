// The type of what a subscriber gets, from the type of what `notify()` returns.
import type { AllowUndefined } from "../base/in-call.ts";
import type { NotificationContent } from "./notification.ts";

/** What `notify()` returns to publish nothing. `condition && { … }` gives false. */
export type NoNotification = null | false;

/** What a subscriber gets: the text from `notify()`, or its object with the event's id and type. */
type BodyOf<Content extends AllowUndefined<NotificationContent>> = Content["body"] extends string
  ? string
  : Sent<Content["body"]> & { readonly event_id: string; readonly event_type: string };

/** It includes null if the event may have no notification. */
export type OptionalBodyOf<Content extends AllowUndefined<NotificationContent> | NoNotification> =
  IsAny<Content> extends true
    ? BodyOf<Exclude<Content, NoNotification>>
    : [Content] extends [NoNotification]
      ? null
      : BodyOf<Exclude<Content, NoNotification>> | (Content extends NoNotification ? null : never);

type IsAny<Value> = 0 extends 1 & Value ? true : false;

/** A value as a subscriber parses it: a date becomes a string, and a bigint below 2^53 a number. */
type Sent<Value> = Value extends { toJSON(): infer Text }
  ? Text
  : Value extends bigint
    ? number | bigint
    : Value extends readonly unknown[]
      ? SentList<Value>
      : Value extends object
        ? SentFields<Value>
        : Value;

type SentFields<Value> = { [Name in keyof Value]: Sent<Value[Name]> };

/**
 * TypeScript expands a mapped type of an array at once, which never ends for a recursive type such
 * as `Json`. It expands `Element[]` only when an element is used. Only tuples need the mapped type.
 */
type SentList<List extends readonly unknown[]> = List[number][] extends List
  ? List extends unknown[]
    ? Sent<List[number]>[]
    : readonly Sent<List[number]>[]
  : SentFields<List>;
