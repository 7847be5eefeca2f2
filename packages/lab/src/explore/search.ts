// The explorer's search for a broken guarantee. A "history" is one way to play a scenario. A
// "surprise" is a step that differs from the normal order, such as a crash or a failed call.
import type { Guarantee, Violation } from "../guarantees.ts";
import type { Decorators } from "../wiring.ts";
import { drain } from "./drain.ts";
import { createSeededRandom } from "./random.ts";
import { createRandomScenario } from "./random-scenario.ts";
import { type Option, Scheduler } from "./scheduler.ts";
import type { Scenario } from "./turns.ts";
import { World } from "./world.ts";

/** Everything that determines a history. */
export interface History {
  readonly scenario: Scenario;
  /** The index of the option at each step. Missing ones are 0, the normal option. */
  readonly choices: readonly number[];
  readonly bug?: Decorators | undefined;
}

/**
 * Plays one history, and then drains it.
 *
 * @param choose overrides the history's choices if it returns a number
 */
export async function playHistory(
  { scenario, choices, bug = {} }: History,
  choose?: (options: readonly Option[]) => number | undefined,
): Promise<World> {
  const world = new World(scenario, bug);
  const scheduler = new Scheduler(world, scenario);
  for (let step = 0; !world.judge.violation; step++) {
    const options = scheduler.options();
    if (options.length === 0) break;
    // In a shortened history, the chosen option may no longer exist.
    await (options[choose?.(options) ?? choices[step] ?? 0] ?? options[0])?.run();
  }
  if (!world.judge.violation) await drain(world);
  return world;
}

/** A history that breaks a guarantee. */
export interface Found extends History {
  readonly violation: Violation;
}

export interface SearchResult {
  readonly histories: number;
  readonly steps: number;
  readonly found: Found | undefined;
  /** False if the time ran out or a guarantee was broken. */
  readonly isComplete: boolean;
}

export interface SearchOptions extends Pick<History, "bug"> {
  readonly isOver?: () => boolean;
  /** If set, violations of other guarantees do not end the search. */
  readonly guarantee?: Guarantee;
}

/** Plays every history of a scenario that has at most this many surprises. */
export async function searchAll(
  scenario: Scenario,
  surprises: number,
  { isOver, bug, guarantee }: SearchOptions,
): Promise<SearchResult> {
  let [histories, steps] = [0, 0];
  let found: Found | undefined;
  /**
   * Plays these choices, with the normal option at all later steps. Then it visits each history
   * that has one more surprise at one of those steps.
   *
   * @returns whether to continue
   */
  const visit = async (choices: readonly number[], surprisesLeft: number): Promise<boolean> => {
    if (isOver?.()) return false;
    const optionCounts: number[] = [];
    const world = await playHistory(
      { scenario, choices, bug },
      (options) => void optionCounts.push(options.length),
    );
    histories += 1;
    steps += world.step;
    const violation = findViolation(world, guarantee);
    found = violation && { scenario, choices, bug, violation };
    if (found) return false;
    for (let step = choices.length; surprisesLeft > 0 && step < optionCounts.length; step++) {
      const before = Array.from({ length: step }, (_, index) => choices[index] ?? 0);
      for (let option = 1; option < (optionCounts[step] ?? 0); option++) {
        if (!(await visit([...before, option], surprisesLeft - 1))) return false;
      }
    }
    return true;
  };
  const isComplete = await visit([], surprises);
  return { histories, steps, found, isComplete };
}

/** Plays one random history for each seed from `seed` on, until one breaks a guarantee. */
export async function searchRandomly(
  seed: number,
  count: number,
  { isOver, bug, guarantee }: SearchOptions,
): Promise<SearchResult> {
  let [histories, steps] = [0, 0];
  let found: Found | undefined;
  for (; histories < count && !found && !isOver?.(); histories++) {
    const random = createSeededRandom(seed + histories);
    const choices: number[] = [];
    const history = { scenario: createRandomScenario(seed + histories), choices, bug };
    const world = await playHistory(history, (options) => {
      choices.push(drawOption(options, random()));
      return choices.at(-1);
    });
    steps += world.step;
    const violation = findViolation(world, guarantee);
    found = violation && { ...history, violation };
  }
  return { histories, steps, found, isComplete: histories === count && !found };
}

const findViolation = ({ judge: { violation } }: World, wanted: Guarantee | undefined) =>
  wanted === undefined || violation?.guarantee === wanted ? violation : undefined;

function drawOption(options: readonly Option[], fraction: number): number {
  let rest = fraction * options.reduce((sum, { weight }) => sum + weight, 0);
  const choice = options.findIndex(({ weight }) => {
    rest -= weight;
    return rest < 0;
  });
  return Math.max(0, choice);
}

export interface Counterexample {
  readonly violation: Violation;
  /** The steps that lead to the violation. */
  readonly lines: readonly string[];
}

const MAX_SHORTENING_TRIES = 1_000;

/** Removes messages, turns and surprises from a history, as long as the same guarantee breaks. */
export async function shorten(found: Found): Promise<Counterexample> {
  let world = await playHistory(found);
  let candidates = generateSmallerHistories(found);
  for (let tries = 0; tries < MAX_SHORTENING_TRIES; tries++) {
    const { value: candidate } = candidates.next();
    if (candidate === undefined) break;
    const played = await playHistory(candidate);
    if (played.judge.violation?.guarantee !== found.violation.guarantee || played.step > world.step)
      continue;
    world = played;
    candidates = generateSmallerHistories(candidate);
  }
  const { violation } = world.judge;
  if (violation === undefined)
    throw new Error("A history gave a different result when it was repeated");
  return { violation, lines: world.lines.map((line) => line()) };
}

function* generateSmallerHistories(history: History): Generator<History, undefined> {
  const { scenario, choices } = history;
  for (const list of ["messages", "movedBySqs", "turns"] as const) {
    for (const index of scenario[list]?.keys() ?? []) {
      yield { ...history, scenario: { ...scenario, [list]: scenario[list]?.toSpliced(index, 1) } };
    }
  }
  // Removes runs of choices: first all of them, then halves, quarters and so on.
  for (let length = choices.length; length >= 1; length >>= 1) {
    for (let start = choices.length - length; start >= 0; start -= length) {
      yield { ...history, choices: choices.toSpliced(start, length) };
    }
  }
  for (const [index, choice] of choices.entries()) {
    if (choice !== 0) yield { ...history, choices: choices.with(index, 0) };
  }
}
