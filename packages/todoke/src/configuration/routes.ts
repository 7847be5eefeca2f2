// Finds the routes: the app's own functions that have a URL and link a running component. The local
// system serves them.

import { asObject } from "@todoke/core/base/object";
import type { Cors, Route } from "@todoke/local/base/app";
import { isPlain } from "../args/function-args.ts";
import { listFunctionWarnings } from "../args/mistakes.ts";
import type { findFunctionCode } from "./code.ts";
import type { Declarations, Resource } from "./declarations.ts";
import { type FunctionSettings, resolveArgs } from "./functions.ts";
import { findUnknowns } from "./outputs.ts";

/** The steps that a route shares with the consumer and the subscribers. */
interface FunctionSteps {
  /** @returns the reason as a string if the function cannot run here */
  readCode(resource: Resource): Promise<ReturnType<typeof findFunctionCode>>;
  readSettings(resource: Resource): Promise<Omit<FunctionSettings, "linked">>;
}

/**
 * A route that cannot be served gets a warning, and the system starts without it.
 *
 * @returns the routes by name, and the names of functions with a URL that link no running component
 */
export async function readRoutes(
  declarations: Declarations,
  { readCode, readSettings }: FunctionSteps,
): Promise<{ routes: Record<string, Route>; unlinkedRoutes: string[] }> {
  const { resources, outputs, running } = declarations;
  const unlinkedRoutes: string[] = [];

  /** @see https://sst.dev/docs/component/aws/router/#protection */
  async function needsBodyHash(url: unknown): Promise<boolean> {
    const { router, route } = asObject(url);
    // `route` is SST's older name for `router`.
    const instance = asObject(router).instance ?? asObject(route).router;
    return (await outputs.resolve(resources.get(instance)?.args?.protection)) === "oac";
  }

  /** @returns undefined if it is no route, or cannot be served */
  async function resolveRoute(resource: Resource): Promise<Route | undefined> {
    const warn = (text: string) => declarations.warn(`${resource.name}: ${text}`, resource.at);
    for (const warning of listFunctionWarnings(resource.givenArgs)) warn(warning);
    const url = await outputs.resolve(resource.args?.url);
    if (!url) return;
    const link = await outputs.resolve(resource.args?.link);
    if (!running.some((component) => [link].flat().includes(component.resource.instance))) {
      unlinkedRoutes.push(resource.name);
      return;
    }
    if (await needsBodyHash(url)) {
      warn(
        'its router has protection "oac". On AWS, a POST without the header x-amz-content-sha256 gets 403, so every webhook would fail, and no alarm would fire. For webhooks, use "oac-with-edge-signing" or another router.',
      );
    }
    const { timeout, streaming } = await resolveArgs(
      resource,
      ["timeout", "streaming"],
      declarations,
    );
    const settings = await readSettings(resource);
    const { runtime = "unknown" } = settings;
    const code = /^(nodejs|unknown)/.test(runtime)
      ? await readCode(resource)
      : `its runtime is ${runtime}, and the local system runs only Node.`;
    if (typeof code === "string") {
      declarations.warn(`${resource.name} is not served: ${code}`, resource.at);
      return;
    }
    const { cors = true } = asObject(url);
    const [, count, unit] = /^([\d.]+) (second|minute)/.exec(`${timeout}`) ?? [];
    return {
      ...code,
      ...settings,
      cors: cors === false ? undefined : toCors(cors, warn),
      isStreaming: streaming === true,
      timeoutSeconds: count ? Number(count) * (unit === "minute" ? 60 : 1) : undefined,
    };
  }

  const routes: Record<string, Route> = {};
  for (const resource of resources.values()) {
    if (resource.type !== "sst.aws.Function" || resource.isOwn) continue;
    const route = await resolveRoute(resource).catch((error: unknown) =>
      declarations.warn(`${resource.name} is not served: ${error}`, resource.at),
    );
    if (route) routes[resource.name] = route;
  }
  return { routes, unlinkedRoutes };
}

function toCors(cors: unknown, warn: (text: string) => void): Cors {
  const knownEntries = Object.entries(isPlain(cors) ? cors : {}).filter(([name, value]) => {
    const isKnown = findUnknowns(value).length === 0;
    if (!isKnown) warn(`only AWS knows url.cors.${name}, so it has SST's default here`);
    return isKnown;
  });
  return Object.fromEntries(knownEntries);
}
