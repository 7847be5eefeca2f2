import { OpenAPIHono } from "@hono/zod-openapi";
import { listActivity } from "@todoke/operations/activity/activity";
import * as c from "@todoke/operations/contract";
import { readJobs } from "@todoke/operations/jobs/view";
import type { ApiContext } from "../context.ts";
import type { Env } from "../middleware.ts";
import { route } from "../route.ts";

export const activityRoutes = (context: ApiContext) =>
  new OpenAPIHono<Env>().openapi(
    route("get", "/activity", "viewer", "List manual actions, newest first", c.ActivityPage, {
      query: c.IdPageQuery,
    }),
    async (http) => {
      const readJobsById = (ids: readonly string[]) => readJobs(ids, context);
      return http.json(await listActivity(http.req.valid("query"), readJobsById, context), 200);
    },
  );
