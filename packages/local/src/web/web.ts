import { once } from "node:events";
import type { Server } from "node:http";
import type { AddressInfo } from "node:net";
import { setTimeout as wait } from "node:timers/promises";
import { GetItemCommand } from "@aws-sdk/client-dynamodb";
import { LambdaClient } from "@aws-sdk/client-lambda";
import { createAdaptorServer } from "@hono/node-server";
import type { OperationsContext, Sandbox } from "@todoke/api/base/context";
import { ApiProblem } from "@todoke/api/base/problem";
import { roles, type SandboxSettings } from "@todoke/api/contract";
import { createAccess, createToken } from "@todoke/api/http/access";
import { createApi } from "@todoke/api/http/app";
import { isCrossSite } from "@todoke/api/http/local-origin";
import { sleep } from "@todoke/core/base/time";
import { localTableNames } from "@todoke/core/dynamodb/tables";
import { readRow } from "@todoke/core/inbox/row";
import { PROBE_EVENT_ID } from "@todoke/core/telemetry/probe";
import { wirePublishing } from "@todoke/core/wiring/publishing";
import { Hono } from "hono";
import { compress } from "hono/compress";
import { defaultIdentity } from "../base/app.ts";
import { createClients, localCredentials, localRegion } from "../base/clients.ts";
import type { Rule } from "../faults/faults.ts";
import type { Call } from "../faults/wire.ts";
import type { EventOutcome } from "../lambda/function-log.ts";
import { isConsumer } from "../lambda/functions.ts";
import { consumerLink } from "../lambda/lambda-api.ts";
import { type Demo, sendMessages, toMessage } from "../system/producer.ts";
import type { System } from "../system/system.ts";
import { servePage } from "./page.ts";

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
export interface Web {
  readonly url: string;
  /** By role; empty with `auth: "none"`. */
  readonly tokens: Readonly<Record<string, string>>;
  stop(): Promise<void>;
}

/**
 * Serves the page and the API at one address, as CloudFront does, so the API needs no CORS.
 *
 * @throws EADDRINUSE when none of the ports is free
 */
export async function startWeb({ system, demo, auth, ports, page }: WebOptions): Promise<Web> {
  const { messaging, settings, clock } = system;
  const context = createOperationsContext(system);
  const made = auth === "none" ? [] : roles.map((role) => createToken({ name: role, role }));
  const tokens = JSON.stringify(made.map(({ hashed }) => hashed));
  const { stage } = settings.app.identity ?? defaultIdentity;
  const api = createApi({
    ...context,
    access: createAccess({ mode: auth, stage: "local", hostname: "127.0.0.1", tokens }, clock.now),
    settings: { stage, readOnly: false, sweepIntervalSeconds: settings.sweepIntervalSeconds },
    oldestMessageAt: async (url) => {
      const sentAt = messaging.oldestIn({ name: url.split("/").at(-1) ?? "", url, arn: "" });
      // SQS runs on the machine's clock.
      return sentAt && sentAt + clock.aheadMilliseconds;
    },
    sandbox: createSandbox(system, demo, context),
    log: (line) => system.log(JSON.stringify({ service: "api", ...line })),
  });
  const show = servePage(page);
  const app = new Hono()
    // As CloudFront does.
    .use(compress())
    .all("*", ({ req, env }) => {
      const { pathname } = new URL(req.url);
      if (isCrossSite({ host: req.header("host") ?? "", origin: req.header("origin") }))
        return new Response("Requests from other sites are refused.\n", { status: 403 });
      return /^\/api(\/|$)/.test(pathname) ? api.fetch(req.raw, env) : show(req.raw);
    });
  const server = createAdaptorServer({ fetch: app.fetch }) as Server; // Without options it speaks HTTP/1.
  const port = await listen(server, ports);
  return {
    url: `http://localhost:${port}`,
    tokens: Object.fromEntries(made.map(({ token, hashed }) => [hashed.role, token])),
    stop: async () => {
      const closed = once(server, "close");
      server.close();
      server.closeAllConnections();
      await closed;
    },
  };
}

async function listen(server: Server, [port = 0, ...others]: readonly number[]): Promise<number> {
  try {
    server.listen(port, "127.0.0.1");
    await once(server, "listening");
    // A TCP server's address is always an AddressInfo.
    return (server.address() as AddressInfo).port;
  } catch (error) {
    if (others.length === 0) throw error;
    return listen(server, others);
  }
}

