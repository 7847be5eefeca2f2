// Tells whether a subscriber's code runs inside the call of remember(), or inside the SQL function
// of once(). A retry can skip both, and a once() in either would wait for itself.
import { AsyncLocalStorage } from "node:async_hooks";

export type OuterStep = "remember" | "sql";

interface Inside {
  readonly owner: object;
  /** Undefined when the function has ended. Work that it has started can go on after that. */
  step: OuterStep | undefined;
}

const storage = new AsyncLocalStorage<Inside>();

/** @param owner stands for one run of a handler */
export async function runInsideStep<Result>(
  owner: object,
  step: OuterStep,
  run: () => Result,
): Promise<Awaited<Result>> {
  const inside: Inside = { owner, step };
  try {
    return await storage.run(inside, async (): Promise<Awaited<Result>> => await run());
  } finally {
    inside.step = undefined;
  }
}

export function findOuterStep(owner: object): OuterStep | undefined {
  const inside = storage.getStore();
  return inside?.owner === owner ? inside.step : undefined;
}
