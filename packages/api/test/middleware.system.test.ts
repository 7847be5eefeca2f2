import { readFileSync } from "node:fs";
import { createAccess } from "@todoke/api/access";
import { createApi } from "@todoke/api/app";
import { pass } from "@todoke/local/faults/gateway";
import { createJsonResponse } from "@todoke/local/faults/wire";
import { type Role, roles } from "@todoke/operations/contract";
import { startApiWorld } from "@todoke/testing/api-world";
import { buildOrder } from "@todoke/testing/domain";
import { useWorld } from "@todoke/testing/use-world";
import { expect, onTestFinished, test } from "vitest";

const world = useWorld(startApiWorld);

/** The table of routes in the README, as "GET /me: viewer". */
const documented = readFileSync(new URL("../README.md", import.meta.url), "utf8")
  .split("\n")
  .filter((line) => /^\| `(GET|POST|PUT) /.test(line))
  .flatMap((line) => {
    const [routes = "", role] = line.slice(2).replaceAll("`", "").split(" | ");
    return routes.split(", ").map((name) => `${name}: ${role}`);
  });

test("every route is in the README, and needs the role that is listed there", async () => {
  const response = await world.app.request("/api/openapi.json");
  const { openapi, paths } = JSON.parse(await response.text());
  expect(openapi).toBe("3.1.0");
  const found = Object.entries<object>(paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, route]) => ({
      name: `${method.toUpperCase()} ${path.replace("/api/v1", "")}`,
      least: route["x-role"],
    })),
  );
  expect(found.map(({ name, least }) => `${name}: ${least}`).toSorted()).toEqual(
    documented.toSorted(),
  );
  for (const { name, least } of found) {
    const body = name.startsWith("GET") ? {} : { body: {} };
    const path = name.replaceAll(/\{\w+\}/g, "none-1");
    const statusFor = async (as: Role | null) => (await world.ask(path, { as, ...body })).status;
    if (least === "public") expect(await statusFor(null)).toBe(200);
    else expect(await statusFor(null)).toBe(401);
    for (const role of roles) {
      const isAllowed = least === "public" || roles.indexOf(role) >= roles.indexOf(least);
      const status = await statusFor(role);
      expect([name, role, status === 403]).toEqual([name, role, !isAllowed]);
      expect(status).toBeLessThan(500);
    }
  }
});

test("the log names the route that answers, also if a middleware refuses the request", async () => {
  const names = documented.map((line) => line.replace(/: \w+$/, ""));
  expect(names).toContain("GET /dead-letters/list");
  for (const name of names) {
    for (const headers of [{}, { "content-length": "9999999" }]) {
      const body = name.startsWith("GET") ? {} : { body: {} };
      await world.ask(name.replaceAll(/\{\w+\}/g, "none-1"), { as: "viewer", headers, ...body });
      const { method, route } = world.log.at(-1) ?? {};
      expect(`${method} ${route}`).toBe(
        name.replace(" ", " /api/v1").replaceAll(/\{(\w+)\}/g, ":$1"),
      );
    }
  }
  expect(world.log.map(({ code }) => code)).toContain("body_too_large");
  await world.ask("GET /unknown");
  expect(world.log.at(-1)).toMatchObject({ status: 404, route: "/*" });
});

test("thirty requests with an invalid token do not lock out other users", async () => {
  const headers = { "x-ops-token": "todoke_of-yesterday" };
  for (let one = 0; one < 30; one++) {
    expect((await world.ask("GET /me", { as: null, headers })).status).toBe(401);
  }
  expect(await world.get("/me")).toMatchObject({ name: "operator@example.jp" });
});

const republish = "POST /events/none-1/republish";
const body = { reason: "just because" };

