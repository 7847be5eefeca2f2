import { OpenAPIHono } from "@hono/zod-openapi";
import type { Cache } from "@todoke/operations/base/cache";
import * as c from "@todoke/operations/contract";
import { readTypeFigures } from "@todoke/operations/stats/by-type";
import type { ApiContext } from "../context.ts";
import type { Env } from "../middleware.ts";
import { route } from "../route.ts";

export const typeFiguresRoutes = (context: ApiContext, cache: Cache) =>
  new OpenAPIHono<Env>().openapi(
    route("get", "/type-figures", "viewer", "Read the figures of each event type", c.TypeFigures, {
      query: c.TypeFiguresQuery,
    }),
    async (http) =>
      http.json(
        await readTypeFigures(http.req.valid("query"), http.var.caller, cache, context),
        200,
      ),
  );
