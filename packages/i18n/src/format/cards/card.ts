import type { Cause, DeadLetterGroup } from "@todoke/operations/contract";

/**
 * One problem in words: its cause, its effect and what to do. The overview shows it, and an alert
 * sends it.
 */
export interface Card {
  readonly cause: Cause;
  /** Short enough for the subject of an alert. */
  readonly title: string;
  /** How much work is affected, with its unit. Absent if that is not known, or if the title has it. */
  readonly count?: string | undefined;
  /** The card stands for the groups that have no card of their own. */
  readonly isRest?: boolean;
  /** How many, and since when if the title does not say it. */
  readonly effect: string;
  /**
   * The cause, for the line of a folded card without an error. Absent if the advice begins with the
   * cause, or if the title has it.
   */
  readonly why?: string | undefined;
  /** What to do. Backticks mark code. */
  readonly advice: string;
  /** What is left to do when the problem is over. The alert about its end includes this. */
  readonly afterwards?: string;
  readonly group?: DeadLetterGroup;
  readonly error: string | undefined;
  /** Replaces an error that says nothing without its message. It says who can read the message. */
  readonly errorHint?: string | undefined;
  /** Times and other facts, in small print. */
  readonly notes: readonly (string | false | undefined)[];
  /** The note that says when the problem began. An alert says that in its own words. */
  readonly sinceNote?: string;
  readonly button?: string;
  readonly href: string;
  /** The fields that differ in the card's alert, because an alert is read later. */
  readonly inAlert?: Pick<Card, "advice" | "href">;
}

/** What a cause says about itself. The other fields have defaults. */
export type Wording = Pick<Card, "title" | "advice"> & Partial<Card>;
