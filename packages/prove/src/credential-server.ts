// Gives the session's credentials to SST, Pulumi and `todoke check`, and hides all others from them.
//
// Each AWS SDK has its own variables and its own order of sources, so with the user's settings SST
// could find another account. Keys in variables would expire during a deploy. So the programs ask
// this process, as they would ask the agent of a container.
// https://docs.aws.amazon.com/sdkref/latest/guide/feature-container-credentials.html
import { randomBytes } from "node:crypto";
import { createServer } from "node:http";
import { devNull } from "node:os";
import { errorText } from "@todoke/core/base/errors";
import { close, listen } from "@todoke/local/base/server";
import type { Session } from "./session.ts";

export interface CredentialServer extends AsyncDisposable {
  /** All variables for a program. */
  readonly variables: NodeJS.ProcessEnv;
}

const ABOUT_AWS = /^((SST_|TF_)?AWS_|PULUMI_CONFIG$)/;
/** These variables say how to reach AWS, and not with which identity. They are passed on. */
const ABOUT_NETWORK =
  /^AWS_(ENDPOINT_URL(_\w+)?|IGNORE_CONFIGURED_ENDPOINT_URLS|USE_\w+_ENDPOINT|CA_BUNDLE|\w+_CHECKSUM_\w+|MAX_ATTEMPTS|RETRY_MODE)$/;

/** @param inherited the user's variables */
export async function serveCredentials(
  { account, credentials }: Session,
  inherited: NodeJS.ProcessEnv,
): Promise<CredentialServer> {
  // Other users of this machine can reach the port.
  const token = randomBytes(32).toString("hex");
  const server = createServer(async (request, response) => {
    const respond = (status: number, body: object) =>
      response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
    if (request.headers.authorization !== token)
      return respond(403, { code: "Forbidden", message: "The token is wrong." });
    try {
      const { accessKeyId, secretAccessKey, sessionToken, expiration } = await credentials();
      return respond(200, {
        AccessKeyId: accessKeyId,
        SecretAccessKey: secretAccessKey,
        Token: sessionToken,
        Expiration: expiration,
      });
    } catch (error) {
      return respond(400, { code: "NoCredentials", message: errorText(error) });
    }
  });
  const port = await listen(server);
  const passedOn = Object.entries(inherited).filter(
    ([name]) => !ABOUT_AWS.test(name) || ABOUT_NETWORK.test(name),
  );
  return {
    variables: {
      ...Object.fromEntries(passedOn),
      // A profile can set the endpoint too. Without it, a rehearsal would deploy to AWS.
      ...(!account.isAws && { AWS_ENDPOINT_URL: inherited.AWS_ENDPOINT_URL || account.endpoint }),
      AWS_REGION: account.region,
      AWS_CONFIG_FILE: devNull,
      AWS_SHARED_CREDENTIALS_FILE: devNull,
      AWS_EC2_METADATA_DISABLED: "true",
      AWS_CONTAINER_CREDENTIALS_FULL_URI: `http://127.0.0.1:${port}/`,
      AWS_CONTAINER_AUTHORIZATION_TOKEN: token,
    },
    [Symbol.asyncDispose]: () => close(server),
  };
}
