// Finds the Todoke components of a stage, and the credentials with which the commands reach them.
import { existsSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { asObject } from "@todoke/core/base/object";
import { COMPONENT_TYPE } from "@todoke/lambda/linked-queue";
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
  const variables =
    stage === "local" ? readLocalVariables(stateDirectory) : fetchStageVariables(stage);
  const components = findLinkedComponents(variables);
  if (components.length === 0) {
    throw new UsageError(
      `The stage ${stage} has no Todoke component. Check its name, or deploy it: npx sst deploy --stage ${stage}`,
    );
  }
  return { variables, components: components.toSorted((a, b) => a.name.localeCompare(b.name)) };
}

export const findLinkedComponents = (variables: Variables): DeployedComponent[] =>
  Object.entries(variables).flatMap(([variable, value]): DeployedComponent | [] => {
    if (!variable.startsWith("SST_RESOURCE_") || !value.includes(COMPONENT_TYPE)) return [];
    const link = JSON.parse(value);
    // If a component has a parent, its link has another name, and `link.name` is the component's.
    const name = link.name ?? variable.replace("SST_RESOURCE_", "");
    return String(link.type).endsWith(COMPONENT_TYPE) ? { ...link, name } : [];
  });

function readLocalVariables(stateDirectory: string): Variables {
  const variables = readEnvironment(resolve(stateDirectory));
  if (variables) return variables;
  throw new UsageError(
    `No local system is running in ${resolve(stateDirectory)}. Start it with npx todoke start, or name its folder with --state DIR.`,
  );
}

const LINE_PREFIX = "todoke variables ";

/** Whether this folder or one above it has `sst.config.ts`. SST searches in the same way. */
const isInApp = (folder: string): boolean =>
  existsSync(join(folder, "sst.config.ts")) ||
  (dirname(folder) !== folder && isInApp(dirname(folder)));

/** `sst shell` resolves the app's profile, and gives its command credentials and every link. */
function fetchStageVariables(stage: string): Variables {
  // In another folder, npx would first download SST.
  if (!isInApp(process.cwd())) {
    throw new UsageError(
      `There is no sst.config.ts in ${process.cwd()}. Run this in the app's folder.`,
    );
  }
  const script = `
    const wanted = Object.entries(process.env).filter(([name]) => /^(SST_RESOURCES?|AWS)_/.test(name));
    console.log("\\n${LINE_PREFIX}" + JSON.stringify(Object.fromEntries(wanted)));`;
  let output: string;
  try {
    output = runSst(["shell", "--stage", stage, "--", "node"], script);
  } catch (error) {
    // The message leaves out SST's standard output, which may hold the credentials.
    const { stderr, message } = asObject(error);
    throw new UsageError(
      `SST could not open the stage ${stage}. Check that it is deployed, and run this in the app's folder with AWS credentials.\n${String(stderr || message).trim()}`,
    );
  }
  const line = output.split("\n").find((outputLine) => outputLine.startsWith(LINE_PREFIX));
  return withLinkVariables(JSON.parse(line?.slice(LINE_PREFIX.length) ?? "{}"));
}
