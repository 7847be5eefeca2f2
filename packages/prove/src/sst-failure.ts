// Tells a failure of SST that says nothing about Todoke from one that does.
import type { Account } from "./account.ts";
import { failed, notTried, type Verdict } from "./verdict.ts";

/**
 * SST gives no codes, so this reads AWS's messages. An unknown error counts against Todoke.
 *
 * @param error SST's output, with the errors of its log
 */
export function judgeSstFailure(error: string, { caller, region }: Account): Verdict {
  const outside = (cause: string) => notTried(`${cause}. SST's error is below`);
  const has = (pattern: RegExp) => pattern.test(error);
  // Lambda gives this answer to an operation that it does not have in a region.
  if (has(/Function ?URL/i) && has(/Unable to determine service\/operation name/))
    return outside(`${region} has no Lambda function URLs, so choose another region`);
  if (has(/ExpiredToken|InvalidClientTokenId|failed to (load|refresh cached) credentials/))
    return outside("the credentials have expired, so sign in again");
  // Only the user's own. A role of the stage that lacks a permission is Todoke's fault.
  if (error.includes(`${caller} is not authorized`))
    return outside("your credentials lack a permission");
  if (has(/dial tcp|TLS handshake timeout/)) return outside("SST could not reach AWS");
  return failed("SST's error is below");
}
