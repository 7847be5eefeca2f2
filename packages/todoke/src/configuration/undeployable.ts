// The mistakes in `sst.config.ts` that fail every deploy. After any other failure, the configuration
// may only need AWS.
import { withNearestNames } from "@todoke/core/base/unknown-names";
import { messageOf, UsageError } from "@todoke/local/base/usage-error";
import type { Declarations } from "./declarations.ts";

/** No deploy accepts this configuration. The message has the file and line. */
export class Undeployable extends UsageError {
  /** Set if the mistake is the missing file of this subscriber. */
  readonly subscriber: string | undefined;
  constructor(message: string, subscriber?: string) {
    super(message);
    this.subscriber = subscriber;
  }
}

/** @returns the name of the global, if the error says that one is not defined */
export const findUndefinedName = (error: unknown): string | undefined =>
  error instanceof ReferenceError ? /^(\S+) is not defined$/.exec(error.message)?.[1] : undefined;

/** The members that Todoke lacks and that the app has read in the line of this TypeError. */
export function listMissingMembersAt(
  error: unknown,
  { locator, missingMembers }: Declarations,
): string[] {
  const line = error instanceof TypeError ? locator.findThrowingLine(error) : undefined;
  if (line === undefined) return [];
  return missingMembers
    .filter(({ at }) => locator.findThrowingLine(at) === line)
    .map(({ name }) => name);
}

/**
 * @param error thrown by the configuration, or by one of its callbacks
 * @param hasOnlyAws the app has no other provider, so all of SST's globals are known
 * @returns the message for the user, or undefined if a deploy might not get this error
 */
export function describeCertainMistake(
  error: unknown,
  hasOnlyAws: boolean,
  declarations: Declarations,
): string | undefined {
  const { locator, located } = declarations;
  if (error instanceof Undeployable) return error.message;
  // A library may fail only because it is bundled here, and not by SST.
  if (locator.findThrowingLine(error) === undefined) return undefined;
  const name = findUndefinedName(error);
  if (name !== undefined && hasOnlyAws)
    return located(`${name} is not defined, and is no provider in app(), so a deploy fails`, error);
  // Reading a missing member is no mistake: the app may test for it. It must also have called it.
  const method = listMissingMembersAt(error, declarations).find((member) =>
    messageOf(error).includes(`.${member} is not a function`),
  );
  if (method === undefined) return undefined;
  const withAdvice = withNearestNames([method], { subscribe: true });
  return located(`Todoke has no method ${withAdvice}, so a deploy fails`, error);
}
