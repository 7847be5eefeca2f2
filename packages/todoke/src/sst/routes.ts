// On an app's own router, the dashboard takes every path of its domain. If a site has the same
// domain, or neither has one, SST's router serves only one of them, and reports no error.
import { VisibleError } from "./checks.ts";

/** What SST writes into a router's key-value store. */
interface Route {
  readonly name: string;
  readonly store: $util.Input<string | undefined>;
  /** `TYPE,NAMESPACE,HOST_PATTERN,PATH` */
  readonly entry: $util.Input<string>;
}

/** SST adds a dashboard's route late, so two dashboards would not find each other in Pulumi's tree. */
const dashboards: Route[] = [];

/**
 * Refuses a route that another one on the router already has.
 *
 * @param declared resolves when the app has declared its resources
 * @returns an output that resolves if the route is free
 */
export function checkRoute(
  name: string,
  { instance, domain = "" }: { instance: sst.aws.Router; domain?: string },
  declared: $util.Output<unknown>,
): $util.Output<void> {
  const own = { name: `${name}'s dashboard`, store: instance._kvStoreArn };
  const earlier = [...dashboards];
  dashboards.push({ ...own, entry: $interpolate`url,,${domain},` });
  const others = declared.apply(() => $output([...earlier, ...routesIn(rootOf(instance))]));
  return $output({ store: own.store, host: domain, routes: others }).apply(
    ({ store, host, routes }) => {
      const taken = routes.find((route) => route.store === store && isRootOf(host, route.entry));
      if (taken === undefined) return;
      throw new VisibleError(
        `${name}: the dashboard would have the same address on the router as ${taken.name}, and one would hide the other. Give dashboard.router a domain that nothing else uses, or remove dashboard.router.`,
      );
    },
  );
}

/** A route with the path "/" always wins. It hides the dashboard, and never the app's own site. */
function isRootOf(domain: string, entry: string): boolean {
  const [, , pattern = "", path] = entry.split(",");
  return path === "" && pattern.replaceAll(".*", "*").replaceAll("\\", "") === domain;
}

/**
 * Neither SST nor Pulumi lists a router's routes, so this reads Pulumi's private tree of resources.
 * If a later Pulumi renames these fields, no route is found and nothing is refused.
 */
interface TreeNode extends Partial<Omit<Route, "name">> {
  readonly __name?: string;
  readonly __parentResource?: TreeNode;
  readonly __childResources?: ReadonlySet<TreeNode>;
}

function rootOf(resource: object): TreeNode {
  const { __parentResource: parent }: TreeNode = resource;
  return parent ? rootOf(parent) : resource;
}

function routesIn({ __name = "", __childResources = new Set(), store, entry }: TreeNode): Route[] {
  const name = /^(.*)RoutesUpdate\.sst\.aws\.KvRoutesUpdate$/.exec(__name)?.[1];
  if (name !== undefined && entry !== undefined) return [{ name, store, entry }];
  return [...__childResources].flatMap(routesIn);
}
