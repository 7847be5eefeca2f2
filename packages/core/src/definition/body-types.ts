// Checks the type of what `notify()` returns, and derives from it what a subscriber gets.
import type { AllowUndefined } from "../base/in-call.ts";
import type { NotificationContent } from "./notification.ts";

/** What `notify()` returns to publish nothing. `condition && { … }` gives false. */
export type NoNotification = null | false;

/** An array, a `Set`, a `Map`, bytes or a promise cannot be the body itself. */
export interface WithFieldsAsBody {
  readonly body?:
    | string
    | (object & { readonly [Symbol.iterator]?: never; readonly [Symbol.toStringTag]?: never })
    | undefined;
}

/** A message for the compiler to show, if `notify()` returns content beside `body`. */
export type MistakeIn<Content> = Content extends object
  ? string extends keyof Content
    ? undefined
    : DescribeLostKey<Exclude<keyof Content, keyof NotificationContent>, Content>
  : undefined;

type DescribeLostKey<Key, Content> = [Key] extends [never]
  ? undefined
  : Key extends
        | "event_id"
        | "event_type"
        | (Content extends { body: infer Body } ? keyof Body : never)
    ? undefined
    : `notify() returns ${Key & string}, which is not published. Put it into body`;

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
        ? { [Name in keyof Value]: Sent<Value[Name]> }
        : Value;

/**
 * TypeScript expands a mapped type of an array at once, which never ends for a recursive type such
 * as `Json`. It expands `Element[]` only when an element is used. Only tuples need the mapped type.
 */
type SentList<List extends readonly unknown[]> = List[number][] extends List
  ? List extends unknown[]
    ? Sent<List[number]>[]
    : readonly Sent<List[number]>[]
  : { [Index in keyof List]: Sent<List[Index]> };
