/**
 * A problem that the user can fix. The message gives the cause and what to do. Commands print it
 * without a stack trace and exit with status 2.
 */
export class UsageError extends Error {
  override readonly name: string = "UsageError";
}

export const messageOf = (error: unknown): string =>
  error instanceof Error ? error.message : String(error);
