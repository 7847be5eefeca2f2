import { preparePlatform } from "../../../infra/platform.ts";

/**
 * Installs SST's components in `.sst/platform`, once. Only the tests that deploy wait for it.
 */
export default function setup(): () => Promise<void> {
  process.env.TODOKE_TEST_RUN = crypto.randomUUID();
  const prepared = preparePlatform();
  // The teardown reports a failure.
  prepared.catch(() => {});
  return () => prepared;
}
