import { OpenAPIHono } from "@hono/zod-openapi";
import { readSweeperState } from "@todoke/core/ops/sweeper-state";
import * as c from "@todoke/operations/contract";
import type { ApiContext } from "../context.ts";
import type { Env } from "../middleware.ts";
import { route } from "../route.ts";

export const serviceRoutes = (context: ApiContext) =>
  new OpenAPIHono<Env>()
    .openapi(route("get", "/healthz", "public", "Check that the API runs", c.Health), (http) =>
      http.json({ status: "ok" } as const, 200),
    )
    .openapi(
      route("get", "/readyz", "public", "Check that DynamoDB answers", c.Health),
      async (http) => {
        await readSweeperState(context, { isConsistent: false });
        return http.json({ status: "ok" } as const, 200);
      },
    )
    .openapi(route("get", "/me", "viewer", "Get the caller's name and role", c.Me), (http) =>
      http.json(
        {
          ...http.var.caller,
          authentication: context.access.mode,
          stage: context.settings.stage,
          ...(context.settings.component && { component: context.settings.component }),
          ...(context.otherDashboards && { other_dashboards: context.otherDashboards() }),
          read_only: context.settings.readOnly,
          ...(context.queues.events.endsWith(".fifo") && { fifo: true }),
          sandbox: context.sandbox !== undefined,
        },
        200,
      ),
    );
