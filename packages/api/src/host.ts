import { Hono } from "hono";
import type { ApiContext } from "./context.ts";
import { type Env, logRequests, onError, throwOnlyErrors } from "./middleware.ts";

/**
 * The app in which Lambda or the local system mounts the API and the page. If the page or the host's
 * own middleware throws, this app responds and logs as the API does. Hono's default has no request
 * id.
 */
export const createHost = (log: ApiContext["log"]): Hono<Env> =>
  new Hono<Env>()
    .use(
      logRequests(log, (http) => http.error !== undefined),
      throwOnlyErrors,
    )
    .onError(onError);
