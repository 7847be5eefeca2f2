// `route()` declares each route of the API: its required role, its schemas and its OpenAPI entry.
import { createRoute, type RouteConfig, z } from "@hono/zod-openapi";
import type { Actor } from "@todoke/operations/activity/activity";
import { ApiProblem } from "@todoke/operations/base/problem";
import * as c from "@todoke/operations/contract";
import { hasRole } from "@todoke/operations/contract/caller";
import { filterForRole } from "@todoke/operations/contract/visibility";
import type { Context, MiddlewareHandler } from "hono";
import type { Env } from "./middleware.ts";

type Method = "get" | "post" | "put";
type Request = Pick<NonNullable<RouteConfig["request"]>, "params" | "query"> & { body?: z.ZodType };
type Declared<R extends Request> = Omit<R, "body"> &
  (R extends { body: z.ZodType } ? ReturnType<typeof buildWriteRequest<R["body"]>> : unknown);

const problem = {
  description: "A problem with a stable code",
  content: { "application/problem+json": { schema: c.Problem } },
};

/** Authenticates the caller and requires at least this role. @returns the caller's own role */
async function authorize(http: Context<Env>, role: c.Role): Promise<c.Role> {
  const caller = await http.get("access").authenticate(http.req.raw.headers);
  http.set("caller", caller);
  if (!hasRole(caller, role)) throw new ApiProblem("forbidden", { role });
  return caller.role;
}

/**
 * Checks the role before the handler runs. Then passes the handler's result through
 * `filterForRole`, which also hides from viewers every text that the schema has not marked.
 */
const guard =
  (required: c.Role | "public", responseSchema: z.ZodType): MiddlewareHandler<Env> =>
  async (http, next) => {
    const role = required === "public" ? "viewer" : await authorize(http, required);
    // Replaces `json`, because the finished response can have 6 MB and would have to be parsed
    // again.
    const json: (value: unknown, status: 200) => Response = http.json;
    let isApplied = false;
    Object.assign(http, {
      json(value: unknown, status: 200) {
        isApplied = true;
        return json(filterForRole(responseSchema, value, role), status);
      },
    });
    await next();
    if (!isApplied && http.error === undefined)
      throw new Error("A route must answer with http.json(), which hides payloads from viewers");
  };

/**
 * Declares a route that answers with JSON or a problem. The role is checked before the request is
 * validated, and appears in the OpenAPI document as `x-role`. The handler returns everything, and
 * the caller gets what `responseSchema` and its marks allow for the caller's role.
 */
export function route<
  M extends Method,
  P extends string,
  ResponseSchema extends z.ZodType,
  R extends Request = Record<never, never>,
>(
  method: M,
  path: P,
  role: c.Role | "public",
  summary: string,
  responseSchema: ResponseSchema,
  request?: R,
) {
  const config = {
    method,
    path,
    summary,
    tags: [path.split("/")[1] ?? ""],
    // TypeScript cannot follow a condition into a conditional type.
    request: { ...request, ...(request?.body && buildWriteRequest(request.body)) } as Declared<R>,
    responses: {
      200: { description: "Done", content: { "application/json": { schema: responseSchema } } },
      // Not `default`: its type includes successful statuses, so clients could not narrow by `ok`.
      "4XX": problem,
      "5XX": problem,
    },
    security: role === "public" ? [] : [{ bearer: [] }, { opsToken: [] }],
    "x-role": role,
    middleware: guard(role, responseSchema),
  };
  // Drops only the middleware's type, which handlers do not need.
  return createRoute(config as Omit<typeof config, "middleware">);
}

/** The request of a write: a JSON body, and an optional key that makes retries safe for a week. */
const buildWriteRequest = <Schema extends z.ZodType>(schema: Schema) => ({
  headers: z.object({ "idempotency-key": c.IdempotencyKey.optional() }),
  body: { required: true as const, content: { "application/json": { schema } } },
});

export const getRequestActor = (
  http: Context<Env>,
  { reason }: { readonly reason: string },
): Actor => ({
  name: http.get("caller").name,
  reason,
  key: http.req.header("idempotency-key"),
});
