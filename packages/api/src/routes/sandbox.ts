// The routes that inject faults and send demo events. Only the local system has a sandbox; on AWS
// they respond with 404.
import { OpenAPIHono, z } from "@hono/zod-openapi";
import { ApiProblem } from "@todoke/operations/base/problem";
import * as c from "@todoke/operations/contract";
import type { ApiContext } from "../context.ts";
import type { Env } from "../middleware.ts";
import { route } from "../route.ts";

function requireSandbox({ sandbox }: ApiContext) {
  if (sandbox === undefined) throw new ApiProblem("not_found");
  return sandbox;
}

export const sandboxRoutes = (context: ApiContext) =>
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
      async (http) => http.json(await requireSandbox(context).send(http.req.valid("json")), 200),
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
        await requireSandbox(context).sendMessages(messages);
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
      async (http) =>
        http.json(await requireSandbox(context).moveClock(http.req.valid("json").seconds), 200),
    )
    .openapi(
      route("post", "/sandbox/park", "operator", "Create a stopped event", c.StoppedEvent, {
        body: z.object({}),
      }),
      async (http) =>
        http.json({ event_id: await requireSandbox(context).stopEvent(http.var.caller.name) }, 200),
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
      async (http) => http.json(await requireSandbox(context).refuse(http.var.caller.name), 200),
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
      async (http) =>
        http.json(await requireSandbox(context).recover(http.req.valid("json").event_id), 200),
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
      async (http) => http.json(await requireSandbox(context).reset(), 200),
    );
