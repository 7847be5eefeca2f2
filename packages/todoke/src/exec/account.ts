// Keeps the command of `todoke exec` away from real AWS accounts, which the shell or the app's .env
// files may name. `todoke/test` shares the overrides for AWS.
import { existsSync, globSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Variables } from "@todoke/local/base/state";

/** Each of these would win over the local system's variables, or make the SDK refuse them. */
const ACCOUNT_VARIABLES = [
  /^AWS_(DEFAULT_)?PROFILE$/,
  /^AWS_(SESSION_TOKEN|SECURITY_TOKEN|CREDENTIAL_EXPIRATION)$/,
  /^AWS_(ENDPOINT_URL|USE_FIPS_ENDPOINT$|USE_DUALSTACK_ENDPOINT$)/,
  /^SST_(RESOURCE_|RESOURCES_JSON$|KEY$|KEY_FILE$)/,
];

/** The shell's variables, without those that lead to a real AWS account. */
export const withoutAccount = (shell: NodeJS.ProcessEnv): NodeJS.ProcessEnv =>
  Object.fromEntries(
    // Windows ignores the case of names.
    Object.entries(shell).filter(
      ([name]) => !ACCOUNT_VARIABLES.some((pattern) => pattern.test(name.toUpperCase())),
    ),
  );

/**
 * Harmless values for the variables that lead to an account. Removing them is not enough: Node's
 * `--env-file`, dotenv and Next.js set each variable that is missing, and keep the others.
 *
 * @param endpoint of the local system
 * @param folders where the command may find .env files
 * @param stateDirectory gets a configuration file for AWS's clients
 */
export function createAccountOverrides(
  endpoint: string,
  folders: readonly string[],
  stateDirectory: string,
): Variables {
  const configFile = join(stateDirectory, "aws-config");
  // The JavaScript SDK takes an empty profile for none. The AWS CLI and boto3 fail unless it exists.
  if (!existsSync(configFile)) writeFileSync(configFile, '[profile ""]\n');
  const endpoints = [
    ...["SQS", "SNS", "DYNAMODB", "S3"].map((service) => `AWS_ENDPOINT_URL_${service}`),
    ...folders.flatMap(readEndpointVariables),
  ];
  return {
    ...Object.fromEntries(endpoints.map((name) => [name, endpoint])),
    ...createAwsOverrides(configFile),
    // SST reads both after the variables of the links.
    SST_RESOURCES_JSON: "{}",
    SST_KEY_FILE: "",
  };
}

/**
 * Makes AWS's clients use the keys and the endpoints of the variables, and no profile or session.
 *
 * @param configFile replaces `~/.aws/config`
 */
export const createAwsOverrides = (configFile: string): Variables => ({
  // The profile must be empty: with any named profile, the JavaScript SDK ignores the keys of
  // the variables.
  AWS_PROFILE: "",
  AWS_DEFAULT_PROFILE: "",
  AWS_CONFIG_FILE: configFile,
  AWS_SESSION_TOKEN: "",
  AWS_SECURITY_TOKEN: "",
  AWS_CREDENTIAL_EXPIRATION: "",
  AWS_EC2_METADATA_DISABLED: "true",
  AWS_IGNORE_CONFIGURED_ENDPOINT_URLS: "false",
  AWS_USE_FIPS_ENDPOINT: "false",
  AWS_USE_DUALSTACK_ENDPOINT: "false",
});

/**
 * Each of AWS's hundreds of services has a variable `AWS_ENDPOINT_URL_…`. So apart from the four
 * that are always overridden, only those that the folder's .env files name are.
 */
const readEndpointVariables = (folder: string): string[] =>
  globSync([".env*", "*.env"], { cwd: folder })
    .map((name) => join(folder, name))
    // `.env` can be a folder in a Python project, or a pipe of a password manager.
    .filter((file) => statSync(file, { throwIfNoEntry: false })?.isFile())
    .flatMap((file) => readIfAllowed(file).match(/\bAWS_ENDPOINT_URL_\w+/g) ?? []);

function readIfAllowed(file: string): string {
  try {
    return readFileSync(file, "utf8");
  } catch {
    // The command runs as the same user, so it cannot read the file either.
    return "";
  }
}
