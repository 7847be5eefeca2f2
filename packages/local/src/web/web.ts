import type { Server } from "node:http";
import { LambdaClient } from "@aws-sdk/client-lambda";
import { createAdaptorServer } from "@hono/node-server";
import { createAccess, createToken } from "@todoke/api/access";
import { createApi } from "@todoke/api/app";
import type { LogLine } from "@todoke/api/context";
import { createHost } from "@todoke/api/host";
import { isCrossSite } from "@todoke/api/local-origin";
import { sleep } from "@todoke/core/base/time";
import { wirePublishing } from "@todoke/core/wiring/publishing";
import type { OperationsContext } from "@todoke/operations/base/context";
import { type Me, roles } from "@todoke/operations/contract";
import { compress } from "hono/compress";
import { type Component, componentNameOf, defaultIdentity } from "../base/app.ts";
import { clientConfig, createFunctionClients } from "../base/clients.ts";
import { close, listen } from "../base/server.ts";
import { consumerLink } from "../lambda/lambda-api.ts";
import type { Demo } from "../system/producer.ts";
import type { System } from "../system/system.ts";
import { servePage } from "./page.ts";
import { createSandbox } from "./sandbox.ts";

type Token = ReturnType<typeof createToken>;

/** The address of each component's dashboard. They start one after the other, on any free port. */
const urls = new WeakMap<Component, string>();

const listOtherDashboards = (system: System): NonNullable<Me["other_dashboards"]> =>
  system.components.flatMap(({ component }) => {
    const url = urls.get(component);
    return url && component !== system.component
      ? { component: componentNameOf(component), url }
      : [];
  });

export interface WebOptions {
  readonly system: System;
  readonly demo: Demo | undefined;
  /** `none`: open to this machine. `token`: one new token per role. */
  readonly auth: "none" | "token";
  /** Another dashboard of this system, whose tokens this one accepts. */
  readonly tokensOf?: { readonly made: readonly Token[] } | undefined;
  /**
   * The initial share of batches in which the sandbox kills the consumer or a subscriber, from 0
   * to 1. @default 0
   */
  readonly crashShare?: number;
  /** The first of these that is free; 0 is any. */
  readonly ports: readonly number[];
  /** The folder of the built page. It may still be being built. */
  readonly page: Promise<string>;
}

/** The page and the API, at one address of this machine. */
export type Web = Awaited<ReturnType<typeof startWeb>>;

/**
 * Serves the page and the API at one address, as CloudFront does, so the API needs no CORS.
 *
 * @throws EADDRINUSE when none of the ports is free
 */
export async function startWeb(options: WebOptions) {
  const { system, demo, auth, ports, page, tokensOf, crashShare } = options;
  const { component, settings, clock } = system;
  const context = createOperationsContext(system);
  // The tokens that this dashboard accepts: one for each role, or none without authentication.
  const made: readonly Token[] =
    tokensOf?.made ??
    (auth === "none" ? [] : roles.map((role) => createToken({ name: role, role })));
  const tokens = JSON.stringify(made.map(({ hashed }) => hashed));
  const { stage } = component.identity ?? defaultIdentity;
  const log = (line: LogLine) => system.log(JSON.stringify({ service: "api", ...line }));
  const api = createApi({
    ...context,
    access: createAccess({ mode: auth, stage: "local", hostname: "127.0.0.1", tokens }, clock.now),
    settings: {
      stage,
      component: system.components.length > 1 ? componentNameOf(component) : undefined,
      readOnly: false,
      sweepIntervalSeconds: settings.sweepIntervalSeconds,
    },
    oldestMessage: async (url) => system.cloudWatch.oldestMessage(url.split("/").at(-1) ?? ""),
    sandbox: createSandbox(system, demo, context, crashShare),
    otherDashboards: () => listOtherDashboards(system),
    log,
  });
  const respondWithPage = servePage(page, log);
  const app = createHost(log)
    // As CloudFront does.
    .use(compress())
    .all("*", ({ req, env }) => {
      const { pathname } = new URL(req.url);
      if (isCrossSite(req.header()))
        return new Response("Requests from other sites are refused.\n", { status: 403 });
      return /^\/api(\/|$)/.test(pathname) ? api.fetch(req.raw, env) : respondWithPage(req.raw);
    });
  const server = createAdaptorServer({ fetch: app.fetch }) as Server; // Without options it speaks HTTP/1.
  const port = await listen(server, ports);
  const url = `http://localhost:${port}`;
  urls.set(component, url);
  system.rememberLink(url);
  return {
    url,
    made,
    /** By role; empty with `auth: "none"`. */
    tokens: Object.fromEntries(made.map(({ token, hashed }) => [hashed.role, token])),
    stop: () => close(server),
  };
}

/** The API's dependencies, on the local engines and clock. */
export function createOperationsContext(system: System): OperationsContext {
  const { gateway, messaging, lambdaApi, clock, component, names, functionNames } = system;
  return wirePublishing({
    ...createFunctionClients(gateway.endpointFor(functionNames.api)),
    clock: clock.now,
    sleep,
    random: Math.random,
    retentionDays: component.retentionDays,
    topicArn: messaging.topicArn,
    consumer: { ...consumerLink, lambda: new LambdaClient(clientConfig(lambdaApi.url)) },
    tables: names.tables,
    queues: {
      events: messaging.events.url,
      deadLetters: messaging.deadLetters.url,
      undelivered: messaging.undelivered.url,
    },
  });
}
