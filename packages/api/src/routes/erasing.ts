import { OpenAPIHono } from "@hono/zod-openapi";
import * as c from "@todoke/operations/contract";
import { eraseItems } from "@todoke/operations/erasing/erase";
import { searchContent } from "@todoke/operations/erasing/search";
import type { ApiContext } from "../context.ts";
import type { Env } from "../middleware.ts";
import { route } from "../route.ts";

export const erasingRoutes = (context: ApiContext) =>
  new OpenAPIHono<Env>()
    .openapi(
      // A POST, because proxies log URLs and browsers keep them.
      route("post", "/erase/search", "admin", "Find stored content by value", c.ContentHits, {
        body: c.ContentQuery,
      }),
      async (http) => http.json(await searchContent(http.req.valid("json"), context), 200),
    )
    .openapi(
      route("post", "/erase", "admin", "Erase stored content", c.Erased, { body: c.EraseBody }),
      async (http) => {
        const { caller, timeLeft } = http.var;
        return http.json(await eraseItems(http.req.valid("json"), caller, timeLeft, context), 200);
      },
    );
