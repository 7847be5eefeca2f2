import { OpenAPIHono, z } from "@hono/zod-openapi";
import * as c from "@todoke/operations/contract";
import { readChain, readChainOfDeadLetter } from "@todoke/operations/lookup/chain";
import type { ApiContext } from "../context.ts";
import type { Env } from "../middleware.ts";
import { route } from "../route.ts";

export const chainRoutes = (context: ApiContext) =>
  new OpenAPIHono<Env>()
    .openapi(
      route(
        "get",
        "/events/{event_id}/chain",
        "viewer",
        "Get an event's causes and follow-ups",
        c.Chain,
        {
          params: z.object({ event_id: c.EventId }),
        },
      ),
      async (http) => http.json(await readChain(http.req.valid("param"), context), 200),
    )
    .openapi(
      route(
        "get",
        "/dead-letters/{message_id}/chain",
        "viewer",
        "Get a dead letter's causes",
        c.Chain,
        {
          params: z.object({ message_id: c.MessageId }),
        },
      ),
      async (http) => {
        const { message_id } = http.req.valid("param");
        return http.json(await readChainOfDeadLetter(message_id, context), 200);
      },
    );
