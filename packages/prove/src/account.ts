// Finds the AWS account, region and credentials with which `npm run prove` would deploy. It changes
// nothing.
import { GetCallerIdentityCommand, STSClient } from "@aws-sdk/client-sts";
import { errorName, errorText } from "@todoke/core/base/errors";
import { asObject } from "@todoke/core/base/object";
import { UsageError } from "@todoke/local/base/usage-error";

export interface Account {
  readonly id: string;
  /** The ARN of the user or role. */
  readonly caller: string;
  readonly region: string;
  /** The origin that has answered. */
  readonly endpoint: string;
  /** False if the calls go to another endpoint. The run is then a rehearsal. */
  readonly isAws: boolean;
}

export interface Credentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
  readonly expiration?: Date;
}

const AWS_HOST = /\.(amazonaws\.com|amazonaws\.com\.cn|amazonaws\.eu|api\.aws)$/;

/** The AWS CLI also reads `AWS_DEFAULT_REGION`, and the SDK does not. */
const getRegionVariable = () => process.env.AWS_REGION || process.env.AWS_DEFAULT_REGION;

/**
 * Reads the user's variables and files anew.
 *
 * @throws UsageError
 */
export async function readCredentials(): Promise<Credentials> {
  const region = getRegionVariable();
  // Without `ignoreCache`, the SDK reads ~/.aws/credentials only once in a process.
  const settings = { ignoreCache: true, ...(region && { region }) };
  return new STSClient(settings).config.credentials().catch((error: unknown) => {
    const { AWS_PROFILE } = process.env;
    const remedy = AWS_PROFILE
      ? ` for the profile "${AWS_PROFILE}". Check its name`
      : ". Set AWS_PROFILE";
    throw new UsageError(
      `There are no usable AWS credentials${remedy}, or sign in with aws sso login or aws login. (${errorText(error)})`,
    );
  });
}

/** @throws UsageError */
export async function findRegion(): Promise<string> {
  const region = getRegionVariable();
  if (region) return region;
  // An STS client would fall back to us-east-1. An SQS client has no default, so it shows whether a
  // region is set.
  const { SQSClient } = await import("@aws-sdk/client-sqs");
  return new SQSClient().config.region().catch(() => {
    throw new UsageError("No region is set. Set one, for example AWS_REGION=ap-northeast-1.");
  });
}

/** @throws UsageError if AWS refuses the credentials, or does not answer */
export async function findAccount(credentials: Credentials, region: string): Promise<Account> {
  const sts = new STSClient({ region, credentials: { ...credentials } });
  let host = "";
  let endpoint = "";
  sts.middlewareStack.add(
    (next) => (call) => {
      const { protocol, hostname, port } = asObject(call.request);
      host = String(hostname);
      endpoint = `${protocol}//${host}${port ? `:${port}` : ""}`;
      return next(call);
    },
    { step: "finalizeRequest" },
  );
  const { Account, Arn } = await sts
    .send(new GetCallerIdentityCommand(), { abortSignal: AbortSignal.timeout(30_000) })
    .catch((error: unknown) => {
      const isRefused = /Token|Signature|AccessDenied/.test(errorName(error));
      const cause = isRefused
        ? `AWS refuses these credentials in ${region}. They may have expired`
        : `${host || "AWS"} does not answer. Check the region "${region}", your network, and AWS_ENDPOINT_URL if it is set`;
      throw new UsageError(`${cause}. (${errorText(error)})`);
    })
    .finally(() => sts.destroy());
  if (Account === undefined) throw new UsageError(`${host} has not named an account.`);
  return { id: Account, caller: Arn ?? "not known", region, endpoint, isAws: AWS_HOST.test(host) };
}
