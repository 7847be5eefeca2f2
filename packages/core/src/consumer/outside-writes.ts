// A definition can write to DynamoDB with its own client, as with ElectroDB's `go()`. That write is
// outside the transaction, and each copy of the event would repeat it. So it is stopped, and the
// event is refused. A write that starts after the event was accepted goes through, with an alert.
import { setImmediate } from "node:timers/promises";
import { DefinitionFault } from "../base/errors.ts";
import { asObject } from "../base/object.ts";
import { runWithTimeout } from "../base/timeout.ts";
import type { EventType } from "../definition/event.ts";
import { catchBackgroundErrors } from "../hooks/background-errors.ts";
import { watchDynamoDbWrites } from "../hooks/dynamodb-writes.ts";
import { watchPromises } from "../hooks/promises.ts";
import type { ReceivedEvent, RefusedEvent } from "./content.ts";
import {
  createEventWarner,
  describeAppError,
  type Run,
  refuseAfterError,
} from "./definition-run.ts";

/** The SDK creates its request within milliseconds. Other work, such as a logger's, can take longer. */
const STARTED_WORK_MILLISECONDS = 500;

/** For a type whose work has outlasted that wait. Otherwise a slow logger would delay each event. */
const SHORT_WAIT_MILLISECONDS = 20;
const typesWithSlowWork = new WeakSet<EventType>();

const STOPPED =
  "It writes to DynamoDB with its own client, as go() does. Todoke has stopped that write, because it is outside the transaction. Return it from write() instead";

/** ElectroDB's code for `go()` on an entity without a client. */
const NO_CLIENT = 1001;

let nextTurn: Promise<void> | undefined;

/** All callers go on together, so that their next reads share one request. */
function waitOneTurn(): Promise<void> {
  nextTurn ??= setImmediate().then(() => {
    nextTurn = undefined;
  });
  return nextTurn;
}

/** Watches one run of `load()`, `notify()` and `write()`, or one call of `notifyAfter()`. */
export class OutsideWrites {
  readonly #run: Run;
  /** The promises that synchronous code has created. */
  readonly #started: Promise<unknown>[] = [];
  #isAccepted = false;
  #mistake: { readonly error: DefinitionFault; readonly step: string } | undefined;

  constructor(run: Run) {
    this.#run = run;
  }

  /** @throws DefinitionFault if `load` has tried to write, even if it has caught that error */
  async watchLoad(load: () => unknown): Promise<unknown> {
    const { step } = this.#run;
    const [result] = await Promise.allSettled([
      new Promise((resolve) => resolve(this.#watch(step, load))),
    ]);
    // A write without `await` has created its request after one turn of the event loop.
    await waitOneTurn();
    if (this.#mistake) throw this.#mistake.error;
    if (result.status === "rejected") throw result.reason;
    return result.value;
  }

  /** For the function in `run.step`, which must be synchronous. */
  watchStep<Result>(call: () => Result): Result {
    const { step } = this.#run;
    const created = new Map<Promise<unknown>, boolean>();
    const result = this.#watch(step, () => watchPromises(created, call));
    for (const [promise, isContinued] of created) {
      const onFailure = (error: unknown) => {
        // This function cannot use a result, so no call of ElectroDB in it is right.
        if (asObject(error).isElectroError && !this.#isAccepted) this.#noteMistake(step);
        if (!isContinued) this.#warnOfFailure(error);
      };
      this.#started.push(promise.catch(onFailure));
    }
    return result;
  }

  /**
   * Call it if the event has no other fault. Otherwise each later write stays stopped, because a
   * redrive would repeat it.
   *
   * @returns undefined if no work was started. Otherwise the event's refusal, if that work writes.
   */
  accept(): Promise<RefusedEvent | undefined> | undefined {
    const decide = () => {
      this.#isAccepted = this.#mistake === undefined;
      if (this.#mistake === undefined) return undefined;
      return refuseAfterError(this.#mistake.error, { ...this.#run, step: this.#mistake.step });
    };
    if (this.#started.length === 0 && this.#mistake === undefined) return void decide();
    return this.#waitForWork().then(decide);
  }

  #waitForWork(): Promise<unknown> {
    const { type } = this.#run;
    const isSlow = type !== undefined && typesWithSlowWork.has(type);
    return runWithTimeout(
      isSlow ? SHORT_WAIT_MILLISECONDS : STARTED_WORK_MILLISECONDS,
      () => Promise.all(this.#started),
      () => type && typesWithSlowWork.add(type),
    );
  }

  #watch<Result>(step: string, call: () => Result): Result {
    const onWrite = () => {
      if (!this.#isAccepted) return this.#noteMistake(step);
      createEventWarner(this.#run)({ code: "late_write", step });
      return undefined;
    };
    const onFailure = (error: unknown) => {
      const { isElectroError, code } = asObject(error);
      // `go()` can fail before it makes a request.
      if (isElectroError && code === NO_CLIENT && !this.#isAccepted) this.#noteMistake(step);
      this.#warnOfFailure(error);
    };
    return catchBackgroundErrors(() => watchDynamoDbWrites(onWrite, call), onFailure);
  }

  #noteMistake(step: string): DefinitionFault {
    this.#mistake ??= { error: new DefinitionFault(STOPPED), step };
    return this.#mistake.error;
  }

  #warnOfFailure(error: unknown): void {
    // The stopped write fails too, and its dead letter already says why.
    if (this.#mistake) return;
    const cause = describeAppError(error, this.#run);
    this.#run.warn?.({ code: "background_work_failed", cause });
  }
}

/** Waits for the work that `notify()` and `write()` have started, and refuses the events whose work writes. */
export async function checkStartedWork(
  received: readonly ReceivedEvent[],
): Promise<readonly ReceivedEvent[]> {
  const checked = [];
  // The work of all events is running already, so the waits overlap.
  for (const event of received) {
    const work = event.content.kind === "prepared" && event.content.startedWork;
    const refused = work && (await work);
    checked.push(refused ? { ...event, content: refused } : event);
  }
  return checked;
}
