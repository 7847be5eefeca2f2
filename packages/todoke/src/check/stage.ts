import { existsSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { asObject } from "@todoke/core/base/object";
import { COMPONENT_TYPE } from "@todoke/functions/linked-queue";
import { withLinkVariables } from "@todoke/local/base/links";
import { readEnvironment, type Variables } from "@todoke/local/base/state";
import { UsageError } from "@todoke/local/base/usage-error";
import { runSst } from "../stage/sst-cli.ts";

/** A component's link. Queues are URLs, topics are ARNs, and the others are deployed names. */
export interface DeployedComponent {
  readonly name: string;
  readonly queue: string;
  readonly deadLetterQueue: string;
  readonly undelivered: string;
  readonly topic: string;
  readonly inbox: string;
  readonly ops: string;
  readonly deadLetters: string;
  readonly consumer: string;
  readonly sweeper: string;
  readonly api?: string;
  readonly url?: string;
  readonly alarmTopic?: string;
  /** Only in the local system, where each component has its own endpoint for Lambda. */
  readonly localLambda?: string;
}

export interface Stage {
  readonly components: readonly DeployedComponent[];
  /** `AWS_*`: the credentials, and any endpoints. */
  readonly variables: Variables;
}

/**
 * Finds the components of a deployed stage, or for `local` those of `todoke start`.
 *
 * @throws UsageError
 */
export function findStage(stage: string, stateDirectory: string): Stage {
  const variables = stage === "local" ? localVariables(stateDirectory) : stageVariables(stage);
  const components = componentsIn(variables);
  if (components.length === 0) {
    throw new UsageError(
      `The stage ${stage} has no Todoke component. Check its name, or deploy it: npx sst deploy --stage ${stage}`,
    );
  }
  // Older links lack this table. Their sweeper would take a probe for its schedule, and publish.
  const old = components.find(({ deadLetters }) => deadLetters === undefined);
  if (old) {
    throw new UsageError(
      `${old.name} runs an older version of Todoke, which cannot be checked. Deploy it first: npx sst deploy --stage ${stage}`,
    );
  }
  return { variables, components: components.toSorted((a, b) => a.name.localeCompare(b.name)) };
}

/** The components whose links are among these variables. */
export const componentsIn = (variables: Variables): DeployedComponent[] =>
  Object.entries(variables).flatMap(([variable, value]): DeployedComponent | [] => {
    if (!variable.startsWith("SST_RESOURCE_") || !value.includes(COMPONENT_TYPE)) return [];
    const link = JSON.parse(value);
    // The link of a component with a parent has another name, and holds the component's.
    const name = link.name ?? variable.replace("SST_RESOURCE_", "");
    return String(link.type).endsWith(COMPONENT_TYPE) ? { ...link, name } : [];
  });

function localVariables(stateDirectory: string): Variables {
  const variables = readEnvironment(resolve(stateDirectory));
  if (variables) return variables;
  throw new UsageError(
    `No local system is running in ${resolve(stateDirectory)}. Start it with npx todoke start, or name its folder with --state DIR.`,
  );
}

const MARK = "todoke variables ";

/** SST also looks in the folders above. */
const isInApp = (folder: string): boolean =>
  existsSync(join(folder, "sst.config.ts")) ||
  (dirname(folder) !== folder && isInApp(dirname(folder)));

/** `sst shell` resolves the app's profile, and gives its command credentials and every link. */
function stageVariables(stage: string): Variables {
  // In another folder, npx would first download SST.
  if (!isInApp(process.cwd())) {
    throw new UsageError(
      `There is no sst.config.ts in ${process.cwd()}. Run this in the app's folder.`,
    );
  }
  const script = `
    const wanted = Object.entries(process.env).filter(([name]) => /^(SST_RESOURCES?|AWS)_/.test(name));
    console.log("\\n${MARK}" + JSON.stringify(Object.fromEntries(wanted)));`;
  let output: string;
  try {
    output = runSst(["shell", "--stage", stage, "--", "node"], script);
  } catch (error) {
    // Not its standard output, which may hold the credentials.
    const { stderr, message } = asObject(error);
    throw new UsageError(
      `SST could not open the stage ${stage}. Check that it is deployed, and run this in the app's folder with AWS credentials.\n${String(stderr || message).trim()}`,
    );
  }
  const line = output.split("\n").find((one) => one.startsWith(MARK));
  return withLinkVariables(JSON.parse(line?.slice(MARK.length) ?? "{}"));
}
