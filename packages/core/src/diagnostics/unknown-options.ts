// Warnings for options that a public function or error does not know, with the place of the app's
// call.
import { NotYet, optionsOfErrors, WriteRefused } from "../base/errors.ts";
import { findUnknownNames, type KnownNames, withNearestNames } from "./unknown-names.ts";
import type { Warning } from "./warnings.ts";

/** A public function that takes options. */
export interface Call {
  /** As the app writes it. A minified function has another name. */
  readonly name: string;
  /** The warning gets the file and line from which the app has called this. */
  readonly callee: (...args: never[]) => unknown;
}

/** An error whose stack starts at the app's call of `callee`. It is never thrown. */
export function captureCallSite(callee: Call["callee"]): Error {
  const site = new Error();
  Error.captureStackTrace(site, callee);
  return site;
}

/**
 * Call it before the first `await` of `callee`, while the app's call is on the stack.
 *
 * @param names the options to warn about. By default, all that `known` lacks.
 * @returns one warning, or none
 */
export function findUnknownOptions(
  { name, callee }: Call,
  options: unknown,
  known: object,
  names: readonly string[] = findUnknownNames(options, known),
): Warning[] {
  return names.length === 0 ? [] : [createWarning(name, names, known, captureCallSite(callee))];
}

const createWarning = (
  call: string,
  names: readonly string[],
  known: object,
  calledAt: Error,
): Warning => ({ code: "unknown_options", call, names: withNearestNames(names, known), calledAt });

const NOT_YET = { waitSeconds: true } satisfies KnownNames<
  NonNullable<ConstructorParameters<typeof NotYet>[1]>
>;

const WRITE_REFUSED = { isFinal: true, reason: true, cause: true } satisfies KnownNames<
  NonNullable<ConstructorParameters<typeof WriteRefused>[1]>
>;

/**
 * Checks the options of a `NotYet` or a `WriteRefused` that the app has thrown. Their constructors
 * cannot warn, because they have no logger.
 */
export function findUnknownErrorOptions(error: unknown): Warning[] {
  if (!(error instanceof NotYet || error instanceof WriteRefused)) return [];
  const known = error instanceof NotYet ? NOT_YET : WRITE_REFUSED;
  const names = findUnknownNames(optionsOfErrors.get(error), known);
  return names.length === 0 ? [] : [createWarning(error.name, names, known, error)];
}
