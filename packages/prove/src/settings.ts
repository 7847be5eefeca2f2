// The settings that `npm run prove` refuses before it asks for confirmation.
import { existsSync } from "node:fs";
import { join } from "node:path";
import { UsageError } from "@todoke/local/base/usage-error";

/** The longest run, with its removal. */
const RUN_MINUTES = 45;

/** @throws UsageError on Windows */
export function refuseWindows(platform: NodeJS.Platform): void {
  if (platform !== "win32") return;
  // Ctrl-C would also stop SST's removal there, and the command for a removal needs a POSIX shell.
  throw new UsageError("On Windows, the proof cannot remove its stage safely. Run it in WSL.");
}

/** @throws UsageError if the user may mean another place than the proof would use */
export function refuseAmbiguousSettings(variables: NodeJS.ProcessEnv, appFolder: string): void {
  // The JavaScript SDK prefers the profile, and other AWS tools prefer the key.
  if (variables.AWS_PROFILE && variables.AWS_ACCESS_KEY_ID) {
    throw new UsageError(
      "AWS_PROFILE and AWS_ACCESS_KEY_ID are both set, and may name two accounts. Unset one of them.",
    );
  }
  // Other AWS tools read these. The JavaScript SDK would take the default profile instead.
  const unread = ["AWS_DEFAULT_PROFILE", "AWS_ACCESS_KEY"].find((name) => variables[name]);
  if (unread && !variables.AWS_PROFILE && !variables.AWS_ACCESS_KEY_ID) {
    throw new UsageError(
      `The proof does not read ${unread}. Set AWS_PROFILE, or AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.`,
    );
  }
  const single = Object.keys(variables).find(
    (name) => name.startsWith("AWS_ENDPOINT_URL_") && variables[name],
  );
  if (single && !variables.AWS_ENDPOINT_URL) {
    throw new UsageError(`${single} is set, so only some calls would go to AWS. Unset it.`);
  }
  const dotenv = join(appFolder, ".env");
  if (existsSync(dotenv)) {
    throw new UsageError(`SST would read ${dotenv}, which can name another account. Remove it.`);
  }
}

/**
 * `aws configure export-credentials` sets such keys. Those of `aws login` last 15 minutes.
 *
 * @throws UsageError if the keys would expire before the removal
 */
export function refuseShortKeys(variables: NodeJS.ProcessEnv, now: number): void {
  const { AWS_ACCESS_KEY_ID, AWS_CREDENTIAL_EXPIRATION = "" } = variables;
  const minutesLeft = (Date.parse(AWS_CREDENTIAL_EXPIRATION) - now) / 60_000;
  if (AWS_ACCESS_KEY_ID && minutesLeft < RUN_MINUTES) {
    throw new UsageError(
      `These keys last only until ${AWS_CREDENTIAL_EXPIRATION}, and the proof can take ${RUN_MINUTES} minutes. Unset AWS_ACCESS_KEY_ID and set AWS_PROFILE, so that it can renew them.`,
    );
  }
}
