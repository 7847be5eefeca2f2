import { OpenAPIHono, z } from "@hono/zod-openapi";
import { type Cache, createCache } from "@todoke/operations/base/cache";
import * as c from "@todoke/operations/contract";
import { readDeadLettersWithBodies } from "@todoke/operations/dead-letters/bodies";
import { countDeadLetters, listDeadLetterGroups } from "@todoke/operations/dead-letters/groups";
import {
  listDeadLetters,
  viewDeadLetter,
  viewOriginal,
} from "@todoke/operations/dead-letters/view";
import { checkCorrectedBody, correctDeadLetter } from "@todoke/operations/jobs/correct";
import { loadJob } from "@todoke/operations/jobs/view";
import type { ApiContext } from "../context.ts";
import type { Env } from "../middleware.ts";
import { getRequestActor, route } from "../route.ts";

const params = z.object({ message_id: c.MessageId });

export const deadLetterRoutes = (context: ApiContext, cache: Cache = createCache(context.clock)) =>
  new OpenAPIHono<Env>()
    .openapi(
      route("get", "/dead-letters", "viewer", "Count open dead letters", c.DeadLetters),
      async (http) => http.json(await countDeadLetters(context), 200),
    )
    .openapi(
      route("get", "/dead-letters/groups", "viewer", "List the causes", c.DeadLetterGroupPage, {
        query: c.DeadLetterGroupQuery,
      }),
      async (http) =>
        http.json(
          await listDeadLetterGroups(http.req.valid("query"), http.var.caller, cache, context),
          200,
        ),
    )
    .openapi(
      route("get", "/dead-letters/list", "viewer", "List dead letters", c.DeadLetterPage, {
        query: c.DeadLetterQuery,
      }),
      async (http) =>
        http.json(await listDeadLetters(http.req.valid("query"), http.var.caller, context), 200),
    )
    .openapi(
      route(
        "post",
        "/dead-letters/look",
        "operator",
        "Read many dead letters with their bodies",
        c.Letters,
        { body: c.LookBody },
      ),
      async (http) =>
        http.json(await readDeadLettersWithBodies(http.req.valid("json"), context), 200),
    )
    .openapi(
      route(
        "get",
        "/dead-letters/{message_id}",
        "viewer",
        "Read a dead letter and its history",
        c.DeadLetterDetail,
        { params },
      ),
      async (http) => {
        const { message_id } = http.req.valid("param");
        return http.json(await viewDeadLetter(message_id, http.var.caller, context), 200);
      },
    )
    .openapi(
      route(
        "get",
        "/dead-letters/{message_id}/original",
        "operator",
        "Read the body as the producer sent it",
        c.MessageBody,
        { params },
      ),
      async (http) =>
        http.json(await viewOriginal(http.req.valid("param").message_id, context), 200),
    )
    .openapi(
      route(
        "post",
        "/dead-letters/{message_id}/check",
        "operator",
        "Check a corrected body without sending it",
        c.BodyCheck,
        { params, body: c.MessageBody },
      ),
      async (http) => {
        const { message_id } = http.req.valid("param");
        const text = http.req.valid("json").body;
        return http.json(
          await checkCorrectedBody(message_id, text, http.var.timeLeft, context),
          200,
        );
      },
    )
    .openapi(
      route(
        "post",
        "/dead-letters/{message_id}/correct",
        "operator",
        "Correct the body and redrive it",
        c.Job,
        { params, body: c.CorrectBody },
      ),
      async (http) => {
        const { timeLeft } = http.var;
        const { message_id } = http.req.valid("param");
        const request = http.req.valid("json");
        const jobId = await correctDeadLetter(
          message_id,
          request,
          getRequestActor(http, request),
          timeLeft,
          context,
        );
        return http.json(await loadJob(jobId, context), 200);
      },
    );
