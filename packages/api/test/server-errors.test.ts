import { createApi } from "@todoke/api/app";
import type { ApiContext, LogLine } from "@todoke/api/context";
import { createHost } from "@todoke/api/host";
import { ApiProblem } from "@todoke/operations/base/problem";
import { startApiWorld } from "@todoke/testing/api-world";
import { useWorld } from "@todoke/testing/use-world";
import { expect, test } from "vitest";

// Every answer 500 has a log line with its request id and its error.

const world = useWorld(startApiWorld);

const throwing = (thrown: unknown) => (): never => {
  throw thrown;
};

async function ask(changes: Partial<ApiContext>) {
  const log: LogLine[] = [];
  const api = createApi({ ...world.context, log: (line) => log.push(line), ...changes });
  return { log, ...(await world.ask("GET /me", { api })) };
}

const failingAccess = (thrown: unknown) => ({
  access: { ...world.context.access, authenticate: throwing(thrown) },
});

test.each<[string, () => Partial<ApiContext>, string]>([
  ["an error in a route", () => failingAccess(new RangeError("bug")), "RangeError: bug"],
  ["a text that a route throws", () => failingAccess("bug"), "Error: bug"],
  [
    "a problem of the API itself",
    () => failingAccess(new ApiProblem("internal_error", { detail: "bug" })),
    "ApiProblem: bug",
  ],
  ["an error in middleware", () => ({ clock: throwing(new RangeError("bug")) }), "RangeError: bug"],
  ["a text that middleware throws", () => ({ clock: throwing("bug") }), "Error: bug"],
  [
    "an error in middleware after the route",
    () => ({ clock: () => Number.NaN }),
    "RangeError: Invalid time value",
  ],
])("%s is logged", async (_, changes, error) => {
  const { status, headers, body, log } = await ask(changes());
  expect([status, body.request_id, headers.get("x-request-id")]).toEqual([
    500,
    "request-1",
    "request-1",
  ]);
  expect(log).toMatchObject([{ level: "error", request_id: "request-1", status: 500, error }]);
});

test("a fault in making the line is logged, and does not change the answer", async () => {
  const lines: LogLine[] = [];
  const { status } = await ask({
    log(line) {
      if (line.route === "/api/v1/me") throw new TypeError("bug");
      lines.push(line);
    },
  });
  expect(status).toBe(200);
  expect(lines).toMatchObject([{ request_id: "request-1", error: "TypeError: bug" }]);
});

test("the host logs what is thrown outside the API, and nothing else", async () => {
  const log: LogLine[] = [];
  const host = createHost((line) => log.push(line))
    .get("/page", (http) => http.text("Todoke"))
    .get("/broken", throwing("bug"));
  expect((await host.request("/page")).status).toBe(200);
  const answer = await host.request("/broken");
  expect(answer.status).toBe(500);
  expect(log).toMatchObject([
    { request_id: answer.headers.get("x-request-id"), status: 500, error: "Error: bug" },
  ]);
});
