import { OpenAPIHono, z } from "@hono/zod-openapi";
import * as c from "@todoke/operations/contract";
import { createJob, stopJob } from "@todoke/operations/jobs/jobs";
import { previewJob } from "@todoke/operations/jobs/preview";
import { countReplay } from "@todoke/operations/jobs/replay-count";
import { listJobs, listResultsOfJob } from "@todoke/operations/jobs/view";
import type { ApiContext } from "../context.ts";
import type { Env } from "../middleware.ts";
import { getRequestActor, route } from "../route.ts";

const params = z.object({ job_id: z.string().min(1).max(100) });

export const jobRoutes = (context: ApiContext) =>
  new OpenAPIHono<Env>()
    .openapi(
      route("get", "/jobs", "viewer", "List jobs, newest first", c.JobPage, {
        query: c.IdPageQuery,
      }),
      async (http) => http.json(await listJobs(http.req.valid("query"), context), 200),
    )
    .openapi(
      route(
        "post",
        "/jobs",
        "operator",
        "Start a job. Answers when it ends, or after 20 seconds",
        c.Job,
        { body: c.JobBody },
      ),
      async (http) => {
        const { caller, timeLeft } = http.var;
        const key = http.req.header("idempotency-key");
        const job = await createJob(http.req.valid("json"), caller, key, timeLeft, context);
        return http.json(job, 200);
      },
    )
    .openapi(
      route("get", "/jobs/{job_id}", "viewer", "Read a job", c.JobDetail, { params }),
      async (http) => {
        const { job_id } = http.req.valid("param");
        const { caller } = http.var;
        const { job, items } = await listResultsOfJob(job_id, { limit: 1_000 }, caller, context);
        return http.json({ ...job, events: items }, 200);
      },
    )
    .openapi(
      route("get", "/jobs/{job_id}/results", "viewer", "List a job's results", c.JobResultPage, {
        params,
        query: c.JobResultQuery,
      }),
      async (http) => {
        const { job_id } = http.req.valid("param");
        const page = await listResultsOfJob(
          job_id,
          http.req.valid("query"),
          http.var.caller,
          context,
        );
        return http.json(page, 200);
      },
    )
    .openapi(
      route("post", "/jobs/{job_id}/stop", "operator", "Stop a job", c.Job, {
        params,
        body: c.ActionBody,
      }),
      async (http) => {
        const { timeLeft } = http.var;
        const { job_id } = http.req.valid("param");
        const actor = getRequestActor(http, http.req.valid("json"));
        return http.json(await stopJob(job_id, actor, timeLeft, context), 200);
      },
    )
    .openapi(
      route(
        "post",
        "/job-preview",
        "operator",
        "Count who would get what a job sends again, and who would skip it. Changes nothing",
        c.JobPreview,
        { body: c.JobPreviewBody },
      ),
      async (http) => {
        const { caller, timeLeft } = http.var;
        return http.json(await previewJob(http.req.valid("json"), caller, timeLeft, context), 200);
      },
    )
    .openapi(
      route(
        "get",
        "/replay-count",
        "viewer",
        "Count what a replay would send and skip",
        c.ReplayCount,
        {
          query: c.ReplayCountQuery,
        },
      ),
      async (http) =>
        http.json(await countReplay(http.req.valid("query"), http.var.timeLeft, context), 200),
    );
