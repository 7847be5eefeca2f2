// What a test learns about one event.
import type { DeadLetterReason, Refusal } from "@todoke/core/base/errors";
import type { Row } from "./test-rows.ts";

export interface TriedNotification {
  readonly subject?: string;
  readonly body: string;
  readonly attributes: Readonly<Record<string, string>>;
}

export interface AcceptedEvent<Notification = TriedNotification> {
  readonly outcome: "recorded" | "duplicate" | "superseded";
  readonly eventId: string;
  readonly eventType: string;
  /** As SNS would get it, or null if the event has none. Only the outcome `recorded` publishes it. */
  readonly notification: Notification;
}

export type TriedRefusal = { readonly outcome: "refused" } & Omit<Refusal, "facts">;

export type TriedEvent<Notification = TriedNotification> =
  AcceptedEvent<Notification> | TriedRefusal | { readonly outcome: "ignored" };

export type AnyTried = TriedEvent<TriedNotification | null>;

/** `thrown` is not enumerable, so that `toEqual` and snapshots ignore it. */
export function toRefusedEvent({ reason, detail, thrown }: Refusal): TriedRefusal {
  const event = { outcome: "refused", reason, detail } as const;
  return thrown ? Object.defineProperty(event, "thrown", { value: thrown }) : event;
}

/** The event would become a dead letter. If your code has thrown an error, that is its `cause`. */
export class EventRefused extends Error {
  override readonly name = "EventRefused";
  readonly reason: DeadLetterReason;
  readonly detail: string;
  readonly rows: readonly Row[];

  /** @param where names the event, if the test has several */
  constructor({ reason, detail, thrown }: Refusal, rows: readonly Row[], where = "") {
    super(`${where}${reason}: ${detail}`, thrown && { cause: thrown.error });
    this.reason = reason;
    this.detail = detail;
    this.rows = rows;
  }
}
