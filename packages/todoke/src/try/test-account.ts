// Keeps the app's own AWS clients away from real accounts in a test. The SDK reads its variables at
// a client's first call, so this also covers a client that was created before the import.
import { devNull } from "node:os";
import { runInThisContext } from "node:vm";
import { watchAwsRequests } from "@todoke/core/hooks/aws-requests";
import { localRegion } from "@todoke/local/base/clients";
import { readTestVariables } from "../configuration/secrets.ts";
import { createAwsOverrides } from "../exec/account.ts";
import { describeRefusal, REFUSAL_NAME } from "./aws-refusal.ts";
import {
  isRefusingEndpoint,
  type RefusingEndpoint,
  startRefusingEndpoint,
} from "./refusing-endpoint.ts";

const DUMMY_KEY = "todoke-test";

/** An app can choose a provider, such as `fromIni` or `fromTokenFile`, which ignores the dummy key. */
const WITHOUT_OTHER_CREDENTIALS = {
  AWS_SHARED_CREDENTIALS_FILE: devNull,
  AWS_WEB_IDENTITY_TOKEN_FILE: "",
  AWS_CONTAINER_CREDENTIALS_FULL_URI: "",
  AWS_CONTAINER_CREDENTIALS_RELATIVE_URI: "",
};

/**
 * Gives the process dummy credentials, and an endpoint that refuses every call. With the user's own
 * `AWS_ENDPOINT_URL`, both stay as they are, because an emulator may check the key.
 *
 * A variable such as `AWS_ENDPOINT_URL_S3` always stays: it names the emulator of one service.
 */
export function leaveAwsAccount(): void {
  const { env } = process;
  // An inherited endpoint can belong to a thread that has ended, or that waits for this process.
  if (isRefusingEndpoint(env.AWS_ENDPOINT_URL)) delete env.AWS_ENDPOINT_URL;
  for (const [name, value] of Object.entries(readTestVariables())) {
    // An empty value stays, because `todoke exec` keeps profiles out in that way.
    if (name.startsWith("AWS_")) env[name] ??= value;
  }
  // Otherwise the SDK would pass over the user's emulator too, and call AWS.
  env.AWS_IGNORE_CONFIGURED_ENDPOINT_URLS = "false";
  if (env.AWS_ENDPOINT_URL) return;

  const endpoint = startRefusingOnce();
  Object.assign(env, createAwsOverrides(devNull), WITHOUT_OTHER_CREDENTIALS, {
    AWS_ENDPOINT_URL: endpoint.getUrl(),
    AWS_ACCESS_KEY_ID: DUMMY_KEY,
    AWS_SECRET_ACCESS_KEY: DUMMY_KEY,
    // Without a region, a call fails with "Region is missing" before it reaches the endpoint.
    AWS_REGION: env.AWS_REGION || env.AWS_DEFAULT_REGION || localRegion,
  });
  endpoint.onLatePort(() => {
    if (isRefusingEndpoint(env.AWS_ENDPOINT_URL)) env.AWS_ENDPOINT_URL = endpoint.getUrl();
  });
}

const STARTED = Symbol.for("todoke.refusingEndpoint");

/** jest loads this module again for each test file, with new globals. These are the thread's own. */
function startRefusingOnce(): RefusingEndpoint {
  const realGlobals: { [STARTED]?: RefusingEndpoint } = runInThisContext("globalThis");
  if (realGlobals[STARTED] === undefined) {
    realGlobals[STARTED] = startRefusingEndpoint();
    watchAwsRequests(DUMMY_KEY, refuseAwsHost);
  }
  return realGlobals[STARTED];
}

/** AWS's own hosts, and that of a link's `url` in a test. Any other host can be an emulator. */
const REFUSED_HOST = /\.(amazonaws\.(com|com\.cn|eu)|api\.aws|invalid)$/;

/**
 * Some calls pass over `AWS_ENDPOINT_URL`: an SQS client sends to the host of its `QueueUrl`, and a
 * client can have its own `endpoint`. They would fail with an error about the key or about DNS.
 */
function refuseAwsHost(host: string, authorization: string): Error | undefined {
  if (!REFUSED_HOST.test(host)) return undefined;
  return Object.assign(new Error(describeRefusal(authorization)), { name: REFUSAL_NAME });
}
