// The local system runs `sst.config.ts` without SST or AWS. These types hold what that run has
// declared: resources, Todoke components and transforms.
import { withLocation as atLocation } from "../args/mistakes.ts";
import type { PartTransform } from "../args/part-transform.ts";
import { createOutputs } from "./outputs.ts";
import { isStandIn } from "./stand-ins.ts";

export type Args = Record<string, unknown>;

/** A component of SST, or a resource of a provider. */
export interface Resource {
  readonly name: string;
  /** As SST names it in a link, for example `sst.aws.Dynamo`. */
  readonly type: string;
  /** What the configuration holds, and passes to `link` or `tables`. */
  readonly instance: object;
  /** After each `$transform`. Undefined for a resource from `get`. */
  readonly args: Args | undefined;
  /** Before any `$transform`. */
  readonly givenArgs: Args | undefined;
  /** An error that is never thrown. Its stack shows where the resource is declared. */
  readonly at: Error;
  readonly hasParent: boolean;
  /** True if Todoke has created the resource, and not the app. */
  readonly isOwn: boolean;
  /** The callbacks of `$transform` that existed at its declaration, by class. */
  readonly transforms: ReadonlyMap<string, readonly unknown[]>;
}

/** One `new Todoke(…)`. */
export interface Component {
  readonly resource: Resource;
  readonly consumer: OwnFunction;
  readonly sweeper: OwnFunction;
  readonly schedule: Resource;
  readonly api: OwnFunction | undefined;
  readonly subscribers: Map<string, OwnFunction & { readonly queue: object }>;
  /** The transform of each table, queue and topic that the component creates. */
  readonly partTransforms: Map<Resource, PartTransform>;
  /** The `causes` of the warnings that its `new Todoke` and `subscribe` have added. */
  readonly causes: unknown[];
}

/** A function that Todoke creates, such as the consumer. */
export interface OwnFunction {
  readonly resource: Resource;
  /** The function's arguments as the app has passed them to Todoke, including `tables`. */
  readonly given: Args;
}

/** What `getSSTLink` returns. */
export interface LinkDefinition {
  readonly properties?: unknown;
  readonly include?: unknown;
}

/**
 * Call this only for a linkable resource, which has `getSSTLink`. That method can run code of the
 * app, and throw.
 */
export const getLinkDefinition = (instance: object): LinkDefinition =>
  (instance as { getSSTLink(): LinkDefinition }).getSSTLink();

export type Declarations = ReturnType<typeof createDeclarations>;

/** Finds a file and line of the configuration in an error's stack, such as `infra/events.ts:12`. */
export interface Locator {
  /** If a library has thrown the error, this is the line that has called the library. */
  findAppLine(at: unknown): string | undefined;
  /** @returns undefined if a library has thrown the error */
  findThrowingLine(at: unknown): string | undefined;
}

export function createDeclarations(locator: Locator) {
  const resources = new Map<unknown, Resource>();
  const warnings = new Set<string>();
  const located = (text: string, at: unknown) => atLocation(text, locator.findAppLine(at));
  const causes: unknown[] = [];
  const warn = (text: string, at: unknown, cause = at) => {
    warnings.add(`Warning: ${located(text, at)}`);
    causes.push(cause);
  };
  const missingMembers: { readonly name: string; readonly at: Error }[] = [];
  const components: Component[] = [];
  const running: Component[] = [];
  return {
    /** By instance. */
    resources,
    components,
    /** The components that the local system runs. Each is added before its functions are read. */
    running,
    /** The callbacks of `$transform`, by class, such as `sst.aws.Function`. */
    transforms: new Map<string, unknown[]>(),
    /** What `addEnvironment` has added, by function. */
    addedVariables: new Map<object, unknown[]>(),
    /** The names of the functions for which the app has set an architecture. */
    withChosenArchitecture: new Set<string>(),
    /** More are added while outputs are resolved. */
    warnings,
    /** One for each warning, in order. If a callback of the app has failed, this is its error. */
    causes,
    /** Each read of a member that a Todoke component does not have. */
    missingMembers,
    /** The missing members that are stand-ins in this run, because an earlier run has failed on them. */
    replacedMembers: new Set<string>(),
    warn,
    located,
    locator,
    outputs: createOutputs({ warn, isResource: (value) => resources.has(value) }),
  };
}

/** A function of the app's own class, or one that `Linkable.wrap` has added, makes a resource linkable. */
export function isLinkable({ instance }: Resource): boolean {
  const method = Reflect.get(instance, "getSSTLink");
  return typeof method === "function" && !isStandIn(method);
}
