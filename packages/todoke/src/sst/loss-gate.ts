// Decides when a deploy may go on, and when it is refused for a loss. There is one decision for the
// whole app, because a removed component cannot speak for itself.
//
// The app may declare a subscriber after any `await`, so a missing queue proves nothing at first.
// Whatever a loss concerns waits. When Node has nothing left to do, nothing more will be declared,
// and the deploy is refused. Pulumi deletes resources only after that, and only if nothing has failed.
import { formatRefusal, type Loss } from "./losses.ts";

export interface LossGate {
  /** Adds the names of one `remove`. */
  allow(names: readonly string[]): void;
  /** Nothing goes on until this output has a value, or until Node has nothing left to do. */
  waitFor(fact: $util.Output<unknown>): void;
  /** @returns an empty list of dependencies, once each loss that `concerns` selects is allowed */
  pass(concerns: (loss: Loss) => boolean): Promise<$util.Resource[]>;
}

/** @param listLosses gives the losses that are known so far. It may call `waitFor` */
export function createLossGate(listLosses: () => readonly Loss[]): LossGate {
  const allowed = new Set<string>();
  const waiting = new Map<() => void, (loss: Loss) => boolean>();
  let unknownFacts = 0;
  let phase: "declaring" | "declared" | "failed" = "declaring";

  function decide(): void {
    if (phase === "failed") return;
    const losses = listLosses();
    // A fact can depend on the component's own outputs. Then only its own resource goes on waiting.
    if (phase === "declaring" && unknownFacts > 0) return;
    const refused = losses.filter(({ name, isProtected }) => isProtected || !allowed.has(name));
    if (phase === "declared" && refused.length > 0) {
      phase = "failed";
      // After `run()` has returned, Pulumi prints an error's stack. It would only hide the statement.
      const refusal = formatRefusal(losses);
      throw Object.assign(new $util.RunError(refusal), { stack: refusal });
    }
    for (const [release, concerns] of waiting) {
      if (refused.some(concerns)) continue;
      waiting.delete(release);
      release();
    }
  }

  let isScheduled = false;
  function decideSoon(): void {
    if (isScheduled) return;
    isScheduled = true;
    setImmediate(() => {
      isScheduled = false;
      decide();
    });
  }

  // After another error, the app may not have declared everything. Pulumi reports that error.
  for (const event of ["uncaughtException", "unhandledRejection"]) {
    process.once(event, () => {
      phase = "failed";
    });
  }
  process.once("beforeExit", () => {
    if (phase === "failed") return;
    // This starts to look up the resources that the app has declared since the last decision.
    listLosses();
    setImmediate(() => {
      phase = "declared";
      decide();
    });
  });

  return {
    allow(names) {
      for (const name of names) allowed.add(name);
      decideSoon();
    },
    waitFor(fact) {
      unknownFacts += 1;
      fact.apply(() => {
        unknownFacts -= 1;
        decideSoon();
      });
    },
    pass: (concerns) =>
      new Promise((resolve) => {
        waiting.set(() => resolve([]), concerns);
        decideSoon();
      }),
  };
}
