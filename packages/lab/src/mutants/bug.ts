import type { ScenarioName } from "../explore/scenarios.ts";
import type { Guarantee } from "../guarantees.ts";
import type { Decorators } from "../wiring.ts";

/**
 * A bug that the lab plants, to prove that the explorer's checks can fail. It is a plausible
 * mistake, written as decorators around Todoke's interfaces. It does not depend on source text, and
 * the compiler reports it when an interface changes.
 */
export interface Bug {
  /** What the faulty code does. Also its name on the command line. */
  readonly name: string;
  /** The explorer must report this guarantee. A decorator that merely throws does not count as found. */
  readonly breaks: Guarantee;
  /** Where the explorer searches for it. */
  readonly scenario: ScenarioName | "random";
  readonly decorators: Decorators;
}

export const defineBug = (
  name: string,
  breaks: Guarantee,
  scenario: Bug["scenario"],
  decorators: Decorators,
): Bug => ({ name, breaks, scenario, decorators });
