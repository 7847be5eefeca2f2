// Computes for the local system what SST would give a function: its variables, its links and its
// runtime.

import { asObject } from "@todoke/core/base/object";
import { LINK_PREFIX } from "@todoke/lambda/variables";
import { chainTransforms, isPlain } from "../args/function-args.ts";
import { formatHiddenLinkWarning } from "../args/mistakes.ts";
import { chooseUsableRuntime } from "../args/settings.ts";
import { type Args, type Declarations, isLinkable, type Resource } from "./declarations.ts";
import { type Environment, resolveLink, toEnvironment } from "./links.ts";
import { Unknown } from "./outputs.ts";
import { createStandIn } from "./stand-ins.ts";

/**
 * Resolves some arguments of a function. Outputs in the others never run. If only AWS knows a value
 * (`Unknown`), this warns, and takes the value from before the app's `$transform`, if that is
 * known.
 */
export async function resolveArgs(
  { name, args = {}, givenArgs = {}, at }: Resource,
  names: readonly string[],
  { outputs, warn }: Declarations,
): Promise<Args> {
  const resolved: Args = {};
  for (const key of names) {
    resolved[key] = await outputs.resolve(args[key]);
    if (!(resolved[key] instanceof Unknown)) continue;
    const beforeTransform = await outputs.resolve(givenArgs[key]);
    const isKnown = !(beforeTransform instanceof Unknown);
    warn(`${name}: only AWS knows its ${key}${isKnown ? " after $transform" : ""}`, at);
    resolved[key] = isKnown ? beforeTransform : undefined;
  }
  return resolved;
}

/** @param link a function's argument `link`, with its outputs resolved */
export function findLinkedResources(
  link: unknown,
  warn: (text: string) => void,
  { resources }: Declarations,
): Resource[] {
  if (link === undefined) return [];
  if (!Array.isArray(link)) {
    warn("link must be a list, such as link: [secret]");
    return [];
  }
  return link.flatMap((entry: unknown, index) => {
    const resource = resources.get(entry);
    if (resource && isLinkable(resource)) return resource;
    if (resource) warn(`${resource.name} cannot be linked without sst.Linkable.wrap`);
    else if (entry instanceof Unknown) warn(`only AWS knows link[${index}], so it is missing here`);
    else if (entry) warn(`link[${index}] is not a component, so it links nothing`);
    else warn(`link[${index}] is ${entry}. A deploy fails`);
    return [];
  });
}

const PRELOAD = /(^|\s)(-r|--require|--import|--(experimental-)?loader)\b/;

export interface FunctionSettings extends Environment {
  readonly runtime: string | undefined;
  /** The names of the linked Todoke components that run here. Their links are not in `environment`. */
  readonly linkedComponents: readonly string[];
  readonly linked: readonly Resource[];
}

/**
 * Collects a function's variables from its `environment`, its links, the transforms of its Lambda
 * function and `addEnvironment`. A later source overrides an earlier one.
 *
 * @param tables the resources in the function's argument `tables`
 * @param ownLinks the names of the links that Todoke itself uses in this function
 */
export async function resolveFunctionSettings(
  resource: Resource,
  tables: readonly Resource[],
  ownLinks: readonly string[],
  declarations: Declarations,
): Promise<FunctionSettings> {
  const { name, at, instance } = resource;
  const { outputs, running, addedVariables } = declarations;
  const warn = (text: string) => declarations.warn(`${name}: ${text}`, at);
  const args = await resolveArgs(resource, ["environment", "link"], declarations);
  const linked = [...tables, ...findLinkedResources(args.link, warn, declarations)].filter(
    (target) => {
      if (ownLinks.includes(target.name))
        declarations.warn(formatHiddenLinkWarning(name, target.name), at);
      return !ownLinks.includes(target.name);
    },
  );
  const linkedComponents = running
    .map((component) => component.resource)
    .filter((component) => linked.includes(component));
  const otherLinked = linked.filter((target) => !linkedComponents.includes(target));
  const links = await Promise.all(otherLinked.map((target) => resolveLink(target, declarations)));
  const values: Args = Object.assign({}, args.environment, ...links);

  const lambda = await transformLambda(resource, values, declarations);
  const fromAddEnvironment = await outputs.resolve(addedVariables.get(instance) ?? []);
  const { environment, late } = toEnvironment(
    Object.assign(values, lambda.variables, ...[fromAddEnvironment].flat().filter(isPlain)),
  );
  // Layers are in /opt. The process would not start without the file that it preloads.
  const { NODE_OPTIONS = "" } = environment;
  const hasLayers = [resource.args?.layers ?? []].flat().length > 0;
  if (/(^|[\s=])\/opt\//.test(NODE_OPTIONS) || (hasLayers && PRELOAD.test(NODE_OPTIONS))) {
    warn("NODE_OPTIONS may load a file of a layer, and is not set here");
    delete environment.NODE_OPTIONS;
  }
  // For a function that Todoke creates, a Node version that is too old is raised.
  const isCorrected = resource.isOwn && typeof lambda.runtime === "string";
  const runtime = isCorrected ? chooseUsableRuntime(String(lambda.runtime)) : lambda.runtime;
  return {
    environment,
    late,
    runtime: runtime === undefined || typeof runtime === "string" ? runtime : "unknown",
    linkedComponents: linkedComponents.map((component) => component.name),
    linked,
  };
}

/**
 * Applies `transform.function` and `$transform(aws.lambda.Function, …)`. A transform changes the
 * arguments of the Lambda function. Here it gets a stand-in for them, in which only the runtime and
 * the variables are real. Those two are read back afterwards.
 */
async function transformLambda(
  { name, args = {} }: Resource,
  values: Args,
  { outputs, transforms, warn }: Declarations,
): Promise<{ readonly runtime: unknown; readonly variables: Args }> {
  const lambdaTransforms = [
    asObject(args.transform).function,
    ...(transforms.get("aws.lambda.Function") ?? []),
  ];
  const nonLinkEntries = Object.entries(values).filter(
    ([variable]) => !variable.startsWith(LINK_PREFIX),
  );
  const environment = { variables: outputs.functions.output(Object.fromEntries(nonLinkEntries)) };
  const lambda: Args = asObject(createStandIn({ runtime: args.runtime, environment }));
  try {
    chainTransforms(...lambdaTransforms)(lambda, createStandIn({}), `${name}Function`);
  } catch (error) {
    warn(`A transform of ${name}'s Lambda function has failed here: ${error}`, error);
    return { runtime: new Unknown(), variables: {} };
  }
  const { variables } = asObject(await outputs.resolve(lambda.environment));
  return {
    runtime: await outputs.resolve(lambda.runtime),
    variables: isPlain(variables) ? variables : {},
  };
}
