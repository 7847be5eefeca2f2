import { OpenAPIHono } from "@hono/zod-openapi";
import * as c from "@todoke/operations/contract";
import { searchDeadLetters } from "@todoke/operations/dead-letters/search";
import { lookUpEvents, searchEvents, searchTimerIds } from "@todoke/operations/lookup/search";
import { toSearchTerms } from "@todoke/operations/lookup/search-terms";
import type { ApiContext } from "../context.ts";
import type { Env } from "../middleware.ts";
import { route } from "../route.ts";

const step = { query: c.SearchStepQuery };

export const searchRoutes = (context: ApiContext) =>
  new OpenAPIHono<Env>()
    .openapi(
      route("get", "/search", "viewer", "Find events by id or business key", c.Found, {
        query: c.SearchQuery,
      }),
      async (http) =>
        http.json(await lookUpEvents(http.req.valid("query").text, http.var.caller, context), 200),
    )
    .openapi(
      route("get", "/search/events", "viewer", "Search inside events", c.EventHits, step),
      async (http) =>
        http.json(await searchEvents(http.req.valid("query"), http.var.caller, context), 200),
    )
    .openapi(
      route("get", "/search/timers", "viewer", "Search the ids of timers", c.TimerHits, step),
      async (http) => http.json(await searchTimerIds(http.req.valid("query"), context), 200),
    )
    .openapi(
      route(
        "get",
        "/search/dead-letters",
        "viewer",
        "Search inside dead letters and undelivered notifications",
        c.DeadLetterHits,
        step,
      ),
      async (http) => {
        const { text, cursor } = http.req.valid("query");
        const query = { terms: toSearchTerms(text), cursor };
        return http.json(await searchDeadLetters(query, http.var.caller, context), 200);
      },
    );
