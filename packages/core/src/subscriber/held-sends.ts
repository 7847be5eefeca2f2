// The sends of one attempt. A retry must not contradict an earlier attempt, so they are held:
//
// - while the attempt is catching up. It may read its own rows, and decline the order that it has
//   just charged.
// - while they differ from those of earlier attempts. See compared-follow-ups.ts.
//
// A held `send` resolves, because the handler must go on to show what it does. Later sends are held
// behind it, which keeps their order. If the attempt fails, the held events are never sent.
import { setImmediate } from "node:timers/promises";
import { DefinitionFault } from "../base/errors.ts";
import type { NotificationClaim } from "./claimed-item.ts";
import { ComparedFollowUps, type Contradiction } from "./compared-follow-ups.ts";
import type { EventName } from "./key.ts";
import { mistakes } from "./mistakes.ts";
import type { Position } from "./position.ts";

type Deliver = () => Promise<void>;

interface AttemptState {
  isCatchingUp(): boolean;
  hasFailed(): boolean;
  /** The handler takes held events for sent, so it must not be able to ignore their error. */
  fail(error: unknown): void;
}

export class HeldSends {
  readonly #attempt: AttemptState;
  readonly #place: string;
  readonly #compared: ComparedFollowUps;
  /** The handler has started the sends of one group at the same time, so they leave together. */
  readonly #groups: Deliver[][] = [];
  #isGroupOpen = false;
  /** Resolves when all released events are sent. */
  #released: Promise<void> | undefined;
  /** The sends that are held, are running or have failed. */
  #unfinished = 0;

  constructor(claim: NotificationClaim, attempt: AttemptState) {
    this.#attempt = attempt;
    this.#place = claim.place;
    this.#compared = new ComparedFollowUps({
      sentBefore: claim.sentBefore,
      path: claim.pathBefore,
      hasResult: claim.remembered !== undefined,
      mayChangeIds: claim.hasWaited || claim.isReopened,
    });
  }

  /** SQS has accepted every event that the handler has wanted to send so far. */
  get hasSentAll(): boolean {
    return this.#unfinished === 0;
  }

  /** Calls `sendNow`, now or when that is safe. */
  async send(events: readonly EventName[], position: Position, sendNow: Deliver): Promise<void> {
    this.#compared.note(events, position);
    this.#unfinished += 1;
    const deliver = async () => {
      await sendNow();
      this.#unfinished -= 1;
    };
    if (this.#groups.length === 0 && this.#isSafe) {
      await this.#released;
      return deliver();
    }
    const openGroup = this.#isGroupOpen ? this.#groups.at(-1) : undefined;
    if (openGroup) openGroup.push(deliver);
    else this.#groups.push([deliver]);
    // A send that comes before the next turn of the event loop has not awaited this one.
    this.#isGroupOpen = true;
    await setImmediate();
    this.#isGroupOpen = false;
    await this.releaseIfSafe();
  }

  /** No earlier attempt has committed rows after all. */
  noteNothingCommitted(): void {
    this.#compared.noteNothingCommitted();
  }

  /** If no later send can remove a contradiction, this throws, so that no email follows on that path. */
  releaseIfSafe(): Promise<void> | undefined {
    if (this.#attempt.isCatchingUp() || this.#attempt.hasFailed()) return undefined;
    const found = this.#compared.findContradiction();
    if (found?.isFinal) this.#refuse(found);
    return this.#isSafe ? this.#release() : undefined;
  }

  /** Call it when the held events cannot wait any longer. It fails the attempt if they contradict an earlier one. */
  releaseOrRefuse(): Promise<void> | undefined {
    const found = this.#compared.findContradiction();
    return found === undefined ? this.#release() : this.#refuse(found);
  }

  #refuse({ kind, type }: Contradiction): never {
    const describe = kind === "other-path" ? mistakes.otherPath : mistakes.changedId;
    const mistake = new DefinitionFault(describe(type, this.#place));
    this.#attempt.fail(mistake);
    throw mistake;
  }

  get #isSafe(): boolean {
    return !this.#attempt.isCatchingUp() && !this.#compared.hasDoubt;
  }

  /** @returns undefined if nothing was ever held. Otherwise it throws the first error of any held send. */
  #release(): Promise<void> | undefined {
    const groups = this.#groups.splice(0);
    const sendAll = async (earlier: Promise<void> | undefined) => {
      await earlier;
      for (const group of groups) {
        // Each send must end before the attempt does, so that the claim lists its events.
        const results = await Promise.allSettled(group.map((deliver) => deliver()));
        const failure = results.find((result) => result.status === "rejected");
        if (failure === undefined) continue;
        this.#attempt.fail(failure.reason);
        throw failure.reason;
      }
    };
    if (groups.length > 0) this.#released = sendAll(this.#released);
    return this.#released;
  }
}
