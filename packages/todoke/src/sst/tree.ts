// Helpers for what neither SST nor Pulumi offers, such as a list of the declared resources. They
// use private fields of Pulumi. A later Pulumi may change those, so each function checks what it
// finds.
import { asObject } from "@todoke/core/base/object";
import { warnOfSstMismatch } from "./insides.ts";

interface TreeNode {
  readonly __protect?: unknown;
  readonly __aliases?: $util.Input<string>[];
  readonly __transformations?: $util.ResourceTransformation[];
  readonly __parentResource?: $util.Resource;
  readonly __childResources?: ReadonlySet<$util.Resource>;
}

const asTreeNode = (resource: unknown): TreeNode => asObject(resource);

export interface Declared {
  readonly name: string;
  readonly resource: $util.Resource;
}

/** Everything that the app has declared so far. @param resource any resource of the app */
export function listDeclaredResources(resource: $util.Resource): Declared[] {
  const resources = listDescendants(findRoot(resource));
  // The root is Pulumi's stack, so a complete list has the resource itself.
  if (!resources.includes(resource)) {
    warnOfSstMismatch(
      "Todoke cannot list the app's resources. Check yourself that none of your functions has the name of one of Todoke's, and that no site has the dashboard's address.",
    );
  }
  return resources.map((declared) => ({ name: $util.resourceName(declared), resource: declared }));
}

export const findParent = (resource: $util.Resource): $util.Resource | undefined =>
  asTreeNode(resource).__parentResource;

/** False if Pulumi no longer shows the parents, children and aliases of its resources. */
export const isInTree = (resource: $util.Resource): boolean =>
  listDescendants(findRoot(resource)).includes(resource) &&
  Array.isArray(asTreeNode(resource).__aliases);

/** The URNs from the option `aliases`. */
export const readAliases = (resource: $util.Resource): $util.Input<string>[] =>
  asTreeNode(resource).__aliases ?? [];

function findRoot(resource: $util.Resource): $util.Resource {
  const parent = findParent(resource);
  return parent ? findRoot(parent) : resource;
}

function listDescendants(resource: $util.Resource): $util.Resource[] {
  const children = asTreeNode(resource).__childResources;
  if (!(children instanceof Set)) return [];
  return [...children].flatMap((child) => [child, ...listDescendants(child)]);
}

/** A resource is also protected if it has the option `protect` from its parent, or from a transform. */
export function detectProtection(resource: object): "protected" | "unprotected" | "unknown" {
  // Without the option, the field exists and is undefined.
  if (!("__protect" in resource)) return "unknown";
  const { __protect = false } = asTreeNode(resource);
  if (__protect === true) return "protected";
  return __protect ? "unknown" : "unprotected";
}

/** A resource with its arguments and options, while its constructor runs. */
export interface Child {
  readonly resource: $util.Resource;
  readonly props: $util.Inputs;
  readonly opts: $util.CustomResourceOptions;
}

/**
 * Changes the children that `parent` declares from now on, after each `$transform` of the app.
 * The option `transformations` would come before those.
 *
 * @param type such as `aws:sqs/queue:Queue`
 * @returns false if Pulumi has no place for the change. The caller must warn if `change` is never called
 */
export function transformChildLast(
  parent: object | undefined,
  type: string,
  change: (child: Child) => $util.ResourceTransformationResult,
): boolean {
  const { __transformations } = asTreeNode(parent);
  if (!Array.isArray(__transformations)) return false;
  __transformations.push((child) => (child.type === type ? change(child) : undefined));
  return true;
}

/** The same for a change of the arguments only. */
export const transformLast = <Args extends object>(
  parent: object | undefined,
  type: string,
  change: (args: Args) => Args,
): boolean =>
  // The type says which arguments it has.
  transformChildLast(parent, type, ({ props, opts }) => ({ props: change(props as Args), opts }));

/**
 * Replaces a list whose value is not known yet with an empty one. That happens in `sst diff`, which
 * does not know the outputs of new resources.
 */
export function emptyIfUnknown(list: $util.Output<object[]>): $util.Output<object[]> {
  const isKnown: unknown = Reflect.get(list, "isKnown");
  // If Pulumi no longer has `isKnown`, reading it gives another output. That would count as false,
  // and empty the list.
  if (!(isKnown instanceof Promise)) {
    warnOfSstMismatch(
      "Todoke cannot tell which values are known, so sst diff may show its functions as removed. A deploy keeps them.",
    );
    return list;
  }
  return $output(isKnown).apply((known) => (known ? list : $output<object[]>([])));
}

/**
 * A link reads the component's URN, and Pulumi then waits for all children of the component. A
 * subscriber is one of them, so it could not link the component, or anything that links it. A
 * function with the link still waits for the resources that the link names.
 */
export function removeDependenciesOfUrn(component: $util.Resource): void {
  const urn = $output(new Promise<string>((resolve) => component.urn.apply(resolve)));
  Reflect.set(component, "urn", urn);
  if (component.urn === urn) return;
  warnOfSstMismatch(
    "The deploy may not finish if a subscriber links its own component, or anything that links it. Remove such a link.",
  );
}
