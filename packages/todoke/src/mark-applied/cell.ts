// What the readers of the input file of `todoke mark-applied` have in common: positions and errors.

/** The place of an id in a user's file, and its text. */
export interface Cell {
  /** Counts from 1. */
  readonly line: number;
  readonly text: string;
}

/** A line of a table. */
export interface Row {
  /** Counts from 1. */
  readonly line: number;
  readonly values: readonly string[];
}

/** A mistake in the file. The message gives the cause and what to do. */
export class LineFault extends Error {
  readonly line: number;

  constructor(line: number, message: string) {
    super(message);
    this.line = line;
  }
}

/** A value that looks wrong, and that `--exact` accepts. The message ends with that advice. */
export class Doubt extends LineFault {}

/**
 * Shortens and escapes a user's text, which can be long, or hold characters that a terminal would
 * act on.
 */
export const quoteForMessage = (text: string): string =>
  JSON.stringify(text.length > 80 ? `${text.slice(0, 80)}…` : text).replace(
    /[\p{Cc}\p{Cf}]/gu,
    (character) => `\\u{${character.codePointAt(0)?.toString(16)}}`,
  );
