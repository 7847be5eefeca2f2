import { OpenAPIHono, z } from "@hono/zod-openapi";
import type { Cache } from "@todoke/operations/base/cache";
import * as c from "@todoke/operations/contract";
import { toSearchTerms } from "@todoke/operations/lookup/search-terms";
import { listRetrying } from "@todoke/operations/retrying/list";
import { readRetriesOfEvent } from "@todoke/operations/retrying/of-event";
import type { ApiContext } from "../context.ts";
import type { Env } from "../middleware.ts";
import { route } from "../route.ts";

export const retryingRoutes = (context: ApiContext, cache: Cache) =>
  new OpenAPIHono<Env>()
    .openapi(
      route("get", "/retrying", "viewer", "List retrying events", c.RetryingPage, {
        query: c.RetryingQuery,
      }),
      async (http) => {
        const { text, ...filter } = http.req.valid("query");
        const terms = text === undefined ? undefined : toSearchTerms(text);
        return http.json(
          await listRetrying({ ...filter, terms }, http.var.caller, cache, context),
          200,
        );
      },
    )
    .openapi(
      route(
        "get",
        "/events/{event_id}/retrying",
        "viewer",
        "Say where an event is retrying",
        c.RetryingEvents,
        { params: z.object({ event_id: c.EventId }) },
      ),
      async (http) => {
        const { event_id } = http.req.valid("param");
        return http.json({ items: await readRetriesOfEvent(event_id, context) }, 200);
      },
    );
