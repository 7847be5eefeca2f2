// A retry must not contradict an earlier attempt. So its sends are held in two cases:
//
// - The rows of `once` are committed, and the retry has not reached `once` yet. It may read its own
//   rows, and decline the order that it has just charged.
// - It sends a new id, while an earlier id of that type is missing. The id may be random, and the
//   consumer would apply both. But `Promise.all` can also reorder the sends, so that id may follow.
//
// A held `send` resolves, because the handler must go on to show what it does. Later sends are held
// behind it, which keeps their order. If the attempt fails, the held events are never sent.
import { setImmediate } from "node:timers/promises";
import type { FollowUps } from "./follow-ups.ts";
import type { EventName } from "./key.ts";

type Deliver = () => Promise<void>;

/** The follow-ups of one type. */
interface Ids {
  readonly earlier: ReadonlySet<string>;
  /** The earlier ids that this attempt must send again, and has not. */
  readonly missing: Set<string>;
  readonly added: Set<string>;
}

export class HeldSends {
  readonly #idsByType: ReadonlyMap<string, Ids>;
  /** The claim lists only the first follow-ups. So many new ids may have been sent before. */
  readonly #unlisted: number;
  /** The handler has started the sends of one group at the same time, so they leave together. */
  readonly #groups: Deliver[][] = [];
  #isGroupOpen = false;
  #released: Promise<void> | undefined;

  /** @param earlier undefined if this attempt may send other events than the earlier ones */
  constructor({ sent, sent_count }: FollowUps = { sent: [], sent_count: 0 }) {
    const byType = [...Map.groupBy(sent, ({ event_type }) => event_type)];
    this.#idsByType = new Map(
      byType.map(([type, followUps]) => {
        const expected = followUps.filter(({ skippable }) => !skippable);
        const ids: Ids = {
          earlier: new Set(followUps.map(({ event_id }) => event_id)),
          missing: new Set(expected.map(({ event_id }) => event_id)),
          added: new Set(),
        };
        return [type, ids];
      }),
    );
    this.#unlisted = sent_count - sent.length;
  }

  get isEmpty(): boolean {
    return this.#groups.length === 0;
  }

  /** A new id is waiting for an earlier one. */
  get hasDoubt(): boolean {
    return this.#findType(0) !== undefined;
  }

  /** The type for which this attempt has left out an earlier id, and has certainly added a new one. */
  findChangedType(): string | undefined {
    return this.#findType(this.#unlisted);
  }

  /** The handler wants to send these events. */
  note(events: readonly EventName[]): void {
    for (const { eventId, eventType } of events) {
      const ids = this.#idsByType.get(eventType);
      if (ids?.earlier.has(eventId)) ids.missing.delete(eventId);
      else ids?.added.add(eventId);
    }
  }

  /** Resolves in the next turn of the event loop. A send that comes before that has not awaited this one. */
  async hold(deliver: Deliver): Promise<void> {
    const openGroup = this.#isGroupOpen ? this.#groups.at(-1) : undefined;
    if (openGroup) openGroup.push(deliver);
    else this.#groups.push([deliver]);
    this.#isGroupOpen = true;
    await setImmediate();
    this.#isGroupOpen = false;
  }

  /**
   * Sends the held events, after those of an earlier call.
   *
   * @returns undefined if nothing was ever held. Otherwise it throws the first error of any held send.
   */
  release(): Promise<void> | undefined {
    const groups = this.#groups.splice(0);
    if (groups.length === 0) return this.#released;
    const sendAll = async (earlier: Promise<void> | undefined) => {
      await earlier;
      for (const group of groups) {
        // Each send must end before the attempt does, so that the claim lists its events.
        const results = await Promise.allSettled(group.map((deliver) => deliver()));
        const failure = results.find((result) => result.status === "rejected");
        if (failure) throw failure.reason;
      }
    };
    this.#released = sendAll(this.#released);
    return this.#released;
  }

  #findType(allowedNewIds: number): string | undefined {
    for (const [type, { missing, added }] of this.#idsByType)
      if (missing.size > 0 && added.size > allowedNewIds) return type;
    return undefined;
  }
}
