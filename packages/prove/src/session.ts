// The only source of AWS credentials in a run of `npm run prove`. It renews them, and refuses
// credentials of another account.
import { UsageError } from "@todoke/local/base/usage-error";
import {
  type Account,
  type Credentials,
  findAccount,
  findRegion,
  readCredentials,
} from "./account.ts";

export interface Session {
  readonly account: Account;
  /** @throws UsageError if they have expired, and there are no new ones for this account */
  credentials(): Promise<Credentials>;
}

/** AWS's SDKs also ask for new credentials this long before they expire. */
const RENEW_MILLISECONDS = 5 * 60_000;
/**
 * The least time between two renewals, unless the credentials have expired. A source can return the
 * same credentials until they expire, and must not be asked at every call.
 */
const PAUSE_MILLISECONDS = 10_000;

/**
 * Temporary keys in ~/.aws/credentials have no known expiration, and a tool may replace them there.
 * This gives them one, so that they are read again each minute.
 */
const withExpiration = (credentials: Credentials): Credentials =>
  credentials.sessionToken && !credentials.expiration
    ? { ...credentials, expiration: new Date(Date.now() + RENEW_MILLISECONDS + 60_000) }
    : credentials;

/** @throws UsageError without valid credentials or a region */
export async function openSession(): Promise<Session> {
  let current = withExpiration(await readCredentials());
  const account = await findAccount(current, await findRegion());
  let renewedAt = Date.now();
  let renewal: Promise<void> | undefined;
  const millisecondsLeft = () => (current.expiration?.getTime() ?? Infinity) - Date.now();

  async function renew(): Promise<void> {
    renewedAt = Date.now();
    const next = withExpiration(await readCredentials());
    // The user may have signed in to another account meanwhile, under the same profile.
    const isNew = next.accessKeyId !== current.accessKeyId;
    if (isNew && (await findAccount(next, account.region)).id !== account.id)
      throw new UsageError("The AWS credentials are now those of another account.");
    current = next;
  }

  return {
    account,
    async credentials() {
      const isDue =
        millisecondsLeft() < RENEW_MILLISECONDS && Date.now() - renewedAt > PAUSE_MILLISECONDS;
      if (isDue || millisecondsLeft() <= 0) {
        renewal ??= renew().finally(() => (renewal = undefined));
        await renewal.catch((error: unknown) => {
          if (millisecondsLeft() <= 0) throw error;
        });
      }
      return current;
    },
  };
}
