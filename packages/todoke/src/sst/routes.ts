// Refuses a deploy in which the dashboard and a site would have the same address. On an app's own
// router, the dashboard takes every path of its domain. If a site has the same domain, or neither
// has one, SST's router serves only one of them, and reports no error.
import { formatSharedRouteFault } from "../args/function-names.ts";
import { VisibleError } from "./checks.ts";
import { warnOfSstMismatch } from "./insides.ts";
import { listDeclaredResources } from "./tree.ts";

/** What SST writes into a router's key-value store. */
interface Route {
  readonly name: string;
  readonly store: $util.Input<string | undefined>;
  /** `TYPE,NAMESPACE,HOST_PATTERN,PATH` */
  readonly entry: $util.Input<string>;
}

/**
 * SST adds a dashboard's route late, so two dashboards would not find each other in Pulumi's tree
 * of resources. This list has the routes of all dashboards so far.
 */
const dashboards: Route[] = [];

const describeUnreadRoutes = (name: string): string =>
  `Todoke cannot read the routes on the router of ${name}. Check yourself that no site has the dashboard's address, or the name of its function.`;

/**
 * Refuses a route whose address or name another one on the router already has.
 *
 * @param declared resolves when the app has declared its resources
 * @returns an output that resolves if the route is free
 */
export function checkRoute(
  name: string,
  { instance, domain = "" }: { instance: sst.aws.Router; domain?: string },
  declared: $util.Output<unknown>,
): $util.Output<void> {
  if (!("_kvStoreArn" in instance)) return $output(warnOfSstMismatch(describeUnreadRoutes(name)));
  const ownRoute = { name: `${name}'s dashboard`, store: instance._kvStoreArn };
  const earlier = [...dashboards];
  dashboards.push({ ...ownRoute, entry: $interpolate`url,,${domain},` });
  const others = declared.apply(() => $output([...earlier, ...listDeclaredRoutes(instance)]));
  return $output({ store: ownRoute.store, host: domain, routes: others }).apply(
    ({ store, host, routes }) => {
      // A route is named after its site or function. The dashboard's function is `${name}Api`.
      if (routes.some((route) => route.store === store && route.name === `${name}Api`))
        throw new VisibleError(formatSharedRouteFault(`${name}Api`));
      const taken = routes.find((route) => route.store === store && isRootRoute(host, route.entry));
      if (taken === undefined) return;
      throw new VisibleError(
        `${name}: the dashboard would have the same address on the router as ${taken.name}, and one would hide the other. Give dashboard.router a domain that nothing else uses, or remove dashboard.router.`,
      );
    },
  );
}

/**
 * Warns if Todoke cannot read SST's routes. `checkRoute` would then find no route, and pass. So
 * this tests the search with the dashboard's own route, which must exist.
 *
 * @param url the dashboard's URL. When that is known, SST has declared the route
 */
export function warnOfUnreadRoutes(name: string, router: sst.aws.Router, url: string): void {
  // A transform has taken the dashboard off the router.
  if (url.includes(".lambda-url.")) return;
  const ownRoute = listDeclaredRoutes(router).find((route) => route.name === `${name}Api`);
  $output({ store: ownRoute?.store, entry: ownRoute?.entry }).apply(({ store, entry = "" }) => {
    if (!store || !/^url(,[^,]*){3}$/.test(entry)) warnOfSstMismatch(describeUnreadRoutes(name));
  });
}

/**
 * Whether the entry takes every path of the domain. A route with the path "/" does not count: it
 * always wins, so it hides the dashboard, and never the app's own site.
 */
function isRootRoute(domain: string, entry: string): boolean {
  const [, , pattern = "", path] = entry.split(",");
  return path === "" && pattern.replaceAll(".*", "*").replaceAll("\\", "") === domain;
}

function listDeclaredRoutes(router: sst.aws.Router): Route[] {
  return listDeclaredResources(router).flatMap(({ name: declared, resource }) => {
    const name = /^(.*)RoutesUpdate\.sst\.aws\.KvRoutesUpdate$/.exec(declared)?.[1];
    const { store, entry }: Partial<Route> = resource as object;
    return name !== undefined && entry !== undefined ? [{ name, store, entry }] : [];
  });
}