test.each<[string, object, number, string]>([
  ["without a reason", { body: {} }, 400, "invalid_request"],
  ["as a form", { body, headers: { "content-type": "text/plain" } }, 415, "not_json"],
  ["with a huge body", { body: { reason: "x".repeat(300_000) } }, 413, "body_too_large"],
  ["for an unknown event", { body }, 404, "not_found"],
])("a write %s is refused with its code", async (_, options, status, code) => {
  const answer = await world.ask(republish, options);
  expect(answer).toMatchObject({ status, body: { status, code, request_id: "request-1" } });
  expect(answer.headers.get("content-type")).toBe("application/problem+json");
});

test("an invalid request names each invalid field, including a made-up cursor", async () => {
  const { issues } = await world.get("/events?limit=0&state=lost");
  expect(issues.map(({ path }: { path: string }) => path).toSorted()).toEqual(["limit", "state"]);
  expect(await world.get("/events?cursor=abc")).toMatchObject({
    code: "invalid_request",
    issues: [{ path: "cursor" }],
  });
});

test("a read-only API refuses every write", async () => {
  const settings = { ...world.context.settings, readOnly: true };
  const api = createApi({ ...world.context, settings });
  expect(await world.ask(republish, { as: "admin", body, api })).toMatchObject({
    status: 405,
    body: { code: "read_only" },
  });
  expect((await world.ask("GET /events", { api })).status).toBe(200);
});

test("without authentication, requests from other sites are refused", async () => {
  const access = createAccess({ mode: "none", stage: "local", hostname: "127.0.0.1" }, world.clock);
  const app = createApi({ ...world.context, access });
  const statusOf = async (host: string, headers: Record<string, string> = {}) =>
    (await app.request(`http://${host}/api/v1/me`, { headers })).status;
  expect(await statusOf("localhost:3000")).toBe(200);
  expect(await statusOf("localhost:3000", { origin: "http://localhost:3000" })).toBe(200);
  expect(await statusOf("localhost:3000", { origin: "https://evil.example" })).toBe(403);
  // DNS rebinding: another site's name points to this machine.
  expect(await statusOf("evil.example:3000")).toBe(403);
});

test("viewers get no AWS messages, and the log has no id or payload", async () => {
  const fault = world.faults.add({ service: "sns", fault: { kind: "unavailable" } });
  await world.process(buildOrder("worded-1"));
  world.time.ahead += 61_000;
  await world.ask("POST /sweeper/run", { body });
  fault.remove();
  const errorFor = async (as: Role) => (await world.get("/events/worded-1", as)).event.last_error;
  expect(await errorFor("operator")).toMatch(/^\w+: .+/);
  expect(await errorFor("viewer")).toMatch(/^\w+$/);

  world.faults.add({ service: "dynamodb", caller: "api", fault: { kind: "unavailable" } });
  const askedAt = world.clock();
  const { headers, ...answer } = await world.ask("GET /events/worded-1");
  expect(answer).toMatchObject({ status: 503, body: { code: "unavailable" } });
  expect(headers.get("content-security-policy")).toBe("default-src 'none'; frame-ancestors 'none'");
  expect(headers.get("x-content-type-options")).toBe("nosniff");
  expect(headers.get("cache-control")).toBe("no-store");
  expect(Date.parse(headers.get("x-time") ?? "")).toBeGreaterThanOrEqual(askedAt);
  expect(world.log.at(-1)).toMatchObject({
    level: "error",
    method: "GET",
    route: "/api/v1/events/:event_id",
    status: 503,
    name: "operator@example.jp",
    code: "unavailable",
    error: expect.any(String),
  });
  expect(JSON.stringify(world.log)).not.toMatch(/worded-1|just because/);
});

test("a row that DynamoDB leaves unread is not reported as missing", async () => {
  const remove = world.gateway.onCall(({ operation, parsed }) => {
    const answer = createJsonResponse(200, { UnprocessedKeys: parsed.RequestItems });
    return operation === "BatchGetItem" ? { kind: "answer", answer } : pass;
  });
  onTestFinished(remove);
  for (const path of ["/jobs/unread", "/dead-letters/unread"])
    expect(await world.get(path), path).toMatchObject({ status: 503, code: "unavailable" });
});
