/**
 * A problem that the user can fix. The message gives the cause and what to do. Commands print it
 * without a stack trace and exit with status 2.
 */
export class UsageError extends Error {
  override readonly name: string = "UsageError";
}

export const messageOf = (error: unknown): string =>
  error instanceof Error ? error.message : String(error);

/** A component other than the first cannot be read, built or started. `--once` goes on without it. */
export class OtherComponentFailed extends UsageError {
  readonly component: string;
  constructor(component: string, cause: unknown) {
    super(messageOf(cause), { cause });
    this.component = component;
  }
}
