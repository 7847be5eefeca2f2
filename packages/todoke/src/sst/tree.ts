// What neither SST nor Pulumi offers, such as a list of the declared resources. This uses private fields
// of Pulumi. If a later Pulumi renames them, the deploy tests fail.

interface TreeNode {
  readonly __name?: string;
  readonly __protect?: boolean;
  readonly __transformations?: $util.ResourceTransformation[];
  readonly __parentResource?: TreeNode;
  readonly __childResources?: ReadonlySet<TreeNode>;
}

export interface Declared {
  readonly name: string;
  readonly resource: object;
}

/** Everything that the app has declared so far. @param resource any resource of the app */
export function declaredBeside(resource: object): Declared[] {
  const { __parentResource: parent }: TreeNode = resource;
  return parent ? declaredBeside(parent) : declaredIn(resource);
}

function declaredIn(resource: TreeNode): Declared[] {
  const { __name: name = "", __childResources: children = [] } = resource;
  return [{ name, resource }, ...[...children].flatMap(declaredIn)];
}

export function nameOf(resource: object): string | undefined {
  const { __name }: TreeNode = resource;
  return __name;
}

/** Also if it has that option from its parent, or from a transform. */
export function isProtected(resource: object): boolean {
  const { __protect }: TreeNode = resource;
  return __protect === true;
}

/**
 * Changes the children that `parent` declares from now on, after each `$transform` of the app.
 * The option `transformations` would come before those.
 *
 * @param type such as `aws:sqs/queue:Queue`
 */
export function transformLast<Args extends object>(
  parent: object | undefined,
  type: string,
  change: (args: Args) => Args,
): void {
  const { __transformations }: TreeNode = parent ?? {};
  if (!__transformations) throw new Error("Todoke does not work with this version of Pulumi.");
  __transformations.push((child) =>
    // The type says which arguments it has.
    child.type === type ? { props: change(child.props as Args), opts: child.opts } : undefined,
  );
}

/** For `sst diff`, which does not know the outputs of new resources */
export function knownOrEmpty(list: $util.Output<object[]>): $util.Output<object[]> {
  const isKnown: Promise<boolean> = Reflect.get(list, "isKnown");
  return $output(isKnown).apply((known) => (known ? list : $output<object[]>([])));
}
