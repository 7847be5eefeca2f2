/**
 * Stops waiting for `work` after a time. It does not cancel the work.
 *
 * @param onTimeout returns the result in that case, or throws
 */
export async function runWithTimeout<Result, Late>(
  milliseconds: number,
  work: () => PromiseLike<Result>,
  onTimeout: () => Late,
): Promise<Result | Late> {
  const timeout = Promise.withResolvers<Late>();
  const timer = setTimeout(() => {
    try {
      timeout.resolve(onTimeout());
    } catch (error) {
      timeout.reject(error);
    }
  }, milliseconds);
  try {
    return await Promise.race([work(), timeout.promise]);
  } finally {
    clearTimeout(timer);
  }
}
