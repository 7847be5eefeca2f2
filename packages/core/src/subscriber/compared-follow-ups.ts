// Compares the events that a retry sends with those of earlier attempts. Two things contradict them:
//
// - A changed id. It sends a new id, and leaves out an earlier id of that type. The id may be
//   random, and the consumer would apply both.
// - Another path, after a commit. It sends a new event before `once` or directly after it, such as
//   a decline for the order that it has charged. A deploy can also add an event there, so a second
//   sign is needed: the retry may be misled (see position.ts), or it leaves out an earlier event.
import type { FollowUps } from "./follow-ups.ts";
import type { EventName } from "./key.ts";
import type { HandlerPart, Position } from "./position.ts";

/** What earlier attempts have stored. */
interface Earlier {
  readonly sentBefore: FollowUps;
  /** The last part of the handler whose events are all in `sentBefore`. */
  readonly completePart: HandlerPart | undefined;
  /** The rows of `once` are or may be committed. */
  readonly hasRows: boolean;
  /** `remember` has a result, so its call does not run again. */
  readonly hasResult: boolean;
  /** After a wait on purpose, or when an admin repeats the handler. */
  readonly mayChangeIds: boolean;
}

/** How this attempt differs from the earlier ones. */
export interface Contradiction {
  readonly kind: "other-path" | "changed-id";
  /** The type of the new event. */
  readonly type: string;
  /** It stays, whatever the handler sends next. */
  readonly isFinal: boolean;
}

/** The follow-ups of one type. */
interface Ids {
  readonly earlier: ReadonlySet<string>;
  /** The earlier ids that this attempt must send again, and has not. */
  readonly missing: Set<string>;
  readonly added: Set<string>;
}

/** Counts different events. */
class NewEvents {
  readonly #names = new Set<string>();
  #lastType: string | undefined;

  add({ eventId, eventType }: EventName): void {
    this.#names.add(`${eventType}\t${eventId}`);
    this.#lastType = eventType;
  }

  /** @returns the type of the last one, if there are more than `allowed` */
  findExcess(allowed: number): string | undefined {
    return this.#names.size > allowed ? this.#lastType : undefined;
  }
}

export class ComparedFollowUps {
  readonly #idsByType: ReadonlyMap<string, Ids>;
  readonly #completePart: HandlerPart | undefined;
  readonly #mayChangeIds: boolean;
  /** The claim lists only the first follow-ups. So many new ids may have been sent before. */
  readonly #unlisted: number;
  #hasRows: boolean;
  /** The new events before `once`, or directly after it. */
  readonly #addedAtOnce = new NewEvents();
  /** Those of them at which the retry may be misled, and which an earlier attempt has passed. */
  readonly #unexpected = new NewEvents();

  constructor({ sentBefore, completePart, hasRows, hasResult, mayChangeIds }: Earlier) {
    const { sent, sent_count } = sentBefore;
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
    this.#completePart = completePart;
    this.#mayChangeIds = mayChangeIds;
    this.#unlisted = sent_count - sent.length;
    this.#hasRows = hasRows;
  }

  /** There may be a contradiction. But `Promise.all` can reorder sends, so the missing one may follow. */
  get hasDoubt(): boolean {
    return (this.#findUnexpected() ?? this.#findReplacement(0)) !== undefined;
  }

  /** Set if this attempt has certainly added a new event that contradicts the earlier ones. */
  findContradiction(): Contradiction | undefined {
    return this.#findUnexpected() ?? this.#findReplacement(this.#unlisted);
  }

  /** The handler wants to send these events. */
  note(events: readonly EventName[], { part, mayBeMisled }: Position): void {
    const isComplete = part === this.#completePart || this.#completePart === "after_once";
    for (const event of events) {
      const ids = this.#idsByType.get(event.eventType);
      if (ids?.earlier.has(event.eventId)) {
        ids.missing.delete(event.eventId);
        continue;
      }
      ids?.added.add(event.eventId);
      // After `once`, a handler that polls can send a new id of the same type in each attempt.
      const isCompared = part === "before_once" || (part === "after_once" && ids === undefined);
      if (!isCompared) continue;
      this.#addedAtOnce.add(event);
      if (mayBeMisled && isComplete) this.#unexpected.add(event);
    }
  }

  /** No earlier attempt has committed rows after all. */
  noteNothingCommitted(): void {
    this.#hasRows = false;
  }

  #findUnexpected(): Contradiction | undefined {
    const type = this.#hasRows ? this.#unexpected.findExcess(this.#unlisted) : undefined;
    return type === undefined ? undefined : { kind: "other-path", type, isFinal: true };
  }

  #findReplacement(allowedNewIds: number): Contradiction | undefined {
    const incomplete = [...this.#idsByType].filter(([, { missing }]) => missing.size > 0);
    const [changed] = incomplete.find(([, { added }]) => added.size > allowedNewIds) ?? [];
    if (changed !== undefined && !this.#mayChangeIds)
      return { kind: "changed-id", type: changed, isFinal: false };
    if (!this.#hasRows || incomplete.length === 0) return undefined;
    const type = this.#addedAtOnce.findExcess(allowedNewIds);
    return type === undefined ? undefined : { kind: "other-path", type, isFinal: false };
  }
}