/** The API's dependencies, on the local engines and clock. */
export function createOperationsContext({
  gateway,
  messaging,
  lambdaApi,
  clock,
  settings,
}: System): OperationsContext {
  const { dynamodb, sqs, sns } = createClients(gateway.endpointFor("api"));
  return wirePublishing({
    ...{ dynamodb, sqs, sns },
    clock: clock.now,
    sleep,
    random: Math.random,
    retentionDays: settings.app.retentionDays,
    topicArn: messaging.topicArn,
    consumer: {
      ...consumerLink,
      lambda: new LambdaClient({
        endpoint: lambdaApi.url,
        region: localRegion,
        credentials: localCredentials,
      }),
    },
    tables: localTableNames,
    queues: {
      events: messaging.events.url,
      deadLetters: messaging.deadLetters.url,
      undelivered: messaging.undelivered.url,
    },
  });
}

const healthy: Omit<SandboxSettings, "demo_events"> = {
  sns_refuses: false,
  dynamodb_refuses: false,
  slow_publish_ms: 0,
  crash_share: 0,
  conflict_share: 0,
};

/** What the dashboard's Sandbox page controls. */
function createSandbox(
  system: System,
  demo: Demo | undefined,
  { backlog }: OperationsContext,
): Sandbox {
  const { clock, faults } = system;
  let settings = healthy;
  const made = () => {
    if (demo === undefined) throw new ApiProblem("not_found");
    return demo;
  };
  const clockAhead = () => Math.round(clock.aheadMilliseconds / 1_000);
  const read = () => ({
    ...settings,
    has_demo: demo !== undefined,
    demo_events: demo?.on ?? false,
    clock_ahead_seconds: clockAhead(),
    processes_killed: system.killed,
  });
  return {
    read,
    async change({ demo_events, ...change }) {
      if (demo && demo_events !== undefined) demo.on = demo_events;
      // Settings that are left out keep their value.
      const given = Object.entries(change).filter(([, value]) => value !== undefined);
      settings = { ...settings, ...Object.fromEntries(given) };
      faults.clear();
      for (const rule of rulesOf(settings, system)) faults.add(rule);
      return read();
    },
    send: (body) => made().send(body),
    async sendMessages(bodies) {
      const { clients, messaging } = system;
      await sendMessages(clients.sqs, messaging.events.url, bodies.map(toMessage));
    },
    async moveClock(seconds) {
      clock.advance(seconds * 1_000);
      // Without a run, the sweeper would look late.
      await Promise.race([system.sweeper.run().catch(() => {}), wait(5_000)]);
      const rows_deleted = await system.expire();
      return { clock_ahead_seconds: clockAhead(), rows_deleted };
    },
    async stopEvent() {
      // The real consumer records the event, and SNS refuses it.
      const operation = "PublishBatch";
      const refusal = { kind: "fail-entries", entries: () => true } as const;
      const rule = faults.add({ operation, caller: isConsumer, fault: refusal });
      const left = Promise.withResolvers<EventOutcome>();
      const forget = system.onOutcome((one) => one.outcome === "left-pending" && left.resolve(one));
      try {
        await made().send({ count: 1, duplicate_share: 0, malformed_share: 0 });
        const { event_id = "" } = await Promise.race([left.promise, tooLate()]);
        const Key = { event_id: { S: event_id } };
        const get = new GetItemCommand({ TableName: "ProcessedEvents", Key, ConsistentRead: true });
        const { Item = {} } = await system.clients.dynamodb.send(get);
        await backlog.stop(
          [readRow(Item)],
          () => "Stopped in the sandbox",
          () => 10_000,
        );
        return event_id;
      } finally {
        forget();
        rule.remove();
      }
    },
    async reset() {
      settings = healthy;
      await system.reset();
      return read();
    },
  };
}

async function tooLate(): Promise<never> {
  await wait(10_000, undefined, { ref: false });
  throw new Error("No event was recorded within 10 s");
}

/** The faults to inject. The first rule that applies decides, so a refusal is not delayed. */
function rulesOf(settings: typeof healthy, { kill }: System): readonly Rule[] {
  const { slow_publish_ms: milliseconds, conflict_share, crash_share } = settings;
  const publish = { operation: "PublishBatch" };
  const transact = { operation: "TransactWriteItems", caller: isConsumer };
  const rules: readonly (readonly [boolean, Rule])[] = [
    [settings.sns_refuses, { ...publish, fault: { kind: "unavailable" } }],
    [milliseconds > 0, { ...publish, fault: { kind: "delay", milliseconds } }],
    [settings.dynamodb_refuses, { ...transact, fault: { kind: "throttle" } }],
    [
      conflict_share > 0,
      { ...transact, probability: conflict_share, fault: { kind: "transaction-conflict" } },
    ],
    [
      crash_share > 0,
      {
        ...transact,
        match: ({ body }: Call) => !body.includes(PROBE_EVENT_ID),
        probability: crash_share,
        fault: { kind: "drop-response" },
        onHit: ({ caller }) => kill(caller),
      },
    ],
  ];
  return rules.flatMap(([isOn, rule]) => (isOn ? [rule] : []));
}
