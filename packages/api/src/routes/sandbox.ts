// The routes that inject faults and send demo events. Only the local system has a sandbox; on AWS
// they respond with 404.
import { OpenAPIHono, z } from "@hono/zod-openapi";
import { ApiProblem } from "@todoke/operations/base/problem";
import * as c from "@todoke/operations/contract";
import type { Context } from "hono";
import type { ApiContext } from "../context.ts";
import type { Env } from "../middleware.ts";
import { route } from "../route.ts";

function requireSandbox({ sandbox }: ApiContext) {
  if (sandbox === undefined) throw new ApiProblem("not_found");
  return sandbox;
}

const MAX_RESULTS = 100;

/**
 * Runs an action once for each `Idempotency-Key`, and gives a retry the same result. The keys are
 * in memory, because the sandbox also acts while DynamoDB refuses writes, and a reset deletes all
 * rows.
 */
function createOnce() {
  const results = new Map<string, Promise<unknown>>();
  return <Result>(http: Context<Env>, act: () => Promise<Result>): Promise<Result> => {
    const key = http.req.header("idempotency-key");
    if (key === undefined) return act();
    const name = JSON.stringify([http.var.caller.name, http.req.path, key]);
    // One path always has one type.
    const result = (results.get(name) as Promise<Result> | undefined) ?? act();
    results.set(name, result);
    result.catch(() => results.delete(name));
    for (const old of [...results.keys()].slice(0, -MAX_RESULTS)) results.delete(old);
    return result;
  };
}

export const sandboxRoutes = (context: ApiContext, once = createOnce()) =>
  new OpenAPIHono<Env>()
    .openapi(route("get", "/sandbox", "operator", "Get the injected faults", c.Sandbox), (http) =>
      http.json(requireSandbox(context).read(), 200),
    )
    .openapi(
      route("put", "/sandbox", "operator", "Inject or clear faults", c.Sandbox, {
        body: c.SandboxChange,
      }),
      async (http) => http.json(await requireSandbox(context).change(http.req.valid("json")), 200),
    )
    .openapi(
      route("post", "/sandbox/events", "operator", "Send demo events", c.SentEvents, {
        body: c.SendBody,
      }),
      async (http) => {
        const send = () => requireSandbox(context).send(http.req.valid("json"));
        return http.json(await once(http, send), 200);
      },
    )
    .openapi(
      route(
        "post",
        "/sandbox/messages",
        "operator",
        "Send messages to the event queue",
        c.SentMessages,
        { body: c.SendMessagesBody },
      ),
      async (http) => {
        const { messages } = http.req.valid("json");
        await once(http, () => requireSandbox(context).sendMessages(messages));
        return http.json({ messages: messages.length }, 200);
      },
    )
    .openapi(
      route(
        "post",
        "/sandbox/clock",
        "operator",
        "Advance the clock and delete expired rows",
        c.ClockMoved,
        { body: c.ClockBody },
      ),
      async (http) => {
        const move = () => requireSandbox(context).moveClock(http.req.valid("json"));
        return http.json(await once(http, move), 200);
      },
    )
    .openapi(
      route("post", "/sandbox/park", "operator", "Create a stopped event", c.StoppedEvent, {
        body: z.object({}),
      }),
      async (http) => {
        const stop = () => requireSandbox(context).stopEvent(http.var.caller.name);
        return http.json({ event_id: await once(http, stop) }, 200);
      },
    )
    .openapi(
      route(
        "post",
        "/sandbox/refuse",
        "operator",
        "Make SNS refuse one notification",
        c.RecoveryStep,
        { body: z.object({}) },
      ),
      async (http) => {
        const refuse = () => requireSandbox(context).refuse(http.var.caller.name);
        return http.json(await once(http, refuse), 200);
      },
    )
    .openapi(
      route(
        "post",
        "/sandbox/recover",
        "operator",
        "Advance the clock until an event is due, and run the sweeper",
        c.RecoveryStep,
        { body: c.RecoverBody },
      ),
      async (http) => {
        const recover = () => requireSandbox(context).recover(http.req.valid("json").event_id);
        return http.json(await once(http, recover), 200);
      },
    )
    .openapi(
      route(
        "post",
        "/sandbox/reset",
        "operator",
        "Delete all data and clear all faults",
        c.Sandbox,
        { body: z.object({}) },
      ),
      async (http) => http.json(await once(http, () => requireSandbox(context).reset()), 200),
    );
