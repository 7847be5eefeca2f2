// Where a handler is, seen from its `once`. Only two parts of a handler can be compared between
// attempts: the code before `once`, and the code that directly follows it.
//
//   const isPaid = await read();    before_once
//   await once(rows);
//   await send(paid, order);        after_once
//   await mail();
//   await send(mailed, order);      neither, because it depends on the result of the email
import { nextTick } from "node:process";

export type HandlerPart = "before_once" | "after_once";

export interface Position {
  /** Undefined in the rest of the handler, and in a branch that runs while `once` writes. */
  readonly part: HandlerPart | undefined;
  /**
   * A retry can have other data here than the attempt that has committed. It has awaited a call of
   * its own before `once`, which can read the committed rows. Or `once` has skipped a SQL function,
   * which can set a variable.
   */
  readonly mayBeMisled: boolean;
}

export class PositionTracker {
  readonly #isOutsideSteps: () => boolean;
  #place: HandlerPart | "in_once" | "rest" = "before_once";
  #mayBeMisled = false;

  /** @param isOutsideSteps whether the handler still runs, and none of its steps does */
  constructor(isOutsideSteps: () => boolean) {
    this.#isOutsideSteps = isOutsideSteps;
  }

  get current(): Position {
    const place = this.#place;
    const part = place === "before_once" || place === "after_once" ? place : undefined;
    return { part, mayBeMisled: this.#mayBeMisled };
  }

  get hasPassedBothParts(): boolean {
    return this.#place === "rest";
  }

  /**
   * Call it when the handler starts, and when a step has ended. The next tick comes when all
   * promises that can go on have done so. If the handler has then neither started a step nor ended,
   * it waits for a call of its own.
   */
  watchForOwnCall(): void {
    nextTick(() => {
      if (!this.#isOutsideSteps()) return;
      if (this.#place === "before_once") this.#mayBeMisled = true;
      else this.noteCall();
    });
  }

  /** The handler makes a call, and what it does next can depend on the result. */
  noteCall(): void {
    if (this.#place === "after_once") this.#place = "rest";
  }

  noteNotMisled(): void {
    this.#mayBeMisled = false;
  }

  noteOnceStarted(): void {
    this.#place = "in_once";
  }

  /** A fallback can follow. */
  noteOnceFailed(): void {
    this.#place = "before_once";
  }

  noteOncePassed({ isSql }: { readonly isSql: boolean }): void {
    this.#place = "after_once";
    this.#mayBeMisled ||= isSql;
  }
}
