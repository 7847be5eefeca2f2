// Compares the events that a retry sends with those of earlier attempts. Two things contradict them:
//
// - It sends a new id, and leaves out an earlier id of that type. The id may be random, and the
//   consumer would apply both.
// - It sends a new event before a `once` that is committed, and leaves out an earlier event. It may
//   be on its way to another `once`, such as the one that stores a decline.
import type { FollowUps } from "./follow-ups.ts";
import type { EventName } from "./key.ts";

/** What earlier attempts have stored. */
interface Earlier {
  readonly sentBefore: FollowUps;
  /** `remember` has a result, so its call does not run again. */
  readonly hasResult: boolean;
  /** After a wait on purpose, or when an admin repeats the handler. */
  readonly mayChangeIds: boolean;
}

/** How this attempt differs from the earlier ones. */
export type Contradiction =
  { readonly kind: "other-path" } | { readonly kind: "changed-id"; readonly type: string };

/** The follow-ups of one type. */
interface Ids {
  readonly earlier: ReadonlySet<string>;
  /** The earlier ids that this attempt must send again, and has not. */
  readonly missing: Set<string>;
  readonly added: Set<string>;
}

export class ComparedFollowUps {
  readonly #idsByType: ReadonlyMap<string, Ids>;
  readonly #mayChangeIds: boolean;
  /** The claim lists only the first follow-ups. So many new ids may have been sent before. */
  readonly #unlisted: number;
  /** The new events of any type that came before the committed `once`. */
  readonly #addedBeforeOnce = new Set<string>();

  constructor({ sentBefore: { sent, sent_count }, hasResult, mayChangeIds }: Earlier) {
    const byType = [...Map.groupBy(sent, ({ event_type }) => event_type)];
    this.#idsByType = new Map(
      byType.map(([type, followUps]) => {
        const expected = followUps.filter(
          ({ inside }) => inside === undefined || (inside === "remember" && !hasResult),
        );
        const ids: Ids = {
          earlier: new Set(followUps.map(({ event_id }) => event_id)),
          missing: new Set(expected.map(({ event_id }) => event_id)),
          added: new Set(),
        };
        return [type, ids];
      }),
    );
    this.#mayChangeIds = mayChangeIds;
    this.#unlisted = sent_count - sent.length;
  }

  /** There may be a contradiction. But `Promise.all` can reorder sends, so the missing one may follow. */
  get hasDoubt(): boolean {
    return this.#compare(0) !== undefined;
  }

  /** Set if this attempt has left out an earlier event, and has certainly added a new one in its place. */
  findContradiction(): Contradiction | undefined {
    return this.#compare(this.#unlisted);
  }

  /** The handler wants to send these events. */
  note(events: readonly EventName[], isBeforeCommittedOnce: boolean): void {
    for (const { eventId, eventType } of events) {
      const ids = this.#idsByType.get(eventType);
      if (ids?.earlier.has(eventId)) {
        ids.missing.delete(eventId);
        continue;
      }
      ids?.added.add(eventId);
      if (isBeforeCommittedOnce) this.#addedBeforeOnce.add(`${eventType}\t${eventId}`);
    }
  }

  /** No earlier attempt has committed rows after all. */
  noteNothingCommitted(): void {
    this.#addedBeforeOnce.clear();
  }

  #compare(allowedNewIds: number): Contradiction | undefined {
    const incomplete = [...this.#idsByType].filter(([, { missing }]) => missing.size > 0);
    const [type] = incomplete.find(([, { added }]) => added.size > allowedNewIds) ?? [];
    if (type !== undefined && !this.#mayChangeIds) return { kind: "changed-id", type };
    const isOtherPath = incomplete.length > 0 && this.#addedBeforeOnce.size > allowedNewIds;
    return isOtherPath ? { kind: "other-path" } : undefined;
  }
}
