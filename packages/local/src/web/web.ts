import type { Server } from "node:http";
import { LambdaClient } from "@aws-sdk/client-lambda";
import { createAdaptorServer } from "@hono/node-server";
import type { LogLine, OperationsContext } from "@todoke/api/base/context";
import { roles } from "@todoke/api/contract";
import { createAccess, createToken } from "@todoke/api/http/access";
import { createApi } from "@todoke/api/http/app";
import { createHost } from "@todoke/api/http/host";
import { isCrossSite } from "@todoke/api/http/local-origin";
import { sleep } from "@todoke/core/base/time";
import { localTableNames } from "@todoke/core/dynamodb/tables";
import { wirePublishing } from "@todoke/core/wiring/publishing";
import { compress } from "hono/compress";
import { defaultIdentity } from "../base/app.ts";
import { clientConfig, createFunctionClients } from "../base/clients.ts";
import { close, listen } from "../base/server.ts";
import { componentLink } from "../lambda/environment.ts";
import { consumerLink } from "../lambda/lambda-api.ts";
import type { Demo } from "../system/producer.ts";
import type { System } from "../system/system.ts";
import { servePage } from "./page.ts";
import { createSandbox } from "./sandbox.ts";

export interface WebOptions {
  readonly system: System;
  readonly demo: Demo | undefined;
  /** `none`: open to this machine. `token`: one new token per role. */
  readonly auth: "none" | "token";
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
export async function startWeb({ system, demo, auth, ports, page }: WebOptions) {
  const { messaging, settings, clock } = system;
  const context = createOperationsContext(system);
  const made = auth === "none" ? [] : roles.map((role) => createToken({ name: role, role }));
  const tokens = JSON.stringify(made.map(({ hashed }) => hashed));
  const { stage } = settings.app.identity ?? defaultIdentity;
  const log = (line: LogLine) => system.log(JSON.stringify({ service: "api", ...line }));
  const api = createApi({
    ...context,
    access: createAccess({ mode: auth, stage: "local", hostname: "127.0.0.1", tokens }, clock.now),
    settings: { stage, readOnly: false, sweepIntervalSeconds: settings.sweepIntervalSeconds },
    oldestMessage: async (url) => system.cloudWatch.oldestMessage(url.split("/").at(-1) ?? ""),
    sandbox: createSandbox(system, demo, context),
    log,
  });
  const show = servePage(page, log);
  const app = createHost(log)
    // As CloudFront does.
    .use(compress())
    .all("*", ({ req, env }) => {
      const { pathname } = new URL(req.url);
      if (isCrossSite(req.header()))
        return new Response("Requests from other sites are refused.\n", { status: 403 });
      return /^\/api(\/|$)/.test(pathname) ? api.fetch(req.raw, env) : show(req.raw);
    });
  const server = createAdaptorServer({ fetch: app.fetch }) as Server; // Without options it speaks HTTP/1.
  const port = await listen(server, ports);
  const url = `http://localhost:${port}`;
  system.state.rememberEnvironment(componentLink(messaging, settings.app, url));
  return {
    url,
    /** By role; empty with `auth: "none"`. */
    tokens: Object.fromEntries(made.map(({ token, hashed }) => [hashed.role, token])),
    stop: () => close(server),
  };
}

/** The API's dependencies, on the local engines and clock. */
export function createOperationsContext(system: System): OperationsContext {
  const { gateway, messaging, lambdaApi, clock, settings } = system;
  return wirePublishing({
    ...createFunctionClients(gateway.endpointFor("api")),
    clock: clock.now,
    sleep,
    random: Math.random,
    retentionDays: settings.app.retentionDays,
    topicArn: messaging.topicArn,
    consumer: { ...consumerLink, lambda: new LambdaClient(clientConfig(lambdaApi.url)) },
    tables: localTableNames,
    queues: {
      events: messaging.events.url,
      deadLetters: messaging.deadLetters.url,
      undelivered: messaging.undelivered.url,
    },
  });
}
