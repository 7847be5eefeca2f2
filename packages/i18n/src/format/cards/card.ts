import type { Cause, DeadLetterGroup } from "@todoke/operations/contract";

/** One problem in words: its cause, its effect and what to do. */
export interface Card {
  readonly cause: Cause;
  /** Short enough for the subject of an alert. */
  readonly title: string;
  /** With its unit. Absent if it is not known, or if the title has it. */
  readonly count?: string | undefined;
  /** It stands for groups that have no card of their own. */
  readonly isRest?: boolean;
  /** How many, and since when if the title does not say it. */
  readonly effect: string;
  /** It marks code with backticks. */
  readonly advice: string;
  /** What is left to do when it is over. The alert of its end says it. */
  readonly afterwards?: string;
  readonly group?: DeadLetterGroup;
  readonly error: string | undefined;
  /** In place of an error that says nothing without its message: who can read that. */
  readonly errorHint?: string | undefined;
  /** Times and other facts, in small print. */
  readonly notes: readonly (string | false | undefined)[];
  /** The note that says when it began. An alert says that in its own words. */
  readonly sinceNote?: string;
  readonly button?: string;
  readonly href: string;
  /** What differs in its alert, which is read later. */
  readonly inAlert?: Pick<Card, "advice" | "href">;
}

/** What a cause says about itself. The other fields have defaults. */
export type Wording = Pick<Card, "title" | "advice"> & Partial<Card>;
