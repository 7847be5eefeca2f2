// Compares the events that a retry sends with those of earlier attempts. Two things contradict them:
//
// - A changed id. It sends a new id, and leaves out an earlier id of that type. The id may be
//   random, and the consumer would apply both.
// - Another path, after a commit. It sends a new event before `once` or directly after it, such as
//   a decline for the order that it has charged. A deploy can also add an event there, so a second
//   sign is needed: the retry may be misled (see position.ts), or it leaves out an earlier event.
import type { FollowUps } from "./follow-ups.ts";
import type { EventName } from "./key.ts";
import type { Position } from "./position.ts";
import type { StoredPath } from "./stored-path.ts";

/** What earlier attempts have stored. */
interface Earlier {
  readonly sentBefore: FollowUps;
  /** Set if the rows of `once` are or may be committed. */
  readonly path: StoredPath | undefined;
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
  readonly #mayChangeIds: boolean;
  /** The claim lists only the first follow-ups. So many new ids may have been sent before. */
  readonly #unlisted: number;
  #path: StoredPath | undefined;
  /** The type of a `send` that has failed in an earlier attempt, until this one sends it. */
  #missingType: string | undefined;
  /** The new events that show another path if an earlier event stays missing. */
  readonly #replacing = new NewEvents();
  /** The new events of a retry that may be misled, in a part that an earlier attempt has finished. */
  readonly #unexpected = new NewEvents();

  constructor({ sentBefore, path, hasResult, mayChangeIds }: Earlier) {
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
    this.#mayChangeIds = mayChangeIds;
    this.#unlisted = sent_count - sent.length;
    this.#path = path;
    this.#missingType = path?.failedType;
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
    const { completePart, failedType } = this.#path ?? {};
    const isComplete = part === completePart || completePart === "after_once";
    for (const event of events) {
      if (event.eventType === failedType) this.#missingType = undefined;
      const ids = this.#idsByType.get(event.eventType);
      if (ids?.earlier.has(event.eventId)) {
        ids.missing.delete(event.eventId);
        continue;
      }
      ids?.added.add(event.eventId);
      if (part === undefined) continue;
      // A further id of a known type is usual, such as that of a member who has joined meanwhile.
      const isNewType = ids === undefined && event.eventType !== failedType;
      if (isNewType && mayBeMisled && isComplete) this.#unexpected.add(event);
      // After a wait on purpose, a handler can send "paid" where it has sent "waiting" before.
      if (part === "before_once" || (isNewType && !this.#mayChangeIds)) this.#replacing.add(event);
    }
  }

  /** No earlier attempt has committed rows after all. */
  noteNothingCommitted(): void {
    this.#path = undefined;
  }

  #findUnexpected(): Contradiction | undefined {
    const type = this.#path && this.#unexpected.findExcess(this.#unlisted);
    return type === undefined ? undefined : { kind: "other-path", type, isFinal: true };
  }

  #findReplacement(allowedNewIds: number): Contradiction | undefined {
    const incomplete = [...this.#idsByType].filter(([, { missing }]) => missing.size > 0);
    const [changed] = incomplete.find(([, { added }]) => added.size > allowedNewIds) ?? [];
    if (changed !== undefined && !this.#mayChangeIds)
      return { kind: "changed-id", type: changed, isFinal: false };
    const isAnyMissing = incomplete.length > 0 || this.#missingType !== undefined;
    if (this.#path === undefined || !isAnyMissing) return undefined;
    const type = this.#replacing.findExcess(allowedNewIds);
    return type === undefined ? undefined : { kind: "other-path", type, isFinal: false };
  }
}
