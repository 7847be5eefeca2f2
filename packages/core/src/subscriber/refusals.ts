// A refusal that a handler has acted on stays. A handler may send "declined" after a failed charge,
// and then fail. If the customer tops up before the retry, the same charge would succeed. So the
// refusal is stored in the claim before `send` or `remember` acts.
//
// Other refusals are not stored, because a missing row may still arrive. And a handler that answers a
// refusal with `NotYet` wants another try, also if it has first sent "out of stock".
import { NotYet } from "../base/errors.ts";
import type { StoredRefusal } from "./stored-refusal.ts";

/** What a handler has done in one attempt, in order. */
export type History = readonly HistoryEntry[];

export type HistoryEntry =
  /** The step has started. */
  | { readonly kind: "once" | "send" | "remember" }
  /** The call inside `remember` has thrown. */
  | { readonly kind: "remember-failed" }
  | { readonly kind: "refused"; readonly refusal: StoredRefusal };

type Refusals = readonly StoredRefusal[];

const refusalsIn = (history: History): Refusals =>
  history.flatMap((one) => (one.kind === "refused" ? one.refusal : []));

const isAction = ({ kind }: HistoryEntry): boolean => kind === "send" || kind === "remember";

/** @returns the list to store before the handler acts, or `stored` itself if it does not change */
export function refusalsToStore(stored: Refusals, history: History): Refusals {
  const added = refusalsIn(history).filter((one) => !stored.includes(one));
  return added.length > 0 ? [...stored, ...added] : stored;
}

/** @returns the refusals that stay after the handler has failed with this error */
export function refusalsAfter(error: unknown, stored: Refusals, history: History): Refusals {
  const last = history.findLastIndex((one) => !isAction(one));
  if (!(error instanceof NotYet) || history[last]?.kind !== "refused") return stored;
  const first = history.slice(0, last).findLastIndex(isAction) + 1;
  const removed = refusalsIn(history.slice(first));
  return stored.filter((one) => !removed.includes(one));
}
