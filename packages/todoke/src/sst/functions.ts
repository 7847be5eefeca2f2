import { createRequire } from "node:module";
import { dirname, join, relative } from "node:path";
import { version } from "@todoke/core/base/version";

export type Variables = Record<string, $util.Input<string>>;

/** The package has its version built in. In a clone, SST bundles the sources. */
export const define = { TODOKE_VERSION: JSON.stringify(version) };

/** The settings of a function that always runs on Lambda, also in a stage of `sst dev`. */
export const onLambda = {
  dev: false,
  // 20 % cheaper per millisecond than x86_64: https://aws.amazon.com/lambda/pricing/
  architecture: "arm64",
  // The handlers log JSON. One query then also finds Lambda's lines about timeouts and memory.
  logging: { format: "json" },
  nodejs: {
    minify: true,
    esbuild: {
      define,
      // On Lambda the credentials are in variables, so the SDK never loads these providers.
      external: [
        "@aws-sdk/credential-provider-http",
        "@aws-sdk/credential-provider-ini",
        "@aws-sdk/credential-provider-login",
        "@aws-sdk/credential-provider-process",
        "@aws-sdk/credential-provider-sso",
        "@aws-sdk/credential-provider-web-identity",
        "@aws-sdk/nested-clients",
      ],
    },
  },
  transform: {
    // SST 4.17 lets the whole account assume every function's role, because it compares an Output
    // with false. Only a live function needs that.
    role: {
      assumeRolePolicy: aws.iam.assumeRolePolicyForPrincipal({ Service: "lambda.amazonaws.com" }),
    },
  },
} as const satisfies Partial<sst.aws.FunctionArgs>;

/** The settings of a function with the app's code. Under `sst dev` it runs on a laptop. */
export const withAppCode: Partial<sst.aws.FunctionArgs> = {
  architecture: onLambda.architecture,
  logging: onLambda.logging,
  ...($dev
    ? { nodejs: { minify: true, esbuild: { define, external: [] } } }
    : { nodejs: onLambda.nodejs, transform: onLambda.transform }),
};

/**
 * Links as variables, in the form that `sst.Linkable.env` documents. They grant no permission.
 * Real links would not work: SST refuses two of one name, and each component has its own `Ops`.
 */
export const linksOf = (
  links: Record<string, Record<string, $util.Input<string | boolean>>>,
): Variables =>
  Object.fromEntries(
    Object.entries(links).map(([link, value]) => [`SST_RESOURCE_${link}`, $jsonStringify(value)]),
  );

export const ownHandler = (name: string): string =>
  ownFile(`#functions/${name}`).replace(/\.[jt]s$/, ".handler");

export const ownPage = (): string => dirname(ownFile("#page/index.html"));

/**
 * A file of this package, as a path from the app's root. `import.meta` is of no use here, because
 * SST bundles this file into another.
 */
function ownFile(specifier: string): string {
  const { root } = $cli.paths;
  // From inside node_modules: at the root of a clone, "todoke" means the build and not the sources.
  const home = createRequire(join(root, "node_modules/")).resolve("todoke/package.json");
  return relative(root, createRequire(home).resolve(specifier));
}
