import { OpenAPIHono } from "@hono/zod-openapi";
import { createCache } from "@todoke/operations/base/cache";
import { ApiProblem } from "@todoke/operations/base/problem";
import type { ApiContext } from "./context.ts";
import { createMiddleware, type Env, onError, respondWithProblem } from "./middleware.ts";
import { activityRoutes } from "./routes/activity.ts";
import { chainRoutes } from "./routes/chain.ts";
import { deadLetterRoutes } from "./routes/dead-letters.ts";
import { erasingRoutes } from "./routes/erasing.ts";
import { eventsRoutes } from "./routes/events.ts";
import { jobRoutes } from "./routes/jobs.ts";
import { retryingRoutes } from "./routes/retrying.ts";
import { sandboxRoutes } from "./routes/sandbox.ts";
import { searchRoutes } from "./routes/search.ts";
import { serviceRoutes } from "./routes/service.ts";
import { statusRoutes } from "./routes/status.ts";
import { sweeperRoutes } from "./routes/sweeper.ts";
import { typeFiguresRoutes } from "./routes/type-figures.ts";

/** For `hc<Api>`. It includes the sandbox's routes; `GET /me` says whether a stage has them. */
export type Api = ReturnType<typeof createApi>;

/** Creates the operations API. The host, Lambda or the local system, supplies `context`. */
export function createApi(context: ApiContext) {
  const cache = createCache(context.clock);
  const routes = new OpenAPIHono<Env>()
    .route("/", serviceRoutes(context))
    .route("/", statusRoutes(context, cache))
    .route("/", searchRoutes(context))
    .route("/", eventsRoutes(context, cache))
    .route("/", chainRoutes(context))
    .route("/", retryingRoutes(context, cache))
    .route("/", deadLetterRoutes(context))
    .route("/", jobRoutes(context))
    .route("/", typeFiguresRoutes(context, cache))
    .route("/", erasingRoutes(context))
    .route("/", sweeperRoutes(context))
    .route("/", activityRoutes(context, cache))
    .route("/", sandboxRoutes(context));

  const app = new OpenAPIHono<Env>({
    defaultHook: (result) => {
      if (result.success) return;
      const issues = result.error.issues.map(({ path, message }) => ({
        path: path.join("."),
        message,
      }));
      throw new ApiProblem("invalid_request", { issues });
    },
  });
  app.use("*", ...createMiddleware(context));
  app.onError(onError);
  app.notFound((http) => respondWithProblem(http, new ApiProblem("not_found")));
  const api = app.route("/api/v1", routes);
  app.openAPIRegistry.registerComponent("securitySchemes", "bearer", {
    type: "http",
    scheme: "bearer",
  });
  app.openAPIRegistry.registerComponent("securitySchemes", "opsToken", {
    type: "apiKey",
    in: "header",
    name: "X-Ops-Token",
  });
  app.doc31("/api/openapi.json", { openapi: "3.1.0", info: { title: "Todoke", version: "1" } });
  return api;
}
