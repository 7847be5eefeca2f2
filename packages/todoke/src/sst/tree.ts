// Neither SST nor Pulumi lists the resources that an app has declared, so this reads private fields
// of Pulumi. If a later Pulumi renames them, the deploy tests fail.

interface TreeNode {
  readonly __name?: string;
  readonly __protect?: boolean;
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
