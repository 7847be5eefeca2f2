import { runWithTimeout } from "@todoke/core/base/timeout";
import { ApiProblem } from "./problem.ts";

/**
 * Stops waiting for a read. The overview must report a service that hangs, not hang with it.
 *
 * @throws ApiProblem `unavailable` when the time is over
 */
export function withDeadline<T>(
  milliseconds: number,
  service: string,
  read: Promise<T>,
): Promise<T> {
  const detail = `${service} did not answer within ${milliseconds / 1_000} s.`;
  return runWithTimeout(
    milliseconds,
    () => read,
    () => {
      throw new ApiProblem("unavailable", { detail });
    },
  );
}

export const READ_TIMEOUT_MILLISECONDS = 8_000;

export const withReadDeadline = <T>(read: Promise<T>): Promise<T> =>
  withDeadline(READ_TIMEOUT_MILLISECONDS, "DynamoDB", read);
