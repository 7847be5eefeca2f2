import { OpenAPIHono } from "@hono/zod-openapi";
import { countRuns, listRuns } from "@todoke/core/ops/sweeper-runs";
import * as c from "@todoke/operations/contract";
import { listTimers } from "@todoke/operations/events/timers";
import { readSweeper } from "@todoke/operations/health/overview";
import { setSweeperPause, sweepNow } from "@todoke/operations/health/sweeper";
import type { ApiContext } from "../context.ts";
import type { Env } from "../middleware.ts";
import { getRequestActor, route } from "../route.ts";

export const sweeperRoutes = (context: ApiContext) =>
  new OpenAPIHono<Env>()
    .openapi(
      route("get", "/sweeper/run-count", "viewer", "Count sweeper runs", c.Count),
      async (http) => http.json({ count: await countRuns(context), capped: false }, 200),
    )
    .openapi(
      route("get", "/sweeper", "viewer", "Get the sweeper's status", c.Sweeper),
      async (http) => http.json(await readSweeper(context), 200),
    )
    .openapi(
      route("get", "/sweeper/runs", "viewer", "List sweeper runs, newest first", c.SweepRunPage, {
        query: c.IdPageQuery,
      }),
      async (http) => {
        const page = http.req.valid("query");
        const { rows, next_cursor } = await listRuns(page, context);
        const items = rows.map(({ error, ...run }) => ({ ...run, ...(error && { error }) }));
        return http.json({ items, ...(next_cursor && { next_cursor }) }, 200);
      },
    )
    .openapi(
      route("get", "/sweeper/timers", "viewer", "List the waiting timers", c.NextTimers, {
        query: c.TimerQuery,
      }),
      async (http) => http.json(await listTimers(http.req.valid("query"), context), 200),
    )
    .openapi(
      route("post", "/sweeper/run", "operator", "Run the sweeper now", c.SweepRun, {
        body: c.SweepBody,
      }),
      async (http) => {
        const { reason = "", dry_run } = http.req.valid("json");
        const actor = dry_run ? undefined : getRequestActor(http, { reason });
        return http.json(await sweepNow(actor, http.var.timeLeft, context), 200);
      },
    )
    .openapi(
      route("post", "/sweeper/pause", "operator", "Pause the sweeper", c.Done, {
        body: c.PauseBody,
      }),
      async (http) => {
        const { until, ...body } = http.req.valid("json");
        await setSweeperPause({ until }, getRequestActor(http, body), http.var.timeLeft, context);
        return http.json({ done: true } as const, 200);
      },
    )
    .openapi(
      route("post", "/sweeper/resume", "operator", "Resume the sweeper", c.Done, {
        body: c.ActionBody,
      }),
      async (http) => {
        const actor = getRequestActor(http, http.req.valid("json"));
        await setSweeperPause(undefined, actor, http.var.timeLeft, context);
        return http.json({ done: true } as const, 200);
      },
    );
