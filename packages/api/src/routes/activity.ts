import { OpenAPIHono, z } from "@hono/zod-openapi";
import { listActivity, wasAccepted } from "@todoke/operations/activity/activity";
import type { Cache } from "@todoke/operations/base/cache";
import * as c from "@todoke/operations/contract";
import { readCorrection } from "@todoke/operations/jobs/correction-result";
import { readJobs } from "@todoke/operations/jobs/view";
import type { ApiContext } from "../context.ts";
import type { Env } from "../middleware.ts";
import { route } from "../route.ts";

export const activityRoutes = (context: ApiContext, cache: Cache) =>
  new OpenAPIHono<Env>()
    .openapi(
      route("get", "/activity", "viewer", "List manual actions, newest first", c.ActivityPage, {
        query: c.IdPageQuery,
      }),
      async (http) => {
        const readers = {
          readJobs: (ids: readonly string[]) => readJobs(ids, context),
          readCorrection: (jobId: string) => readCorrection(jobId, cache, context),
        };
        return http.json(await listActivity(http.req.valid("query"), readers, context), 200);
      },
    )
    .openapi(
      route(
        "get",
        "/activity/requests/{key}",
        "operator",
        "Find out whether your request with this Idempotency-Key was accepted",
        c.RequestState,
        { params: z.object({ key: c.IdempotencyKey }) },
      ),
      async (http) => {
        const { key } = http.req.valid("param");
        return http.json({ accepted: await wasAccepted(http.var.caller.name, key, context) }, 200);
      },
    );
