import { OpenAPIHono } from "@hono/zod-openapi";
import { version } from "@todoke/core/base/version";
import { listDeploys } from "@todoke/core/ops/deploys";
import { readMissedChecks } from "@todoke/core/ops/missed-checks";
import type { Cache } from "@todoke/operations/base/cache";
import * as c from "@todoke/operations/contract";
import { runChecks } from "@todoke/operations/health/checks";
import { readConsumer, setConsumerPaused } from "@todoke/operations/health/consumer";
import { markWarningsFixed } from "@todoke/operations/health/mark-fixed";
import { createOverviewMemory } from "@todoke/operations/health/memory";
import { readMetrics } from "@todoke/operations/health/metrics";
import { readOverview, readSubscribers } from "@todoke/operations/health/overview";
import { createProber } from "@todoke/operations/health/read/prober";
import type { Sources } from "@todoke/operations/health/read/sources";
import { computeMissedCheckStatus } from "@todoke/operations/missed/status";
import { readRecentRetries } from "@todoke/operations/retrying/recent";
import type { ApiContext } from "../context.ts";
import type { Env } from "../middleware.ts";
import { getRequestActor, route } from "../route.ts";

export function statusRoutes(context: ApiContext, cache: Cache) {
  const sources: Sources = {
    probe: createProber(context),
    cache,
    openMemory: createOverviewMemory(context),
    readRetries: (reader) => readRecentRetries(reader, cache, context),
  };
  return new OpenAPIHono<Env>()
    .openapi(
      route("get", "/overview", "viewer", "List current problems by cause", c.Overview, {
        query: c.OverviewQuery,
      }),
      async (http) => {
        const { overview } = await readOverview(http.req.valid("query"), sources, context);
        return http.json(overview, 200);
      },
    )
    .openapi(
      route("post", "/lost-work/mark-fixed", "operator", "Mark lost work as fixed", c.MarkedFixed, {
        body: c.MarkFixedBody,
      }),
      async (http) => {
        const body = http.req.valid("json");
        const actor = getRequestActor(http, body);
        return http.json(await markWarningsFixed(body, actor, http.var.timeLeft, context), 200);
      },
    )
    .openapi(
      route("get", "/metrics", "viewer", "Read counters, latency and deploys", c.Metrics, {
        query: c.MetricsQuery,
      }),
      async (http) => http.json(await readMetrics(http.req.valid("query"), context), 200),
    )
    .openapi(
      route("get", "/subscribers", "viewer", "List the topic's subscribers", c.Subscribers),
      async (http) => {
        const [{ subscribers, queues }, checks] = await Promise.all([
          readSubscribers(sources, context),
          readMissedChecks(context),
        ]);
        const items = subscribers.map(({ shown, facts }) => ({
          ...shown,
          check: computeMissedCheckStatus(facts, queues, checks, context.clock()),
        }));
        return http.json({ items, total: items.length }, 200);
      },
    )
    .openapi(
      route("get", "/consumer", "viewer", "Say whether the consumer is paused", c.Consumer),
      async (http) => http.json(await readConsumer(context), 200),
    )
    .openapi(
      route("post", "/consumer/pause", "operator", "Pause the consumer", c.Done, {
        body: c.ActionBody,
      }),
      async (http) => {
        const actor = getRequestActor(http, http.req.valid("json"));
        await setConsumerPaused(true, actor, http.var.timeLeft, context);
        return http.json({ done: true } as const, 200);
      },
    )
    .openapi(
      route("post", "/consumer/resume", "operator", "Resume the consumer", c.Done, {
        body: c.ActionBody,
      }),
      async (http) => {
        const actor = getRequestActor(http, http.req.valid("json"));
        await setConsumerPaused(false, actor, http.var.timeLeft, context);
        return http.json({ done: true } as const, 200);
      },
    )
    .openapi(
      route("get", "/system/checks", "viewer", "Check the deployed system", c.Checks),
      async (http) => {
        const [checks, deploys] = await Promise.all([
          runChecks(context),
          listDeploys(context).catch(() => []),
        ]);
        return http.json({ checks, version, deploys: deploys.slice(0, 10) }, 200);
      },
    );
}
