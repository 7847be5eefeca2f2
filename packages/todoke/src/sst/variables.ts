// Decides how each of Todoke's links reaches a deployed function. Usually it is an environment
// variable. A link that Lambda would refuse, for its size or its name, goes into the file that SST
// puts beside the code. `Resource` reads both. The other links stay variables, because an app may
// read a variable itself.
// https://docs.aws.amazon.com/lambda/latest/dg/configuration-envvars.html
import { LINK_PREFIX, toLinkVariables, type Variables } from "@todoke/lambda/variables";
import { isPlain } from "../args/function-args.ts";
import { VisibleError, warn } from "./checks.ts";
import { warnOfSstMismatch } from "./insides.ts";
import { emptyIfUnknown } from "./tree.ts";

const LAMBDA_BYTES = 4_096;
/** Leaves room for the variables of `sst dev`, and for those that a link or a transform adds later. */
const ROOMY_BYTES = 3_500;
/** Lambda's limit, less `SST_KEY` and `SST_KEY_FILE`. */
const MAX_BYTES = $dev ? ROOMY_BYTES : 4_009;
/** Above this, a private key in a variable may no longer fit. */
const CROWDED_BYTES = 1_500;

type Environment = sst.aws.FunctionArgs["environment"];
type Lambda = aws.lambda.FunctionArgs;

export interface OwnVariables {
  /** Todoke's links and settings, and the links of the app's tables. */
  readonly environment?: Environment;
  /** They are left out if Lambda has no room for them. */
  readonly optionalVariables?: Environment;
  /** The names of Todoke's links in `environment`. A link of the app must not hide one. */
  readonly ownLinks: readonly string[];
}

const countBytes = (variables: object): number => Buffer.byteLength(JSON.stringify(variables));

const omitVariables = (variables: object, names: readonly string[]): Variables =>
  Object.fromEntries(Object.entries(variables).filter(([name]) => !names.includes(name)));

/** The `bundle` of each function that has one. */
const bundles: unknown[] = [];

/**
 * Chooses the function's variables, and the links that go into the file.
 *
 * The links must be chosen before all variables are known: the function's role waits for its links,
 * and a variable of the app may wait for that role. So only the app's plain variables, which are no
 * outputs, decide what goes into the file. If little room is left for its outputs, the links of the
 * app's tables are both variables and in the file, until `fit` knows the final size.
 *
 * @returns `environment` and `link` for the function's arguments, and `fit` for its Lambda function
 */
export function placeVariables(
  name: string,
  { environment: required, optionalVariables: optional, ownLinks }: OwnVariables,
  { environment: ofApp, bundle }: sst.aws.FunctionArgs,
) {
  if (bundle) bundles.push(bundle);
  const plainVariables = {
    ...toPlainVariables(ofApp),
    ...toLinkVariables({ App: { name: $app.name, stage: $app.stage } }),
  };
  const placed = $output(required ?? {}).apply((todokeVariables) => {
    const bytes = countBytes({ ...todokeVariables, ...plainVariables });
    const links = Object.keys(todokeVariables).filter(
      (variable) => variable.startsWith(LINK_PREFIX) && !(variable in plainVariables),
    );
    // Lambda would refuse these, for the total size or for a character in the name.
    const moved = links.filter((variable) => bytes > MAX_BYTES || /\W/.test(variable));
    // SST writes its file into the bundle's folder. So functions with the same bundle would all get
    // the links of one of them.
    const sharesFile = bundles.filter((other) => other === bundle).length > 1;
    if (sharesFile && moved[0]) throw new VisibleError(describeSharedBundle(name, moved[0]));
    const isTable = (variable: string) => !ownLinks.includes(variable.slice(LINK_PREFIX.length));
    const copied = bytes > CROWDED_BYTES && !sharesFile ? links.filter(isTable) : [];
    const inFile = [...new Set([...moved, ...copied])];
    return {
      kept: omitVariables(todokeVariables, moved),
      inFile,
      link: inFile.map((variable) => toLink(variable, todokeVariables)),
    };
  });

  /**
   * If the final variables exceed Lambda's limit, removes the optional ones and those that are in
   * the file too.
   */
  function fit(lambda: Lambda): Lambda {
    const current = $output(lambda.environment).apply(
      (environment) => environment?.variables ?? {},
    );
    const variables = $output({ given: current, optional, inFile: placed.inFile }).apply(
      (resolved) => {
        if (countBytes(resolved.given) <= LAMBDA_BYTES) return resolved.given;
        const fewer = omitVariables(resolved.given, [
          ...resolved.inFile,
          ...Object.keys(resolved.optional ?? {}),
        ]);
        if (countBytes(fewer) > LAMBDA_BYTES) warn(describeTooLarge(name));
        return fewer;
      },
    );
    return { ...lambda, environment: { variables } };
  }

  return {
    environment: $output({ kept: placed.kept, optional, ofApp }).apply((resolved) => {
      const complete = { ...resolved.optional, ...resolved.kept };
      return countBytes({ ...complete, ...resolved.ofApp }) <= ROOMY_BYTES
        ? complete
        : resolved.kept;
    }),
    // SST plans no function whose links are unknown, so `sst diff` would show it as removed.
    // A secret among the variables must not hide the role's policy there either.
    link: emptyIfUnknown($util.unsecret(placed.apply(({ link }) => link))),
    fit,
  };
}

/** The value of an output is not known yet, and counts as an empty string. */
const toPlainVariables = (environment: Environment): Variables =>
  Object.fromEntries(
    Object.entries(isPlain(environment) ? environment : {}).map(([name, value]) => [
      name,
      typeof value === "string" ? value : "",
    ]),
  );

/**
 * Turns a variable into a link that grants no permission. SST takes the type and the name from the
 * end of the URN.
 */
function toLink(variable: string, variables: Variables): object {
  const { type = "sst.sst.Linkable", ...properties } = JSON.parse(variables[variable] ?? "{}");
  const link = {
    urn: `${type}::${variable.slice(LINK_PREFIX.length)}`,
    getSSTLink: () => ({ properties }),
  };
  sst.Linkable.env([link]).apply((linkedVariables) => {
    if (variable in linkedVariables) return;
    warnOfSstMismatch(
      "A function may lack the links that do not fit into Lambda's variables. Send a test event after the deploy.",
    );
  });
  return link;
}

const describeSharedBundle = (name: string, variable: string): string =>
  `${name}: Lambda would refuse the variable ${variable}, so that link needs a file in the function's bundle. Another function has the same bundle, and would overwrite the file. Give each its own folder.`;

const describeTooLarge = (name: string): string =>
  `${name}: its variables exceed Lambda's 4 KB. Put long values into an sst.Secret, and link that.`;
