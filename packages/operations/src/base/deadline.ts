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
  const timeout = Promise.withResolvers<never>();
  const detail = `${service} did not answer within ${milliseconds / 1_000} s.`;
  const timer = setTimeout(
    () => timeout.reject(new ApiProblem("unavailable", { detail })),
    milliseconds,
  );
  return Promise.race([read, timeout.promise]).finally(() => clearTimeout(timer));
}
