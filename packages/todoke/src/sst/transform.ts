/**
 * Changes the arguments of a resource, as in SST's own components: an object replaces arguments,
 * and a function changes them in place.
 *
 * @see https://sst.dev/docs/components#transform
 */
export type Transform<Args> =
  Partial<Args> | ((args: Args, opts: $util.CustomResourceOptions, name: string) => void);

/** One transform that applies several in order. */
export const inOrder =
  <Args extends object>(...transforms: readonly (Transform<Args> | undefined)[]) =>
  (args: Args, opts: $util.CustomResourceOptions, name: string): undefined => {
    for (const transform of transforms) {
      if (typeof transform === "function") transform(args, opts, name);
      else Object.assign(args, transform);
    }
  };

/**
 * Applies the app's transform to a function's arguments. It adds to the variables, lists and inner
 * transforms: the function could not work without Todoke's.
 */
export function transformFunction(
  name: string,
  own: sst.aws.FunctionArgs,
  ownOpts: $util.ComponentResourceOptions,
  transform: Transform<sst.aws.FunctionArgs> | undefined,
): [sst.aws.FunctionArgs, $util.ComponentResourceOptions] {
  if (typeof transform === "function") {
    // Empty, so that the app can change or assign them. Todoke's own are partly outputs.
    const added = { environment: {}, nodejs: {}, permissions: [], link: [], copyFiles: [] };
    // Copies, because the functions of all components share some settings.
    const [args, opts] = [{ ...copyOf(own), ...added, transform: {} }, { ...ownOpts }];
    transform(args, opts, name);
    return transformFunction(name, own, opts, args);
  }
  if (transform === undefined) return [own, ownOpts];
  const { environment, permissions, link, copyFiles, nodejs, transform: inner = {} } = transform;
  const args: sst.aws.FunctionArgs = {
    ...own,
    ...transform,
    environment: merged(own.environment, environment),
    nodejs: merged(own.nodejs, nodejs),
    permissions: joined(own.permissions, permissions),
    link: joined(own.link, link),
    copyFiles: joined(own.copyFiles, copyFiles),
    transform: {
      function: inOrder(own.transform?.function, inner.function),
      role: inOrder(own.transform?.role, inner.role),
      logGroup: inOrder(own.transform?.logGroup, inner.logGroup),
      eventInvokeConfig: inOrder(own.transform?.eventInvokeConfig, inner.eventInvokeConfig),
    },
  };
  return [args, ownOpts];
}

/** Copies arrays and plain objects at every depth. Outputs, resources and functions stay the same. */
function copyOf<T>(value: T): T {
  // Each branch returns the same shape, which the compiler cannot follow.
  if (Array.isArray(value)) return value.map(copyOf) as T;
  if (!value || Object.getPrototypeOf(value) !== Object.prototype) return value;
  return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, copyOf(one)])) as T;
}

const merged = <T extends object>(
  own: $util.Input<T> | undefined,
  others: $util.Input<T> | undefined,
): $util.Input<T> => $output([own, others]).apply((both) => Object.assign({}, ...both));

const joined = <T>(own: $util.Input<T[]> = [], others: $util.Input<T[]> = []): $util.Output<T[]> =>
  // Resolving changes the type of the elements only by removing `Input`.
  $output([own, others]).apply((both) => both.flat() as T[]);
